import { describeState } from '@synod/protocol/internal/trace';
import { useMemo } from 'preact/hooks';
import { callText, errorWithCause } from '../../../src/model/app/entity-status.ts';
import type { EntityRecord, EntityRow } from '../../../src/model/system/one-entity.ts';
import { isJsonEqual } from '../../../src/model/values/tree.ts';
import { AskedGuards } from '../app/asked-guards.tsx';
import { Fact } from '../app/step-effects.tsx';
import { ContextTree } from '../state/context-tree.tsx';

/** The selected step of an entity. `record` is null if it has expired. */
export function HistoryRecord({ row, record }: { row: EntityRow; record: EntityRecord | null | undefined }) {
  const by = row.sender ? `${row.sender.name}/${row.sender.id}` : row.by;
  const from = record?.from !== undefined && describeState(record.from);
  return (
    <section class="event-details entity-record" aria-label="Selected record">
      <header>
        <p>
          <strong>{row.event}</strong> {[from && `in ${from}`, by && `by ${by}`].filter(Boolean).join(', ')}
        </p>
        <span class="hint">
          record {row.sequence}
          {record && ` · version ${record.version}`}
        </span>
      </header>
      {record ? (
        <Values {...{ row, record }} />
      ) : (
        <p class="hint">{record === null ? 'This record is no longer kept.' : 'Loading …'}</p>
      )}
    </section>
  );
}

function withChangesFirst({ before, context }: EntityRecord): object {
  const changed = Object.entries(Object(context)).filter(([name, value]) => !isJsonEqual(Object(before)[name], value));
  return { ...Object.fromEntries(changed), ...Object(context) };
}

function Values({ row, record }: { row: EntityRow; record: EntityRecord }) {
  const { guards, caveat, key, caller, before, further } = record;
  const context = useMemo(() => withChangesFirst(record), [record]);
  const { type: _, ...payload } = Object(record.payload);
  const tree = (label: string, value: unknown) =>
    Object.keys(value ?? {}).length > 0 && (
      <Fact name={label}>
        <ContextTree isCompact {...{ label, value }} />
      </Fact>
    );
  return (
    <>
      {(guards.length > 0 || caveat) && (
        <div class="outcome-card outcome-refused">
          <p>
            <strong>Refused by a guard</strong>
            <span class="hint">{caveat ?? 'evaluated again on the same event and context'}</span>
          </p>
          <AskedGuards guards={guards} />
        </div>
      )}
      <dl>
        {row.error && (
          <Fact name="Error">
            <code>{row.error}</code>
          </Fact>
        )}
        {row.calls?.map((call) => (
          <Fact key={call.id} name="Call">
            <div>
              {callText(call)}.{' '}
              {call.abandoned && (call.neverCalled ? 'It was never called. ' : 'It may have taken effect. ')}
              {call.error && (
                <>
                  Last error: <code>{errorWithCause(call)}</code>
                </>
              )}
            </div>
          </Fact>
        ))}
        {tree('Payload', payload)}
        {tree('Further events', further)}
        {record.isCut && <Fact name="Missing">A part of the payload was too large or not storable.</Fact>}
        {key && (
          <Fact name="Key">
            <code>{key}</code>
          </Fact>
        )}
        {tree('Caller', caller)}
        <Fact name="Context">
          <ContextTree
            label="Context"
            isCompact
            value={context}
            other={before === undefined ? undefined : { value: before }}
          />
        </Fact>
      </dl>
    </>
  );
}
