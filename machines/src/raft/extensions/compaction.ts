import { assert, Sequence } from '@synod/protocol';
import { type StateMachine, saveReplicatedState, sizeOf } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import { blockingMs } from '../flow.ts';
import type { Entry } from '../messages.ts';
import { hasFullDisk, hasSpaceForSnapshot } from './full-disks.ts';

// When a server takes a snapshot, and which entries it keeps (§7).

/** The number of snapshot parts that count as `snapshotBytes` of entries, so a larger state is saved less often. */
const PARTS = 16;

/** While external state is busy, the log may grow to this multiple of `snapshotBytes`. */
const MAX_DELAYED_SNAPSHOTS = 128;

/** For a follower catching up, a leader keeps entries up to this multiple of the state's size or of `snapshotBytes`. */
const MAX_KEPT_SNAPSHOTS = 3;

/** The size of an entry without its command, in bytes. */
const ENTRY_BYTES = 64;

export const logEntryBytes = (stateMachine: StateMachine, entry: Entry): number =>
  entry.kind === 'command' ? ENTRY_BYTES + stateMachine.bytes(entry.command) : ENTRY_BYTES;

/**
 * Whether a snapshot is worth the cost of writing the whole state.
 * On a full disk, it is due as soon as it fits and frees space.
 */
export function isSnapshotDue(stateMachine: StateMachine, server: RaftContext): boolean {
  const { sinceSnapshot, garbage, snapshot, settings } = server;
  const { external } = stateMachine;
  const size = external ? 0 : snapshot.length / PARTS;
  if (hasFullDisk(server))
    return garbage >= settings.snapshotBytes * Math.max(1 / 64, size / 4) && hasSpaceForSnapshot(stateMachine, server);
  if (external?.isBusy()) return sinceSnapshot >= settings.snapshotBytes * MAX_DELAYED_SNAPSHOTS;
  return Math.max(sinceSnapshot, garbage) >= settings.snapshotBytes * Math.max(1, size);
}

/** Where the log starts if it keeps `bytes` of applied entries. */
function startWithin(stateMachine: StateMachine, { log, lastApplied }: RaftContext, bytes: number): number {
  let start = lastApplied - 1;
  for (let room = bytes; start > log.start; start--) {
    room -= logEntryBytes(stateMachine, log.at(start - 1) as Entry);
    if (room < 0) break;
  }
  return start;
}

/**
 * Keeps up to half of `snapshotBytes` of entries, for followers that are slightly behind; more if they would have to
 * copy external state. A leader also keeps what a follower needs that is catching up, which would otherwise get one
 * snapshot after another.
 */
function keptFrom(stateMachine: StateMachine, server: RaftContext): number {
  const { settings, snapshot, peers, flows, installing, matchIndex } = server;
  if (hasFullDisk(server)) return server.lastApplied - 1;
  const keptBytes = settings.snapshotBytes * (stateMachine.external ? 4 : 1 / 2);
  const usual = startWithin(stateMachine, server, keptBytes);
  const lagging = server.leader === server.self ? peers.filter((peer) => flows[peer]?.isCatchingUp) : [];
  if (lagging.length === 0) return usual;
  // Parts have about the same size, so one of them gives the size of the state.
  const partBytes = Math.max(settings.snapshotBytes / PARTS, sizeOf(snapshot.at(Math.max(0, snapshot.length - 2))));
  const extraBytes = MAX_KEPT_SNAPSHOTS * Math.max(settings.snapshotBytes, snapshot.length * partBytes);
  const earliest = startWithin(stateMachine, server, keptBytes + extraBytes);
  const needed = lagging.map((peer) => (installing[peer]?.lastIncludedIndex ?? matchIndex[peer] ?? 0) - 1);
  return Math.min(usual, ...needed.filter((start) => start >= earliest));
}

/** A follower must show progress before the next compaction, unless it is receiving a snapshot or a large message. */
const flowsAfterCompaction = ({ flows, installing, settings }: RaftContext) =>
  Object.fromEntries(
    Object.entries(flows).map(([peer, flow]) => {
      const isBusy = peer in installing || blockingMs(flow, settings, flow.oldest?.bytes ?? 0) > 0;
      return [peer, { ...flow, isCatchingUp: flow.isCatchingUp && isBusy }];
    }),
  );

/** Replaces the applied entries with a snapshot. */
export function compactLog(stateMachine: StateMachine, server: RaftContext) {
  const parts = saveReplicatedState(stateMachine, server.replicated, server.settings.maxBytes);
  assert(parts !== undefined, 'the state machine has snapshots');
  return {
    snapshot: Sequence.from(parts),
    lastIncludedIndex: server.lastApplied,
    log: server.log.drop(keptFrom(stateMachine, server)),
    flows: flowsAfterCompaction(server),
    sinceSnapshot: 0,
    garbage: 0,
  };
}
