import { hasVote } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { nodeOf } from '@synod/protocol';
import type { StorageCondition } from '@synod/runtime/internal';
import type { ReplicaComparison } from './compare/comparison.ts';
import type { Members } from './members.ts';

/** A node's view of itself and its cluster. */
export interface ReplicaStatus {
  readonly node: string;
  /** The state of Raft's chart, or `halted` after a broken assertion. */
  readonly role: string;
  readonly term: number;
  /** The leader's node, once it is known. */
  readonly leader: string | null;
  readonly commitIndex: number;
  readonly lastApplied: number;
  readonly lastLogIndex: number;
  /** On the leader: for each other node, up to which index its log is known to match. */
  readonly matchIndex?: Readonly<Record<string, number>>;
  /** The other nodes. */
  readonly peers: readonly string[];
  readonly members: Members;
  /** Whether this node's disk is ready, full or failed. */
  readonly disk: StorageCondition;
  /** Set while this node has a leader, and gets the data: it is new, has a new disk, or needs another state. */
  readonly isCatchingUp?: true;
  /** Set while this node serves no requests, because it waits for the nodes that it names, or for an operator. */
  readonly problem?: { readonly code: string; readonly message: string };
  /** Only for `replicate`: the last comparison of the voters' states. */
  readonly comparison?: Omit<ReplicaComparison, 'shard'>;
  /**
   * Set while that comparison shows a difference, and for two minutes after this node's state has lacked a hash of the
   * log. The node keeps serving.
   */
  readonly difference?: { readonly code: string; readonly message: string };
}

/** Builds a node's status from the snapshot of its Raft actor and the fields in `known`. */
export function replicaStatusOf(
  { value, context }: { readonly value: unknown; readonly context: RaftContext },
  known: Pick<ReplicaStatus, 'node' | 'members' | 'disk'>,
): ReplicaStatus {
  const { currentTerm, leader, commitIndex, lastApplied, log, peers } = context;
  // A state with substates of its own is an object with one key.
  const role = typeof value === 'string' ? value : (Object.keys(value as object)[0] as string);
  const matches = peers.map((peer) => [nodeOf(peer), context.matchIndex[peer] ?? 0]);
  return {
    ...known,
    role,
    term: currentTerm,
    leader: leader && nodeOf(leader),
    commitIndex,
    lastApplied,
    lastLogIndex: log.length,
    ...(role === 'leader' && { matchIndex: Object.fromEntries(matches) }),
    ...(leader && (!hasVote(context) || context.unapplied?.differs) && { isCatchingUp: true }),
    peers: peers.map(nodeOf),
  };
}
