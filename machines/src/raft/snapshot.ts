import type { Sequence } from '@synod/protocol';
import type { ReplicatedStatePart } from '../_shared/replicated/index.ts';
import type { IndexedConfiguration } from './configuration.ts';

/** A snapshot, which may still be incomplete. */
export interface Snapshot {
  readonly lastIncludedIndex: number;
  readonly lastIncludedTerm: number;
  /** The cluster configuration of its last entry. */
  readonly lastConfig: IndexedConfiguration;
  readonly parts: Sequence<ReplicatedStatePart>;
}

/** The state after a server's last command, which need not be committed. It counts only once that entry is. */
export interface FinalSnapshot extends Pick<Snapshot, 'lastIncludedIndex' | 'lastIncludedTerm'> {
  readonly parts: readonly ReplicatedStatePart[];
}

/**
 * A snapshot that a leader sends, and how many parts of it have arrived. The transfer completes even if a newer
 * snapshot is taken.
 */
export interface SnapshotTransfer extends Snapshot {
  readonly offset: number;
  /** The leader's round when it sent the part at `offset`. */
  readonly round: number;
  /** An earlier part that the follower has asked for since then. */
  readonly wanted?: number;
}
