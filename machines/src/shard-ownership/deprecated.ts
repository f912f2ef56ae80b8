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
export type {
  /** @deprecated Internal. */
  OwnershipMember,
  /** @deprecated Internal. */
  ShardOwner,
} from './table.ts';
