import type { ReplicaStatus } from '@synod/replicated/internal/replica';

/** The nodes that hold a shard. */
export interface ShardRoute {
  readonly shard: number;
  /** The nodes that vote in its group. */
  readonly nodes: readonly string[];
  /** The nodes that are still catching up. */
  readonly learners: readonly string[];
  readonly leader: string | null;
  readonly term: number;
  /** While the shard moves, the nodes on which it will be; otherwise null. */
  readonly target: readonly string[] | null;
}

/** The routing table, as one node knows it. It may be stale, which costs time but never correctness. */
export interface Routes {
  /** Rises when a move begins or ends; 0 until the node has received the first table. */
  readonly epoch: number;
  /** By the number of the shard, from 0. */
  readonly shards: readonly ShardRoute[];
}

/** A shard as one node sees it. */
export interface ShardStatus extends ShardRoute {
  /** The size of the shard's keys and values. For a remote shard, the last reported size. */
  readonly storedBytes: number;
  /**
   * Statistics of the local replica: the keys that transactions have locked, the transactions that are undecided, and
   * the age of the oldest.
   */
  readonly transactions?: { readonly lockedKeys: number; readonly undecided: number; readonly oldestMs: number };
  /** This node's replica; null if it holds none. */
  readonly replica: ReplicaStatus | null;
}
