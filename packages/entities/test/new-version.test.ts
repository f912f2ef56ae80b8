/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, fromTransition, raise, spawnChild } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { TestInstances } from './instances.ts';

type Sum = { amount: number };
type Args = { context: Sum };
type AnySums = { context: Record<string, number> };

const chart = (config: object, actors = {}): AnyStateMachine =>
  createMachine({ id: 'account', context: { amount: 5 }, ...config }, { actors });
const times = (factor: number) => (old: Sum) => Object.assign(old, { amount: old.amount * factor });
const cents = times(100);
const back = times(0.01);

async function stored(first: AnyStateMachine) {
  const test = new TestInstances();
  await test.settle((await test.open('a', first, { handOverMs: 0 })).get('1').create());
  const deploy = async (options: object, machine = first) => {
    await test.shutdown('a');
    return (await test.open('a', machine, { handOverMs: 0, ...options })).get('1');
  };
  const read = async (options: object, machine = first) => test.settle((await deploy(options, machine)).getSnapshot());
  return { test, deploy, read };
}

describe('a version without an entry', () => {
  it.each([1, 2])('%i parks an entity before a later migration, until the entry is added', async (missing) => {
    const { read } = await stored(chart({}));
    const migrate = { [3 - missing]: {}, 3: { context: back } };
    const error = expect.stringContaining(`${missing}: {}`);
    expect(await read({ version: 4, migrate })).toMatchObject({ status: 'parked', error, context: { amount: 5 } });
    const repaired = { version: 4, migrate: { ...migrate, [missing]: { context: cents } } };
    expect(await read(repaired)).toMatchObject({ status: 'active', context: { amount: 5 } });
  });

  it('parks an entity before an empty entry too, until it has one itself', async () => {
    const { read } = await stored(chart({}));
    expect((await read({ version: 3, migrate: { 2: {} } }))?.status).toBe('parked');
    expect((await read({ version: 3, migrate: { 1: {}, 2: {} } }))?.status).toBe('active');
  });

  it.each([undefined, { 1: { context: times(1) } }])('is harmless in %j', async (migrate) => {
    const { read } = await stored(chart({}));
    expect((await read({ version: 4, migrate }))?.status).toBe('active');
  });
});

describe('an invoked machine whose input came from a converted context', () => {
  const renamed = ({ amount }: Sum) => ({ sum: amount });
  it.each<[string, Record<string, unknown>, string]>([
    ['parks the entity', { context: cents }, 'parked'],
    ['needs more than a conversion of its input', { context: cents, actors: { pay: { input: cents } } }, 'parked'],
    ['goes on with a converted context', { context: cents, actors: { pay: { context: cents } } }, 'active'],
    ['goes on if another field changes', { context: (old: Sum) => ({ ...old, note: '' }) }, 'active'],
    ['goes on if the field is only renamed', { context: renamed }, 'active'],
  ])('%s', async (_, migration, status) => {
    const pay = createMachine({ context: ({ input }: { input: { due: number } }) => ({ amount: input.due }) });
    const parentWith = (field: string) =>
      chart(
        { context: { [field]: 5 }, invoke: { src: 'pay', input: ({ context }: AnySums) => ({ due: context[field] }) } },
        { pay },
      );
    const { read } = await stored(parentWith('amount'));
    const next = parentWith(migration.context === renamed ? 'sum' : 'amount');
    expect((await read({ version: 2, migrate: { 1: migration } }, next))?.status).toBe(status);
  });
});

it.each([
  ['a promise', 'input', fromPromise(() => new Promise(() => {}))],
  ['a machine', 'context', createMachine({ context: ({ input }) => input })],
])('a later rename does not hide that the unit of %s is outdated', async (_, field, pay) => {
  const parentWith = (key: string) =>
    chart(
      { context: { [key]: 5 }, invoke: { src: 'pay', input: ({ context }: AnySums) => ({ [key]: context[key] }) } },
      { pay },
    );
  const renamed = ({ amount }: Sum) => ({ sum: amount });
  const second = { context: renamed, actors: { pay: { [field]: renamed } } };
  const statusAfter = async (first: object) => {
    const { read } = await stored(parentWith('amount'));
    return (await read({ version: 3, migrate: { 1: first, 2: second } }, parentWith('sum')))?.status;
  };
  expect(await statusAfter({ context: cents })).toBe('parked');
  expect(await statusAfter({ context: cents, actors: { pay: { [field]: cents } } })).toBe('active');
});

describe('the input of a running promise', () => {
  const converts = { context: cents, actors: { charge: { input: cents } } };
  const convertsBack = { context: back, actors: { charge: { input: back } } };
  const keeps = { actors: { charge: { input: Object } } };
  const amount = ({ context }: Args) => ({ sum: { amount: context.amount, key: Math.random() }, ...context });
  it.each<[string, (args: Args) => unknown, object, number[]]>([
    ['is converted once, although it is the context', ({ context }) => context, { 1: converts }, [5, 500]],
    ['parks the entity if it is outdated', amount, { 1: { context: cents } }, [5]],
    ['is outdated beside a random field', (args) => amount(args).sum, { 1: { context: cents } }, [5]],
    ['is outdated if only the way back omits it', amount, { 1: converts, 2: { context: back } }, [5]],
    ['is outdated if only the way back converts it', amount, { 1: { context: cents }, 2: convertsBack }, [5]],
    ['is outdated although a later entry converts it', amount, { 1: { context: cents }, 2: keeps }, [5]],
    ['is converted there and back', amount, { 1: converts, 2: convertsBack }, [5, 5]],
    ['stays on the way there and back', amount, { 1: { context: cents }, 2: { context: back } }, [5, 5]],
    ['stays if it is unaffected', () => ({ amount: 1, key: Math.random() }), { 1: { context: cents } }, [1, 1]],
  ])('%s', async (_, input, migrate, expected) => {
    const charged: number[] = [];
    const charge = fromPromise<void, Sum>((args) => new Promise(() => charged.push(args.input.amount)));
    const { test, read } = await stored(chart({ invoke: { src: 'charge', input } }, { charge }));
    const snapshot = await read({ version: 3, migrate });
    await test.clock.advance(2_000);
    expect([charged, snapshot?.status]).toEqual([expected, expected.length > 1 ? 'active' : 'parked']);
  });
});

it('converts delayed events, and the state of a child that is no machine', async () => {
  const add = assign(({ context, event, self }) => ({
    amount: context.amount + event.amount + self.getSnapshot().children.fees?.getSnapshot().context.amount,
  }));
  const entry = [raise({ type: 'ADD', amount: 2 } as never, { delay: 60_000 }), spawnChild('fees', { id: 'fees' })];
  const fees = fromTransition((state) => state, { amount: 1 });
  const { test, deploy } = await stored(chart({ entry, on: { ADD: { actions: add } } }, { fees }));
  const migration = { context: cents, events: { ADD: cents }, actors: { fees: { context: cents } } };
  const account = await deploy({ version: 2, migrate: { 1: migration } });
  await test.clock.advance(61_000);
  expect((await test.settle(account.getSnapshot()))?.context).toEqual({ amount: 800 });
});

it('converts an output', async () => {
  const output = ({ context }: Args) => context;
  const { read } = await stored(chart({ initial: 'end', states: { end: { type: 'final' } }, output }));
  const snapshot = await read({ version: 2, migrate: { 1: { context: cents, output: cents } } });
  expect(snapshot).toMatchObject({ context: { amount: 500 }, output: { amount: 500 } });
});

it.each([{ after: { 100: 'end' } }, { invoke: { src: fromPromise(async () => {}), onDone: 'end' } }])(
  'a watched entity starts what its state has gained (%#)',
  async (gained) => {
    const machine = (open: object) => chart({ initial: 'open', states: { open, end: {} } });
    const { test, deploy } = await stored(machine({}));
    const account = await deploy({}, machine(gained));
    const ended = account.waitFor((each) => each.matches('end'), { timeoutMs: 2_000 });
    expect((await test.settle(ended)).value).toBe('end');
  },
);

it.each([{ host: false }, { version: 2 }])(
  'a snapshot answers in a state that the machine lacks (%j)',
  async (options) => {
    const machine = (name: string) => chart({ initial: name, states: { [name]: {} } });
    const { read } = await stored(machine('cart'));
    const snapshot = await read(options, machine('basket'));
    const answers = [snapshot?.matches('cart'), snapshot?.hasTag('busy'), snapshot?.can({ type: 'PAY' })];
    expect(answers).toEqual([true, false, false]);
  },
);

it.each([
  ['its receiver', { input: { amount: 1 } }, [500, 300]],
  ['its sender after a rejection', {}, [700, undefined]],
])('a stored message waits for a working migration, and is converted for %s', async (_, options, expected) => {
  const add = { actions: assign(({ context, event }) => ({ amount: context.amount + (event.event ?? event).amount })) };
  const PAY = { actions: sendToEntity('payee', '2', { type: 'ADD', amount: 2 }, options) };
  const payer = chart({ on: { PAY, 'entity.undelivered': add } });
  const payee = chart({ id: 'payee', context: ({ input }: { input: Sum }) => input, on: { ADD: add } });
  const { test, deploy } = await stored(payer);
  const first = await deploy({});
  await test.open('a', payee, { host: false });
  await test.settle(first.send({ type: 'PAY' }));
  const amountsWith = async (ADD: (old: unknown) => never) => {
    const versions = { version: 2, migrate: { 1: { context: cents, input: cents, events: { ADD } } } };
    const both = [await deploy(versions), (await test.open('a', payee, versions)).get('2')];
    await test.clock.advance(10_000);
    return test.settle(Promise.all(both.map(async (each) => (await each.getSnapshot())?.context.amount)));
  };
  expect(await amountsWith(() => ({}) as never)).toEqual([500, undefined]);
  expect(await amountsWith(cents as never)).toEqual(expected);
});
