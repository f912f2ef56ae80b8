import { type Signal, useSignal } from '@preact/signals';
import type { TraceRecord } from '@synod/protocol';
import { useRef } from 'preact/hooks';
import { formatStateValue, shortenStateText } from '../../../src/model/chart/active.ts';
import type { FilteredRecords } from '../../../src/model/store/filter.ts';
import { isInferred, type RecordFormatters, recordText, shortEventName } from '../../../src/model/store/record-text.ts';
import { RECORD_KINDS } from '../../../src/model/system/read.ts';
import { NODE_DOWN, NODE_UP } from '../../../src/model/system/state.ts';
import { formatDuration, formatExactTime } from '../../../src/model/time-text.ts';
import { recordTime, showsApp } from '../../state/app-runs.ts';
import { filteredEvents, filterProgress, hideableName, toggleHiddenEvent } from '../../state/filter.ts';
import { narrator } from '../../state/narration.ts';
import { shortAddress, singleNode } from '../../state/single-node.ts';
import {
  cursor,
  following,
  recording,
  selectedNode,
  selectedRecord,
  selectNode,
  selectRecord,
  storedRecordRange,
  trace,
} from '../../state/store.ts';
import { HideEvent, isHideKey } from '../../ui/hidden-events.tsx';
import { RecordIcon } from '../../ui/record-icon.tsx';
import { type RowProps, VirtualList } from '../../ui/virtual-list.tsx';
import { EventLogToolbar, timeColumnMode } from './log-tools.tsx';
import { RecordDetails } from './record-details.tsx';

/** Rows use the narrator's actor names and abbreviate long states. */
const ROW: RecordFormatters = {
  named: (address) => (singleNode.value === undefined ? narrator.value.wording.named(address) : shortAddress(address)),
  stated: (state) => shortenStateText(formatStateValue(state), 28),
};

/** A row's text. For a message, the route comes first: `n3 → n1 AppendEntries`. */
function rowText(record: TraceRecord): string {
  if (showsApp.value && record.type === 'note' && (record.code === NODE_UP || record.code === NODE_DOWN))
    return `${record.node} ${record.code === NODE_UP ? 'connects' : 'disconnects'}`;
  if (record.type === 'drop' && record.from && record.to && record.message)
    return `${ROW.named(record.from)} → ${ROW.named(record.to)}  ${shortEventName(record.message)}  lost: ${record.reason}`;
  if (record.type !== 'send' && record.type !== 'deliver') return recordText(record, ROW);
  const type = record.type === 'send' ? record.message.type : record.message;
  return `${ROW.named(record.from)} → ${ROW.named(record.to)}  ${shortEventName(type)}`;
}

/**
 * The event list, newest at the bottom. It follows a live run until the user scrolls up or pauses. For a recording, it
 * lists the whole run and keeps the cursor in view.
 */
export function EventLog() {
  // Pauses only this list; the other views stay live.
  const paused = useSignal(false);
  return (
    <section class="log" aria-label="Events">
      <EventLogToolbar paused={paused} />
      <Rows paused={paused} />
      {selectedRecord.value !== undefined && selectedRecord.value >= storedRecordRange.value.first && (
        <RecordDetails index={selectedRecord.value} />
      )}
    </section>
  );
}

function Rows({ paused }: { paused: Signal<boolean> }) {
  void filterProgress.value;
  const found = filteredEvents.value;
  // A paused list omits records that arrive after the pause, until the search changes.
  const held = useRef({ found, end: 0 });
  if (!paused.value || held.current.found !== found) held.current = { found, end: found.trace.length };
  const typed = useRef(new TypeAhead());
  const isLive = !recording.value && following.value;
  const current = placeOf(found, selectedRecord.value);
  const shown = isLive ? -1 : found.placeOf(cursor.value) - 1;
  const move = (row: number): void => {
    if (isLive) paused.value = true;
    choose(found.at(row));
  };
  return (
    <VirtualList
      label="Records"
      role="listbox"
      count={found.placeOf(held.current.end)}
      current={current}
      keepVisible={paused.value && current >= 0 ? current : shown}
      atEnd={!paused.value && isLive}
      onLeaveEnd={() => {
        paused.value = true;
      }}
      onMove={move}
      onKey={(event) => {
        const name = isHideKey(event) && current >= 0 && hideableName(found.trace, found.at(current));
        if (name) return toggleHiddenEvent(name);
        const prefix = typed.current.add(event);
        if (prefix === undefined) return;
        event.stopPropagation();
        const row = nextOfType(found, prefix, current);
        if (row >= 0) move(row);
      }}
      row={(at, props) => <EventRow key={found.at(at)} found={found} at={at} props={props} />}
      empty={storedRecordRange.value.length === 0 ? 'No records yet.' : 'No records match the filter.'}
    />
  );
}

/** The row of a record in the filtered list, or -1. */
function placeOf(found: FilteredRecords, index: number | undefined): number {
  if (index === undefined) return -1;
  const place = found.placeOf(index);
  return place < found.length && found.at(place) === index ? place : -1;
}

function choose(index: number): void {
  selectRecord(index);
  if (selectedNode.value !== undefined) selectNode(trace.value.node(index));
}

/** The next row whose record type starts with `prefix`, wrapping around at the end. */
function nextOfType(found: FilteredRecords, prefix: string, current: number): number {
  const kinds = RECORD_KINDS.map((kind) => kind.startsWith(prefix));
  for (let step = prefix.length > 1 ? 0 : 1; step <= found.length; step++) {
    const row = (Math.max(current, 0) + step) % found.length;
    if (kinds[found.trace.number('kind', found.at(row))]) return row;
  }
  return -1;
}

/** Maximum delay between the keys of one type-ahead search. */
const TYPING_MS = 700;

/** The type-ahead buffer of a list. */
class TypeAhead {
  #text = '';
  #at = 0;

  /** Adds a key and returns the text typed so far; undefined if the key is not a letter. */
  add(event: KeyboardEvent): string | undefined {
    if (event.ctrlKey || event.altKey || event.metaKey || !/^[a-z.]$/.test(event.key)) return undefined;
    const isOn = event.timeStamp - this.#at < TYPING_MS;
    this.#at = event.timeStamp;
    // Repeating a letter moves to the next match.
    this.#text = isOn && this.#text !== event.key ? this.#text + event.key : event.key;
    return this.#text;
  }
}

function EventRow({ found, at, props }: { found: FilteredRecords; at: number; props: RowProps }) {
  const index = found.at(at);
  const record = trace.value.peekRecord(index);
  const last = cursor.value - 1;
  const when = following.value && !recording.value ? '' : index > last ? ' ahead' : index === last ? ' present' : '';
  const text = rowText(record);
  const name = hideableName(trace.value, index);
  const isSelected = selectedRecord.value === index;
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the list has the focus, and its keys.
    <div
      class={`event ${record.type.replace('.', '-')}${when}`}
      role="option"
      tabIndex={-1}
      aria-selected={isSelected}
      {...props}
      onClick={() => (isSelected ? selectRecord(undefined) : choose(index))}
    >
      <RecordIcon kind={record.type} />
      {timeColumnMode.value !== 'none' && <span class="event-time">{timeOf(found, at, index)}</span>}
      <span class="event-text" title={text}>
        {text}
      </span>
      {singleNode.value === undefined && <span class="event-node">{record.node}</span>}
      <span class="event-type">{record.type}</span>
      {isInferred(record) && (
        <span
          class="inferred"
          title="The app did not report these transitions. The inspector found them by taking the step again."
        >
          inferred
        </span>
      )}
      {name && <HideEvent type={name} label={shortEventName(name)} />}
    </div>
  );
}

function timeOf(found: FilteredRecords, at: number, index: number): string {
  const { unit } = recording.value ?? {};
  const ms = trace.value.at(index);
  if (timeColumnMode.value === 'place') return formatExactTime(recordTime(index), unit);
  return at === 0 ? '' : `+${formatDuration(ms - trace.value.at(found.at(at - 1)), unit)}`;
}
