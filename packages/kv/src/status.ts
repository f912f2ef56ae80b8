import type { ReplicaStatus } from '@synod/replicated/internal/replica';
import type { KvComparison } from './compare/comparison.ts';
import type { ShardStatus } from './shards/status.ts';

/** A node as it sees itself and its cluster. */
export interface KvStatus extends ReplicaStatus {
  /** How many keys and leases this node's copy has. */
  readonly keys: number;
  readonly leases: number;
  /** Size of all keys and values in characters, with 16 more for each key and 64 for each lease. */
  readonly storedBytes: number;
  /** The size at which the store accepts only deletes; null: no limit. */
  readonly quotaBytes: number | null;
  /** The last comparison of each shard that this node holds. Missing if the node does not compare replicas. */
  readonly comparisons?: readonly KvComparison[];
  /** Only in a store with several shards. */
  readonly shards?: readonly ShardStatus[];
  /** The outcomes of the cross-shard transactions that this node served. Only in a sharded store. */
  readonly transactions?: { readonly committed: number; readonly aborted: number };
}
