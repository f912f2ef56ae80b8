export type { OwnerContext, OwnerHealth, OwnerInput } from './context.ts';
export { instance } from './instance.ts';
export { haveSameTokens, placeWithDemands, type VersionDemand, wantedOwners } from './placement.ts';
export { ownershipStore } from './store.ts';
export * from './table.ts';
export { specification } from './verify/specification.ts';
