export * from './deprecated.ts';
export { instance } from './instance.ts';
export { ownershipStore } from './store.ts';
export { specification } from './verify/specification.ts';
