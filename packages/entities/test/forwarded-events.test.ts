/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import * as v from 'valibot';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type AnyEventObject, type AnyStateMachine, assign, forwardTo, setup } from 'xstate';
import { entities, sendToEntity } from '../src/index.ts';

const SPEND = v.object({ cents: v.number(), fee: v.optional(v.number(), 1) });

const cardWith = (schemas: object) =>
  setup({
    schemas,
    types: { context: {} as { cents: number }, events: {} as AnyEventObject },
    guards: { isCovered: ({ context, event }) => event.cents <= context.cents },
  }).createMachine({
    context: { cents: 100 },
    on: {
      SPEND: {
        guard: 'isCovered',
        actions: assign({ cents: ({ context, event }) => context.cents - event.cents - (event.fee ?? 0) }),
      },
    },
  });

/** Passes each event on to its card, and shows the card's balance. */
const walletWith = (card: AnyStateMachine, schemas = {}): AnyStateMachine =>
  setup({ schemas, actors: { card } }).createMachine({
    context: { cents: 0 },
    invoke: {
      id: 'card',
      src: 'card',
      onSnapshot: {
        actions: assign({ cents: ({ event }) => event.snapshot.context.cents }),
      },
    },
    on: { SPEND: { actions: forwardTo('card') }, PING: { actions: forwardTo('card') } },
  });

type Send = (event: AnyEventObject, options?: { key: string }) => Promise<{ outcome?: unknown; context: unknown }>;

async function newSystem() {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log() {} });
  onTestFinished(() => system.shutdown());
  return system;
}

async function asEntity(machine: AnyStateMachine): Promise<Send> {
  const entity = (await entities({ system: await newSystem(), name: 'wallet', machine, shards: 1 })).get('1');
  await entity.create();
  return (event, options) => entity.send(event, options);
}

async function asRow(machine: AnyStateMachine): Promise<Send> {
  let row: never | undefined;
  const save = (_: unknown, { snapshot }: { snapshot: object }) => {
    row = { snapshot, revision: 1 } as never;
    return true;
  };
  const wallets = storedMachine({ machine, load: () => row, save });
  await wallets.create('1');
  return async (event, options) => {
    const { outcome, snapshot } = await wallets.send('1', event, options);
    return { outcome, context: snapshot.context };
  };
}

async function asPersisted(machine: AnyStateMachine): Promise<Send> {
  const actor = await (await newSystem()).spawn('wallet', machine, { persist: true });
  return async (event) => Object(await actor.dispatch(event));
}

test.each([asEntity, asRow])('%o: a request that is only passed on has the outcome at the child', async (open) => {
  const send = await open(walletWith(cardWith({})));
  const refused = await send({ type: 'SPEND', cents: 500 }, { key: 'a' });
  expect(refused.outcome).toEqual({ taken: false, guards: ['isCovered'] });
  expect((await send({ type: 'SPEND', cents: 500 }, { key: 'a' })).outcome).toMatchObject({ taken: false });
  const taken = await send({ type: 'SPEND', cents: 30 });
  expect([taken.outcome, taken.context]).toEqual([{ taken: true }, { cents: 70 }]);
});

test('a sender learns that a child has refused its message, although onSnapshot has assigned the same values', async () => {
  const system = await newSystem();
  const wallets = await entities({ system, name: 'wallet', machine: walletWith(cardWith({})), shards: 1 });
  const machine = setup({}).createMachine({
    entry: sendToEntity('wallet', '1', { type: 'SPEND', cents: 500 }),
    initial: 'waiting',
    states: { waiting: { on: { 'entity.notTaken': 'refunded' } }, refunded: {} },
  });
  await wallets.get('1').create();
  const shop = (await entities({ system, name: 'shop', machine, shards: 1 })).get('1');
  await shop.create();
  expect((await shop.waitFor((each) => each.matches('refunded'), { timeoutMs: 10_000 })).value).toBe('refunded');
});

describe.each([asEntity, asRow, asPersisted])('%o', (open) => {
  test("applies a child's schema to an event from outside", async () => {
    const send = await open(walletWith(cardWith({ events: { SPEND } })));
    await expect(send({ type: 'SPEND', cents: '5' })).rejects.toThrow('cents: does not fit its schema');
    expect((await send({ type: 'SPEND', cents: 5 })).context).toEqual({ cents: 94 });
  });

  test("applies only the root's schema if both have one", async () => {
    const events = { SPEND: v.object({ cents: v.pipe(v.string(), v.transform(Number)) }) };
    const send = await open(walletWith(cardWith({ events }), { events }));
    expect((await send({ type: 'SPEND', cents: '5' })).context).toEqual({ cents: 95 });
  });

  test('passes on an event that the child ignores, whatever its schema says', async () => {
    const send = await open(walletWith(cardWith({ events: SPEND })));
    expect((await send({ type: 'PING' })).context).toEqual({ cents: 100 });
  });

  const misplaced = [
    { event: { SPEND } },
    { inputs: SPEND },
    { events: { spend: SPEND } },
    { events: { SPEND: SPEND.entries } },
    { input: SPEND.entries },
  ];

  test.each(misplaced)('refuses schemas that would check nothing', async (schemas) => {
    await expect(open(cardWith(schemas))).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  });

  test('accepts other keys in schemas', async () => {
    const send = await open(cardWith({ event: { SPEND: { type: 'object' } }, output: SPEND, emitted: { SPEND } }));
    expect((await send({ type: 'SPEND', cents: 5 })).context).toEqual({ cents: 95 });
  });
});
