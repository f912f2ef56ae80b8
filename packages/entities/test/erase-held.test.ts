/** @module-tag slow */

import { lacksPostgres } from '@synod/test-support/postgres';
import { describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, enqueueActions } from 'xstate';
import { type EntitiesApi, type EntityTable, sendToEntity } from '../src/index.ts';
import { deployments, STORES } from './deployments.ts';
import { range, TestInstances } from './instances.ts';

const ADDRESS = 'dee@example.com';
const EMAIL = { fields: ['email'] };
const WITH_COPIES = { ...EMAIL, copies: 'erase' } as const;

const customer: AnyStateMachine = createMachine({
  id: 'customer',
  context: { email: ADDRESS, count: 0 },
  initial: 'locked',
  states: {
    locked: { on: { OPEN: 'open' } },
    open: { on: { SET: { actions: assign(({ context, event }) => ({ ...event.values, count: context.count + 1 })) } } },
  },
});

const shop: AnyStateMachine = createMachine({
  id: 'shop',
  context: { email: ADDRESS },
  on: {
    TELL: {
      actions: enqueueActions(({ enqueue, event }) => {
        const { to, values, times } = event as ReturnType<typeof tell>;
        for (const _ of range(times)) enqueue(sendToEntity('customer', to, { type: 'SET', values }));
      }),
    },
  },
});

const tell = (to: string, values: object = { email: ADDRESS }, times = 1) => ({ type: 'TELL', to, values, times });

const lettersOf = async ({ keptMessages }: EntitiesApi) =>
  Object.fromEntries(
    (await Array.fromAsync(keptMessages.list())).map(({ id, event }) => [id, Reflect.get(event, 'values')]),
  );

/** The shop has a dead letter for the customer 1, and one for the missing customer 2. */
async function withLetters(store: string) {
  const app = await deployments(store);
  const open = await app.restart();
  const customers: EntitiesApi = await open(customer);
  const shops: EntitiesApi = await open(shop);
  await customers.get('1').create();
  await shops.get('s').create();
  for (const to of ['1', '2']) await shops.get('s').send(tell(to));
  await expect.poll(async () => Object.keys(await lettersOf(shops)), { timeout: 10_000 }).toHaveLength(2);
  return { app, customers, shops };
}

describe.each(STORES)('on the %s store', (store) => {
  it('erases the dead letters that another kind holds for the entity, and no others', async () => {
    const { customers, shops } = await withLetters(store);
    expect((await customers.erase('1', EMAIL)).erased).toEqual([{ field: 'email', places: 2, records: 0 }]);
    expect(await lettersOf(shops)).toEqual({ 1: { email: '(erased)' }, 2: { email: ADDRESS } });
    await customers.get('1').send({ type: 'OPEN' });
    for await (const { key } of shops.keptMessages.list()) await shops.keptMessages.resend(key);
    const { context } = await customers.get('1').waitFor((each) => each.context.count === 1);
    expect(context.email).toBe('(erased)');
    expect((await shops.get('s').getSnapshot())?.context).toEqual({ email: ADDRESS });
  });
});

it.skipIf(lacksPostgres)('reaches a kind in PostgreSQL that the instance has not opened', async () => {
  const open = await (await withLetters('postgres')).app.restart();
  const { unreached } = await (await open(customer)).erase('1', EMAIL);
  expect(unreached.join()).not.toContain('not open');
  expect(await lettersOf(await open(shop))).toEqual({ 1: { email: '(erased)' }, 2: { email: ADDRESS } });
});

it.each([
  ['local', 'the messages of the kinds "shop", which are not open on this instance'],
  ['replicated', 'the messages of any kind that is not open on this instance'],
])('names the closed kinds of the %s store, and reaches them once they are open', async (store, text) => {
  const open = await (await withLetters(store)).app.restart();
  const customers = await open(customer);
  expect((await customers.erase('1', EMAIL)).unreached).toContain(text);
  const shops = await open(shop);
  expect((await customers.erase('1', EMAIL)).erased).toEqual([{ field: 'email', places: 1, records: 0 }]);
  expect(await lettersOf(shops)).toMatchObject({ 1: { email: '(erased)' } });
});

async function withCopy() {
  const t = new TestInstances();
  const customers: EntitiesApi = await t.open('a', customer);
  const shops: EntitiesApi = await t.open('a', shop);
  await t.settle(customers.get('1').create());
  await t.settle(shops.get('s').create());
  await t.settle(shops.get('s').send(tell('1', { note: `to ${ADDRESS}` })));
  await t.settle(t.sleep(2_000));
  return { t, customers, shops };
}

it('finds a copy in a dead letter again after each interrupted write', async () => {
  for (let writes = 0, isDone = false; !isDone; writes++) {
    const { t, customers, shops } = await withCopy();
    await expect(t.settle(customers.erase('1', EMAIL))).rejects.toMatchObject({ code: 'ENTITY_HAS_COPIES' });
    let left = writes;
    t.storeFault = (_, method) => (method === 'commit' && left-- <= 0 ? 'refused' : undefined);
    isDone = await t.settle(customers.erase('1', WITH_COPIES).then(Boolean, () => false));
    t.storeFault = () => undefined;
    await t.settle(customers.erase('1', WITH_COPIES));
    expect(await t.settle(lettersOf(shops)), `after ${writes} writes`).toEqual({ 1: { note: 'to (erased)' } });
  }
});

it('fails before it changes anything if it cannot list the messages of a kind', async () => {
  const { t, customers } = await withCopy();
  vi.spyOn(t.tables.get('shop') as EntityTable, 'due').mockRejectedValue(new Error('connection lost'));
  await expect(t.settle(customers.erase('1', WITH_COPIES))).rejects.toMatchObject({ code: 'ENTITY_STORE_UNAVAILABLE' });
  expect((await t.settle(customers.get('1').getSnapshot()))?.context.email).toBe(ADDRESS);
});

it('names a kind with a dead letter that it cannot read, and loads no idle entity', async () => {
  const { t, customers } = await withCopy();
  const table = t.tables.get('shop') as EntityTable;
  const { load } = table;
  const loads = vi
    .spyOn(table, 'load')
    .mockImplementation(async (ids) => (await load(ids)).map((row) => ({ ...row, data: Uint8Array.of(0) })));
  const { unreached } = await t.settle(customers.erase('1', EMAIL));
  expect(unreached).toContain('the messages in unreadable rows of the kinds "shop"');
  expect(loads.mock.calls.flatMap(([ids]) => ids)).not.toContain('s');
});

// 200 messages need a page of their own.
it.each([1, 200])('erases %i unsent messages in the row and the memory of a sender on another host', async (times) => {
  const t = new TestInstances();
  const first: EntitiesApi = await t.open('a', customer);
  await t.settle(first.get('1').create());
  await t.settle(first.get('1').send({ type: 'OPEN' }));
  await t.shutdown('a');
  // The messages wait, because the sender's host has not opened their receiver.
  const shops: EntitiesApi = await t.open('b', shop);
  await t.settle(shops.get('s').create());
  await t.settle(shops.get('s').send(tell('1', { email: ADDRESS }, times)));
  await t.settle(shops.get('s').send(tell('2')));
  const customers: EntitiesApi = await t.open('c', customer);
  await t.open('c', shop, { host: false });
  const { erased, unreached } = await t.settle(customers.erase('1', EMAIL));
  expect(erased).toEqual([{ field: 'email', places: times + 1, records: 0 }]);
  expect(unreached.join()).toContain('a message of the kinds "shop" that a host was just delivering');
  await t.settle(t.sleep(5_000));
  await t.open('b', customer, { host: false });
  await t.settle(t.sleep(60_000));
  expect((await t.settle(customers.get('1').getSnapshot()))?.context).toEqual({ email: '(erased)', count: times });
  expect((await t.settle(shops.get('s').getSnapshot()))?.context).toEqual({ email: ADDRESS });
  expect(await t.settle(lettersOf(shops))).toEqual({ 2: { email: ADDRESS } });
});
