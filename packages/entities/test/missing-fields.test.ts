/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import * as v from 'valibot';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  setup,
} from 'xstate';
import { entities, sendToEntity } from '../src/index.ts';

type Account = Record<string, number>;
type Args = { context: { cents: number; fee: number } };
type Send = (event: AnyEventObject) => Promise<unknown>;

const account = (more: (input: Account) => object): AnyStateMachine =>
  createMachine(
    {
      context: ({ input }: { input: Account }) => ({ cents: input.cents, ...more(input) }),
      output: ({ context }: Args) => context.cents - context.fee,
      initial: 'open',
      states: {
        open: { on: { PAY: 'paying', TIP: 'tipping', CLOSE: 'closed' } },
        closed: { type: 'final' },
        paying: { invoke: { src: 'bank', input: ({ context }: Args) => ({ cents: context.cents + context.fee }) } },
        tipping: {
          invoke: { src: 'bank', input: ({ context }: Args) => ({ fee: context.fee ?? 1, tip: Number('x') }) },
        },
      },
      on: {
        SET: { actions: { type: 'set', params: ({ context }: Args) => ({ cents: context.cents - context.fee }) } },
        TYPE: {
          actions: { type: 'set', params: ({ context }: Args) => ({ fee: context.fee ?? 1, typed: Number('x') }) },
        },
        CHARGE: { actions: assign({ cents: ({ context }) => context.cents - context.fee }) },
        BILL: { actions: assign({ bills: ({ context }) => [{ cents: context.fee * 2 }] }) },
        WAIVE: { actions: assign({ cents: ({ context }) => context.cents - (context.fee ?? 1) }) },
        DRAFT: { actions: assign({ draft: Number.NaN }) },
        PARSE: {
          actions: assign(({ context }) => ({ cents: context.cents - (context.fee ?? 1), typed: Number('x') })),
        },
        TAX: { actions: assign({ cents: ({ context }) => context.cents * context.rates.vat }) },
        QUEUE: {
          actions: enqueueActions(({ context, enqueue }) => enqueue.assign({ cents: context.cents - context.fee })),
        },
        TELL: {
          actions: enqueueActions(({ context, enqueue }) =>
            enqueue.emit({ type: 'due', cents: 1 - context.fee } as never),
          ),
        },
        RELAY: {
          actions: enqueueActions(({ context, enqueue }) =>
            enqueue(sendToEntity('bank', '1', { type: 'due', cents: 1 - context.fee })),
          ),
        },
        READ: { actions: assign({ share: ({ context }) => (context.fee ?? 0) / (context.fee ?? 0) }) },
        TOUCH: { actions: assign(({ context }) => ({ ...context })) },
      },
    } as never,
    { actions: { set: assign((_, params) => params) }, actors: { bank: fromPromise(async () => {}) } },
  ) as never;

const before = account(() => ({}));
const after = account((input) => ({ fee: Number(input.cents) / 10 }));
const spreading = (fields: v.ObjectEntries): AnyStateMachine =>
  setup({ schemas: { input: v.object({ cents: v.number(), ...fields }) } }).createMachine({
    context: ({ input }: { input: Account }) => input,
    on: before.config.on,
  } as never) as never;
const INPUT = { cents: 100 };

/** Each opens its one account with a machine. The result sends an event, and gives the context. */
const HOSTS: Record<string, () => (machine: AnyStateMachine, versions?: object) => Promise<Send>> = {
  stored() {
    let row: never | undefined;
    const rows = {
      load: () => row,
      onError() {},
      save(_: unknown, { snapshot }: { snapshot: object }) {
        row = { snapshot, revision: 1 } as never;
        return true;
      },
    };
    return async (machine, versions) => {
      const accounts = storedMachine({ machine, ...rows, ...versions });
      if (!row) await accounts.create('1', INPUT);
      return async (event) => (await accounts.send('1', event)).snapshot.context;
    };
  },
  entities: () =>
    restarting(async (system, machine, versions) => {
      const entity = (await entities({ system, name: 'account', machine, shards: 1, ...versions })).get('1');
      if (!(await entity.getSnapshot())) await entity.create(INPUT);
      return async (event) => (await entity.send(event)).context;
    }),
  persist: () =>
    restarting(async (system, machine, versions) => {
      const actor = await system.spawn('account', machine, { persist: true, input: INPUT, ...versions });
      return async (event) => Object(await actor.dispatch(event)).context;
    }),
};

type System = Awaited<ReturnType<typeof createSystem>>;

function restarting(open: (system: System, machine: AnyStateMachine, versions?: object) => Promise<Send>) {
  const storage = createMemoryStorage();
  let system: System | undefined;
  onTestFinished(() => system?.shutdown());
  return async (machine: AnyStateMachine, versions?: object) => {
    await system?.shutdown();
    system = await createSystem({ node: 'a', storage, log() {} });
    return open(system, machine, versions);
  };
}

describe.each(Object.entries(HOSTS))('%s, with a context that lacks a new field', (_, host) => {
  test.each(['CHARGE', 'BILL', 'QUEUE', 'SET', 'PAY', 'TELL', 'RELAY', 'CLOSE'])(
    'stores no NaN for %s, and goes on after a migration',
    async (type) => {
      const open = host();
      await open(before);
      await expect((await open(after))({ type })).rejects.toThrow('lacks "fee"');
      const migrate = { 1: { context: (old: Account) => ({ ...old, fee: 5 }) } };
      expect(await (await open(after, { version: 2, migrate }))({ type: 'CHARGE' })).toEqual({ cents: 95, fee: 5 });
    },
  );

  test.each<[string, (input: Account) => object]>([
    ['a flag', (input) => (input.isGift ? { wrap: 1 } : {})],
    ['a comparison', (input) => (input.cents === 100 ? {} : { wrap: 1 })],
  ])('stores the NaN of a machine whose fields depend on %s', async (_, more) => {
    expect(await (await host()(account(more)))({ type: 'DRAFT' })).toEqual({ cents: 100, draft: Number.NaN });
  });

  test.each<[string, string, AnyStateMachine, AnyStateMachine]>([
    ['rates.vat', 'TAX', account(() => ({ rates: {} })), account((input) => ({ rates: { vat: input.vat } }))],
    ['fee', 'CHARGE', before, account((input) => ({ fee: input.plan === 1 ? 0 : 5 }))],
    ['fee', 'CHARGE', spreading({}), spreading({ fee: v.number() })],
    ['fee', 'CHARGE', before, account((input) => ({ fee: v.parse(v.number(), input.cents) / 10 }))],
  ])('stores no NaN from %s', async (field, type, old, machine) => {
    const open = host();
    await open(old);
    await expect((await open(machine))({ type })).rejects.toThrow(`lacks "${field}"`);
  });

  test('stores the NaN from an optional field of the input, as a new actor would', async () => {
    const send = await host()(spreading({ fee: v.optional(v.number()) }));
    expect(await send({ type: 'CHARGE' })).toEqual({ cents: Number.NaN });
  });

  test('runs a machine that expects that, also with a NaN of its own', async () => {
    const open = host();
    await (await open(before))({ type: 'DRAFT' });
    const send = await open(after);
    await send({ type: 'TOUCH' });
    expect(await send({ type: 'WAIVE' })).toEqual({ cents: 99, draft: Number.NaN });
    expect(await send({ type: 'PARSE' })).toEqual({ cents: 98, draft: Number.NaN, typed: Number.NaN });
    expect(await send({ type: 'READ' })).toMatchObject({ share: Number.NaN });
    await send({ type: 'TIP' });
    expect(await send({ type: 'TYPE' })).toMatchObject({ fee: 1, typed: Number.NaN });
  });
});
