import type { Address, Received } from '@synod/protocol';
import type { ClientRequest, ClientRequests, RegisterClient } from '../_shared/replicated/index.ts';
import type {
  AppendEntries,
  AppendEntriesReply,
  AskProfile,
  ChangeMembers,
  IdentityRefused,
  InstallSnapshot,
  InstallSnapshotReply,
  LeaseGranted,
  Notice,
  PreVote,
  PreVoteReply,
  Profile,
  ReadIndex,
  ReadIndexReply,
  ReadRequest,
  RequestSnapshot,
  RequestVote,
  RequestVoteReply,
  TimeoutNow,
} from './messages.ts';
import type { FinalSnapshot } from './snapshot.ts';

/** Input from the embedder: its failure detector suspects a node. */
export interface DetectorSuspected {
  readonly type: 'detector.suspected';
  readonly node: string;
}

/**
 * Input from the embedder: if this server leads, another one is to take over.
 * Default: the one whose log is the most up-to-date.
 */
export interface LeadershipTransfer {
  readonly type: 'leadership.transfer';
  readonly to?: Address;
}

/**
 * Input from the host: the disk is full except for the reserve that a server needs to keep running,
 * or it has space again.
 */
export type DiskEvent =
  /** `room`: the space available for a snapshot, in bytes. */
  { readonly type: 'storage.full'; readonly where: string; readonly room: number } | { readonly type: 'storage.room' };

/** The events that a server receives. */
export type RaftEvent =
  | LeadershipTransfer
  | DiskEvent
  | Received<PreVote | PreVoteReply | RequestVote | RequestVoteReply | AppendEntries | AppendEntriesReply>
  | Received<
      | IdentityRefused
      | Notice
      | AskProfile
      | Profile
      | LeaseGranted
      | ReadRequest
      | ReadIndex
      | ReadIndexReply
      | ChangeMembers
      | TimeoutNow
      | InstallSnapshot
      | InstallSnapshotReply
      | RequestSnapshot
      | RegisterClient
      | ClientRequest
      | ClientRequests
    >
  | DetectorSuspected
  /** Input from the embedder: asks for the state of `source` at `index` or later. The embedder repeats it. */
  | { readonly type: 'rebuild.request'; readonly source: Address; readonly index: number }
  | { readonly type: 'rebuild.cancel' }
  /** Input from the embedder, which repeats it: replaces a state that lacks its hash, with `own` or the leader's. */
  | { readonly type: 'repair.request'; readonly own?: FinalSnapshot | undefined }
  /** Input from the embedder: replaces all applied entries with a snapshot, so that no code applies them again. */
  | { readonly type: 'snapshot.request' }
  /** Input from the embedder, which repeats it: a leader hashes its state, if its last command has no hash. */
  | { readonly type: 'hash.request' }
  /** The random delay between suspecting the leader and starting an election has elapsed. */
  | { readonly type: 'election.due' }
  /** Input from the embedder: `server`, whose messages cannot reach this one, is in another group with a leader. */
  | { readonly type: 'rival.met'; readonly server: Address }
  /** Input from the embedder: whether it knows that this node has not taken part in the group with an earlier disk. */
  | { readonly type: 'disk.vouched'; readonly isVouchedFor: boolean }
  /** A server asks its rival again. */
  | { readonly type: 'rival.due' }
  /** The successor did not take over in time. */
  | { readonly type: 'transfer.due' }
  /** The lease that this server has granted is over. */
  | { readonly type: 'lease.over' }
  /** More committed entries wait to be applied. */
  | { readonly type: 'apply.due' }
  /** No message came from the leader during the minimum election timeout. */
  | { readonly type: 'leader.silent' }
  /** The leader checks whether a majority still responds. */
  | { readonly type: 'quorum.due' };

/** The time that the host has added to an event. */
export const timeOf = (event: RaftEvent): number => ('at' in event ? event.at : 0);
