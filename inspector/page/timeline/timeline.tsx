import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { formatExactTime } from '../../src/model/time-text.ts';
import { captureElement } from '../pictures/picture.ts';
import { appEvents, currentEvent } from '../state/app-events.ts';
import { showsApp, timeOrigin } from '../state/app-runs.ts';
import { isPlayed } from '../state/play.ts';
import { cursor, cursorTime, loading, recording, seek, storedRecordRange, trace } from '../state/store.ts';
import { SavePicture } from '../ui/save-picture.tsx';
import { JUMP_TARGETS, type JumpTarget } from './jump.ts';
import { LiveButton } from './live-button.tsx';
import {
  bookmarks,
  jumpTarget,
  PLAYBACK_SPEEDS,
  playbackSpeed,
  playing,
  stepCursor,
  toggleBookmark,
  togglePlay,
} from './playback.ts';
import { TimelineTrack } from './track.tsx';
import { resetZoom, zoomBy, zoomedRange } from './zoom.ts';

/** The timeline and playback controls, which set the cursor for all views. */
export function Timeline() {
  const { first, length } = storedRecordRange.value;
  const atStart = cursor.value <= first;
  const atEnd = cursor.value >= length;
  const isLive = !recording.value;
  const title = isLive ? 'Time' : 'Recording';
  const host = useRef<HTMLElement>(null);
  return (
    <section class="timeline" aria-label={title} aria-busy={loading.value} ref={host}>
      <TimelineTrack />
      <div class="player">
        <Move label="First record" text="«" to={() => seek(first)} disabled={atStart} />
        <Move label="Previous record" text="‹" to={() => stepCursor(-1)} disabled={atStart} />
        {!isPlayed.value && (
          <button
            type="button"
            data-unpictured
            aria-pressed={playing.value}
            disabled={length === first}
            onClick={togglePlay}
          >
            {playing.value ? 'Stop' : 'Play'}
          </button>
        )}
        <Move label="Next record" text="›" to={() => stepCursor(1)} disabled={atEnd} />
        {!isPlayed.value && (
          <>
            <Move label="Last record" text="»" to={() => seek(length)} disabled={atEnd} />
            {!showsApp.value && <PlaybackChoices />}
            <Bookmarks />
            <Button label="Zoom in on the timeline" text="+" act={() => zoomBy(1 / 2)} disabled={length === first} />
            <Button label="Zoom out of the timeline" text="−" act={() => zoomBy(2)} disabled={!zoomedRange.value} />
          </>
        )}
        {zoomedRange.value && <Button label="Show the whole run" text="Show all" act={resetZoom} disabled={false} />}
        <span class="space" />
        {isLive && <LiveButton />}
        <span class="place">
          {positionText()}
          {cursorTime.value !== undefined &&
            ` · ${formatExactTime(cursorTime.value - timeOrigin.value, recording.value?.unit)}`}
        </span>
        {!isPlayed.value && (
          <SavePicture
            title={title}
            picture={() => (host.current ? captureElement(host.current, 'timeline') : undefined)}
          />
        )}
      </div>
    </section>
  );
}

function positionText(): string {
  const outOf = (at: number, all: number) => `${at.toLocaleString('en')} of ${all.toLocaleString('en')}`;
  if (!showsApp.value) return outOf(cursor.value, storedRecordRange.value.length);
  const events = appEvents.value;
  const current = currentEvent.value?.index ?? cursor.value - 1;
  return `event ${outOf(events.findLastIndex(({ index }) => index <= current) + 1, events.length)}`;
}

const PlaybackChoices = () => (
  <>
    <Choice label="Step to" value={jumpTarget.value} set={(value) => (jumpTarget.value = value as JumpTarget)}>
      {Object.entries(JUMP_TARGETS).map(([name, words]) => (
        <option key={name} value={name}>
          {words}
        </option>
      ))}
    </Choice>
    <Choice
      label="Speed"
      value={String(playbackSpeed.value)}
      set={(value) => (playbackSpeed.value = PLAYBACK_SPEEDS.find((each) => String(each) === value) ?? 'events')}
    >
      {PLAYBACK_SPEEDS.map((each) => (
        <option key={each} value={String(each)}>
          {each === 'events' ? 'event by event' : `${each}× speed`}
        </option>
      ))}
    </Choice>
  </>
);

function Bookmarks() {
  const kept = bookmarks.value.filter(
    (index) => index >= storedRecordRange.value.first && index < storedRecordRange.value.length,
  );
  return (
    <>
      <button
        type="button"
        data-unpictured
        aria-pressed={bookmarks.value.includes(cursor.value - 1)}
        disabled={cursor.value <= storedRecordRange.value.first}
        onClick={toggleBookmark}
      >
        Bookmark
      </button>
      {kept.length > 0 && (
        <Choice label="Bookmarks" value="" set={(value) => seek(Number(value) + 1)}>
          <option value="" disabled>
            {kept.length} bookmarked
          </option>
          {kept.map((index) => (
            <option key={index} value={String(index)}>
              {`${(index + 1).toLocaleString('en')} · ${trace.value.node(index)} ${trace.value.kind(index)} ${trace.value.label(index)}`}
            </option>
          ))}
        </Choice>
      )}
    </>
  );
}

interface ChoiceProps {
  readonly label: string;
  readonly value: string;
  readonly set: (value: string) => unknown;
  readonly children: ComponentChildren;
}

function Choice({ label, value, set, children }: ChoiceProps) {
  return (
    <select
      data-unpictured
      aria-label={label}
      title={label}
      value={value}
      onChange={(event) => set(event.currentTarget.value)}
    >
      {children}
    </select>
  );
}

interface ButtonProps {
  readonly label: string;
  readonly text: string;
  readonly act: () => void;
  readonly disabled: boolean;
}

const Button = ({ label, text, act, disabled }: ButtonProps) => (
  <button type="button" data-unpictured aria-label={label} title={label} disabled={disabled} onClick={act}>
    {text}
  </button>
);

/** A button that stops playback and moves the cursor. */
function Move({ to, ...button }: Omit<ButtonProps, 'act'> & { to: () => void }) {
  const act = (): void => {
    playing.value = false;
    to();
  };
  return <Button {...button} act={act} />;
}
