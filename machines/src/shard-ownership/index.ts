export { instance } from './instance.ts';
export { ownershipStore } from './store.ts';
export type { OwnershipTable, OwnershipUpdate } from './table.ts';
export { emptyOwnershipTable, updateOwnership } from './table.ts';
export { specification } from './verify/specification.ts';
