import { useSignal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { fullTextOf } from '../../../src/model/values/shape.ts';
import { shownRun } from '../../state/app-runs.ts';
import { ContextTree } from '../state/context-tree.tsx';

const MAX_LENGTH = 200;

/** A value's full text without line breaks, and without quotes around plain field names. */
const lineOf = (value: unknown): string =>
  fullTextOf(value)
    .replace(/^ +"(\w+)":/gm, '$1:')
    .replace(/,\n */g, ', ')
    .replace(/\n */g, '');

/** A value with its nested values. A long one is cut, and expands to a tree. */
export function NestedValue({ value, prefix = '' }: { value: unknown; prefix?: string }) {
  const isOpen = useSignal(false);
  const text = useMemo(() => prefix + lineOf(value), [prefix, value]);
  if (text.length <= MAX_LENGTH) return <code class="step-data">{text}</code>;
  return (
    <details onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>
        <code>{text.slice(0, MAX_LENGTH)}…</code>
      </summary>
      {isOpen.value && <ContextTree label="Whole value" isCompact node={shownRun.value?.node} value={value} />}
    </details>
  );
}
