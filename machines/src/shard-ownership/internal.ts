// For Synod's other packages. This entry is not published.

export type { OwnerHealth } from './context.ts';
export { haveSameTokens, placeWithDemands, type VersionDemand } from './placement.ts';
export {
  emptyOwnershipTable,
  type OwnershipMember,
  type OwnershipTable,
  type OwnershipUpdate,
  type ShardOwner,
  updateOwnership,
} from './table.ts';
