import type { ClientHistory } from '@synod/inspector/internal';
import type { Address } from '@synod/protocol';
import type { DescribedEvidence } from './evidence.ts';

const MAX_OPERATIONS = 6;
const MAX_CONFLICTING = 3;

const wrongAnswer = (operations: ClientHistory['operations'], end: number) =>
  operations.find(({ stuck, records: [, answered = end] }) => stuck && answered < end);

/** The evidence against linearizability: the answer that no order explains, and the last operations on its key. */
export function evidenceOfHistory({ operations }: ClientHistory, end: number): DescribedEvidence {
  const wrong = wrongAnswer(operations, end);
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

/**
 * The last records of the wrong answer and of the operations that it contradicts, the latest first. If the smallest
 * violation lies elsewhere in the history, the operations that took effect last stand in for these.
 */
export function conflictingAnswers({ operations }: ClientHistory, end: number): number[] {
  const wrong = wrongAnswer(operations, end);
  if (!wrong) return [];
  const others = operations.filter((each) => each !== wrong && each.key === wrong.key && each.records[0] < end);
  const conflicting = wrong.offends
    ? others.filter(({ offends }) => offends)
    : others.toSorted((a, b) => (a.point?.order ?? 0) - (b.point?.order ?? 0)).slice(1 - MAX_CONFLICTING);
  return [wrong, ...conflicting]
    .map(({ records: [invoked, answered = end] }) => (answered < end ? answered : invoked))
    .sort((a, b) => b - a)
    .slice(0, MAX_CONFLICTING);
}
