import { computed, type ReadonlySignal, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { previewOf } from '../../../src/model/values/shape.ts';
import { runInSlices } from '../../state/slices.ts';
import { trace } from '../../state/store.ts';
import { FieldHistory } from './history.ts';
import { RecordLink } from './record-link.tsx';

/** The field whose history is being searched. Only one search runs at a time. */
const sought = signal<{ readonly address: string; readonly field: string; readonly end: number } | undefined>(
  undefined,
);
const history: ReadonlySignal<FieldHistory | undefined> = computed(() => {
  const of = sought.value;
  return of && new FieldHistory(trace.value, of.address, of.field, of.end);
});
const found = runInSlices(history);

/** Lists a field's recent values, each linked to the record that set it. */
export function FieldHistoryList({ address, field, end }: { address: string; field: string; end: number }) {
  useEffect(() => {
    sought.value = { address, field, end };
    return () => {
      sought.value = undefined;
    };
  }, [address, field, end]);
  void found.value;
  const values = history.value?.values ?? [];
  return (
    <>
      <h3>
        History of {field}
        {history.value && !history.value.isDone && <span class="hint"> searching…</span>}
      </h3>
      <ol class="past">
        {values.map(({ index, value }) => (
          <li key={index}>
            <RecordLink index={index} />
            <span class="field-value">{previewOf(value)}</span>
          </li>
        ))}
      </ol>
      {values.length === 0 && history.value?.isDone && <p class="hint">The trace has no change of this field.</p>}
    </>
  );
}
