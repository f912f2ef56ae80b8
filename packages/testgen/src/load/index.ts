export { installDom } from '@synod/files/internal/modules';
export { loadCases } from './cases.ts';
export { loadAdapter, loadMachine, loadSetup } from './machine.ts';
