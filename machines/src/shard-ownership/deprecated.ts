// Released names of `synod/machines/shard-ownership` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  OwnerContext,
  /** @deprecated Internal. */
  OwnerInput,
} from './context.ts';
export {
  /** @deprecated Internal. */
  haveSameTokens,
  /** @deprecated Internal. */
  wantedOwners,
} from './placement.ts';
export {
  /** @deprecated Internal. */
  emptyOwnershipTable,
  /** @deprecated Internal. */
  type OwnershipMember,
  /** @deprecated Internal. */
  type OwnershipTable,
  /** @deprecated Internal. */
  type OwnershipUpdate,
  /** @deprecated Internal. */
  type ShardOwner,
  /** @deprecated Internal. */
  updateOwnership,
} from './table.ts';
