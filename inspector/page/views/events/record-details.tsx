import type { TraceRecord } from '@synod/protocol';
import { guardsOf } from '../../../src/model/app/guard-results.ts';
import { jsonText } from '../../../src/model/store/record-text.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import { recording, selectedRecord, selectRecord, trace } from '../../state/store.ts';
import { GuardTable } from './guards.tsx';

/** Details of the selected record, including its JSON. */
export function RecordDetails({ index }: { index: number }) {
  const record = trace.value.record(index);
  return (
    <section class="details" aria-label="Record">
      <button
        type="button"
        data-unpictured
        class="close"
        aria-label="Close record"
        onClick={() => {
          selectedRecord.value = undefined;
        }}
      >
        Close
      </button>
      <RecordFacts index={index} record={record} />
      <pre>{jsonOf(record)}</pre>
    </section>
  );
}

/** Maximum number of JSON characters shown. */
const MAX_JSON = 40_000;

function jsonOf(record: TraceRecord): string {
  const shown = record.type === 'spawn' ? { ...record, chart: `(${record.chart.id})` } : record;
  const text = jsonText(shown, 2);
  return text.length > MAX_JSON
    ? `${text.slice(0, MAX_JSON)}\n… ${(text.length - MAX_JSON).toLocaleString('en')} more`
    : text;
}

/** Shows a record's message, guard results and vector clock. */
export function RecordFacts({ index, record }: { index: number; record: TraceRecord }) {
  const guards = guardsOf(record);
  const clock = Object.entries(record.clock);
  return (
    <div class="facts-of-record">
      <p class="record-title">
        <strong>{record.type}</strong> #{(index + 1).toLocaleString('en')} on {record.node}
      </p>
      <Message index={index} />
      {guards.length > 0 && <GuardTable guards={guards} />}
      {clock.length > 0 && (
        <p class="clock">
          <span class="hint">clock</span>
          {clock.map(([node, count]) => (
            <span key={node} class="tick">
              {node} <strong>{String(count)}</strong>
            </span>
          ))}
        </p>
      )}
    </div>
  );
}

/** Shows a message's sender and receiver, with a link between its send and its delivery. */
function Message({ index }: { index: number }) {
  const run = trace.value;
  const kind = run.kind(index);
  if (kind !== 'send' && kind !== 'deliver' && kind !== 'drop' && kind !== 'receive') return null;
  const [sender, receiver] =
    kind === 'send' ? [run.actor(index), run.other(index)] : [run.other(index), run.actor(index)];
  const link = run.link(index);
  const there = link >= run.first ? link : undefined;
  const end = kind !== 'send' ? 'send' : there !== undefined && run.kind(there) === 'drop' ? 'loss' : 'delivery';
  const span = there === undefined ? undefined : Math.abs(run.at(there) - run.at(index));
  return (
    <p class="message">
      <span>
        <strong>{run.label(index)}</strong> {sender === '' ? '' : `from ${sender} `}
        {receiver === '' ? '' : `to ${receiver}`}
      </span>
      {there === undefined ? (
        kind === 'send' && <span class="hint">in flight: neither delivered nor lost yet</span>
      ) : (
        <button type="button" onClick={() => selectRecord(there)}>
          Go to its {end}
          {span !== undefined &&
            `, ${formatDuration(span, recording.value?.unit)} ${kind === 'send' ? 'later' : 'earlier'}`}
        </button>
      )}
    </p>
  );
}
