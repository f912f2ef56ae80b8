import { type Address, rulesFor } from '@synod/protocol';
import { LATE_MS } from '../heartbeat-detector/standstill.ts';
import { firstIntervals, type PhiContext, type PhiInput, phi, silenceUntil, type Threshold } from './context.ts';
import type { PhiEvent } from './messages.ts';
import { estimateOf } from './phi.ts';

/** The events that a detector emits about the monitored process. */
export type PhiEmitted =
  | { readonly type: 'suspected' | 'trusted' | 'failed'; readonly process: Address }
  /** The response to `detector.query`. */
  | { readonly type: 'phi'; readonly process: Address; readonly phi: number };

export const { types, guard, act, delay } = rulesFor<{
  context: PhiContext;
  event: PhiEvent;
  input: PhiInput;
  message: never;
  emitted: PhiEmitted;
}>();

/** The next threshold that φ will reach, if any. */
const nextOf = ({ passed }: PhiContext): Threshold | undefined =>
  passed === null ? 'threshold' : passed === 'threshold' ? 'failThreshold' : undefined;

/** Whether the threshold timer is long overdue, which means that this process itself was paused. */
function stoodStill(context: PhiContext, at: number): boolean {
  const next = nextOf(context);
  return next !== undefined && context.lastAt !== null && at > context.lastAt + silenceUntil(context, next) + LATE_MS;
}

/** φ, clamped between the last threshold passed and the next, so that it agrees with the chart's state. */
export function phiNow(context: PhiContext, at: number): number {
  const next = nextOf(context);
  const now = stoodStill(context, at) ? { ...context, lastAt: null } : context;
  return Math.min(phi(now, at), next ? context.settings[next] : Number.POSITIVE_INFINITY);
}

/** Records that φ has reached a threshold. If no heartbeat was seen yet, this also fixes the start of the silence. */
const pass = (context: PhiContext, passed: Threshold, at: number | undefined): Partial<PhiContext> => ({
  passed,
  lastAt: context.lastAt ?? (at === undefined ? null : at - silenceUntil(context, passed)),
});

/**
 * Adds the interval to the window, unless it spans an outage or a pause of this process. Delayed heartbeats then arrive
 * in a burst, so the following interval is skipped too. A new incarnation resets the window.
 */
export function recordInterval(context: PhiContext, { at, life }: { at: number; life: number }): Partial<PhiContext> {
  const { settings, lastAt, settledAt } = context;
  const heard = { life, lastAt: at, passed: null };
  if (life !== context.life) {
    const intervals = firstIntervals(settings);
    const estimate = estimateOf(intervals, settings.minDeviationMs);
    return { ...heard, intervals, estimate, settledAt: at + estimate.meanMs };
  }
  if (lastAt === null || at - lastAt > settings.maxIntervalMs || stoodStill(context, at))
    return { ...heard, settledAt: at + context.estimate.meanMs };
  if (lastAt < settledAt) return heard;
  const intervals = [...context.intervals, Math.max(0, at - lastAt)].slice(-settings.windowSize);
  return { ...heard, intervals, estimate: estimateOf(intervals, settings.minDeviationMs) };
}

export const delays = {
  threshold: delay((context) => silenceUntil(context, 'threshold')),
  /** The time from the first threshold to the second. */
  failThreshold: delay((context) =>
    Math.max(0, silenceUntil(context, 'failThreshold') - silenceUntil(context, 'threshold')),
  ),
};

export const guards = {
  /**
   * Whether the heartbeat comes from the monitored process and is not outdated. While the process is suspected, a
   * lower incarnation number is accepted too, because the process may have lost its disk.
   */
  isFresh: guard(
    'Heartbeat',
    ({ watched, life, passed }, event) => event.from === watched && (event.life >= life || passed !== null),
  ),
  stoodStill: guard((context, { at }) => stoodStill(context, at)),
};

export const actions = {
  sample: act('Heartbeat', (context, event) => ({ change: recordInterval(context, event) })),
  /** Restarts the silence after a stall, but only once, so that crashes are detected even if timers are always late. */
  countAnew: act(() => ({ change: { lastAt: null } })),
  suspect: act((context, { at }) => ({
    change: pass(context, 'threshold', at),
    emit: { type: 'suspected', process: context.watched },
  })),
  fail: act((context, { at }) => ({
    change: pass(context, 'failThreshold', at),
    emit: { type: 'failed', process: context.watched },
  })),
  announceTrusted: act(({ watched }) => ({ emit: { type: 'trusted', process: watched } })),
  answer: act('detector.query', (context, { at }) => ({
    emit: { type: 'phi', process: context.watched, phi: phiNow(context, at) },
  })),
};
