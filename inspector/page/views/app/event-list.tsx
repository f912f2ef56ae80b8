import type { AppEvent } from '../../../src/pure/app/log.ts';
import { actorName, eventLabel, OUTCOME_LABELS, outcomeOf } from '../../../src/pure/app/outcome.ts';
import { formatTime } from '../../../src/pure/time-text.ts';
import {
  appEvents,
  clearAppLog,
  currentEvent,
  EVENT_FILTERS,
  eventFilter,
  eventSearch,
  listedEvents,
  selectAppEntry,
} from '../../state/app-events.ts';
import { timeUnit } from '../../state/narration.ts';
import { follow, following } from '../../state/store.ts';
import { SearchField } from '../../ui/search-field.tsx';
import { type RowProps, VirtualList } from '../../ui/virtual-list.tsx';
import { OutcomeIcon } from './outcome-icon.tsx';

/** The number of latest events that set the widths of the columns. */
const MEASURED = 200;

/** An app's events, each with its outcome. */
export function AppEventList() {
  const events = listedEvents.value;
  const current = currentEvent.value ? events.indexOf(currentEvent.value) : -1;
  const widest = (text: (event: AppEvent) => string) =>
    Math.max(0, ...events.slice(-MEASURED).map((event) => text(event).length));
  const columns = {
    '--type-length': widest(eventLabel),
    '--actor-length': widest(({ actor }) => actorName(actor)),
  };
  return (
    <section class="log app-events" aria-label="Events" style={columns}>
      <div class="log-options">
        {Object.entries(EVENT_FILTERS).map(([name, passing]) => (
          <button
            key={name}
            type="button"
            aria-pressed={eventFilter.value === name}
            onClick={() => (eventFilter.value = name as typeof eventFilter.value)}
          >
            {name} {passing.value.length.toLocaleString('en')}
          </button>
        ))}
        <SearchField label="Find an event" text={eventSearch} />
        <button type="button" data-unpictured onClick={clearAppLog}>
          Clear
        </button>
      </div>
      <VirtualList
        label="Events and their outcomes"
        role="listbox"
        count={events.length}
        current={current}
        keepVisible={following.value ? -1 : current}
        atEnd={following.value}
        onLeaveEnd={() => follow(false)}
        onMove={(row) => selectAppEntry(events[row] as AppEvent)}
        row={(at, props) => (
          <Row key={events[at]?.index} event={events[at] as AppEvent} isCurrent={at === current} props={props} />
        )}
        empty={appEvents.value.length === 0 ? 'No events yet. Use your app, and they appear here.' : 'No events match.'}
      />
    </section>
  );
}

function Row({ event, isCurrent, props }: { event: AppEvent; isCurrent: boolean; props: RowProps }) {
  const { kind, summary, who, text, detail = '' } = outcomeOf(event);
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the list has the focus, and its keys.
    <div
      class={`event outcome-${kind}`}
      role="option"
      tabIndex={-1}
      aria-selected={isCurrent}
      title={`${who} ${text} ${detail}`}
      {...props}
      onClick={() => selectAppEntry(event)}
    >
      <span class="event-time">{formatTime(event.at, timeUnit.value)}</span>
      <strong class="event-name">{eventLabel(event)}</strong>
      <span class="event-actor">{actorName(event.actor)}</span>
      <OutcomeIcon kind={kind} />
      <span class="event-text">
        <span class="outcome-label">{OUTCOME_LABELS[kind]}:</span> {summary}
      </span>
    </div>
  );
}
