/** @module-tag slow */

import { afterEach, expect, it, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import {
  ADAPTER_COVERAGE,
  checkUpgrade,
  explore,
  generateTests,
  generateTestsAsync,
  machineAdapter,
  mutationScore,
  searchMachine,
} from '../../src/index.ts';
import { realTime } from '../../src/values/real-time.ts';

/** Counts up to `most`, and copies a list of `size` numbers in each step. */
const counter = (most: number, size = 0) =>
  createMachine({
    context: { count: 0, list: Array<number>(size).fill(0) },
    on: {
      ADD: {
        guard: ({ context }) => context.count < most,
        actions: assign(({ context }) => ({ count: context.count + 1, list: [...context.list] })),
      },
    },
  });

function jumpAnHourAtEachReading(): void {
  let now = 0;
  vi.spyOn(realTime, 'now').mockImplementation(() => (now += 3_600_000));
}

afterEach(() => void vi.restoreAllMocks());

const bounds = { work: 60 };
const below = (most: number) => ({
  name: `Below ${most}`,
  kind: 'always' as const,
  holds: ({ context }: { context: unknown }) => Object(context).count < most,
});
const properties = [below(2), below(9)];

it.each(
  Object.entries({
    check: () => searchMachine(counter(5), { properties }),
    sim: () => searchMachine(counter(5), { properties, seeds: { from: 1, to: 2 }, maxDepth: 8 }),
    property: () => explore(counter(5), { properties, runs: 5, length: 8 }),
    'property with an adapter': () => explore(counter(3), { adapter: machineAdapter(counter(2)), runs: 2, length: 8 }),
    generate: () => generateTestsAsync(counter(1e9), { bounds }),
    'generate for an adapter': () => generateTestsAsync(counter(2), { bounds, coverage: ADAPTER_COVERAGE }),
    mutate: async () => (await mutationScore(counter(3), { coverage: ['guards'] })).scores,
    checkUpgrade: () => checkUpgrade(counter(5), counter(6)),
  }),
)('%s gives the same result if the clock jumps', async (_, run) => {
  const steady = await run();
  jumpAnHourAtEachReading();
  expect(await run()).toEqual(steady);
});

it('a time limit cuts off a check and a generation', async () => {
  jumpAnHourAtEachReading();
  expect((await searchMachine(counter(5), { maxSeconds: 60 })).gaps[0]).toContain('raise maxSeconds');
  expect(generateTests(counter(5), { bounds: { seconds: 60 } }).ended).toBe('time');
});

it('a large context uses up the work in fewer states', () => {
  const small = generateTests(counter(1e9), { bounds });
  const large = generateTests(counter(1e9, 500), { bounds });
  expect([small.ended, large.ended]).toEqual(['work', 'work']);
  expect(large.worlds).toBeLessThan(small.worlds / 2);
});

it('searches that take turns do not spend the work of each other', async () => {
  const search = () => generateTestsAsync(counter(1e9), { bounds });
  const alone = await search();
  jumpAnHourAtEachReading();
  expect(await Promise.all([search(), search()])).toEqual([alone, alone]);
});

it('the default limit on work cuts off the check of a large context', { tags: 'exhaustive' }, async () => {
  const { verdict, states, gaps } = await searchMachine(counter(1e9, 20_000), {
    properties: [below(2)],
    complete: true,
  });
  expect([verdict, gaps[0]]).toEqual(['violated', expect.stringContaining('cut off')]);
  expect(states).toBeLessThan(200);
});
