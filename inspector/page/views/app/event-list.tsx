import { useMemo } from 'preact/hooks';
import type { AppEvent } from '../../../src/model/app/log.ts';
import { actorName, eventLabel, outcomeOf } from '../../../src/model/app/outcome.ts';
import { formatTime } from '../../../src/model/time-text.ts';
import {
  appEvents,
  clearAppLog,
  currentEvent,
  EVENT_FILTERS,
  eventFilter,
  eventSearch,
  isHideable,
  isRowAfterGap,
  listedEvents,
  selectAppEntry,
} from '../../state/app-events.ts';
import { toggleHiddenEvent } from '../../state/filter.ts';
import { timeUnit } from '../../state/narration.ts';
import { actorColumnWidth, eventColumnWidth } from '../../state/sizes.ts';
import { follow, following } from '../../state/store.ts';
import { HiddenEvents, HideEvent, isHideKey } from '../../ui/hidden-events.tsx';
import { Resizer } from '../../ui/resizer.tsx';
import { SearchField } from '../../ui/search-field.tsx';
import { type RowProps, VirtualList } from '../../ui/virtual-list.tsx';
import { NameCell, OutcomeCell } from './event-cells.tsx';
import { IdleMark } from './idle-actions.tsx';
import { LossNotice } from './loss-notice.tsx';
import { OutcomeIcon } from './outcome-icon.tsx';

/** One event for each value of a field. */
function distinct(events: readonly AppEvent[], field: 'type' | 'actor'): readonly AppEvent[] {
  const found = new Map<string, AppEvent>();
  for (const event of events) found.set(event[field], event);
  return [...found.values()];
}

const longest = (texts: readonly string[]): number => texts.reduce((most, { length }) => Math.max(most, length), 0);

/** The same array for as long as the names are equal. */
const useStable = (names: readonly string[]) => useMemo(() => names, [names.join('\n')]);

/** The length that fits the actor's name in four of five rows. Only the first rows count, so that it settles. */
function usualActorLength(events: readonly AppEvent[]): number {
  const lengths = events.slice(0, 200).map(({ actor }) => actorName(actor).length);
  return lengths.sort((a, b) => a - b)[Math.floor(lengths.length * 0.8)] ?? 0;
}

function hiddenLabel(type: string): string {
  const hidden = appEvents.value.filter((event) => event.type === type && isHideable(event));
  return `${hidden[0] ? eventLabel(hidden[0]) : type} (${hidden.length.toLocaleString('en')})`;
}

/** An app's events, each with its outcome. */
export function AppEventList() {
  const events = listedEvents.value;
  const current = currentEvent.value ? events.indexOf(currentEvent.value) : -1;
  const selected = events[current];
  const names = {
    events: useStable(distinct(events, 'type').map(eventLabel)),
    actors: useStable(distinct(events, 'actor').map(({ actor }) => actorName(actor))),
  };
  const columns = {
    '--time-length': formatTime(events.at(-1)?.at ?? 0, timeUnit.value).length,
    '--type-length': longest(names.events),
    '--actor-length': longest(names.actors),
    '--usual-actor-length': usualActorLength(events),
    '--name-width': eventColumnWidth.css(),
    '--actor-width': actorColumnWidth.css(),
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
      <HiddenEvents labelOf={hiddenLabel} />
      <LossNotice />
      <ColumnHeads />
      <VirtualList
        label="Events and their outcomes"
        role="listbox"
        count={events.length}
        current={current}
        keepVisible={following.value ? -1 : current}
        atEnd={following.value}
        onLeaveEnd={() => follow(false)}
        onMove={(row) => selectAppEntry(events[row] as AppEvent)}
        onKey={(key) => {
          if (isHideKey(key) && selected && isHideable(selected)) toggleHiddenEvent(selected.type);
        }}
        row={(at, props) => (
          <Row
            key={events[at]?.index}
            event={events[at] as AppEvent}
            isCurrent={at === current}
            isAfterGap={isRowAfterGap(at)}
            names={names}
            props={props}
          />
        )}
        empty={appEvents.value.length === 0 ? 'No events yet. Use your app, and they appear here.' : 'No events match.'}
      />
    </section>
  );
}

const ColumnHeads = () => (
  <div class="event-columns">
    <div class="time-column">Time</div>
    <div class="name-column">
      Event
      <Resizer label="Width of the event column" size={eventColumnWidth} />
    </div>
    <div class="actor-column">
      To
      <Resizer label="Width of the actor column" size={actorColumnWidth} />
    </div>
    <div>Outcome</div>
  </div>
);

interface EventRowProps {
  readonly event: AppEvent;
  readonly isCurrent: boolean;
  readonly isAfterGap: boolean;
  /** All names in the two columns. */
  readonly names: Readonly<Record<'events' | 'actors', readonly string[]>>;
  readonly props: RowProps;
}

function Row({ event, isCurrent, isAfterGap, names, props }: EventRowProps) {
  const outcome = outcomeOf(event);
  const { kind, who, text, detail = '' } = outcome;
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
      <NameCell column="event-name" name={eventLabel(event)} among={names.events} />
      <NameCell column="event-actor" name={actorName(event.actor)} among={names.actors} />
      <OutcomeIcon kind={kind} />
      <IdleMark event={event} />
      <OutcomeCell outcome={outcome} />
      {isAfterGap && (
        <span class="event-gap" title="Some events before this one were not recorded.">
          after a gap
        </span>
      )}
      {isHideable(event) && <HideEvent type={event.type} label={eventLabel(event)} />}
    </div>
  );
}
