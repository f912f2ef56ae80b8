import { type Address, assert, type Received, rulesFor } from '@synod/protocol';
import type * as replicated from '../_shared/replicated/index.ts';
import { latestConfiguration, majorityValue, otherServersIn, otherVotersIn } from './configuration.ts';
import { drawElectionTimeout, type RaftContext, type RaftInput } from './context.ts';
import { type RaftEvent, timeOf } from './events.ts';
import { noticeMsOf } from './flow.ts';
import { cannotApply } from './group.ts';
import { configurationsAfter, firstIndexOfTerm, isUpToDate, lastIndex, lastTerm, logMatchesAt, termAt } from './log.ts';
import type {
  AppendEntries,
  AppendEntriesReply,
  Entry,
  PreVoteReply,
  RaftMessage,
  RequestVote,
  RequestVoteReply,
} from './messages.ts';
import { identityFieldOf, isVoter, mayLead, notifyOutdatedDisk } from './recognition.ts';
import { msUntilHeartbeat } from './settings.ts';

// Figure 2, "Rules for Servers" and the receivers' parts of its RPCs.
// The leader's rules for its followers are in leader.ts.
// The extended server runs the same rules, so some of them also keep fields of extensions up to date.

export type AppliedEntry = replicated.AppliedEntry<Entry>;

/** The events that a server emits. */
export type RaftEmitted =
  /** The leader of the current term became known or, if null, unknown. */
  | { readonly type: 'leaderChanged'; readonly leader: Address | null; readonly term: number }
  /** Entries were applied, in log order. Repeated commands are omitted. */
  | { readonly type: 'applied'; readonly entries: readonly AppliedEntry[] }
  /** The leader's snapshot replaced the state. The entries up to `index` are not emitted as applied. */
  | { readonly type: 'snapshotInstalled'; readonly index: number }
  /** A follower replaces its state with this leader's. */
  | { readonly type: 'snapshotRequested' }
  /** Only with external state: the snapshot up to `index` is durable. */
  | { readonly type: 'snapshotTaken'; readonly index: number }
  /**
   * The leader's snapshot, whose first part is `part`, waits until the host has copied its external state.
   * This server's snapshot ends at `index`.
   */
  | { readonly type: 'snapshotDeferred'; readonly index: number; readonly part: unknown }
  /** This server's disk is older than the other servers have recorded. It votes again once it has caught up. */
  | { readonly type: 'identityRefused' }
  /** `from` asks the embedder in which groups this node has taken part. */
  | { readonly type: 'groupsAsked'; readonly from: Address }
  /** `server` has the data of another group, so this server does not join its elections or accept its entries. */
  | { readonly type: 'groupRefused'; readonly server: Address };

export const { types, guard, act, delay } = rulesFor<{
  context: RaftContext;
  event: RaftEvent;
  input: RaftInput;
  message: RaftMessage;
  emitted: RaftEmitted;
}>();

/**
 * Whether the servers for which `isIn` holds are a majority: in a joint configuration,
 * of the old and of the new voters (§6).
 */
export const isMajority = (server: RaftContext, isIn: (server: Address) => boolean): boolean =>
  majorityValue(latestConfiguration(server), (each) => (isIn(each) ? 1 : 0)) === 1;

/** §5.1: the message is of a term this server has not seen. */
export const seesHigherTerm = ({ currentTerm }: RaftContext, event: RaftEvent): boolean =>
  'term' in event && event.term > currentTerm;

export const isCurrentTerm = ({ currentTerm }: RaftContext, event: RaftEvent): boolean =>
  'term' in event && event.term === currentTerm;

/**
 * RequestVote RPC, receiver, rule 2: votedFor is null or candidateId,
 * and the candidate's log is at least as up-to-date as ours.
 */
export const grantsVote = (server: RaftContext, vote: Received<RequestVote>): boolean =>
  isCurrentTerm(server, vote) &&
  (server.votedFor ?? vote.from) === vote.from &&
  (server.promisedMs === 0 || vote.isTransfer === true) &&
  mayLead(server, vote) &&
  isUpToDate(server.log, vote.lastLogIndex, vote.lastLogTerm);

/** Whether the reply grants the vote of a voter in the current term. */
export const isGrantedVote = (server: RaftContext, reply: Received<RequestVoteReply | PreVoteReply>): boolean =>
  isCurrentTerm(server, reply) && reply.voteGranted && isVoter(server, reply);

/** A new term begins without a leader. */
export const leaderUnknownEvents = ({ leader }: RaftContext, term: number): RaftEmitted[] =>
  leader === null ? [] : [{ type: 'leaderChanged', leader: null, term }];

/**
 * Compacted entries cannot be compared.
 * But terms never decrease along a log, so none of them has a later term than the first entry that is kept.
 */
function fitsSnapshot({ log }: RaftContext, { prevLogIndex, prevLogTerm, entries }: AppendEntries): boolean {
  if (log.start === 0 || prevLogIndex > log.start) return true;
  const last = entries[Math.min(entries.length, log.start - prevLogIndex) - 1];
  return (last?.term ?? prevLogTerm) <= (termAt(log, log.start + 1) as number);
}

/**
 * AppendEntries RPC, receiver, rules 3 to 5: delete conflicting entries, append new entries, and advance the commit
 * index.
 */
export function appendEntries(server: RaftContext, event: Received<AppendEntries>): Partial<RaftContext> {
  const { log, commitIndex } = server;
  const { prevLogIndex, entries, leaderCommit } = event;
  assert(
    fitsSnapshot(server, event),
    "Leader Completeness: the leader has the entries of this server's snapshot, unless they were restored separately",
  );
  // Truncate the log only at a real conflict: a delayed message may hold a prefix of the existing entries.
  const known = entries.findIndex((entry, at) => !logMatchesAt(log, prevLogIndex + 1 + at, entry.term));
  const agreed = prevLogIndex + (known < 0 ? entries.length : known);
  assert(known < 0 || agreed >= commitIndex, 'State Machine Safety: a committed entry is never cut off');
  const last = prevLogIndex + entries.length;
  return {
    ...(known < 0 ? {} : replaceFrom(server, agreed, entries.slice(known))),
    commitIndex: Math.max(commitIndex, Math.min(leaderCommit, last)),
  };
}

/** Cuts the log behind `index` and appends `entries`. */
function replaceFrom(server: RaftContext, index: number, entries: readonly Entry[]): Partial<RaftContext> {
  const log = server.log.take(index).append(entries);
  const configurations = configurationsAfter(server, index, entries);
  if (configurations === server.configurations) return { log };
  return { log, configurations, peers: otherServersIn(latestConfiguration({ configurations }), server.self) };
}

/** The timer that fires when the leader has been silent for the minimum election timeout. */
const SILENCE = 'silence';

/**
 * Dissertation §4.2.3: after a message from the leader, candidates are disregarded for the shortest election timeout.
 */
const hearLeader = ({ settings }: RaftContext, event: RaftEvent) => {
  const delayMs = settings.electionTimeoutMs[0] + noticeMsOf(event);
  const set = { id: SILENCE, delayMs, event: { type: 'leader.silent' } } as const;
  return settings.preVote ? { cancel: SILENCE, set } : {};
};

/** The number of the leader's round, if it has one. */
const roundOf = ({ round }: { readonly round?: number }) => (round === undefined ? {} : { round });

/** The directory of this server, if its disk is full. */
function fullDiskOf({ self, disks }: RaftContext) {
  const fullDisk = disks?.full[self];
  return fullDisk === undefined ? {} : { fullDisk };
}

/** The reply to an AppendEntries whose entries were accepted. */
export const successReply = (server: RaftContext, event: Received<AppendEntries>): AppendEntriesReply => {
  const { prevLogIndex, entries } = event;
  const matchIndex = prevLogIndex + entries.length;
  return {
    type: 'AppendEntriesReply',
    term: server.currentTerm,
    success: true,
    prevLogIndex,
    matchIndex,
    ...roundOf(event),
    ...fullDiskOf(server),
    ...identityFieldOf(server),
  };
};

/**
 * The rejection of an AppendEntries, with the conflicting term and its first index (the optimisation at the end of
 * §5.3). If there is no entry at prevLogIndex, it reports the end of the log.
 */
export function conflictReply(server: RaftContext, event: Received<AppendEntries>): AppendEntriesReply {
  const { currentTerm: term, log } = server;
  const { prevLogIndex } = event;
  const conflictTerm = termAt(log, prevLogIndex) ?? null;
  const conflictIndex = conflictTerm === null ? lastIndex(log) + 1 : firstIndexOfTerm(log, conflictTerm);
  const conflict = { conflictTerm, conflictIndex, ...roundOf(event), ...identityFieldOf(server) };
  return { type: 'AppendEntriesReply', term, success: false, prevLogIndex, ...conflict };
}

/** A candidate has no current leader, even during a leadership transfer, and resets the state of the previous term. */
const BEFORE_ELECTION = { leader: null, hearsLeader: false, isNeeded: false, incoming: null, shown: {} } as const;

export const delays = {
  electionTimeout: delay((server) => server.electionTimeoutMs),
  heartbeatInterval: delay((server, event) => msUntilHeartbeat(server.settings, timeOf(event))),
};

export const guards = {
  // Rules for all servers.
  seesHigherTerm: guard(seesHigherTerm),
  seesNoHigherTerm: guard((server, event) => !seesHigherTerm(server, event)),
  /** §5.1: a message of an earlier term is refused. */
  isStale: guard(({ currentTerm }, event) => 'term' in event && event.term < currentTerm),
  isCurrent: guard(isCurrentTerm),
  commitIndexIsAhead: guard(
    (server) =>
      server.commitIndex > server.lastApplied && !server.appliesLater && !server.rebuildsFrom && !cannotApply(server),
  ),

  // Rules for followers.
  grantsVote: guard('RequestVote', grantsVote),
  /** Whether the log has an entry at prevLogIndex whose term is prevLogTerm (AppendEntries RPC, receiver, rule 2). */
  agreesAtPrev: guard(
    'AppendEntries',
    (server, event) => isCurrentTerm(server, event) && logMatchesAt(server.log, event.prevLogIndex, event.prevLogTerm),
  ),

  // Rules for candidates.
  isVote: guard('RequestVoteReply', isGrantedVote),
  /** If votes received from majority of servers: become leader. */
  hasMajority: guard((server) => isMajority(server, (each) => server.votesGranted.includes(each))),
};

export const actions = {
  // Rules for all servers.
  /**
   * §5.1: set currentTerm = T.
   * The parts of a snapshot are dropped, because the next leader may cut the same state differently.
   */
  adoptTerm: act((server, event) => {
    assert('term' in event && event.term > server.currentTerm, 'currentTerm never decreases');
    const { term } = event;
    const change = { currentTerm: term, votedFor: null, leader: null, hearsLeader: false, incoming: null };
    return { change, emit: leaderUnknownEvents(server, term) };
  }),
  handleAgain: act((_, event) => ({ raise: event })),

  // Rules for followers.
  drawElectionTimeout: act((server, event) => ({ change: drawElectionTimeout(server, event) })),
  grantVote: act('RequestVote', (server, { from }) => {
    const { currentTerm: term, votedFor } = server;
    assert(votedFor === null || votedFor === from, '§5.2: at most one vote a term');
    const reply = { type: 'RequestVoteReply', term, voteGranted: true, ...identityFieldOf(server) } as const;
    return { change: { votedFor: from }, reply };
  }),
  refuseVote: act('RequestVote', (server, vote) => ({
    reply: { type: 'RequestVoteReply', term: server.currentTerm, voteGranted: false, ...identityFieldOf(server) },
    ...notifyOutdatedDisk(server, vote),
  })),
  followSender: act(['AppendEntries', 'InstallSnapshot', 'Notice'], (server, event) => {
    const { from } = event;
    const { leader, currentTerm: term, settings } = server;
    const heard = hearLeader(server, event);
    if (leader === from && server.hearsLeader === settings.preVote && !server.isNeeded) return heard;
    const change = { leader: from, hearsLeader: settings.preVote, isNeeded: false };
    return { ...heard, change, emit: leader === from ? [] : { type: 'leaderChanged', leader: from, term } };
  }),
  appendEntries: act('AppendEntries', (server, event) => ({
    change: appendEntries(server, event),
    reply: successReply(server, event),
  })),
  replyConflict: act('AppendEntries', (server, event) => ({ reply: conflictReply(server, event) })),
  /**
   * Rejects a stale leader, and reports only the current term. The sender may lead that term by now, and would
   * mistake any other field for a reply to one of its current messages.
   */
  refuseStale: act('AppendEntries', ({ currentTerm: term }) => ({
    reply: { type: 'AppendEntriesReply', term, success: false, prevLogIndex: 0, conflictTerm: null, conflictIndex: 0 },
  })),

  // Rules for candidates.
  /** §5.2, on conversion to candidate: increment currentTerm, vote for self. */
  startElection: act((server) => {
    const { self } = server;
    const currentTerm = server.currentTerm + 1;
    return {
      change: { currentTerm, votedFor: self, votesGranted: [self], ...BEFORE_ELECTION },
      emit: leaderUnknownEvents(server, currentTerm),
    };
  }),
  requestVotes: act((server, { type }) => {
    const { self, currentTerm: term, log } = server;
    const to = otherVotersIn(latestConfiguration(server), self);
    const end = { lastLogIndex: lastIndex(log), lastLogTerm: lastTerm(log), ...identityFieldOf(server) };
    const transfer = type === 'TimeoutNow' ? ({ isTransfer: true } as const) : {};
    return { send: { to, message: { type: 'RequestVote', term, ...end, ...transfer } } };
  }),
  /** A vote that arrives twice counts once. */
  countVote: act(['PreVoteReply', 'RequestVoteReply'], ({ votesGranted }, { from }) =>
    votesGranted.includes(from) ? {} : { change: { votesGranted: [...votesGranted, from] } },
  ),
};
