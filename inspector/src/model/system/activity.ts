import type { Chart } from '@synod/protocol';
import type { ChartTransition, TransitionRef } from '@synod/statechart/internal';

// Tracks an actor's running timers and transition counts, with size limits against malformed traces.

export interface TracedTimer {
  /** The time of the record that set the timer. */
  readonly setAt: number;
  readonly delayMs: number;
}

export type RunningTimers = Readonly<Record<string, TracedTimer>>;

/** Transition counts in document order. An array is cheapest to copy on every step. */
export type CountsByTransition = readonly number[];

const MAX_TIMERS = 1_000;
const MAX_COUNTED = 5_000;

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const noTimers: RunningTimers = {};
export const noTransitionCounts: CountsByTransition = [];

/** Returns the timers with `id` set, or removed if `timer` is omitted. */
export function withTimer(timers: RunningTimers, id: string, timer?: TracedTimer): RunningTimers {
  if (!timer) {
    const { [id]: _, ...rest } = timers;
    return rest;
  }
  return Object.hasOwn(timers, id) || Object.keys(timers).length < MAX_TIMERS ? { ...timers, [id]: timer } : timers;
}

const places = new WeakMap<Chart, ReadonlyMap<TransitionRef, number>>();

/** Maps each transition of a chart to its index in document order. */
export function transitionIndexes(chart: Chart): ReadonlyMap<TransitionRef, number> {
  const known = places.get(chart);
  if (known) return known;
  const all = new Map<TransitionRef, number>();
  // The chart is untrusted and may be very deep, so avoid recursion.
  const left: unknown[] = [chart.root];
  while (left.length > 0 && all.size < MAX_COUNTED) {
    const { transitions, states } = (left.pop() ?? {}) as { readonly transitions?: unknown; readonly states?: unknown };
    for (const transition of listOf(transitions)) {
      const ref = (transition as Partial<ChartTransition> | null)?.ref;
      if (typeof ref === 'string') all.set(ref, all.size);
    }
    left.push(...listOf(states).toReversed());
  }
  places.set(chart, all);
  return all;
}

/** Returns the counts with `taken` added. Unknown transitions are ignored. */
export function addTransitionCounts(
  chart: Chart,
  counts: CountsByTransition,
  taken: readonly TransitionRef[],
): CountsByTransition {
  if (taken.length === 0) return counts;
  const all = transitionIndexes(chart);
  const next = counts.length === all.size ? counts.slice() : Array.from(all, (_, place) => counts[place] ?? 0);
  for (const ref of taken) {
    const place = all.get(ref);
    if (place !== undefined) next[place] = (next[place] ?? 0) + 1;
  }
  return next;
}

/** How often a transition was taken. */
export const transitionCount = (chart: Chart, counts: CountsByTransition, ref: TransitionRef): number =>
  counts[transitionIndexes(chart).get(ref) ?? -1] ?? 0;

/** The number of heat map levels. */
export const HEAT_LEVELS = 4;

/** A count's heat level on a log scale: 0 for never, up to the top level for the most frequent. */
export function heatLevel(count: number, most: number): number {
  if (count <= 0) return 0;
  return most <= 1
    ? 1
    : Math.min(HEAT_LEVELS, 1 + Math.floor((Math.log(count) / Math.log(most)) * HEAT_LEVELS * 0.999));
}
