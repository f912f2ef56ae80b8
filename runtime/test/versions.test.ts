import { chandyLamport } from '@synod/machines/chandy-lamport';
import { describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise, stopChild } from 'xstate';
import type { Migration, SpawnOptions } from '../src/index.ts';
import { crashable, throws } from './support.ts';

const never = fromPromise(() => new Promise(() => {}));
const soon = fromPromise(async () => 'ok');

const order = (states: object, rest: object = {}, charge: unknown = soon): AnyStateMachine =>
  createMachine(
    { id: 'order', initial: Object.keys(states)[0], states: { ...states, next: {}, blocked: {} }, ...rest } as never,
    { actors: { charge, fraud: never } } as never,
  );

const pay = { src: 'charge', onDone: 'next' };
const idle = order({ cart: {} });
const waiting = order({ cart: { after: { 1000: 'next' } } });
const paying = order({ cart: { invoke: pay } }, {}, never);
const inline = order({ cart: { invoke: { ...pay, src: never } } });

/** Runs a machine for 600 ms, and restarts its node. */
async function storedBy(machine: AnyStateMachine, ...events: string[]) {
  const node = await crashable();
  const spawn = (logic: AnyStateMachine, options: SpawnOptions = {}) =>
    node.system.spawn('m', logic, { persist: true, ...options });
  const actor = await spawn(machine);
  for (const type of events) await actor.dispatch({ type });
  await node.clock.advance(600);
  await node.restart();
  return { node, spawn };
}

const by = (migration: Migration) => ({ version: 2, migrate: { 1: migration } });

describe('a new version of a machine', () => {
  it.each([
    ['a new delay', idle, waiting, 1_000, 1],
    ['a new invoke', idle, order({ cart: { invoke: pay } }), 0, 1],
    ['a new eventless transition', idle, order({ cart: { always: 'next' } }), 0, 0],
    [
      'a new substate with a delay',
      idle,
      order({ cart: { initial: 'a', states: { a: { after: { 5: '#order.next' } } } } }),
      5,
      1,
    ],
    ['another id of the machine', waiting, order({ cart: { after: { 1000: 'next' } } }, { id: 'v2' }), 400, 0],
    ['an id for the state', paying, order({ cart: { id: 'cart', invoke: pay } }), 0, 0],
  ])('needs no migration for %s', async (_, before, after, ms, warnings) => {
    const { node, spawn } = await storedBy(before);
    const actor = await spawn(after);
    await node.clock.advance(ms);
    expect([actor.getSnapshot().value, node.log.length]).toEqual(['next', warnings]);
  });

  it.each<[string, AnyStateMachine, object, string, Migration, number]>([
    [
      'a renamed state with a timer',
      waiting,
      { basket: { after: { 1000: 'next' } } },
      '"cart"',
      { states: { cart: 'basket' } },
      400,
    ],
    [
      'a renamed state with an invoke',
      inline,
      { basket: { invoke: { ...pay, src: soon } } },
      '"cart"',
      { states: { cart: 'basket' } },
      0,
    ],
    [
      'another delay',
      waiting,
      { cart: { after: { 2000: 'next' } } },
      'after.1000.order.cart',
      { delays: { 1000: 2_000 } },
      1_400,
    ],
    [
      'a replaced delay',
      waiting,
      { cart: { after: { 2000: 'next' } } },
      'after.1000',
      { delays: { 1000: null } },
      2_000,
    ],
    [
      'an id for an invoke',
      paying,
      { cart: { invoke: { ...pay, id: 'pay' } } },
      '"0.order.cart"',
      { children: { '0.order.cart': 'pay' } },
      0,
    ],
    [
      'an invoke before another',
      paying,
      { cart: { invoke: [{ src: 'fraud', onDone: 'blocked' }, pay] } },
      '(charge)',
      { children: { '0.order.cart': '1.order.cart' } },
      0,
    ],
    [
      'an inline invoke before another',
      inline,
      { cart: { invoke: [{ src: never }, { ...pay, src: soon }] } },
      'any of the invokes',
      { children: { '0.order.cart': '1.order.cart' } },
      0,
    ],
    [
      'a removed invoke',
      paying,
      { cart: { after: { 7: 'next' } } },
      '(charge)',
      { children: { '0.order.cart': null } },
      7,
    ],
  ])('is refused for %s, and resumes with a migration', async (_, before, states, named, migration, ms) => {
    const { node, spawn } = await storedBy(before);
    await expect(spawn(order(states))).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
      message: expect.stringContaining(named),
    });
    const actor = await spawn(order(states), by(migration));
    let arrivedAt = node.clock.now();
    actor.subscribe(() => {
      arrivedAt = node.clock.now();
    });
    await node.clock.advance(10_000);
    expect([actor.getSnapshot().value, arrivedAt - 600]).toEqual(['next', ms]);
  });

  it('applies each migration once and in order, moves history, and refuses an earlier version', async () => {
    const machineOf = (outer: string, inner: string) =>
      order(
        {
          [outer]: {
            initial: 'a',
            on: { PAUSE: 'paused' },
            states: { a: { on: { GO: inner } }, [inner]: {}, last: { type: 'history' } },
          },
          paused: { on: { BACK: `${outer}.last` } },
        },
        { context: { price: 1 } },
      );
    const { node, spawn } = await storedBy(machineOf('cart', 'b'), 'GO', 'PAUSE');
    await expect(spawn(machineOf('cart', 'c'))).rejects.toThrow('remembers "order.cart.b"');
    const migrate: Record<number, Migration> = {
      1: { states: { cart: 'basket' }, context: ({ price }) => ({ price: price + 1 }) },
      2: {},
      3: { states: { 'basket.b': 'basket.c' }, context: ({ price }) => ({ price: price * 100 }) },
    };
    const { 2: _, ...withGap } = migrate;
    await expect(spawn(machineOf('basket', 'c'), { version: 4, migrate: withGap })).rejects.toThrow('2: {}');
    await spawn(machineOf('basket', 'c'), { version: 4, migrate });
    await node.restart();
    await expect(spawn(machineOf('cart', 'b'))).rejects.toThrow('stored by version 4');
    const actor = await spawn(machineOf('basket', 'c'), { version: 4, migrate });
    expect(await actor.dispatch({ type: 'BACK' })).toMatchObject({ value: { basket: 'c' }, context: { price: 200 } });
  });

  it.each<[string, AnyStateMachine, AnyStateMachine, Migration]>([
    [
      'drops price',
      order({ cart: {} }, { context: { price: 5 } }),
      order({ cart: {} }, { context: { price: 0 } }),
      { context: () => ({}) },
    ],
    ['now final', idle, order({ cart: { initial: 'end', states: { end: { type: 'final' } }, onDone: 'next' } }), {}],
    ['is done', order({ cart: { invoke: { src: 'charge' } } }), order({ cart: { invoke: pay } }), {}],
  ])('refuses a migration that would lose data or hang: %s', async (text, before, after, migration) => {
    await expect((await storedBy(before)).spawn(after, by(migration))).rejects.toThrow(text);
  });

  it('migrates delays when the old key of one is the new key of another', async () => {
    const { node, spawn } = await storedBy(order({ cart: { after: { 1000: {}, 2000: 'next' } } }));
    const actor = await spawn(
      order({ cart: { after: { 2000: {}, 4000: 'next' } } }),
      by({ delays: { 1000: 2_000, 2000: 4_000 } }),
    );
    await node.clock.advance(3_400);
    expect(actor.getSnapshot().value).toBe('next');
  });

  it('keeps the state from a snapshot of the system after a refused spawn', async () => {
    const first = await crashable(undefined, { snapshots: chandyLamport({ nodes: ['a'] }) });
    await first.system.spawn('m', order({ cart: {} }, { context: { price: 5 } }));
    const { system } = await crashable(undefined, { from: await first.system.snapshot() });
    await expect(system.spawn('m', order({ basket: {} }))).rejects.toThrow('"cart"');
    const actor = await system.spawn('m', order({ basket: {} }), by({ states: { cart: 'basket' } }));
    expect(actor.getSnapshot().context).toEqual({ price: 5 });
  });

  it('gives a new field of a constant context its initial value', async () => {
    const { spawn } = await storedBy(order({ cart: {} }, { context: { price: 5 } }));
    const actor = await spawn(order({ cart: {} }, { context: { price: 0, discount: 0 } }));
    expect(actor.getSnapshot().context).toEqual({ price: 5, discount: 0 });
  });

  it('does not repeat a delay that has fired, or an invoke that was stopped', async () => {
    const remind = vi.fn();
    const charge = vi.fn(() => new Promise(() => {}));
    const state = {
      invoke: { id: 'pay', src: fromPromise(charge) },
      after: { 100: { actions: [() => remind(), stopChild('pay')] } },
    };
    const { node, spawn } = await storedBy(order({ cart: state }));
    await spawn(order({ basket: state }), by({ states: { cart: 'basket' } }));
    await node.clock.advance(1_000);
    for (const effect of [remind, charge]) expect(effect).toHaveBeenCalledOnce();
  });

  it.each<[string, AnyStateMachine, Migration]>([
    ['no such item', idle, { context: (old) => Object.assign(old, { price: 0 }) && throws() }],
    ['must return', idle, { context: async (old) => old }],
    ['holds a function', idle, { context: () => ({ throws }) }],
    ['now final', order({ cart: { type: 'final' } }), {}],
    [
      'event.amount',
      order({ cart: { invoke: { ...pay, input: ({ event }: { event: { amount: 1 } }) => event.amount } } }),
      {},
    ],
    ['no such item', order({ cart: { invoke: pay } }, {}, fromPromise(throws)), {}],
  ])('leaves the record as it was if the migration fails: %s', async (text, after, migration) => {
    const { node, spawn } = await storedBy(idle);
    const record = structuredClone(await node.storage.recover('m'));
    await expect(spawn(after, by(migration))).rejects.toThrow(text);
    expect(await node.storage.recover('m')).toEqual(record);
  });

  it.each([{ version: 0 }, { migrate: { 1: {} } }, by({ state: {} } as never), by({ states: { a: 1 } } as never)])(
    'refuses the options %j',
    async (options) => {
      await expect((await storedBy(idle)).spawn(idle, options)).rejects.toMatchObject({ code: 'MIGRATION_INVALID' });
    },
  );
});

it('a persisted promise starts again only with a converted input, which keeps its text', async () => {
  const inputs: unknown[] = [];
  const charge = fromPromise(({ input }) => new Promise(() => inputs.push(input)));
  const invoke = { ...pay, input: ({ context }: { context: object }) => context };
  const machine = order({ cart: { invoke } }, { context: { sum: 5, badge: '\ud83c' } }, charge);
  const cents = (old: { sum: number }) => ({ ...old, sum: 100 * old.sum });
  const { spawn } = await storedBy(machine);
  await expect(spawn(machine, by({ context: cents }))).rejects.toThrow('an input from the old context');
  await expect(spawn(machine, by({ actors: { charge: { input() {} } } }))).rejects.toThrow('must return the new value');
  await spawn(machine, by({ context: cents, actors: { charge: { input: cents } } }));
  expect(inputs).toEqual([5, 500].map((sum) => ({ sum, badge: '\ud83c' })));
});
