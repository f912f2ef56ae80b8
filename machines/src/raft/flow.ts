import type { AppendEntries, Notice } from './messages.ts';
import { minBytesPerSecondOf, type RaftSettings } from './settings.ts';

// Flow control (no paper). A leader measures the link to each follower, and keeps about a second of data in flight on
// it. Heartbeats wait behind a large message, so a notice precedes it and says how long it may take. Only progress
// depends on these rules.

/** Messages that a follower has not acknowledged. */
export interface Flight {
  /** The index of their last entry. */
  readonly lastIndex: number;
  readonly bytes: number;
  /** When the first of them was sent. */
  readonly sentAt: number;
}

/** A leader's view of the link to one follower. */
export interface Flow {
  /** The bandwidth that acknowledgements have proved. */
  readonly bytesPerSecond: number;
  readonly oldest: Flight | null;
  /** All messages after `oldest`. They count as one, so that a long pipeline costs no more than a short one. */
  readonly later: Flight | null;
  /** Since when `oldest` has had the link to itself. */
  readonly since: number;
  /** Whether the follower has acknowledged data recently, and more was waiting for it. */
  readonly isCatchingUp: boolean;
  /** The end of the period in which the follower has had its heartbeat. */
  readonly quietUntil: number;
}

export const NEW_FLOW: Flow = {
  bytesPerSecond: 0,
  oldest: null,
  later: null,
  since: 0,
  isCatchingUp: false,
  quietUntil: 0,
};

/** The data in flight should cross the link in this time. */
const WINDOW_MS = 1_000;

/** A quarter of the default queue of a transport. */
const MAX_WINDOW_BYTES = 4_194_304;

/** The size of a message without its entries or its snapshot part. */
const MESSAGE_BYTES = 128;

/** The longest notice that a follower honours. */
const MAX_NOTICE_MS = 600_000;

const bytesPerMs = (flow: Flow, settings: RaftSettings): number =>
  Math.max(flow.bytesPerSecond, minBytesPerSecondOf(settings)) / 1_000;

/** The bytes that may still be sent. While it is positive, one entry may exceed it. */
export const roomIn = (flow: Flow, settings: RaftSettings): number =>
  Math.min(bytesPerMs(flow, settings) * WINDOW_MS, Math.max(MAX_WINDOW_BYTES, 4 * settings.maxBytes)) -
  (flow.oldest?.bytes ?? 0) -
  (flow.later?.bytes ?? 0);

export function afterSending(flow: Flow, lastIndex: number, dataBytes: number, at: number): Flow {
  const { oldest, later } = flow;
  const flight = { lastIndex, bytes: MESSAGE_BYTES + dataBytes + (later?.bytes ?? 0), sentAt: later?.sentAt ?? at };
  return oldest ? { ...flow, later: flight } : { ...flow, oldest: flight, since: at };
}

/** The flow after the follower has acknowledged the entries up to `index`. */
export function afterAcknowledgement(flow: Flow, index: number, at: number, isCatchingUp: boolean): Flow {
  const { oldest, later, quietUntil } = flow;
  if (!oldest || index < oldest.lastIndex) return flow;
  const ms = Math.max(1, at - oldest.sentAt);
  const measured = Math.round((1_000 * oldest.bytes) / ms);
  // The time includes latency and the follower's disk, so a small message does not show that the link has become
  // slower.
  const bytesPerSecond = ms > WINDOW_MS ? measured : Math.max(measured, flow.bytesPerSecond);
  const next = { bytesPerSecond, oldest: later, later: null, since: at, isCatchingUp, quietUntil };
  return afterAcknowledgement(next, index, at, isCatchingUp);
}

/** The flow after a reply has shown that nothing is in flight any more. */
export const drained = (flow: Flow): Flow => (flow.oldest ? { ...flow, oldest: null, later: null } : flow);

/**
 * The flow after a heartbeat to a follower that lags, or undefined if it has had one in this half of the heartbeat
 * interval.
 */
export function afterHeartbeat(flow: Flow, { heartbeatIntervalMs }: RaftSettings, at: number): Flow | undefined {
  const periodMs = heartbeatIntervalMs / 2;
  const quietUntil = Math.ceil(at / periodMs) * periodMs;
  return at < quietUntil && quietUntil === flow.quietUntil ? undefined : { ...flow, quietUntil };
}

/** How long `bytes` may block the link: twice the expected time. It is 0 if the election timeout covers that. */
export function blockingMs(flow: Flow, settings: RaftSettings, bytes: number): number {
  const ms = Math.ceil((2 * bytes) / bytesPerMs(flow, settings));
  return ms > settings.electionTimeoutMs[0] - settings.heartbeatIntervalMs ? ms : 0;
}

/** Whether a large message explains the silence of a follower. */
export function isReceiving(flow: Flow | undefined, settings: RaftSettings, at: number): boolean {
  if (!flow?.oldest) return false;
  const ms = blockingMs(flow, settings, flow.oldest.bytes);
  return ms > 0 && Math.abs(at - flow.since) < ms + settings.electionTimeoutMs[1];
}

/** A heartbeat that matches every log. */
export const bareHeartbeat = (term: number): AppendEntries => ({
  type: 'AppendEntries',
  term,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
});

export const notice = (term: number, ms: number): Notice => ({ type: 'Notice', term, ms });

/** The time that a notice announces; 0 for any other event. */
export const noticeMsOf = (event: { readonly type: string }): number =>
  event.type === 'Notice' ? Math.min((event as Notice).ms, MAX_NOTICE_MS) : 0;
