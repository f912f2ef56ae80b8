import type { Operation } from '@synod/checker/history';
import { STORES } from '@synod/machines/internal/store-comparison';
import { synodJson } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import type { CapReport } from '../src/stores/cap.ts';
import { stalePercent } from '../src/stores/figures.ts';
import type { PacelcReport } from '../src/stores/pacelc.ts';

/** A completed operation that lasts 1.5 time units, so that it overlaps the one at `at + 1`. */
const done = (at: number, client: string, type: string, key: string, value: unknown): Operation => ({
  ...{ client, operation: at, invokedAt: at, returnedAt: at + 1.5, outcome: 'returned', output: value },
  input: type === 'Read' ? { type, key } : { type, key, value },
});

it('a read is stale if a later write of its key had returned before it began', () => {
  const writes = [done(0, 'a', 'Write', 'x', 1), done(2, 'a', 'Write', 'x', 2)];
  const fresh = [done(3, 'b', 'Read', 'x', 1), done(5, 'b', 'Read', 'y', null), done(7, 'b', 'Read', 'x', 2)];
  expect(stalePercent([[...writes, ...fresh, done(5, 'c', 'Read', 'x', 1), done(5, 'd', 'Read', 'x', null)]])).toBe(40);
});

describe('the stores side by side', { tags: 'exhaustive' }, () => {
  const options = ['--seed', '100', '--runs', '1'];

  it('cap: each store keeps its guarantee, and none that accepts minority writes is linearizable', async () => {
    const { stores } = await synodJson<CapReport>('experiment', 'cap', ...options);
    expect(stores).toHaveLength(STORES.length);
    for (const {
      store,
      answeredPercent: { minority, majority },
      consistency: { levels, guaranteed },
    } of stores) {
      expect(levels[guaranteed].held, store).toBe(1);
      expect(majority.reads, store).toBeGreaterThan(80);
      if (minority.writes !== 0) expect(levels.linearizable.violated, store).toBe(1);
    }
  });

  it('pacelc: every store answers all requests, and linearizable or sequential ones pay network latency', async () => {
    expect.hasAssertions();
    const { stores } = await synodJson<PacelcReport>('experiment', 'pacelc', ...options);
    for (const {
      store,
      answeredPercent,
      meanLatencyMs: { reads, writes },
      consistency: { levels, guaranteed },
    } of stores) {
      expect(answeredPercent, store).toEqual({ reads: 100, writes: 100 });
      expect(levels[guaranteed].held, store).toBe(1);
      if (['linearizable', 'sequential'].includes(guaranteed))
        expect(Number(reads) + Number(writes), store).toBeGreaterThan(20);
    }
  });
});
