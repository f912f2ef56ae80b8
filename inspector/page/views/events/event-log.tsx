import { type Signal, useSignal } from '@preact/signals';
import type { TraceRecord } from '@synod/protocol';
import { useRef } from 'preact/hooks';
import { shortState, stateWords } from '../../../src/pure/chart/active.ts';
import { eventWords, isInferred, type Look, recordText } from '../../../src/pure/story/record-text.ts';
import type { Sift } from '../../../src/pure/story/sift.ts';
import { placeText, spanText } from '../../../src/pure/time-text.ts';
import { KINDS } from '../../../src/pure/world/read.ts';
import { sift, sifted } from '../../state/filter.ts';
import { loneNode, shortAddress } from '../../state/lone.ts';
import { narrator } from '../../state/narration.ts';
import {
  cursor,
  extent,
  following,
  recording,
  selectedNode,
  selectedRecord,
  selectNode,
  selectRecord,
  story,
} from '../../state/store.ts';
import { RecordSign } from '../../ui/record-sign.tsx';
import { type RowProps, VirtualList } from '../../ui/virtual-list.tsx';
import { LogTools, times } from './log-tools.tsx';
import { RecordDetails } from './record-details.tsx';

/** A row names actors as the story does, and of states of several regions the innermost. */
const ROW: Look = {
  named: (address) => (loneNode.value === undefined ? narrator.value.wording.named(address) : shortAddress(address)),
  stated: (state) => shortState(stateWords(state), 28),
};

/** What a row says. Of a message, its way comes first: `n3 → n1  AppendEntries`. */
function rowText(record: TraceRecord): string {
  if (record.type === 'drop' && record.from && record.to && record.message)
    return `${ROW.named(record.from)} → ${ROW.named(record.to)}  ${eventWords(record.message)}  lost: ${record.reason}`;
  if (record.type !== 'send' && record.type !== 'deliver') return recordText(record, ROW);
  const type = record.type === 'send' ? record.message.type : record.message;
  return `${ROW.named(record.from)} → ${ROW.named(record.to)}  ${eventWords(type)}`;
}

/**
 * What happens, newest at the bottom: follows along until a person scrolls up or pauses. Of a recording it is all of it, and the
 * place that is shown stays in sight.
 */
export function EventLog() {
  // Of something live, the rows may stand still while all else goes on.
  const paused = useSignal(false);
  return (
    <section class="log" aria-label="Events">
      <LogTools paused={paused} />
      <Rows paused={paused} />
      {selectedRecord.value !== undefined && selectedRecord.value >= extent.value.first && (
        <RecordDetails index={selectedRecord.value} />
      )}
    </section>
  );
}

function Rows({ paused }: { paused: Signal<boolean> }) {
  void sifted.value;
  const found = sift.value;
  // What is paused ends where the run did by then; another search looks through all that is there.
  const held = useRef({ found, end: 0 });
  if (!paused.value || held.current.found !== found) held.current = { found, end: found.story.length };
  const typed = useRef(new Typed());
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
      inSight={paused.value && current >= 0 ? current : shown}
      atEnd={!paused.value && isLive}
      onLeaveEnd={() => {
        paused.value = true;
      }}
      onMove={move}
      onKey={(event) => {
        const prefix = typed.current.add(event);
        if (prefix === undefined) return;
        event.stopPropagation();
        const row = nextOfType(found, prefix, current);
        if (row >= 0) move(row);
      }}
      row={(at, props) => <EventRow key={found.at(at)} found={found} at={at} props={props} />}
      empty={extent.value.length === 0 ? 'No records yet.' : 'No records match the filter.'}
    />
  );
}

/** The place of a record among those that are shown; -1 where it is none of them. */
function placeOf(found: Sift, index: number | undefined): number {
  if (index === undefined) return -1;
  const place = found.placeOf(index);
  return place < found.length && found.at(place) === index ? place : -1;
}

function choose(index: number): void {
  selectRecord(index);
  if (selectedNode.value !== undefined) selectNode(story.value.node(index));
}

/** The next row whose type begins as it was typed, from the beginning again after the end. */
function nextOfType(found: Sift, prefix: string, current: number): number {
  const kinds = KINDS.map((kind) => kind.startsWith(prefix));
  for (let step = prefix.length > 1 ? 0 : 1; step <= found.length; step++) {
    const row = (Math.max(current, 0) + step) % found.length;
    if (kinds[found.story.number('kind', found.at(row))]) return row;
  }
  return -1;
}

/** Letters that belong together are typed within this time, in milliseconds. */
const TYPING_MS = 700;

/** What a person types at a list. */
class Typed {
  #text = '';
  #at = 0;

  /** What was typed so far; undefined where a key is no letter. */
  add(event: KeyboardEvent): string | undefined {
    if (event.ctrlKey || event.altKey || event.metaKey || !/^[a-z.]$/.test(event.key)) return undefined;
    const isOn = event.timeStamp - this.#at < TYPING_MS;
    this.#at = event.timeStamp;
    // The same letter again goes on to the next.
    this.#text = isOn && this.#text !== event.key ? this.#text + event.key : event.key;
    return this.#text;
  }
}

function EventRow({ found, at, props }: { found: Sift; at: number; props: RowProps }) {
  const index = found.at(at);
  const record = story.value.glance(index);
  const last = cursor.value - 1;
  const when = following.value && !recording.value ? '' : index > last ? ' ahead' : index === last ? ' present' : '';
  const text = rowText(record);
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
      <RecordSign kind={record.type} />
      {times.value !== 'none' && <span class="event-time">{timeOf(found, at, index)}</span>}
      <span class="event-text" title={text}>
        {text}
      </span>
      {loneNode.value === undefined && <span class="event-node">{record.node}</span>}
      <span class="event-type">{record.type}</span>
      {isInferred(record) && (
        <span
          class="inferred"
          title="The app did not report these transitions. The inspector found them by taking the step again."
        >
          inferred
        </span>
      )}
    </div>
  );
}

function timeOf(found: Sift, at: number, index: number): string {
  const { unit } = recording.value ?? {};
  const ms = story.value.at(index);
  if (times.value === 'place') return placeText(ms, unit);
  return at === 0 ? '' : `+${spanText(ms - story.value.at(found.at(at - 1)), unit)}`;
}
