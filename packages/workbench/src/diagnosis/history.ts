import type { ClientHistory } from '@synod/inspector/internal';
import type { Address } from '@synod/protocol';
import type { DescribedEvidence } from './evidence.ts';

const MAX_OPERATIONS = 6;

/** The evidence against linearizability: the answer that no order explains, and the last operations on its key. */
export function evidenceOfHistory({ operations }: ClientHistory, end: number): DescribedEvidence {
  const wrong = operations.find(({ stuck, records: [, answered = end] }) => stuck && answered < end);
  if (!wrong) return { facts: [] };
  const others = operations.filter((each) => each !== wrong && each.key === wrong.key && each.records[0] < end);
  return {
    summary: `${wrong.client} got ${wrong.output} for ${wrong.input}, which fits no order of the operations.`,
    facts: [...others.slice(1 - MAX_OPERATIONS), wrong].map((each) => ({
      actor: each.client as Address,
      label: each.input,
      value: ((each.records[1] ?? end) < end && each.output) || 'no result',
      isWrong: each === wrong,
    })),
  };
}
