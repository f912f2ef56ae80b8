import { describe, expect, it } from 'vitest';
import {
  defaultTimeWindow,
  layoutHistory,
  operationsInWindow,
  panTimeWindow,
  timeWindowTicks,
  zoomTimeWindow,
} from '../page/views/verdicts/lanes.ts';
import type { ClientOperation } from '../src/model/system/verdicts.ts';

const operation = (client: string, invokedAt: number, returnedAt?: number, more = {}): ClientOperation => ({
  client,
  input: 'read',
  outcome: returnedAt === undefined ? 'unknown' : 'returned',
  invokedAt,
  ...(returnedAt !== undefined && { returnedAt }),
  records: [invokedAt],
  ...more,
});

describe('the layout of client operations', () => {
  it('gives each client a row, and more for concurrent operations', () => {
    const lanes = layoutHistory([
      operation('b', 0, 5),
      operation('a', 1, 4),
      operation('b', 3, 8),
      operation('b', 5, 6),
    ]);
    expect(lanes.clients).toEqual([
      { name: 'a', row: 0, rows: 1 },
      { name: 'b', row: 1, rows: 2 },
    ]);
    expect(lanes.placed.map(({ row, operation: { invokedAt } }) => [invokedAt, row])).toEqual([
      [1, 0],
      [0, 1],
      [3, 2],
      [5, 1],
    ]);
    expect([lanes.rows, lanes.whole]).toEqual([3, { from: 0, to: 8 }]);
  });

  it('extends an unanswered operation to the end', () => {
    const { placed } = layoutHistory([operation('a', 1), operation('b', 2, 9)]);
    expect(placed[0]).toMatchObject({ end: 9 });
  });

  it('shows the operations that overlap a time window', () => {
    const lanes = layoutHistory([operation('a', 0, 2), operation('a', 3, 5), operation('a', 8, 9)]);
    expect(operationsInWindow(lanes, { from: 2, to: 4 }).map(({ operation: { invokedAt } }) => invokedAt)).toEqual([
      0, 3,
    ]);
  });

  it('has no rows, but a non-empty time range, for an empty history', () => {
    expect(layoutHistory([])).toEqual({ placed: [], clients: [], rows: 0, whole: { from: 0, to: 1 } });
    expect(layoutHistory([operation('a', 4, 4)]).whole).toEqual({ from: 4, to: 5 });
  });
});

describe('the time window of the client history', () => {
  const many = Array.from({ length: 100 }, (_, index) => operation('a', index * 10, index * 10 + 5));

  it('initially covers the violating operations, or else those near the cursor', () => {
    const bad = many.map((each, index) => (index === 70 ? { ...each, offends: true } : each));
    const { from, to } = defaultTimeWindow(layoutHistory(bad), undefined);
    expect(from).toBeLessThan(700);
    expect(from).toBeGreaterThan(690);
    expect(to).toBeLessThan(710);
    const around = defaultTimeWindow(layoutHistory(many), 300);
    expect(around.from).toBeGreaterThan(100);
    expect(around.to).toBeLessThan(500);
    const few = defaultTimeWindow(layoutHistory(many.slice(0, 5)), undefined);
    expect([few.from < 0, few.to > 45]).toEqual([true, true]);
  });

  it('zooms around a fixed point and stays within the history', () => {
    const whole = { from: 0, to: 1_000 };
    expect(zoomTimeWindow({ from: 400, to: 600 }, 0.5, 0.25, whole)).toEqual({ from: 425, to: 525 });
    const out = zoomTimeWindow({ from: 400, to: 600 }, 100, 0.5, whole);
    expect(out.to - out.from).toBeCloseTo(1_100);
    expect(panTimeWindow({ from: 900, to: 1_000 }, 5, whole)).toEqual({ from: 950, to: 1_050 });
    expect(panTimeWindow({ from: 0, to: 100 }, -5, whole)).toEqual({ from: -50, to: 50 });
  });

  it('has ticks at round values', () => {
    expect(timeWindowTicks({ from: 3, to: 48 }, 5)).toEqual([10, 20, 30, 40]);
    expect(timeWindowTicks({ from: 0, to: 1 }, 4)).toHaveLength(3);
  });
});
