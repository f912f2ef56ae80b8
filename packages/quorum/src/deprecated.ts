// Released names of `synod/quorum` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  isQuorumError,
  /** @deprecated Internal. */
  type QuorumErrorCode,
} from './error.ts';
export type {
  /** @deprecated Internal. */
  DisjointQuorums,
  /** @deprecated Internal. */
  DisjointQuorums as Disjoint,
} from './intersection.ts';
export {
  /** @deprecated Internal. */
  murmur3,
} from './murmur.ts';
export {
  /** @deprecated Internal. */
  type Grid,
  /** @deprecated Internal. */
  type Joint,
  /** @deprecated Internal. */
  type Majority,
  /** @deprecated Internal. */
  membersOf,
  /** @deprecated Internal. */
  type Node,
  /** @deprecated Internal. */
  type Weighted,
} from './system.ts';
