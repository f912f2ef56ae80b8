import { batch, computed, effect, signal } from '@preact/signals';
import { appLogStart } from '../state/app-events.ts';
import { shownRunEnd, timeOrigin } from '../state/app-runs.ts';
import { isPlayed, playState } from '../state/play.ts';
import { stateHistory } from '../state/state-history.ts';
import { cursorTime, recording, seek, storedRecordRange, trace } from '../state/store.ts';
import { rangeAround, type TimeRange } from './time-range.ts';

/** The greatest quiet time shown after the last record of a played run, as a fraction of the time before it. */
const MAX_QUIET = 0.15;

/**
 * The time range of the stored records. For a live run it starts at the first known actor state, because earlier
 * records only report that nodes connected. For an app, it covers the shown log.
 */
const recorded = computed((): TimeRange => {
  const { first, length } = storedRecordRange.value;
  const isKept = length > first && first >= trace.value.first;
  if (!isKept) return { from: 0, to: 0 };
  const last = Math.max(first, Math.min(shownRunEnd.value ?? length, length) - 1);
  const start = trace.value.at(Math.min(appLogStart.value, last));
  const to = trace.value.at(last);
  const from = Math.max(start, timeOrigin.value || start);
  return { from: recording.value ? from : Math.min(to, Math.max(from, stateHistory.value.history.since ?? from)), to };
});

/** The clock of a played run goes on after its last record, which leaves room for the present states. */
const end = computed(() => {
  const { from, to } = recorded.value;
  const nowMs = isPlayed.value ? (playState.value?.nowMs ?? to) : to;
  return Math.max(to, Math.min(nowMs, to + MAX_QUIET * (to - from)));
});
const whole = computed((): TimeRange => ({ from: recorded.value.from, to: end.value }));

/** The range that the user has zoomed in on. */
export const zoomedRange = signal<TimeRange | undefined>(undefined);
/** The time range, held fixed while the pointer is over the timeline so that a live run does not move click targets. */
const frozen = signal<TimeRange | undefined>(undefined);

/** The part of the run that the timeline shows. */
export const visibleRange = computed(() => zoomedRange.value ?? frozen.value ?? whole.value);
export const isTimelineFrozen = computed(() => frozen.value !== undefined);

/** Freezes or unfreezes a live timeline. Recordings are never frozen. */
export function freezeTimeline(isStill: boolean): void {
  frozen.value = isStill && !recording.value && whole.value.to > whole.value.from ? whole.value : undefined;
}

const shortest = (): number => (recording.value?.unit === 'step' ? 4 : 1);

/** Moves the cursor to a time. */
export function seekTime(at: number): void {
  seek(at >= whole.value.to ? (shownRunEnd.value ?? storedRecordRange.value.length) : trace.value.indexAt(at));
}

/** Zooms to a range, and moves the cursor into it if necessary. */
export function zoomTo({ from, to }: TimeRange): void {
  batch(() => {
    const next = rangeAround((from + to) / 2, Math.max(shortest(), to - from), whole.value);
    zoomedRange.value = next;
    const at = cursorTime.value ?? 0;
    if (next && (at < next.from || at > next.to)) seekTime(next.to);
  });
}

/** Scales the visible range by `factor`, around the cursor. */
export function zoomBy(factor: number): void {
  const { from, to } = visibleRange.value;
  zoomedRange.value = rangeAround(cursorTime.value ?? from, Math.max(shortest(), (to - from) * factor), whole.value);
}

export function resetZoom(): void {
  zoomedRange.value = undefined;
}

effect(() => {
  void [trace.value, timeOrigin.value];
  frozen.value = undefined;
  resetZoom();
});

// Pan when the cursor leaves the zoomed range. If the range has no records, a cursor just before it counts as inside.
effect(() => {
  const at = cursorTime.value;
  const zoom = zoomedRange.peek();
  if (at === undefined || !zoom || frozen.value || (at >= zoom.from && at <= zoom.to)) return;
  const isQuiet =
    at < zoom.from && trace.peek().at(Math.max(trace.peek().first, trace.peek().indexAt(zoom.to) - 1)) === at;
  if (!isQuiet) zoomedRange.value = rangeAround(at, zoom.to - zoom.from, whole.peek());
});
