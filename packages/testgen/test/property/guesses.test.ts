/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback, fromPromise, sendTo, stopChild } from 'xstate';
import { type ExploreOptions, explore, type MachineProperty, propertyTest } from '../../src/index.ts';

const QUICK = { runs: 30, length: 8, roundTrip: false };
const run = (machine: AnyStateMachine, options: ExploreOptions = {}) => explore(machine, { ...QUICK, ...options });

const picker = (first: object = {}) =>
  createMachine({
    context: { isLost: false, picks: 0 },
    initial: 'waiting',
    states: {
      waiting: { on: { OPEN: 'open' }, ...first },
      open: {
        on: {
          PICK: {
            actions: assign(({ context, event }) => (event.id ? { picks: context.picks + 1 } : { isLost: true })),
          },
        },
      },
    },
  });
type Picker = { isLost: boolean; picks: number };
const always = (holds: (context: Picker) => boolean): MachineProperty[] => [
  { name: 'Finds', kind: 'always', holds: ({ context }) => holds(context as Picker) },
];
const properties = always(({ isLost }) => !isLost);

describe('an empty id', () => {
  const PICK = { kind: 'object', fields: new Map([['id', { shape: { kind: 'string' }, optional: false }]]) };
  const typed = { properties, values: { types: { events: new Map([['PICK', PICK]]), actors: new Map() } as never } };

  it('is a doubt that names the cases to give', async () => {
    expect(await run(picker(), typed)).toMatchObject({
      failures: [],
      doubts: [
        expect.stringContaining('"Finds" is violated with an empty text (id); give real values as the cases events'),
      ],
    });
  });

  it('is found after a timer too', async () => {
    const { failures, doubts } = await run(picker({ on: {}, after: { 100: 'open' } }), typed);
    expect([failures.length, doubts?.length]).toEqual([0, 1]);
  });

  it('is a violation if it is one of the cases', async () => {
    const { failure, doubts } = await run(picker(), { properties, values: { events: { PICK: [{ id: '' }] } } });
    expect([failure?.steps.length, doubts]).toEqual([2, undefined]);
  });

  it('is no guess in the context of a starting point', async () => {
    const from = { state: 'open', context: { isLost: true, userId: '' } };
    expect((await run(picker(), { properties, from })).failure?.steps).toEqual([]);
  });

  it('neither hides a run without it, nor returns when that run is shrunk', async () => {
    const options = { ...typed, properties: always(({ isLost, picks }) => !isLost && picks < 4), length: 20 };
    const { failure, doubts } = await run(picker(), options);
    expect([failure?.steps.at(-1)?.context, doubts]).toEqual([{ picks: 4 }, undefined]);
    const again = await run(picker(), { ...options, runs: 1, path: failure?.path ?? '' });
    expect(again.failure?.steps).toEqual(failure?.steps);
  });

  it('fails propertyTest, until the cases accept it', async () => {
    await expect(propertyTest(picker(), { ...QUICK, ...typed })).rejects.toMatchObject({
      code: 'NOTHING_JUDGED',
      message: expect.stringMatching(/Unknown: .* an empty text.*'guess:rule:Finds'/s),
    });
    await propertyTest(picker(), { ...QUICK, properties, values: { ...typed.values, accept: ['guess:rule:Finds'] } });
  });
});

it('an empty registry is a doubt, and no pass if the machine cannot go on', async () => {
  const registry = new Map<string, { size: number }>();
  const reader = createMachine({
    context: { size: 0 },
    on: { PING: {}, READ: { actions: assign({ size: () => (registry.get('a') as { size: number }).size }) } },
  });
  expect(await run(reader)).toMatchObject({ failures: [], doubts: [expect.stringContaining('still empty')] });
  await expect(propertyTest(reader, QUICK)).rejects.toMatchObject({
    code: 'NOTHING_JUDGED',
    message: expect.stringContaining('The machine fails with "registry" still empty'),
  });
});

it('an inferred value on which code throws is a doubt', async () => {
  const machine = createMachine({
    context: { rows: [] as { id: string; size: number }[], size: 0, count: 0 },
    on: {
      COUNT: { actions: assign({ count: ({ context }) => context.count + 1 }) },
      LOAD: {
        actions: assign({
          size: ({ context, event }) => (context.rows.find(({ id }) => id === event.id) as { size: number }).size,
        }),
      },
    },
  });
  const { failures, doubts } = await run(machine);
  expect([failures, doubts]).toEqual([[], [expect.stringContaining('events["LOAD"]')]]);
});

const loader = (load: () => Promise<unknown>) =>
  createMachine({
    initial: 'loading',
    states: { loading: { invoke: { src: fromPromise(load), onDone: 'ready' } }, ready: {} },
  });

it('a rejection that the code cannot produce is no finding, unless it has cases', async () => {
  const machine = loader(async () => 1);
  const explored = await run(machine);
  expect([explored.failures, explored.doubts, explored.gaps]).toEqual([[], undefined, undefined]);
  const values = { actors: { '0.(machine).loading': { fail: [new Error('no')] } } };
  expect((await run(machine, { values })).failure?.kind).toBe('error');
});

describe('a report has no internal ids', () => {
  const reportOf = (machine: AnyStateMachine) => propertyTest(machine, QUICK).then(String, String);

  it('for an actor that fails', async () => {
    const report = await reportOf(loader(() => Promise.reject(new Error('offline'))));
    expect(report).toContain('1. the actor of loading fails with');
    expect(report).not.toContain('(machine)');
  });

  it('for code that throws', async () => {
    const fail = assign(() => {
      throw new Error('no room');
    });
    const invoke = { src: fromPromise(async () => 1), onDone: { actions: fail }, onError: {} };
    const report = await reportOf(createMachine({ initial: 'loading', states: { loading: { invoke } } }));
    expect(report).toContain('no room');
    expect(report).not.toMatch(/\(machine\)|xstate\.|\[0\]/);
  });
});

describe("a callback's events", () => {
  const src = fromCallback(({ sendBack }) => {
    sendBack({ type: 'DATA' });
    sendBack({ type: 'END' });
  });
  const search = (config: object) =>
    run(createMachine({ invoke: { id: 'job', src }, initial: 'a', ...config }), {
      length: 30,
      errors: false,
      properties: [{ name: 'Never bad', kind: 'always', holds: ({ value }) => value !== 'bad' }],
    });

  it('are a guess in an order that its code rules out', async () => {
    const { failures, doubts } = await search({ states: { a: { on: { DATA: 'ok', END: 'bad' } }, ok: {}, bad: {} } });
    expect([failures, doubts]).toEqual([[], undefined]);
  });

  it('do not hide a violation that needs none of them', async () => {
    const states = { a: { on: { GO: 'b' } }, b: { on: { GO: 'c' } }, c: { on: { GO: 'bad' } }, bad: {} };
    const { failures } = await search({ on: { DATA: {}, END: {} }, states });
    expect(failures).toMatchObject([{ steps: Array(3).fill({ send: { type: 'GO' } }) }]);
  });
});

it('reports an event for an actor that is not running, and another error, as two failures', async () => {
  const SEND = { actions: sendTo('socket', { type: 'TEXT' }) };
  const DRAW = { actions: assign({ size: ({ context }) => Object(context).shape.size }) };
  const { failures } = await run(createMachine({ context: {}, on: { SEND, DRAW } } as never));
  expect(failures.map(({ steps }) => Object(steps[0]).send.type).sort()).toEqual(['DRAW', 'SEND']);
});

it('restores children without an id, whatever their numbers', async () => {
  const child = createMachine({
    on: { STOP: '.stopped' },
    initial: 'a',
    states: { a: {}, stopped: { type: 'final' } },
  });
  const ADD = { actions: assign({ ref: ({ spawn }) => spawn('child' as never) }) };
  const machine = createMachine(
    {
      context: {},
      on: { ADD, CLEAR: { actions: [stopChild(({ context }) => Object(context).ref), assign({ ref: null })] } },
    } as never,
    { actors: { child } },
  );
  expect((await run(machine, { roundTrip: true })).failures).toEqual([]);
});
