import type { DescribedStep, JudgedProperty } from '../../../src/model/system/verdicts.ts';

/** A property's status at the cursor. */
export type PropertyStatus = 'holds' | 'broken' | 'notYet' | 'cameAbout' | 'unknown';

export function propertyStatusAt({ changes, at, kind, verdict }: JudgedProperty, cursor: number): PropertyStatus {
  const last = changes?.findLast(([records]) => records <= cursor);
  const isWanted = kind === 'sometimes' || kind === 'eventually' || kind === 'leadsTo';
  if (last) return last[1] ? 'holds' : isWanted ? 'notYet' : 'broken';
  if (!at) return 'unknown';
  if (kind === 'sometimes') return cursor >= at[1] ? 'cameAbout' : 'notYet';
  return verdict === 'violated' && cursor >= at[1] ? 'broken' : 'unknown';
}

/** The label for each status. */
export const STATUS_LABELS: Readonly<Record<PropertyStatus, string>> = {
  holds: 'holds',
  broken: 'violated',
  notYet: 'not yet',
  cameAbout: 'reached',
  unknown: '',
};

/** A segment of a run in which a property holds or fails. Positions are fractions of the run's length. */
export interface PropertySegment {
  readonly from: number;
  readonly to: number;
  readonly holds: boolean;
}

/** Splits a run into the segments in which a property holds or fails. */
export function propertySegments({ changes = [] }: JudgedProperty, total: number): readonly PropertySegment[] {
  if (total === 0) return [];
  return changes.flatMap(([records, holds], index) => {
    const to = changes[index + 1]?.[0] ?? total;
    return to > records
      ? [{ from: records / total, to: to / total, holds }]
      : index === changes.length - 1
        ? [{ from: Math.max(0, records - 1) / total, to: 1, holds }]
        : [];
  });
}

/** The index of the step at the cursor; -1 before the first. */
export function stepAt(steps: readonly DescribedStep[], cursor: number): number {
  return steps.findLastIndex(({ records: [from] }) => from < cursor);
}

/** The position at the end of the next or previous step. Before the first step comes the end of initialization. */
export function adjacentStepEnd(steps: readonly DescribedStep[], cursor: number, by: 1 | -1): number | undefined {
  if (by > 0) return steps.find(({ records: [, to] }) => to > cursor)?.records[1];
  const start = steps[0]?.records[0];
  return [...(start === undefined ? [] : [start]), ...steps.map(({ records: [, to] }) => to)].findLast(
    (to) => to < cursor,
  );
}
