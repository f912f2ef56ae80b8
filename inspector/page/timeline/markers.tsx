import { estimateTextWidth } from '../../src/model/chart/text.ts';
import { axisTicks } from '../../src/model/spacetime/ticks.ts';
import { formatDuration, formatTime } from '../../src/model/time-text.ts';
import { timeOrigin } from '../state/app-runs.ts';
import { outages, timelineFlags } from '../state/narration.ts';
import { isPlayed, playState } from '../state/play.ts';
import { goToRecord, recording, storedRecordRange, trace } from '../state/store.ts';
import { bookmarks, playing } from './playback.ts';
import { fractionOfRange, withoutOverlaps } from './time-range.ts';
import { visibleRange } from './zoom.ts';

// The timeline's outage bands, flags and axis. `width` is the width of the lanes in pixels.

/** Minimum distance between axis ticks, in pixels. */
const TICKS_APART = 110;
/** Only one band or flag is drawn within this many pixels. */
const CLOSE = 3;

/** Flag kinds that are labelled first, in ascending priority. */
const PRIORITY_KINDS = ['partition', 'kill', 'violation'];

const xOf = (at: number, width: number): number => fractionOfRange(at, visibleRange.value) * width;
const labelWidth = (text: string): number => estimateTextWidth(text, 'event') + 10;

function go(index: number): void {
  playing.value = false;
  goToRecord(index + 1);
}

/** Keeps the first of the items at about the same position. */
const thinned = <T extends { readonly left: number }>(all: readonly T[]): T[] => [
  ...new Map(all.toReversed().map((each) => [Math.round(each.left / CLOSE), each])).values(),
];

/** Draws a red band for each outage, and below the lanes its duration and the axis ticks. */
export function TimelineAxis({ width }: { width: number }) {
  const { from, to } = visibleRange.value;
  const unit = recording.value?.unit ?? 'ms';
  const { first, length } = storedRecordRange.value;
  const last = length > first ? trace.value.at(length - 1) : to;
  // The clock of a played cluster runs on after its last record.
  const end =
    isPlayed.value && outages.value.some((outage) => outage.to === undefined) ? (playState.value?.nowMs ?? last) : last;
  const seen = outages.value.filter((outage) => outage.from <= to && (outage.to ?? end) >= from);
  const bands = thinned(
    seen
      .map((outage) => ({
        outage,
        ms: (outage.to ?? end) - outage.from,
        left: Math.max(0, xOf(outage.from, width)),
        right: Math.min(width, xOf(outage.to ?? end, width)),
      }))
      .sort((a, b) => b.ms - a.ms),
  ).sort((a, b) => b.ms - a.ms);
  const label = (text: string, middle: number, index?: number) => {
    const space = labelWidth(text);
    return { text, index, space, left: Math.max(0, Math.min(width - space, middle - space / 2)) };
  };
  const origin = timeOrigin.value;
  const ticks = to > from ? axisTicks(from - origin, to - origin, ((to - from) * TICKS_APART) / width, unit) : [];
  const labels = [
    ...bands
      .slice(0, 20)
      .map(({ outage, ms, left, right }) =>
        label(`${outage.name} for ${formatDuration(ms, unit)}`, (left + right) / 2, outage.index),
      ),
    ...ticks.map((tick) =>
      label(unit === 'ms' ? tick.label : formatTime(tick.value, unit), xOf(origin + tick.value, width)),
    ),
  ];
  return (
    <>
      {bands.map(({ outage, left, right }) => (
        <span
          key={`${outage.name} ${outage.from}`}
          class="band"
          style={{ left, width: Math.max(CLOSE, right - left) }}
        />
      ))}
      {withoutOverlaps(labels, ({ left, space }) => [left, left + space]).map(({ text, index, left, space }) =>
        index === undefined ? (
          <span key={text} class="axis-label" style={{ left, width: space }}>
            {text}
          </span>
        ) : (
          <button
            key={index}
            type="button"
            class="axis-label outage"
            style={{ left, width: space }}
            onClick={() => go(index)}
          >
            {text}
          </button>
        ),
      )}
    </>
  );
}

/** Draws a flag for each kill, partition, repair, bookmark and gap. Labels that do not fit are omitted. */
export function TimelineFlags({ width }: { width: number }) {
  // The store may have evicted records since `storedRecordRange` was updated.
  const { first } = trace.value;
  const { length } = storedRecordRange.value;
  const own = (kind: string, label: string, indexes: readonly number[]) =>
    indexes
      .filter((index) => index >= first && index < length)
      .map((index) => ({ kind, label, index, at: trace.value.at(index) }));
  const all = [
    ...timelineFlags.value,
    ...own('bookmark', 'bookmark', bookmarks.value),
    ...own(
      'gap',
      'records skipped',
      trace.value.gaps.map(({ index }) => index),
    ),
  ];
  const byPriority = (a: { kind: string }, b: { kind: string }) =>
    PRIORITY_KINDS.indexOf(b.kind) - PRIORITY_KINDS.indexOf(a.kind);
  const visible = all
    .map((flag) => ({ ...flag, left: xOf(flag.at, width) }))
    .filter(({ left }) => left >= 0 && left <= width);
  const seen = thinned(visible.sort(byPriority)).sort(
    (a, b) => byPriority(a, b) || (a.kind === 'violation' ? b.left - a.left : a.left - b.left),
  );
  // A label goes to the right of its flag, or else to the left. The map has its left edge.
  const labelled = new Map<(typeof seen)[number], number>();
  for (const flag of seen) {
    const space = labelWidth(flag.label);
    const isFree = (from: number) =>
      [...labelled].every(([{ label }, other]) => from + space <= other || from >= other + labelWidth(label));
    const edge = [flag.left, flag.left - space].find((from) => from >= 0 && from + space <= width && isFree(from));
    if (edge !== undefined) labelled.set(flag, edge);
  }
  return (
    <>
      {seen.map((flag) => {
        const { kind, label, at, index, left } = flag;
        const words = `${label} at ${formatTime(at - timeOrigin.value, recording.value?.unit)}`;
        return (
          <span
            key={`${kind} ${index}`}
            class={`flag flag-${kind}${(labelled.get(flag) ?? left) < left ? ' turned' : ''}`}
            style={{ left }}
            title={words}
          >
            {labelled.has(flag) && (
              <button type="button" aria-label={words} onClick={() => go(index)}>
                {label}
              </button>
            )}
          </span>
        );
      })}
    </>
  );
}
