import { type Address, assert, type Received, Sequence } from '@synod/protocol';
import {
  firstStatePart,
  type ReplicatedStatePart,
  restoreReplicatedState,
  type StateMachine,
  saveReplicatedState,
} from '../../_shared/replicated/index.ts';
import { type IndexedConfiguration, latestConfiguration, otherServersIn } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { configurationsForSnapshot, type Log, snapshotPlaceholder, termAt } from '../log.ts';
import type { Entry, InstallSnapshot, InstallSnapshotReply } from '../messages.ts';
import { advanceProgress } from '../progress.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { act, guard, isCurrentTerm } from '../rules.ts';
import { hasFullDisk, hasSpaceForSnapshot } from './full-disks.ts';
import type { Snapshot, SnapshotTransfer } from './state.ts';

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
  }) as const satisfies RaftExtension;

/** The number of snapshot parts that count as `snapshotBytes` of entries, so that a larger state is saved less often. */
const PARTS = 16;

/** While external state is busy, the log may grow to this multiple of `snapshotBytes`. */
const MAX_DELAYED_SNAPSHOTS = 128;

/** The size of an entry without its command, in bytes. */
const ENTRY_BYTES = 64;

export const logEntryBytes = (stateMachine: StateMachine, entry: Entry): number =>
  entry.kind === 'command' ? ENTRY_BYTES + stateMachine.bytes(entry.command) : ENTRY_BYTES;

/** Whether a follower that has the entries up to `prevLogIndex` lacks entries that were compacted. */
export const lacksCompactedEntries = (log: Log, prevLogIndex: number): boolean =>
  log.start > 0 && prevLogIndex <= log.start;

const newTransfer = ({ log, lastIncludedIndex, configurations, snapshot }: RaftContext): SnapshotTransfer => ({
  lastIncludedIndex,
  lastIncludedTerm: termAt(log, lastIncludedIndex) as number,
  lastConfig: configurations.findLast(({ index }) => index <= lastIncludedIndex) as IndexedConfiguration,
  parts: snapshot,
  offset: 0,
});

/** The next snapshot part for `peer`, or the first part of the current snapshot if no transfer is in progress. */
export function nextSnapshotPart(server: RaftContext, peer: Address) {
  const term = server.currentTerm;
  const installation = server.installing[peer] ?? newTransfer(server);
  const { parts, offset } = installation;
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
  return { installation, send: { to: peer, message } };
}

/** Whether a snapshot is worth the cost of writing the whole state. On a full disk, it is due as soon as it fits and frees space. */
function isSnapshotDue(stateMachine: StateMachine, server: RaftContext): boolean {
  const { sinceSnapshot, garbage, snapshot, settings } = server;
  const { external } = stateMachine;
  const size = external ? 0 : snapshot.length / PARTS;
  if (hasFullDisk(server))
    return garbage >= settings.snapshotBytes * Math.max(1 / 64, size / 4) && hasSpaceForSnapshot(stateMachine, server);
  if (external?.isBusy()) return sinceSnapshot >= settings.snapshotBytes * MAX_DELAYED_SNAPSHOTS;
  return Math.max(sinceSnapshot, garbage) >= settings.snapshotBytes * Math.max(1, size);
}

const isInstalling = (server: RaftContext, reply: Received<InstallSnapshotReply>): boolean =>
  isCurrentTerm(server, reply) &&
  server.installing[reply.from]?.lastIncludedIndex === reply.lastIncludedIndex &&
  isSenderDiskRecognised(server, reply);

const snapshotGuards = (stateMachine: StateMachine) => ({
  logIsLong: guard((server) => stateMachine.snapshots !== undefined && isSnapshotDue(stateMachine, server)),
  isInstalling: guard('InstallSnapshotReply', isInstalling),
  hasInstalled: guard('InstallSnapshotReply', (server, reply) => isInstalling(server, reply) && reply.done),
});

/** Keeps up to half of `snapshotBytes` of entries, for followers that are slightly behind; more if they would have to copy external state. */
const keptFrom = (stateMachine: StateMachine, server: RaftContext): number => {
  const { log, lastApplied, settings } = server;
  let start = lastApplied - 1;
  const keptBytes = settings.snapshotBytes * (stateMachine.external ? 4 : 1 / 2);
  for (let room = hasFullDisk(server) ? 0 : keptBytes; start > log.start; start--) {
    room -= logEntryBytes(stateMachine, log.at(start - 1) as Entry);
    if (room < 0) break;
  }
  return start;
};

/** Replaces the applied entries with a snapshot. */
export function compactLog(stateMachine: StateMachine, server: RaftContext) {
  const parts = saveReplicatedState(stateMachine, server.replicated, server.settings.maxBytes);
  assert(parts !== undefined, 'the state machine has snapshots');
  return {
    snapshot: Sequence.from(parts),
    lastIncludedIndex: server.lastApplied,
    log: server.log.drop(keptFrom(stateMachine, server)),
    sinceSnapshot: 0,
    garbage: 0,
  };
}

/**
 * Installs a snapshot (figure 13, receiver, rules 6 to 8). Keeps later entries only if the log matches the snapshot's
 * last entry.
 */
const install = (stateMachine: StateMachine, server: RaftContext, snapshot: Snapshot) => {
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
    commitIndex: lastIncludedIndex,
    lastApplied: lastIncludedIndex,
    replicated: restoreReplicatedState(stateMachine, parts),
    sinceSnapshot: 0,
    garbage: 0,
    incoming: null,
  };
};

const snapshotActions = (stateMachine: StateMachine) => ({
  takeSnapshot: act((server) => ({
    change: { ...compactLog(stateMachine, server), configurations: configurationsForSnapshot(server) },
    ...(stateMachine.external && { emit: { type: 'snapshotTaken', index: server.lastApplied } }),
  })),

  /** InstallSnapshot RPC, receiver (figure 13). The reply names the part that it needs next, so a transfer continues where it was interrupted. */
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
    if (lastIncludedIndex <= server.commitIndex) return { reply: reply(offset, true) };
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

  /**
   * Sends the snapshot part that the follower asks for, unless it is already in flight. The next heartbeat resends a
   * lost part.
   */
  sendNextPart: act('InstallSnapshotReply', (server, { from, offset }) => {
    // A copy of external state fits only a recent snapshot, so the next heartbeat offers the newest one.
    if (stateMachine.external && offset === 0)
      return { change: { installing: { ...server.installing, [from]: newTransfer(server) } } };
    const before = server.installing[from] as SnapshotTransfer;
    if (offset === before.offset || offset >= before.parts.length) return {};
    const installing = { ...server.installing, [from]: { ...before, offset } };
    return { change: { installing }, send: nextSnapshotPart({ ...server, installing }, from).send };
  }),
  /** The follower has installed the snapshot, so replication continues with entries. */
  finishInstallation: act('InstallSnapshotReply', ({ installing, matchIndex, nextIndex, progress }, reply) => {
    const { from, lastIncludedIndex } = reply;
    const { [from]: _, ...others } = installing;
    const match = Math.max(matchIndex[from] as number, lastIncludedIndex);
    return {
      change: {
        installing: others,
        matchIndex: { ...matchIndex, [from]: match },
        nextIndex: { ...nextIndex, [from]: match + 1 },
        progress: advanceProgress(progress, from, 'installed'),
      },
    };
  }),
});
