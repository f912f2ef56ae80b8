/** @module-tag slow */

import { isSynodError } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise, setup } from 'xstate';
import { explore, type MachineProperty, propertyTest } from '../../src/index.ts';

interface Counter {
  readonly n: number;
}

/** A counter that can go up, go down and jump. */
const counter = createMachine({
  id: 'counter',
  context: { n: 0 },
  initial: 'on',
  states: {
    on: {
      on: {
        UP: { actions: assign({ n: ({ context }) => context.n + 1 }) },
        DOWN: { guard: ({ context }) => context.n > 0, actions: assign({ n: ({ context }) => context.n - 1 }) },
        JUMP: {
          guard: ({ event }) => event.by === 7,
          actions: assign({ n: ({ context, event }) => context.n + event.by }),
        },
        OFF: 'off',
      },
    },
    off: { on: { ON: 'on' } },
  },
});

const below = (most: number): MachineProperty<Counter> => ({
  name: `below ${most}`,
  kind: 'always',
  holds: ({ context }) => context.n < most,
});
const properties = (...list: readonly MachineProperty<Counter>[]) => list as unknown as readonly MachineProperty[];
const stimuli = (steps: readonly object[] = []) =>
  steps.map((step) => ('send' in step ? (step.send as { type: string }).type : step));
const QUICK = { runs: 40, length: 20, roundTrip: false } as const;

describe('a property violation', () => {
  it('of an `always` property is shrunk to one step with an inferred payload', async () => {
    const { failure } = await explore(counter, { ...QUICK, properties: properties(below(7)) });
    expect(failure).toMatchObject({ property: 'below 7', kind: 'always' });
    expect(failure?.steps).toHaveLength(1);
    expect(failure?.steps[0]).toMatchObject({ send: { type: 'JUMP', by: 7 }, state: 'on', context: { n: 7 } });
  });

  it('of a `step` property ends with the violating step', async () => {
    const property: MachineProperty<Counter> = {
      name: 'never down',
      kind: 'step',
      holds: (before, after) => after.context.n >= before.context.n,
    };
    const { failure } = await explore(counter, { ...QUICK, properties: properties(property) });
    expect(stimuli(failure?.steps)).toEqual([expect.any(String), 'DOWN']);
  });

  it('of a `leadsTo` property is found when withinSteps is exceeded', async () => {
    const property: MachineProperty<Counter> = {
      name: 'on again at once',
      kind: 'leadsTo',
      when: ({ value }) => value === 'off',
      holds: ({ context }) => context.n > 1_000,
      withinSteps: 2,
    };
    const { failure } = await explore(counter, { ...QUICK, properties: properties(property) });
    expect(failure).toMatchObject({
      kind: 'leadsTo',
      message: 'It did not hold within 2 steps.',
    });
    expect(failure?.steps).toHaveLength(3);
  });

  it('is the same for the same seed', async () => {
    const options = { ...QUICK, seed: 9, properties: properties(below(3)) };
    expect(await explore(counter, options)).toEqual(await explore(counter, options));
  });

  it('is reproduced in the first run when its `path` is passed as an option', async () => {
    const property: MachineProperty<Counter> = {
      name: 'never seven and off',
      kind: 'always',
      holds: ({ context, value }) => context.n !== 16 || value === 'on',
    };
    const options = { ...QUICK, runs: 500, seed: 4, properties: properties(property) };
    const { failure } = await explore(counter, options);
    expect(Number(failure?.path)).toBeGreaterThan(50);
    const again = await explore(counter, { ...options, runs: 1, path: failure?.path ?? '' });
    expect(again).toMatchObject({ runs: 1, failure: { steps: failure?.steps } });
  });

  it('makes propertyTest throw an error that lists the steps', async () => {
    await expect(propertyTest(counter, { ...QUICK, properties: properties(below(7)) })).rejects.toThrow(
      /^below 7 \(always\) is violated after 1 step: .*\n {2}start\n {2}1\. send .*JUMP.*\nSeed 1, path /,
    );
  });
});

describe('several violations', () => {
  const till = createMachine({
    id: 'till',
    context: { n: 0, opened: new Date(0) },
    initial: 'shut',
    states: {
      shut: {
        on: {
          ADD: { actions: assign({ n: ({ context }) => context.n + 1 }) },
          OPEN: 'open',
          RING: {
            actions: assign(() => {
              throw new Error('no bell');
            }),
          },
          COUNT: {
            guard: () => {
              throw new Error('no list');
            },
          },
        },
      },
      open: { on: { SHUT: 'shut' } },
    },
  });
  const invariants: readonly MachineProperty[] = [
    { name: 'below 3', kind: 'always', holds: ({ context }) => (context as Counter).n < 3 },
    { name: 'a number', kind: 'always', holds: ({ context }) => typeof (context as Counter).n === 'number' },
    { name: 'never open', kind: 'always', holds: ({ value }) => value !== 'open' },
  ];

  it('are reported in order: user properties, one error per chart location, then failed restores', async () => {
    const { failures, failure, runs } = await explore(till, { runs: 40, length: 20, properties: invariants });
    expect(failures.map(({ property, place, steps }) => [property, place, stimuli(steps)])).toEqual([
      ['never open', undefined, ['OPEN']],
      ['below 3', undefined, ['ADD', 'ADD', 'ADD']],
      ['No errors are thrown', 'The action "assign" of till.shut#RING[0]', ['RING']],
      ['No errors are thrown', 'The guard of till.shut#COUNT[0]', ['COUNT']],
      ['Round-trips through its persisted snapshot', undefined, []],
    ]);
    expect(failures[2]?.message).toContain('threw on "RING" in shut: no bell');
    expect({ failure, runs }).toEqual({ failure: failures[0], runs: 40 });
  });

  it('are still reported if the exploration has to stop early', async () => {
    const growing = createMachine({
      context: { log: '' },
      on: { ADD: { actions: assign({ log: ({ context }) => `${context.log}${'x'.repeat(60_000)}` }) } },
    });
    const empty: MachineProperty = {
      name: 'empty',
      kind: 'always',
      holds: ({ context }) => (context as { log: string }).log === '',
    };
    const { failures, notes } = await explore(growing, { ...QUICK, properties: [empty] });
    expect(failures).toMatchObject([{ property: 'empty', steps: [{}] }]);
    expect(notes.at(-1)).toMatch(/^Run 1 was the last one: CONTEXT_GROWS: /);
  });

  it('all appear in the error of propertyTest', async () => {
    await expect(propertyTest(till, { runs: 40, length: 20, properties: invariants })).rejects.toThrow(
      /^never open .*Seed 1, path 0\.\n\nbelow 3 .*No errors .*Round-trips /s,
    );
  });
});

describe('finite runs', () => {
  it('report an unsatisfied `sometimes` property as unseen, not as violated', async () => {
    const property: MachineProperty<Counter> = {
      name: 'a million',
      kind: 'sometimes',
      holds: ({ context }) => context.n > 1e6,
    };
    const seen: MachineProperty<Counter> = { name: 'two', kind: 'sometimes', holds: ({ context }) => context.n === 2 };
    const explored = await explore(counter, { ...QUICK, properties: properties(property, seen) });
    expect(explored).toMatchObject({ unseen: ['a million'], runs: 40, complete: true });
    expect(explored.failure).toBeUndefined();
  });

  it('leave an `eventually` property undecided if they are cut off', async () => {
    const property: MachineProperty<Counter> = {
      name: 'a million',
      kind: 'eventually',
      holds: ({ context }) => context.n > 1e6,
    };
    const explored = await explore(counter, { ...QUICK, properties: properties(property) });
    expect(explored.failure).toBeUndefined();
    expect(explored.undecided).toEqual({ 'a million': 40 });
  });

  it('violate an `eventually` property if they finish without satisfying it', async () => {
    const ending = createMachine({
      initial: 'a',
      states: { a: { on: { B: 'b', C: 'c' } }, b: { type: 'final' }, c: { type: 'final' } },
    });
    const { failure } = await explore(ending, {
      ...QUICK,
      properties: [{ name: 'b comes', kind: 'eventually', holds: ({ value }) => value === 'b' }],
    });
    expect(failure).toMatchObject({ kind: 'eventually', property: 'b comes' });
    expect(stimuli(failure?.steps)).toEqual(['C']);
  });
});

describe('virtual time', () => {
  const light = createMachine({
    initial: 'red',
    states: { red: { after: { 5000: 'green' } }, green: { after: { 3000: 'red' } } },
  });
  const greenWithin = (withinMs: number): MachineProperty => ({
    name: 'green comes',
    kind: 'leadsTo',
    when: ({ value }) => value === 'red',
    holds: ({ value }) => value === 'green',
    withinMs,
  });
  it('leadsTo is violated only if withinMs is exceeded', async () => {
    expect((await explore(light, { ...QUICK, properties: [greenWithin(5_000)] })).failure).toBeUndefined();
    const { failure } = await explore(light, { ...QUICK, properties: [greenWithin(4_998)] });
    expect(failure).toMatchObject({ kind: 'leadsTo', message: expect.stringContaining('within 4998 ms') });
  });

  it('timers that a restore would lose are reported', async () => {
    const explored = await explore(light, { runs: 5, length: 4 });
    expect(explored.failure).toBeUndefined();
    expect(explored.lostTimers.length).toBeGreaterThan(0);
  });
});

describe('the built-in properties', () => {
  it('detect a thrown error', async () => {
    const thrower = createMachine({
      on: {
        GO: { guard: ({ event }) => event.list.length > 3, actions: () => {} },
        STOP: {
          actions: assign(() => {
            throw new Error('oh');
          }),
        },
      },
    });
    const { failure } = await explore(thrower, QUICK);
    expect(failure).toMatchObject({
      property: 'No errors are thrown',
      kind: 'error',
      message: expect.stringContaining('oh'),
    });
    expect(stimuli(failure?.steps)).toEqual(['STOP']);
    expect((await explore(thrower, { ...QUICK, errors: false })).failure).toBeUndefined();
  });

  it('detect an endless loop', async () => {
    const loop = createMachine({
      initial: 'a',
      states: { a: { on: { GO: 'b' } }, b: { always: 'c' }, c: { always: 'b' } },
    });
    const { failure } = await explore(loop, QUICK);
    expect(failure).toMatchObject({ property: 'No endless loops', kind: 'loop' });
    expect(stimuli(failure?.steps)).toEqual(['GO']);
  });

  it('detect an unhandled error of an actor', async () => {
    const bold = createMachine({
      initial: 'a',
      states: { a: { invoke: { src: fromPromise(() => Promise.reject(new Error('offline'))), onDone: 'b' } }, b: {} },
    });
    const { failure } = await explore(bold, QUICK);
    expect(failure).toMatchObject({ kind: 'error', message: expect.stringContaining('failed') });
    expect(failure?.steps).toHaveLength(1);
  });

  it('accept a machine whose history survives a restore', async () => {
    const player = createMachine({
      initial: 'on',
      states: {
        on: {
          initial: 'slow',
          states: { slow: { on: { FASTER: 'fast' } }, fast: {}, last: { type: 'history' } },
          on: { OFF: 'off' },
        },
        off: { on: { ON: 'on.last' } },
      },
    });
    const explored = await explore(player, { runs: 30, length: 10, real: true });
    expect(explored.failure).toBeUndefined();
    expect(explored.worlds).toBeGreaterThan(2);
  });

  it('name the field that does not survive a restore', async () => {
    const holder = createMachine({
      context: { list: { seen: new Map<string, number>() }, fine: [1] },
      on: { ADD: { actions: assign({ list: ({ context }) => ({ seen: new Map(context.list.seen).set('a', 1) }) }) } },
    });
    const { failure } = await explore(holder, { runs: 5, length: 5 });
    expect(failure).toMatchObject({
      kind: 'roundTrip',
      message: 'After persisting as JSON and restoring, context.list.seen has changed from a Map to {}.',
      steps: [],
    });
  });

  it.each([
    ['a bigint', 5n, /nothing is left, because persisting failed/],
    ['a date', new Date(0), /context\.value has changed from a Date to "1970/],
    [
      'a date in an object without a prototype',
      Object.assign(Object.create(null), { at: new Date(0) }),
      /context\.value\.at has changed from a Date/,
    ],
  ])('detect a value that does not survive a restore: %s', async (_, value, says) => {
    const { failure } = await explore(createMachine({ context: { value }, on: { A: {} } }), { runs: 3, length: 3 });
    expect(failure?.message).toMatch(says);
  });

  it('check that a machine with children can be persisted and restored', async () => {
    const child = createMachine({
      context: { n: 0 },
      on: { ADD: { actions: assign({ n: ({ context }) => context.n + 1 }) } },
    });
    const parent = setup({ actors: { child, load: fromPromise(() => Promise.resolve(1)) } }).createMachine({
      initial: 'a',
      states: {
        a: {
          invoke: [
            { src: 'load', id: 'load', onDone: 'b', onError: 'b' },
            { src: 'child', id: 'child' },
          ],
          on: { GO: 'b' },
        },
        b: {
          type: 'parallel',
          states: { x: { initial: 'p', states: { p: { on: { NEXT: 'q' } }, q: {} } }, y: {} },
          on: { BACK: 'a' },
        },
      },
    });
    const explored = await explore(parent, { runs: 20, length: 10, real: true });
    expect(explored.failure).toBeUndefined();
    expect(explored.worlds).toBeGreaterThan(2);
  });
});

describe('invalid input throws a coded error', () => {
  const growing = createMachine({
    context: { log: '' as string, n: 0 },
    on: { ADD: { actions: assign({ log: ({ context }) => `${context.log}${'x'.repeat(60_000)}` }) } },
  });
  it.each([
    ['CONTEXT_GROWS', () => explore(growing, QUICK), /The context field "log" keeps growing; limit it/],
    [
      'PROPERTY_INVALID',
      () => explore(counter, { properties: [{ name: 'x', kind: 'never', holds: () => true }] as never }),
      /has the unknown kind "never"/,
    ],
    [
      'PROPERTY_INVALID',
      () => explore(counter, { properties: [{ name: 'x', kind: 'leadsTo', holds: () => true }] as never }),
      /no function "when"/,
    ],
    [
      'PROPERTY_THREW',
      () =>
        explore(counter, {
          properties: [
            {
              name: 'x',
              kind: 'always',
              holds: () => {
                throw new Error('oh');
              },
            },
          ],
        }),
      /"x" threw "oh"/,
    ],
  ])('%s', async (code, attempt, says) => {
    const error: unknown = await attempt().catch((thrown: unknown) => thrown);
    expect(isSynodError(error, code)).toBe(true);
    expect((error as Error).message).toMatch(says);
  });
});

it('an aborted exploration is marked incomplete', async () => {
  const controller = new AbortController();
  controller.abort();
  expect(await explore(counter, { runs: 1_000, roundTrip: false }, { signal: controller.signal })).toMatchObject({
    runs: 0,
    complete: false,
  });
});
