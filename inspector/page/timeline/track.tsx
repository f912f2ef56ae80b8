import { type Signal, useSignal } from '@preact/signals';
import { useRef } from 'preact/hooks';
import { formatDuration, formatExactTime, formatTime } from '../../src/model/time-text.ts';
import { showsApp, timeOrigin } from '../state/app-runs.ts';
import { isShowingLive } from '../state/faults.ts';
import { isPlayed, playState } from '../state/play.ts';
import { cursor, cursorTime, recording, seek, storedRecordRange } from '../state/store.ts';
import { useElementSize } from '../ui/element-size.ts';
import { Name } from '../ui/name.tsx';
import { TimelineEventMarks } from './event-marks.tsx';
import { LABELLED_LANE, MAX_NAMED_LANES, TimelineLanes, timelineLanes } from './lanes.tsx';
import { TimelineAxis, TimelineFlags } from './markers.tsx';
import { playing } from './playback.ts';
import { fractionOfRange } from './time-range.ts';
import { freezeTimeline, isTimelineFrozen, resetZoom, seekTime, visibleRange, zoomBy, zoomTo } from './zoom.ts';

/** A drag shorter than this many pixels counts as a click. */
const CLICK = 5;
/** The height of one lane, and the minimum and maximum total height, in pixels. */
const LANE = 13;
const LEAST = 26;
const MOST = 104;
/** A played cluster needs the height for its pictures, so it names fewer lanes. */
const MAX_PLAYED_LANES = 5;

const KEYS: Readonly<Record<string, () => void>> = {
  '+': () => zoomBy(1 / 2),
  '=': () => zoomBy(1 / 2),
  '-': () => zoomBy(2),
  '0': resetZoom,
};

/** The pointer's position and drag state. Positions are fractions of the width. */
interface Pointer {
  readonly at: number;
  readonly began?: number;
  readonly isScrubbing?: boolean;
}

const momentAt = (share: number): number =>
  visibleRange.value.from + share * (visibleRange.value.to - visibleRange.value.from);

/** The nodes' states over time. Click to seek, drag to zoom, or drag the cursor or the axis to scrub. */
export function TimelineTrack() {
  const host = useRef<HTMLDivElement>(null);
  const bounds = useElementSize(host);
  const pointer = useSignal<Pointer | undefined>(undefined);
  const all = timelineLanes.value;
  const isNamed = all.length <= (isPlayed.value ? MAX_PLAYED_LANES : MAX_NAMED_LANES);
  const names = isNamed ? all : [all[0], { name: '⋮' }, all.at(-1)];
  const height = isNamed ? Math.max(LEAST, Math.min(MOST, all.length * (showsApp.value ? LABELLED_LANE : LANE))) : 60;
  return (
    <div class="track" onPointerEnter={() => freezeTimeline(true)} onPointerLeave={() => freezeTimeline(false)}>
      <div class="lane-names" style={{ height }} aria-hidden="true">
        {names.map((lane) => (
          <span key={lane?.name}>{lane && <Name text={lane.name} among={all.map(({ name }) => name)} />}</span>
        ))}
      </div>
      <div class="lanes" ref={host} style={{ height }} {...gestures(pointer)}>
        {bounds && (
          <>
            <TimelineLanes {...bounds} />
            <TimelineAxis width={bounds.width} />
            {showsApp.value && <TimelineEventMarks width={bounds.width} />}
            <TimelineFlags width={bounds.width} />
          </>
        )}
        <Cursor />
        <HoverTime pointer={pointer} />
      </div>
    </div>
  );
}

function gestures(pointer: Signal<Pointer | undefined>) {
  const boxOf = (event: PointerEvent) => (event.currentTarget as HTMLElement).getBoundingClientRect();
  const shareAt = (event: PointerEvent): number =>
    Math.max(0, Math.min(1, (event.clientX - boxOf(event).left) / boxOf(event).width));
  const leave = (): void => {
    pointer.value = undefined;
  };
  return {
    onPointerDown(event: PointerEvent): void {
      const target = event.target as Element;
      if (event.button !== 0 || target.closest('button')) return;
      (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
      playing.value = false;
      const isScrubbing = target.matches('.playhead') || event.clientY > boxOf(event).bottom;
      pointer.value = { at: shareAt(event), began: shareAt(event), isScrubbing };
    },
    onPointerMove(event: PointerEvent): void {
      pointer.value = { ...pointer.value, at: shareAt(event) };
      if (pointer.value.isScrubbing) seekTime(momentAt(pointer.value.at));
    },
    onPointerUp(event: PointerEvent): void {
      const at = shareAt(event);
      const { began, isScrubbing } = pointer.value ?? {};
      pointer.value = { at };
      if (began === undefined) return;
      if (isScrubbing || Math.abs(at - began) * boxOf(event).width < CLICK) seekTime(momentAt(at));
      else zoomTo({ from: momentAt(Math.min(at, began)), to: momentAt(Math.max(at, began)) });
    },
    onPointerLeave: leave,
    onPointerCancel: leave,
    onDblClick: resetZoom,
  };
}

/** The cursor line, with a slider for keyboard and screen reader users. */
function Cursor() {
  const { first, length } = storedRecordRange.value;
  const at = isPlayed.value && isShowingLive.value ? playState.value?.nowMs : cursorTime.value;
  const share = at === undefined ? 0 : fractionOfRange(at, visibleRange.value);
  return (
    <>
      <span class="playhead" style={{ left: `${(100 * Math.max(0, Math.min(1, share))).toFixed(2)}%` }} />
      <input
        type="range"
        aria-label="Position in the recording"
        aria-valuetext={
          cursorTime.value === undefined
            ? 'the beginning'
            : formatExactTime(cursorTime.value - timeOrigin.value, recording.value?.unit)
        }
        aria-keyshortcuts="Plus - 0"
        min={first}
        max={length}
        value={cursor.value}
        onInput={(event) => {
          playing.value = false;
          seek(Number(event.currentTarget.value));
        }}
        onKeyDown={({ key, ctrlKey, metaKey }) => ctrlKey || metaKey || KEYS[key]?.()}
      />
    </>
  );
}

/** Shows the time under the pointer, or the range being dragged. */
function HoverTime({ pointer }: { pointer: Signal<Pointer | undefined> }) {
  if (!pointer.value || pointer.value.isScrubbing) return null;
  const { at, began = at } = pointer.value;
  const unit = recording.value?.unit;
  const length = Math.abs(momentAt(at) - momentAt(began));
  const time = formatTime(
    momentAt(at) - timeOrigin.value,
    unit,
    visibleRange.value.to - visibleRange.value.from < 20_000 ? 3 : 1,
  );
  return (
    <span
      class={at > 0.75 ? 'pointed-time turned' : 'pointed-time'}
      style={{ left: `${100 * Math.min(at, began)}%`, width: `${100 * Math.abs(at - began)}%` }}
      data-unpictured
    >
      <span>
        {length > 0
          ? formatDuration(length, unit)
          : `${time}${isTimelineFrozen.value ? ' · frozen' : ''} · drag to zoom`}
      </span>
    </span>
  );
}
