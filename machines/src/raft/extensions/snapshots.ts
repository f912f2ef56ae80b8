import { type Address, type Received, Sequence } from '@synod/protocol';
import {
  firstStatePart,
  type ReplicatedStatePart,
  restoreReplicatedState,
  type StateMachine,
  sizeOf,
} from '../../_shared/replicated/index.ts';
import { type IndexedConfiguration, latestConfiguration, otherServersIn } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { afterAcknowledgement, afterSending, blockingMs, drained, NEW_FLOW, notice } from '../flow.ts';
import { configurationsForSnapshot, type Log, snapshotPlaceholder, termAt } from '../log.ts';
import type { InstallSnapshot, InstallSnapshotReply } from '../messages.ts';
import { advanceProgress } from '../progress.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { act, guard, isCurrentTerm } from '../rules.ts';
import type { Snapshot, SnapshotTransfer } from '../snapshot.ts';
import { compactLog, isSnapshotDue } from './compaction.ts';
import { exceedsRoom } from './full-disks.ts';

// Log compaction (§7): a snapshot of the replicated state replaces the entries that led to it.

const followLeader = { guard: 'isCurrent', target: 'follower', actions: 'handleAgain' } as const;

export const snapshotExtension = (stateMachine: StateMachine) =>
  ({
    guards: snapshotGuards(stateMachine),
    actions: snapshotActions(stateMachine),
    prepend: {
      on: { InstallSnapshot: { guard: 'isStale', actions: 'refuseSnapshot' } },
      states: {
        follower: {
          on: {
            InstallSnapshot: {
              guard: 'isCurrent',
              target: 'follower',
              reenter: true,
              actions: ['followSender', 'installSnapshot'],
              description: 'The leader has no longer the entries that this server lacks (§7, figure 13)',
            },
          },
        },
        preCandidate: { on: { InstallSnapshot: followLeader } },
        candidate: { on: { InstallSnapshot: followLeader } },
        leader: {
          on: {
            InstallSnapshotReply: [
              { guard: 'hasInstalled', actions: ['finishInstallation', 'replicateToSender'] },
              { guard: 'isInstalling', actions: 'sendNextPart' },
            ],
          },
        },
      },
    },
    append: {
      always: {
        guard: 'logIsLong',
        actions: 'takeSnapshot',
        description: 'The log has grown: a snapshot takes the place of what is applied (§7)',
      },
    },
    insert: [
      {
        action: 'askAfterParts',
        on: ['RegisterClient', 'ClientRequest', 'ClientRequests', 'heartbeatInterval'],
        before: ['replicate'],
      },
      { action: 'resendLostPart', on: ['AppendEntriesReply'], after: ['recordMatch'] },
    ],
  }) as const satisfies RaftExtension;

/** Whether a follower that has the entries up to `prevLogIndex` lacks entries that were compacted. */
export const lacksCompactedEntries = (log: Log, prevLogIndex: number): boolean =>
  log.start > 0 && prevLogIndex <= log.start;

const newTransfer = ({ log, lastIncludedIndex, configurations, snapshot, round }: RaftContext): SnapshotTransfer => ({
  lastIncludedIndex,
  lastIncludedTerm: termAt(log, lastIncludedIndex) as number,
  lastConfig: configurations.findLast(({ index }) => index <= lastIncludedIndex) as IndexedConfiguration,
  parts: snapshot,
  offset: 0,
  round,
});

/** Sends the part at `offset` to `peer`. A transfer that starts, or starts again, takes the newest snapshot. */
export function sendSnapshotPart(server: RaftContext, peer: Address, offset: number, at: number) {
  const { currentTerm: term, round, installing, flows, settings } = server;
  const { wanted: _, ...transfer } = offset === 0 ? newTransfer(server) : (installing[peer] as SnapshotTransfer);
  const installation = { ...transfer, offset, round };
  const { parts } = installation;
  const data = parts.at(offset) as ReplicatedStatePart;
  const message: InstallSnapshot = {
    type: 'InstallSnapshot',
    term,
    lastIncludedIndex: installation.lastIncludedIndex,
    lastIncludedTerm: installation.lastIncludedTerm,
    lastConfig: installation.lastConfig,
    offset,
    data,
    done: offset + 1 === parts.length,
  };
  const bytes = sizeOf(data);
  const flow = afterSending(drained(flows[peer] ?? NEW_FLOW), installation.lastIncludedIndex, bytes, at);
  const ms = blockingMs(flow, settings, bytes);
  return {
    change: { installing: { ...installing, [peer]: installation }, flows: { ...flows, [peer]: flow } },
    send: (ms > 0 ? [notice(term, ms), message] : [message]).map((each) => ({ to: peer, message: each })),
  };
}

/** The flows after a follower has acknowledged a part. */
const flowsAfterPart = ({ flows }: RaftContext, { from, lastIncludedIndex, at }: Received<InstallSnapshotReply>) => ({
  ...flows,
  [from]: drained(afterAcknowledgement(flows[from] ?? NEW_FLOW, lastIncludedIndex, at, true)),
});

const isInstalling = (server: RaftContext, reply: Received<InstallSnapshotReply>): boolean =>
  isCurrentTerm(server, reply) &&
  server.installing[reply.from]?.lastIncludedIndex === reply.lastIncludedIndex &&
  isSenderDiskRecognised(server, reply);

const snapshotGuards = (stateMachine: StateMachine) => ({
  logIsLong: guard(
    (server) => stateMachine.snapshots !== undefined && !server.unapplied && isSnapshotDue(stateMachine, server),
  ),
  isInstalling: guard('InstallSnapshotReply', isInstalling),
  hasInstalled: guard('InstallSnapshotReply', (server, reply) => isInstalling(server, reply) && reply.done),
});

/**
 * Installs a snapshot (figure 13, receiver, rules 6 to 8). Keeps later entries only if the log matches the snapshot's
 * last entry.
 */
export const install = (stateMachine: StateMachine, server: RaftContext, snapshot: Snapshot) => {
  const { lastIncludedIndex, lastIncludedTerm, lastConfig, parts } = snapshot;
  const follows = termAt(server.log, lastIncludedIndex) === lastIncludedTerm;
  const later = follows ? server.configurations.filter(({ index }) => index > lastIncludedIndex) : [];
  const configurations = [lastConfig, ...later];
  return {
    configurations,
    peers: otherServersIn(latestConfiguration({ configurations }), server.self),
    log: follows
      ? server.log.drop(lastIncludedIndex - 1)
      : Sequence.from([snapshotPlaceholder(lastIncludedTerm)], lastIncludedIndex - 1),
    snapshot: parts,
    lastIncludedIndex,
    commitIndex: Math.max(server.commitIndex, lastIncludedIndex),
    lastApplied: lastIncludedIndex,
    replicated: restoreReplicatedState(stateMachine, parts),
    sinceSnapshot: 0,
    garbage: 0,
    incoming: null,
    ...(server.unapplied && { unapplied: null }),
    ...(server.rebuildsFrom && { rebuildsFrom: null }),
  };
};

const snapshotActions = (stateMachine: StateMachine) => ({
  takeSnapshot: act((server) => {
    const compacted = compactLog(stateMachine, server);
    // The next attempt waits for new garbage, such as removals.
    if (exceedsRoom(stateMachine, server, compacted.snapshot)) return { change: { garbage: 0 } };
    return {
      change: { ...compacted, configurations: configurationsForSnapshot(server) },
      ...(stateMachine.external && { emit: { type: 'snapshotTaken', index: server.lastApplied } }),
    };
  }),

  /**
   * InstallSnapshot RPC, receiver (figure 13).
   * The reply names the part that it needs next, so a transfer continues where it was interrupted.
   */
  installSnapshot: act('InstallSnapshot', (server, event) => {
    const { lastIncludedIndex, lastIncludedTerm, lastConfig, offset, data, done } = event;
    const reply = (next: number, isDone: boolean): InstallSnapshotReply => ({
      type: 'InstallSnapshotReply',
      term: server.currentTerm,
      lastIncludedIndex,
      offset: next,
      done: isDone,
      ...identityFieldOf(server),
    });
    const isRequested = server.rebuildsFrom === event.from && lastIncludedIndex >= server.lastApplied;
    if (lastIncludedIndex <= server.commitIndex && !isRequested) return { reply: reply(offset, true) };
    const { incoming } = server;
    const isSame = incoming?.lastIncludedIndex === lastIncludedIndex && incoming.lastIncludedTerm === lastIncludedTerm;
    const known = isSame ? incoming.parts : Sequence.empty<ReplicatedStatePart>();
    const parts = offset === known.length ? known.append([data]) : known;
    const part = stateMachine.external && firstStatePart(parts);
    if (part !== undefined && !stateMachine.external?.has(part)) {
      const emit = { type: 'snapshotDeferred', index: server.lastIncludedIndex, part } as const;
      return { change: { incoming: null }, reply: reply(0, false), emit };
    }
    const snapshot = { lastIncludedIndex, lastIncludedTerm, lastConfig, parts };
    if (!done || offset + 1 !== parts.length)
      return { change: { incoming: snapshot }, reply: reply(parts.length, false) };
    return {
      change: install(stateMachine, server, snapshot),
      reply: reply(parts.length, true),
      emit: { type: 'snapshotInstalled', index: lastIncludedIndex },
    };
  }),
  /** Rejects a stale leader's snapshot. As in `refuseStale`, the reply reports only the current term. */
  refuseSnapshot: act('InstallSnapshot', ({ currentTerm: term }) => ({
    reply: { type: 'InstallSnapshotReply', term, lastIncludedIndex: 0, offset: 0, done: false },
  })),

  /** Sends the snapshot part that the follower asks for, unless it is already in flight. */
  sendNextPart: act('InstallSnapshotReply', (server, reply) => {
    const { from, offset, at } = reply;
    const before = server.installing[from] as SnapshotTransfer;
    const later = (transfer: SnapshotTransfer) => ({
      change: { installing: { ...server.installing, [from]: transfer } },
    });
    // The reply is late, or the follower has lost its parts. It has lost them if it answers the next heartbeat first.
    if (offset < before.offset) return later({ ...before, wanted: offset });
    // A copy of external state fits only a recent snapshot, so the newest one is offered after the next heartbeat.
    if (stateMachine.external && offset === 0) return later(newTransfer(server));
    if (offset === before.offset || offset >= before.parts.length) return {};
    return sendSnapshotPart({ ...server, flows: flowsAfterPart(server, reply) }, from, offset, at);
  }),
  /** Begins a round if a part was sent in the current one, so that replies show which heartbeats followed the part. */
  askAfterParts: act(({ installing, round }) => {
    for (const peer in installing)
      if (installing[peer as Address]?.round === round) return { change: { round: round + 1 } };
    return {};
  }),
  /** The follower has answered a heartbeat that followed the part, so the part or its reply is lost. */
  resendLostPart: act('AppendEntriesReply', (server, { from, round = 0, at }) => {
    const transfer = server.installing[from];
    return transfer && round > transfer.round
      ? sendSnapshotPart(server, from, transfer.wanted ?? transfer.offset, at)
      : {};
  }),
  /** The follower has installed the snapshot, so replication continues with entries. */
  finishInstallation: act('InstallSnapshotReply', (server, reply) => {
    const { installing, matchIndex, nextIndex, progress } = server;
    const { from, lastIncludedIndex } = reply;
    const { [from]: _, ...others } = installing;
    const match = Math.max(matchIndex[from] as number, lastIncludedIndex);
    return {
      change: {
        installing: others,
        flows: flowsAfterPart(server, reply),
        matchIndex: { ...matchIndex, [from]: match },
        nextIndex: { ...nextIndex, [from]: match + 1 },
        progress: advanceProgress(progress, from, 'installed'),
      },
    };
  }),
});
