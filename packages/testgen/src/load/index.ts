export { installDom } from '@synod/files/internal/modules';
export * from './deprecated.ts';
export { loadAdapter, loadMachine } from './machine.ts';
