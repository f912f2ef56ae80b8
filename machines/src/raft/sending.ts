import type { Address } from '@synod/protocol';
import type { StateMachine } from '../_shared/replicated/index.ts';
import type { RaftContext } from './context.ts';
import { logEntryBytes } from './extensions/compaction.ts';
import { entrySendOptions } from './extensions/parallel-writes.ts';
import { lacksCompactedEntries, sendSnapshotPart } from './extensions/snapshots.ts';
import { afterHeartbeat, afterSending, bareHeartbeat, blockingMs, NEW_FLOW, notice, roomIn } from './flow.ts';
import { maySendTo, profileQuestion } from './group.ts';
import { entriesFrom, lastIndex, termAt } from './log.ts';
import type { Entry, RaftMessage } from './messages.ts';
import { advanceProgress } from './progress.ts';

// A leader's messages to a follower: entries, the beginning of a snapshot, or a heartbeat.

/** A follower that is more rounds of reads behind than this gets no message for each further round. */
const MAX_OPEN_ROUNDS = 8;

/** Whether a follower lacks entries, and may get them or a snapshot now. A probed follower would reject entries. */
export function isReadyForData(server: RaftContext, peer: Address): boolean {
  const { log, nextIndex, progress, installing, flows, settings } = server;
  const prevLogIndex = (nextIndex[peer] as number) - 1;
  if (prevLogIndex >= lastIndex(log) || roomIn(flows[peer] ?? NEW_FLOW, settings) <= 0) return false;
  return lacksCompactedEntries(log, prevLogIndex) ? !installing[peer] : progress[peer] !== 'probe';
}

/**
 * Sends AppendEntries to each of `to`, starting at its nextIndex. nextIndex advances immediately (pipelining,
 * dissertation §10.2.2); after a loss, the next message is rejected and the entries are resent.
 */
export function sendAppendEntries(stateMachine: StateMachine, server: RaftContext, to: readonly Address[], at: number) {
  const { currentTerm: term, log, commitIndex: leaderCommit, settings } = server;
  const commandBytes = (entry: Entry) => (entry.kind === 'command' ? stateMachine.bytes(entry.command) : 0);
  const nextIndex = { ...server.nextIndex };
  const round = server.round > 0 ? { round: server.round } : {};
  const leave = entrySendOptions(server);
  const send: { to: Address; message: RaftMessage; early?: true }[] = [];
  let { installing, progress, flows } = server;
  for (const peer of to) {
    const prevLogIndex = (nextIndex[peer] as number) - 1;
    const flow = flows[peer] ?? NEW_FLOW;
    if (!maySendTo(server, peer)) {
      const asked = afterHeartbeat(flow, settings, at);
      if (asked) send.push({ to: peer, message: profileQuestion(server) });
      flows = { ...flows, [peer]: asked ?? flow };
      continue;
    }
    const needsSnapshot = lacksCompactedEntries(log, prevLogIndex);
    const isReady = isReadyForData(server, peer);
    if (needsSnapshot && (isReady || installing[peer])) progress = advanceProgress(progress, peer, 'compacted');
    if (needsSnapshot && isReady) {
      const begun = sendSnapshotPart({ ...server, installing, flows }, peer, 0, at);
      ({ installing, flows } = begun.change);
      send.push(...begun.send);
      continue;
    }
    let entries: Entry[] = [];
    if (isReady) {
      const maxBytes = Math.min(settings.maxBytes, roomIn(flow, settings));
      entries = entriesFrom(log, prevLogIndex + 1, settings.maxEntries, maxBytes, commandBytes);
      const bytes = entries.reduce((sum, entry) => sum + logEntryBytes(stateMachine, entry), 0);
      const ms = blockingMs(flow, settings, bytes);
      if (ms > 0) send.push({ to: peer, message: notice(term, ms), ...leave });
      flows = { ...flows, [peer]: afterSending(flow, prevLogIndex + entries.length, bytes, at) };
      nextIndex[peer] = prevLogIndex + 1 + entries.length;
    } else if (prevLogIndex < lastIndex(log) || server.round - (server.confirmed[peer] ?? 0) > MAX_OPEN_ROUNDS) {
      const beaten = afterHeartbeat(flow, settings, at);
      if (!beaten) continue;
      flows = { ...flows, [peer]: beaten };
    }
    // This heartbeat is not sent early: if it overtook a snapshot part, the part would seem lost.
    if (needsSnapshot) send.push({ to: peer, message: { ...bareHeartbeat(term), ...round } });
    else {
      const type = 'AppendEntries' as const;
      const prevLogTerm = termAt(log, prevLogIndex) as number;
      const message = { type, term, prevLogIndex, prevLogTerm, entries, leaderCommit, ...round };
      send.push({ to: peer, message, ...leave });
    }
  }
  return { change: { nextIndex, flows, progress, installing }, send };
}
