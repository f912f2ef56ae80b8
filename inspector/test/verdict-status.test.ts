import { describe, expect, it } from 'vitest';
import { adjacentStepEnd, propertySegments, propertyStatusAt, stepAt } from '../page/views/verdicts/status.ts';
import type { DescribedStep, JudgedProperty } from '../src/model/system/verdicts.ts';

const property = (more: Partial<JudgedProperty>): JudgedProperty => ({
  name: 'Agreement',
  kind: 'always',
  verdict: 'violated',
  ...more,
});

describe('the status of a property at the cursor', () => {
  const along = property({
    changes: [
      [2, true],
      [9, false],
    ],
  });

  it.each([
    [1, 'unknown'],
    [2, 'holds'],
    [8, 'holds'],
    [9, 'broken'],
  ] as const)('after %i records is %s, if all its changes are known', (cursor, status) => {
    expect(propertyStatusAt(along, cursor)).toBe(status);
  });

  it('is notYet while an eventually or sometimes property is false', () => {
    expect(propertyStatusAt({ ...along, kind: 'eventually' }, 9)).toBe('notYet');
    expect(propertyStatusAt({ ...along, kind: 'sometimes' }, 9)).toBe('notYet');
  });

  it('changes at the end of the deciding step, if only that step is known', () => {
    const broken = property({ kind: 'assertion', at: [4, 6] });
    expect([5, 6].map((cursor) => propertyStatusAt(broken, cursor))).toEqual(['unknown', 'broken']);
    const came = property({ kind: 'sometimes', verdict: 'holds', at: [4, 6] });
    expect([5, 6].map((cursor) => propertyStatusAt(came, cursor))).toEqual(['notYet', 'cameAbout']);
    expect(propertyStatusAt(property({ verdict: 'open' }), 5)).toBe('unknown');
  });

  it('is drawn as segments, and a change at the last record still gets a visible segment', () => {
    expect(propertySegments(along, 10)).toEqual([
      { from: 0.2, to: 0.9, holds: true },
      { from: 0.9, to: 1, holds: false },
    ]);
    expect(propertySegments(along, 9).at(-1)).toEqual({ from: 8 / 9, to: 1, holds: false });
    expect(propertySegments(along, 0)).toEqual([]);
    expect(propertySegments(property({}), 10)).toEqual([]);
  });
});

describe('step navigation', () => {
  const step = (from: number, to: number): DescribedStep => ({
    records: [from, to],
    action: 'deliver',
    node: 'n1',
    text: '',
  });
  const steps = [step(2, 5), step(5, 6), step(6, 9)];

  it('finds the current step, even with the cursor inside it', () => {
    expect([0, 2, 3, 5, 6, 9].map((cursor) => stepAt(steps, cursor))).toEqual([-1, -1, 0, 0, 1, 2]);
  });

  it('moves between the ends of steps, and back to the start', () => {
    expect([0, 2, 3, 5, 6, 9].map((cursor) => adjacentStepEnd(steps, cursor, 1))).toEqual([5, 5, 5, 6, 9, undefined]);
    expect([9, 8, 6, 5, 2, 0].map((cursor) => adjacentStepEnd(steps, cursor, -1))).toEqual([
      6,
      6,
      5,
      2,
      undefined,
      undefined,
    ]);
    expect(adjacentStepEnd([], 3, 1)).toBeUndefined();
  });
});
