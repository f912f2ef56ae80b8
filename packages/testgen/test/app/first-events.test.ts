/** @module-tag slow */
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise, setup, spawnChild } from 'xstate';
import { searchMachine } from '../../src/findings/check-machine.ts';
import { generateTests } from '../../src/generate/generate.ts';
import { mutationScore } from '../../src/mutation/score.ts';
import { createPayloads } from '../../src/payloads/create.ts';
import { machineAdapter } from '../../src/play/machine-adapter.ts';
import { play } from '../../src/play/play.ts';
import { explore } from '../../src/random/explore.ts';
import { COVERAGE_KINDS } from '../../src/targets/target.ts';

/** Each step but INIT and READY throws without a user. READY changes nothing. */
const page = createMachine({
  types: { context: {} as { user?: { name: string }; title: string; saves: number } },
  id: 'page',
  context: { title: '', saves: 0 },
  initial: 'open',
  on: { INIT: { actions: assign({ user: ({ event }) => event.user }) }, READY: {} },
  states: {
    open: {
      invoke: { id: 'load', src: fromPromise(async () => 1), onDone: 'shown', onError: 'shown' },
      after: { 100: 'shown' },
      on: { SHOW: 'shown' },
    },
    shown: {
      entry: assign({ title: ({ context }) => (context.user as { name: string }).name }),
      on: {
        SAVE: {
          guard: ({ context }) => context.saves < 2,
          actions: assign({ saves: ({ context }) => context.saves + 1 }),
        },
        BACK: 'open',
      },
    },
  },
});

const events = { INIT: [{ user: { name: 'Ada' } }] };
const firstEvents = ['READY', 'READY', 'INIT'];
const cases = { events, firstEvents };
const neverSaves = {
  name: 'Nothing is saved',
  kind: 'always',
  holds: ({ context }: { context: unknown }) => (context as { saves: number }).saves === 0,
} as const;

const beginningOf = (steps: readonly object[]) =>
  steps.slice(0, 3).map((step) => ('send' in step ? (step.send as { type: string }).type : Object.keys(step)[0]));

describe('firstEvents', () => {
  it.each([{}, { complete: true }, { seeds: { from: 1, to: 9 } }, { maxEvents: 1 }])(
    'keeps other steps back in a check with %o',
    async (options) => {
      expect((await searchMachine(page, { ...options, cases: { events, firstEvents: [] } })).verdict).toBe('violated');
      const result = await searchMachine(page, { ...options, cases });
      expect(result.failures).toEqual([]);
      expect(result.unreached).toEqual([]);
    },
  );

  it.each([{}, { seeds: { from: 1, to: 9 } }])('stay in the shortest run of a check with %o', async (options) => {
    const { failures } = await searchMachine(page, { ...options, cases, properties: [neverSaves] });
    expect(failures.map(({ steps }) => [beginningOf(steps), steps.length])).toEqual([[firstEvents, 5]]);
  });

  it('come first for each deployed machine', async () => {
    const deploy = [{ address: 'page@a' }, { address: 'page@b' }] as const;
    const { failures } = await searchMachine(page, { cases, deploy, crashes: 0, maxEvents: 1 });
    expect(failures).toEqual([]);
  });

  it('stay in the shrunk run of a property', async () => {
    const { failures } = await explore(page, { values: cases, properties: [neverSaves], runs: 20 });
    expect(failures.map(({ steps }) => [beginningOf(steps), steps.length])).toEqual([[firstEvents, 5]]);
  });

  it('begin each generated test', () => {
    const { tests, thrown, coverage } = generateTests(page, {
      payloads: createPayloads(page, cases),
      coverage: COVERAGE_KINDS,
    });
    expect(thrown).toEqual([]);
    expect(coverage.find(({ kind }) => kind === 'transitions')).toMatchObject({ covered: 8, total: 8 });
    for (const { steps } of tests) expect(beginningOf(steps)).toEqual(firstEvents.slice(0, steps.length));
  });

  it('do not apply to runs from a starting point', () => {
    const from = { state: 'shown', context: { user: { name: 'Ada' } } };
    const { tests } = generateTests(page, { payloads: createPayloads(page, cases), from });
    expect(tests.map(({ steps }) => beginningOf(steps)[0])).toContain('SAVE');
  });

  it('begin the runs that tell a mutant from the machine', async () => {
    const { survivors } = await mutationScore(page, { payloads: createPayloads(page, cases), coverage: ['states'] });
    const runs = survivors.flatMap(({ seenBy }) => (seenBy && 'steps' in seenBy ? [seenBy.steps] : []));
    expect(runs).not.toEqual([]);
    for (const steps of runs) expect(beginningOf(steps)).toEqual(firstEvents.slice(0, steps.length));
  });

  it.each([
    [{ firstEvents: ['INTI'] }, 'PAYLOAD_UNKNOWN'],
    [{ firstEvents: 'INIT' as never }, 'PAYLOAD_INVALID'],
    [{ firstEvents: ['INIT'], events: { INIT: [] } }, 'PAYLOAD_INVALID'],
  ])('refuses %o', (given, code) => {
    expect(() => createPayloads(page, given)).toThrow(expect.objectContaining({ code }));
  });
});

describe('a first event that only a child handles', () => {
  /** Its component sends MOUNT and SIZE when it appears. */
  const sprite = createMachine({
    types: { context: {} as { node?: { x: number }; size?: { width: number }; left: number } },
    id: 'sprite',
    context: { left: 0 },
    initial: 'hidden',
    on: { MOUNT: { actions: assign({ node: { x: 1 } }) }, SIZE: { actions: assign({ size: { width: 1 } }) } },
    states: {
      hidden: { after: { 100: 'moving' } },
      moving: {
        entry: assign({
          left: ({ context }) => (context.node as { x: number }).x + (context.size as { width: number }).width,
        }),
      },
    },
  });
  const stage = setup({ actors: { sprite } }).createMachine({
    id: 'stage',
    initial: 'empty',
    states: {
      empty: {
        on: {
          ADD: { target: 'full', actions: [spawnChild('sprite', { id: 'a' }), spawnChild('sprite', { id: 'b' })] },
        },
      },
      full: { after: { 200: 'over' } },
      over: {},
    },
  });
  const both = { firstEvents: ['MOUNT', 'SIZE'] };
  const sentIn = (steps: readonly object[]) =>
    steps.slice(0, 5).map(({ send, to }: { send?: { type: string }; to?: string }) => `${send?.type} ${to ?? ''}`);
  const BEGINNING = ['ADD ', 'MOUNT a', 'MOUNT b', 'SIZE a', 'SIZE b'];

  it.each([
    [undefined, 'MOUNT sets "node". If your app always sends it first, add firstEvents: ["MOUNT"] to the cases.'],
    [['MOUNT'], 'SIZE sets "size". If your app always sends it first, add it to "firstEvents".'],
  ])('is named by a finding, with the first events %j', async (given, note) => {
    const { failures } = await searchMachine(stage, { cases: given ? { firstEvents: given } : {} });
    expect(failures.flatMap(({ story }) => story.flat())).toContain(note);
  });

  it.each([{}, { seeds: { from: 1, to: 9 } }, { maxEvents: 1 }])(
    'comes to each child in a check with %o',
    async (options) => {
      const result = await searchMachine(stage, { ...options, cases: both });
      expect([result.failures, result.unreached]).toEqual([[], []]);
    },
  );

  it('stays in the shrunk run of a property', async () => {
    const neverOver = {
      name: 'Never over',
      kind: 'always',
      holds: ({ value }: { value: unknown }) => value !== 'over',
    } as const;
    const { failures } = await explore(stage, { values: both, properties: [neverOver], runs: 20 });
    expect(failures.map(({ steps }) => sentIn(steps))).toEqual([BEGINNING]);
  });

  it('is sent by generated tests', async () => {
    const { tests, thrown } = generateTests(stage, { payloads: createPayloads(stage, both) });
    expect(thrown).toEqual([]);
    expect(tests.map(({ steps }) => sentIn(steps))).toContainEqual(BEGINNING);
    for (const test of tests) await play(machineAdapter(stage), test);
  });
});
