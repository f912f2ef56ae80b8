import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { type AppProperty, generateTests, searchMachine } from '../../src/index.ts';
import { type Implementation, machineAdapter, play } from '../../src/play/index.ts';

/** Notices that the computer has slept. */
const watchdog = createMachine({
  context: { since: 0 },
  initial: 'awake',
  states: {
    awake: {
      entry: assign({ since: () => Date.now() }),
      after: {
        1000: [{ guard: ({ context }) => Date.now() - context.since > 5000, target: 'slept' }, { target: 'fine' }],
      },
    },
    slept: {},
    fine: {},
  },
});

const never = (state: string): AppProperty[] => [{ name: 'Never', kind: 'always', holds: (s) => !s.matches(state) }];

it('generated tests reach a guard that needs a late timer', async () => {
  const { tests, unreached } = generateTests(watchdog, { lateTimers: true });
  expect(unreached).toEqual([]);
  expect(tests.flatMap(({ steps }) => steps)).toContainEqual({ wait: 1000, late: 60_000, state: 'slept' });
  for (const test of tests) await play(machineAdapter(watchdog), test);
});

it('an adapter needs waitLate only for tests with lateTimers', async () => {
  const adapter = async (): Promise<Implementation> => {
    const run = await machineAdapter(watchdog)();
    return { start: (input) => run.start(input), wait: (ms) => run.wait?.(ms), observe: () => run.observe() };
  };
  for (const test of generateTests(watchdog).tests) await play(adapter, test);
  await expect(play(adapter, { steps: [{ wait: 1000, late: 1, state: 'fine' }] })).rejects.toThrow('"waitLate"');
});

const drift = createMachine({
  initial: 'working',
  states: {
    working: {
      after: { 250: 'timedOut' },
      initial: 'first',
      states: { first: { after: { 100: 'second' } }, second: { after: { 100: '#done' } } },
    },
    timedOut: {},
    done: { id: 'done' },
  },
});

it.each([
  [0, 'holds'],
  [49, 'holds'],
  [50, 'violated'],
])('a chain of timers that are up to %i ms late loses no race: %s', async (lateMs, verdict) => {
  expect(await searchMachine(drift, { lateMs, properties: never('timedOut') })).toMatchObject({ verdict, gaps: [] });
});

it('the deciding step is the timer that was late', async () => {
  const { failures } = await searchMachine(drift, { lateMs: 50, properties: never('timedOut') });
  expect(failures[0]?.deciding).toEqual({
    step: 1,
    instead: ['at 100 ms, the timer "after 100" fires', 'at 200 ms, the timer "after 100" fires'],
  });
});

it('late timers of one machine keep their order', async () => {
  const machine = createMachine({ initial: 'a', states: { a: { after: { 10: 'b', 11: 'c' } }, b: {}, c: {} } });
  expect(await searchMachine(machine, { lateMs: 100, properties: never('c') })).toMatchObject({ verdict: 'holds' });
});

it.each([
  [10, 'holds'],
  [11, 'violated'],
])('a deadline with 10 ms to spare, and a timer that is up to %i ms late: %s', async (lateMs, verdict) => {
  const properties: AppProperty[] = [
    { name: 'Soon', kind: 'leadsTo', when: () => true, holds: (s) => !s.matches('working.first'), withinMs: 110 },
  ];
  expect(await searchMachine(drift, { lateMs, properties })).toMatchObject({ verdict, gaps: [] });
});

it('a pause of the check can outlast a late timer', async () => {
  const options = { waits: [6000], maxEvents: 1, properties: never('slept') };
  expect((await searchMachine(watchdog, options)).bounds).toContainEqual(
    expect.stringContaining('Timers fire on time'),
  );
  expect(await searchMachine(watchdog, { ...options, lateMs: 5000 })).toMatchObject({ verdict: 'violated' });
});
