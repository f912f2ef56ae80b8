import { type Address, assert, type Received } from '@synod/protocol';
import type { StateMachine } from '../_shared/replicated/index.ts';
import { latestConfiguration, majorityValue } from './configuration.ts';
import type { RaftContext } from './context.ts';
import { timeOf } from './events.ts';
import { logEntryBytes } from './extensions/compaction.ts';
import { acknowledgeOwnWrite, ownMatchIndex } from './extensions/parallel-writes.ts';
import { lacksCompactedEntries } from './extensions/snapshots.ts';
import { afterAcknowledgement, drained, NEW_FLOW } from './flow.ts';
import { lastIndex, lastIndexOfTerm, termAt } from './log.ts';
import type { AppendEntriesReply } from './messages.ts';
import { advanceProgress } from './progress.ts';
import { isSenderDiskRecognised } from './recognition.ts';
import { act, guard, isCurrentTerm } from './rules.ts';
import { isReadyForData, sendAppendEntries } from './sending.ts';

// Figure 2, "Rules for Servers": leaders (§5.3, §5.4).

type Success = Extract<AppendEntriesReply, { success: true }>;
type Failure = Extract<AppendEntriesReply, { success: false }>;

const isSuccess = (server: RaftContext, reply: Received<AppendEntriesReply>): reply is Received<Success> =>
  isCurrentTerm(server, reply) &&
  reply.success &&
  reply.from in server.matchIndex &&
  isSenderDiskRecognised(server, reply);

export const isConflict = (server: RaftContext, reply: Received<AppendEntriesReply>): reply is Received<Failure> =>
  isCurrentTerm(server, reply) &&
  !reply.success &&
  reply.prevLogIndex >= Math.max(1, server.matchIndex[reply.from] ?? Number.POSITIVE_INFINITY) &&
  reply.prevLogIndex < (server.nextIndex[reply.from] ?? 0);

export const leaderGuards = {
  isSuccess: guard('AppendEntriesReply', isSuccess),
  /**
   * Whether a rejection is still relevant.
   * It is stale if later entries are known to match, or if the leader has already gone back further:
   * each message of a pipeline is rejected separately.
   */
  isConflict: guard('AppendEntriesReply', isConflict),
};

/** The flows after a success. Once the follower has answered the last message sent to it, nothing is in flight. */
function flowsAfter(server: RaftContext, { from, matchIndex, at }: Received<Success>, agrees: boolean) {
  const { flows, installing, log } = server;
  const before = flows[from];
  if (!before || installing[from]) return flows;
  const sent = (server.nextIndex[from] as number) - 1;
  const acknowledged = afterAcknowledgement(before, matchIndex, at, sent < lastIndex(log));
  const answersBareHeartbeat = matchIndex === 0 && lacksCompactedEntries(log, sent);
  const after = agrees || answersBareHeartbeat ? drained(acknowledged) : acknowledged;
  return after === before ? flows : { ...flows, [from]: after };
}

/**
 * Whether the batch at the end of the log waits for the followers' replies. That can cost it a round trip, so
 * `gathersUnderLoad` holds back only a batch of several commands that follows uncommitted entries.
 */
function gathersBatch({ settings, log, commitIndex }: RaftContext, commands: number): boolean {
  const isUnderLoad = commands > 1 && commitIndex < lastIndex(log) - commands;
  return !!settings.gathersEntries || ('gathersUnderLoad' in settings && isUnderLoad);
}

/**
 * Whether a reply that will trigger the next batch is expected from `peer`. False once the commit index has passed
 * the entries sent to it, because the reply may then be lost.
 */
function isAboutToAnswer({ nextIndex, matchIndex, commitIndex }: RaftContext, peer: Address): boolean {
  const sent = (nextIndex[peer] as number) - 1;
  return (matchIndex[peer] as number) < sent && commitIndex <= sent;
}

/**
 * Reinitialised after election: nextIndex to leader last log index + 1, matchIndex to 0. §8: a no-op opens the term.
 */
const becomeLeader = act((server) => {
  const { self, peers, log, currentTerm: term } = server;
  const each = (index: number) => Object.fromEntries(peers.map((peer) => [peer, index]));
  return {
    change: {
      leader: self,
      nextIndex: each(lastIndex(log) + 1),
      matchIndex: each(0),
      written: 0,
      progress: Object.fromEntries(peers.map((peer) => [peer, 'replicate' as const])),
      installing: {},
      flows: {},
      uncommitted: 0,
      round: 0,
      confirmed: {},
      lease: null,
      diskRound: 0,
      log: log.append([{ kind: 'noop', term }]),
    },
    emit: { type: 'leaderChanged', leader: self, term },
  };
});

export const leaderActions = (stateMachine: StateMachine) => ({
  becomeLeader,
  replicate: act((server, event) => {
    const gathers = event.type === 'ClientRequests' && gathersBatch(server, event.commands.length);
    const to = gathers ? server.peers.filter((peer) => !isAboutToAnswer(server, peer)) : server.peers;
    const { change, send } = sendAppendEntries(stateMachine, server, to, timeOf(event));
    return { change, send: [...send, ...acknowledgeOwnWrite(server)] };
  }),
  /** If last log index ≥ nextIndex for a follower: send AppendEntries starting at nextIndex. */
  replicateToSender: act(['AppendEntriesReply', 'InstallSnapshotReply'], (server, { from, at }) =>
    isReadyForData(server, from) && server.progress[from] !== 'probe'
      ? sendAppendEntries(stateMachine, server, [from], at)
      : {},
  ),
  /**
   * If successful: update nextIndex and matchIndex for follower. Answers may overtake each other, so neither goes back.
   */
  recordMatch: act('AppendEntriesReply', (server, reply) => {
    assert(isSuccess(server, reply), 'matchIndex comes from a success');
    const { from } = reply;
    const matchIndex = Math.max(server.matchIndex[from] as number, reply.matchIndex);
    const nextIndex = server.nextIndex[from] as number;
    const agrees = matchIndex >= nextIndex - 1;
    return {
      change: {
        matchIndex: { ...server.matchIndex, [from]: matchIndex },
        nextIndex: { ...server.nextIndex, [from]: Math.max(nextIndex, matchIndex + 1) },
        flows: flowsAfter(server, reply, agrees),
        ...(agrees && { progress: advanceProgress(server.progress, from, 'agreed') }),
      },
    };
  }),
  /**
   * If AppendEntries fails because of log inconsistency: go back, by a whole term at a time (§5.3), and retry. If the
   * leader has entries of the conflicting term, to just after its last one; else to the follower's first of that term.
   * From there the follower gets entries once; what follows them waits until it agrees.
   * A follower that refuses the very entry that it has acknowledged may have lost it, with a disk that was restored
   * from a copy. Nothing is then known to match. If the refusal was only late, that costs one more message.
   */
  goBack: act('AppendEntriesReply', (server, reply) => {
    assert(isConflict(server, reply), 'nextIndex goes back on a conflict');
    const { from, conflictTerm, conflictIndex, prevLogIndex } = reply;
    const ours = conflictTerm === null ? 0 : lastIndexOfTerm(server.log, conflictTerm);
    const next = Math.min(ours > 0 ? ours + 1 : conflictIndex, server.nextIndex[from] as number, prevLogIndex);
    const matchIndex =
      prevLogIndex === server.matchIndex[from] ? { ...server.matchIndex, [from]: 0 } : server.matchIndex;
    const nextIndex = { ...server.nextIndex, [from]: Math.max(next, (matchIndex[from] as number) + 1) };
    const progress = { ...server.progress, [from]: 'replicate' as const };
    const flows = server.installing[from]
      ? server.flows
      : { ...server.flows, [from]: drained(server.flows[from] ?? NEW_FLOW) };
    const { change, send } = sendAppendEntries(
      stateMachine,
      { ...server, nextIndex, progress, flows },
      [from],
      reply.at,
    );
    const probing = advanceProgress(change.progress, from, 'refused');
    return { change: { ...change, matchIndex, nextIndex, progress: probing }, send };
  }),
  /**
   * If there exists an N > commitIndex, a majority of matchIndex[i] ≥ N, and log[N].term == currentTerm:
   * commitIndex = N (§5.3, §5.4).
   */
  advanceCommitIndex: act((server) => {
    const { self, log, matchIndex, currentTerm, commitIndex } = server;
    const agreed = majorityValue(latestConfiguration(server), (each) =>
      each === self ? ownMatchIndex(server) : (matchIndex[each] ?? 0),
    );
    if (agreed <= commitIndex || termAt(log, agreed) !== currentTerm) return {};
    const committed = log
      .slice(commitIndex, agreed)
      .filter(({ kind, term }) => (kind === 'command' || kind === 'session') && term === currentTerm);
    const size = committed.reduce((sum, entry) => sum + logEntryBytes(stateMachine, entry), 0);
    return { change: { commitIndex: agreed, uncommitted: server.uncommitted - size } };
  }),
  /** Asserts that no second leader exists in this term; otherwise a server or the network broke Raft's assumptions. */
  refuseSecondLeader: act('AppendEntries', ({ currentTerm }, { term }) => {
    assert(term !== currentTerm, 'Election Safety: at most one leader can be elected in a given term');
    return {};
  }),
});
