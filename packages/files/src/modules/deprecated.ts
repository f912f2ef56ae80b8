// Released names of `synod/files/modules` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type BundlerFeatures,
  /** @deprecated Internal. */
  type BundlerFeatures as Bundled,
  /** @deprecated Internal. */
  bundlerFeatures,
  /** @deprecated Internal. */
  bundlerFeatures as bundled,
  /** @deprecated Internal. */
  importedFile,
} from './compiler.ts';
export {
  /** @deprecated Use `installDom` of `synod/testgen`. */
  installDom,
  /** @deprecated Internal. */
  installDomFor,
  /** @deprecated Internal. */
  isDomInstalled,
  /** @deprecated Internal. */
  missingGlobalAdvice,
  /** @deprecated Internal. */
  withDomIfNeeded,
} from './dom.ts';
export {
  /** @deprecated Internal. */
  describeUserCause,
  /** @deprecated Internal. */
  withUserCause,
} from './failure.ts';
export {
  /** @deprecated Internal. */
  exportOf,
  /** @deprecated Internal. */
  loadExport,
  /** @deprecated Internal. */
  loadModule,
  /** @deprecated Internal. */
  type ModuleExports,
  /** @deprecated Internal. */
  type ModuleExports as Exports,
} from './module.ts';
export {
  /** @deprecated Internal. */
  type ExportReference,
  /** @deprecated Internal. */
  type ExportReference as Reference,
  /** @deprecated Internal. */
  referenceOf,
} from './reference.ts';
