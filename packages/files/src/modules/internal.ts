// For Synod's other packages. This entry is not published.

export { type BundlerFeatures, bundlerFeatures, importedFile } from './compiler.ts';
export { installDom, installDomFor, isDomInstalled, missingGlobalAdvice, withDomIfNeeded } from './dom.ts';
export { describeUserCause, withUserCause } from './failure.ts';
export { exportOf, loadExport, loadModule, type ModuleExports } from './module.ts';
export { type ExportReference, referenceOf } from './reference.ts';
