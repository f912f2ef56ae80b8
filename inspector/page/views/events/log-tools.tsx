import { type Signal, signal, useSignal } from '@preact/signals';
import { useEffect, useId } from 'preact/hooks';
import { shortEventName } from '../../../src/model/store/record-text.ts';
import {
  detailLevel,
  type EventDetailLevel,
  filteredEvents,
  filterProgress,
  hiddenEvents,
  toggleHiddenEvent,
} from '../../state/filter.ts';
import { runStatistics, statisticsProgress, subscribeToStatistics } from '../../state/statistics.ts';
import { recording, storedRecordRange, trace } from '../../state/store.ts';
import { HiddenEvents } from '../../ui/hidden-events.tsx';
import { QueryField } from './query-field.tsx';

/** The content of the time column: the timestamp, the time since the previous row, or nothing. */
export const timeColumnMode = signal<'place' | 'since' | 'none'>('place');

/** Maximum number of names in the Hide menu. */
const OFFERED = 14;

/** The event list's toolbar: filters and search progress. */
export function EventLogToolbar({ paused }: { paused: Signal<boolean> }) {
  const id = useId();
  return (
    <div class="log-tools">
      <QueryField />
      <div class="log-options">
        <select
          aria-label="Records to show"
          value={detailLevel.value}
          onChange={(event) => {
            detailLevel.value = event.currentTarget.value as EventDetailLevel;
          }}
        >
          <option value="changes">state changes</option>
          <option value="messages">with messages</option>
          <option value="everything">everything</option>
        </select>
        <select
          aria-label="Time column"
          value={timeColumnMode.value}
          onChange={(event) => {
            timeColumnMode.value = event.currentTarget.value as typeof timeColumnMode.value;
          }}
        >
          <option value="place">time</option>
          <option value="since">since previous</option>
          <option value="none">no time</option>
        </select>
        <button type="button" data-unpictured popovertarget={id} aria-pressed={hiddenEvents.value.size > 0}>
          {hiddenEvents.value.size > 0 ? `${hiddenEvents.value.size} hidden` : 'Hide…'}
        </button>
        {!recording.value && (
          <button
            type="button"
            data-unpictured
            aria-pressed={paused.value}
            onClick={() => {
              paused.value = !paused.value;
            }}
          >
            {paused.value ? 'Follow' : 'Pause'}
          </button>
        )}
        <Found />
      </div>
      <HiddenEvents labelOf={shortEventName} />
      <HideMenu id={id} />
    </div>
  );
}

/** Shows the number of matches and the search progress. */
function Found() {
  void filterProgress.value;
  const found = filteredEvents.value;
  const { first, length } = storedRecordRange.value;
  return (
    <span class="found">
      {found.length.toLocaleString('en')} of {(length - first).toLocaleString('en')}
      {found.share < 1 && `, searched ${Math.floor(found.share * 100)} %`}
    </span>
  );
}

/** A menu for hiding the most frequent events, such as heartbeats. */
function HideMenu({ id }: { id: string }) {
  const menu = useSignal(false);
  const isOpen = menu.value;
  useEffect(() => (isOpen ? subscribeToStatistics() : undefined), [isOpen]);
  return (
    <fieldset
      id={id}
      class="menu"
      popover="auto"
      aria-label="Hidden names"
      onToggle={(event) => {
        menu.value = event.newState === 'open';
      }}
    >
      {isOpen && <Names />}
    </fieldset>
  );
}

function Names() {
  void statisticsProgress.value;
  const names = runStatistics.value.labels.sorted().slice(0, OFFERED);
  return (
    <>
      <p>Hide frequent events. State changes stay visible.</p>
      {names.map(([number, count]) => {
        const name = trace.value.names.text(number);
        return (
          <label key={name}>
            <input type="checkbox" checked={hiddenEvents.value.has(name)} onChange={() => toggleHiddenEvent(name)} />
            <span class="name">{shortEventName(name)}</span>
            <span class="count">{count.toLocaleString('en')}</span>
          </label>
        );
      })}
      <button
        type="button"
        disabled={hiddenEvents.value.size === 0}
        onClick={() => {
          hiddenEvents.value = new Set();
        }}
      >
        Show all
      </button>
    </>
  );
}
