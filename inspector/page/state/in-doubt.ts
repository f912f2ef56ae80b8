import { computed } from '@preact/signals';
import type { Chart } from '@synod/protocol';
import type { InDoubtReport, PartInDoubt } from '@synod/protocol/internal/trace';
import { countOf } from '../../src/model/dashboard/words.ts';
import { isNodeRunning } from '../../src/model/system/state.ts';
import { finalSystem, system } from './store.ts';

/** One node's part in a transaction. */
export interface RowInDoubt extends Omit<PartInDoubt, 'chart'> {
  readonly key: string;
  readonly node: string;
  readonly chart: Chart | undefined;
  /** Measured by the node's own clock. */
  readonly ageMs: number;
}

/** Whether a node runs `synod/transactions`, at the cursor or at the end of the run. */
export const hasTransactions = computed(() =>
  [system.value, finalSystem.value].some((nodes) => Object.values(nodes).some(({ inDoubt }) => inDoubt)),
);

let previous: ReadonlyMap<string, InDoubtReport> = new Map();

/** The reports of the running nodes at the cursor. Other records do not change this signal. */
export const reportsInDoubt = computed(() => {
  const next = Object.values(system.value).flatMap((each) =>
    each.inDoubt && isNodeRunning(each) ? [[each.node, each.inDoubt] as const] : [],
  );
  if (next.length !== previous.size || next.some(([node, report]) => previous.get(node) !== report))
    previous = new Map(next);
  return previous;
});

/** The parts of each transaction, with the oldest transaction first. */
export const transactionsInDoubt = computed((): readonly (readonly RowInDoubt[])[] => {
  const rows = [...reportsInDoubt.value].flatMap(([node, { now, parts, charts }]) =>
    parts.map((part) => ({
      ...part,
      key: `${part.id} ${part.resource ?? ''}@${node}`,
      node,
      chart: charts[part.chart],
      ageMs: now - part.since,
    })),
  );
  const byId = new Map<string, RowInDoubt[]>();
  for (const row of rows.sort((a, b) => a.since - b.since)) byId.set(row.id, [...(byId.get(row.id) ?? []), row]);
  return [...byId.values()];
});

/** `3 transactions in doubt`. */
export const inDoubtHeadline = computed(() => {
  const { length } = transactionsInDoubt.value;
  const isPartial = [...reportsInDoubt.value.values()].some(({ omitted }) => omitted > 0);
  return `${isPartial ? 'At least ' : ''}${length > 0 ? countOf(length, 'transaction') : 'No transactions'} in doubt`;
});
