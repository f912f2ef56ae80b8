import type { Address } from '@synod/protocol';
import type { ClientRequest, ClientRequests, RegisterClient } from '../../_shared/replicated/index.ts';
import { initialConfiguration } from '../configuration.ts';
import type {
  AppendEntries,
  AppendEntriesReply,
  ChangeMembers,
  Entry,
  InstallSnapshot,
  InstallSnapshotReply,
  LeaseGranted,
  Notice,
  PreVote,
  PreVoteReply,
  ReadIndex,
  ReadIndexReply,
  ReadRequest,
  RequestVote,
  RequestVoteReply,
  TimeoutNow,
} from '../messages.ts';

// Builders for entries and messages.

/** An incoming message before its host adds `from` and `at`. */
export type IncomingMessage =
  | PreVote
  | PreVoteReply
  | RequestVote
  | RequestVoteReply
  | TimeoutNow
  | ChangeMembers
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | LeaseGranted
  | Notice
  | RegisterClient
  | ClientRequest
  | ClientRequests
  | ReadRequest
  | ReadIndex
  | ReadIndexReply;

export const noop = (term: number): Entry => ({ kind: 'noop', term });
export const session = (term: number): Entry => ({ kind: 'session', term });
export const word = (term: number, command: string, clientId = 1, sequenceNum = 1, answeredBelow = 0): Entry => ({
  kind: 'command',
  term,
  clientId,
  sequenceNum,
  answeredBelow,
  command,
});
/** Entries of the given terms; a bare number stands for a no-op. */
export const entries = (log: readonly (number | Entry)[]): Entry[] =>
  log.map((entry) => (typeof entry === 'number' ? noop(entry) : entry));

export const changeMembers = (add: readonly Address[], remove: readonly Address[]): ChangeMembers => ({
  type: 'ChangeMembers',
  add,
  remove,
});

export const requestVote = (term: number, lastLogIndex = 0, lastLogTerm = 0): RequestVote => ({
  type: 'RequestVote',
  term,
  lastLogIndex,
  lastLogTerm,
});
/** A part of a snapshot that includes the entries up to (`index`, `lastTerm`), and no sessions or words. */
export const installSnapshot = (
  term: number,
  [lastIncludedIndex, lastIncludedTerm]: readonly [number, number],
  offset: number,
  done: boolean,
): InstallSnapshot => ({
  type: 'InstallSnapshot',
  term,
  lastIncludedIndex,
  lastIncludedTerm,
  lastConfig: initialConfiguration(['raft@n1', 'raft@n2', 'raft@n3']),
  offset,
  data: { kind: 'sessions', sessions: [] },
  done,
});
export const installed = (
  term: number,
  lastIncludedIndex: number,
  offset: number,
  done: boolean,
): InstallSnapshotReply => ({ type: 'InstallSnapshotReply', term, lastIncludedIndex, offset, done });
export const preVote = (nextTerm: number, lastLogIndex = 0, lastLogTerm = 0): PreVote => ({
  type: 'PreVote',
  nextTerm,
  lastLogIndex,
  lastLogTerm,
});
export const preVoteReply = (term: number, nextTerm: number, voteGranted = true): PreVoteReply => ({
  type: 'PreVoteReply',
  term,
  nextTerm,
  voteGranted,
});
export const vote = (term: number, voteGranted = true): RequestVoteReply => ({
  type: 'RequestVoteReply',
  term,
  voteGranted,
});
/** AppendEntries of `term` after the entry at `prev` = [index, term]. */
export const append = (
  term: number,
  prev: readonly [index: number, term: number] = [0, 0],
  log: readonly (number | Entry)[] = [],
  leaderCommit = 0,
): AppendEntries => ({
  type: 'AppendEntries',
  term,
  prevLogIndex: prev[0],
  prevLogTerm: prev[1],
  entries: entries(log),
  leaderCommit,
});
export const success = (term: number, matchIndex: number, prevLogIndex = matchIndex): AppendEntriesReply => ({
  type: 'AppendEntriesReply',
  term,
  success: true,
  prevLogIndex,
  matchIndex,
});
export const refusal = (
  term: number,
  prevLogIndex: number,
  conflictIndex: number,
  conflictTerm: number | null = null,
): AppendEntriesReply => ({
  type: 'AppendEntriesReply',
  term,
  success: false,
  prevLogIndex,
  conflictTerm,
  conflictIndex,
});

export const register: RegisterClient = { type: 'RegisterClient' };
export const request = (command: string, sequenceNum = 1, clientId = 1, answeredBelow = 0): ClientRequest => ({
  type: 'ClientRequest',
  clientId,
  sequenceNum,
  answeredBelow,
  command,
});
