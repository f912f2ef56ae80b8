import { computed, effect, signal } from '@preact/signals';
import { TraceStatistics } from '../../src/model/store/statistics.ts';
import { runInSlices } from './slices.ts';
import { cursor, trace } from './store.ts';

/** The number of components that currently need statistics. */
const subscribers = signal(0);
const isWanted = computed(() => subscribers.value > 0);

/** Keeps the statistics up to date until the returned function is called. */
export function subscribeToStatistics(): () => void {
  subscribers.value++;
  return () => {
    subscribers.value--;
  };
}

/** The range that statistics cover: the whole run, or up to the cursor. */
export type StatisticsScope = 'all' | 'cursor';
export const statisticsScope = signal<StatisticsScope>('all');

const whole = computed(() => new TraceStatistics(trace.value));
/** Counts the whole run, but only while a component needs it. */
const work = computed(() => (isWanted.value ? whole.value : undefined));
export const statisticsProgress = runInSlices(work);
export const runStatistics = whole;

const upTo = computed(() =>
  isWanted.value && statisticsScope.value === 'cursor' ? new TraceStatistics(trace.value, cursor.value) : undefined,
);
const upToCounted = runInSlices(upTo);
/** The last complete statistics, shown while the next are computed. */
const finished = signal<TraceStatistics | undefined>(undefined);
effect(() => {
  void upToCounted.value;
  if (!upTo.value || upTo.value.isDone) finished.value = upTo.value;
});

/**
 * The statistics to show, and the fraction of records counted. Later calls may return the same object with higher
 * counts.
 */
export function shownStatistics(): { readonly stats: TraceStatistics; readonly share: number } {
  void [statisticsProgress.value, upToCounted.value];
  const next = upTo.value;
  if (!next) return { stats: whole.value, share: whole.value.share };
  const kept = finished.value?.trace === next.trace ? finished.value : next;
  return { stats: next.isDone ? next : kept, share: next.share };
}
