import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { entities } from '../src/index.ts';

type Convert = NonNullable<Migration['context']>;

const toAmount = (item: { prise: number }) => ({ amount: item.prise });

/** Stores an entity and an actor with a context. Returns a function that restarts with migrations. */
async function stored(context: object) {
  const storage = createMemoryStorage();
  const logs = [] as string[];
  // An action sets the fields, because a migration may not forget an initial one.
  const machine = createMachine({ entry: assign(() => context), on: { TOUCH: {} } });
  let stop = async () => {};
  onTestFinished(() => stop());
  const restart = async (...conversions: Convert[]) => {
    await stop();
    const system = await createSystem({ node: 'n', storage, log: ({ code, text }) => logs.push(`${code}: ${text}`) });
    stop = () => system.shutdown();
    const migrate = Object.fromEntries(conversions.map((context, at) => [at + 1, { context }]));
    const versions = { version: conversions.length + 1, migrate };
    const orders = await entities({ system, name: 'order', machine, shards: 1, ...versions });
    return { orders, logs, spawn: () => system.spawn('cart', machine, { persist: true, ...versions }) };
  };
  const { orders, spawn } = await restart();
  await Promise.all([orders.get('17').create(), spawn()]);
  return restart;
}

it.each<[string, object, Convert]>([
  ['cents', { price: 9 }, (old) => ({ cents: 100 * old.prise })],
  ['price', { price: 9 }, (old) => Object.assign(old, { price: 100 * old.prise, discount: 0 })],
  ['items.0.cents', { items: [{ price: 9 }] }, ({ items }) => ({ items: [{ cents: 100 * items[0].prise }] })],
  ['prices.tea', { prices: new Map([['tea', 9]]) }, (old) => ({ prices: new Map([['tea', 100 * old.tea]]) })],
])('a migration that loses a number to NaN in %s fails, and changes nothing', async (path, context, convert) => {
  const restart = await stored(context);
  const wrong = await restart(convert);
  await expect(wrong.spawn()).rejects.toThrow(`gives NaN for ${path};`);
  await expect(wrong.orders.get('17').send({ type: 'TOUCH' })).rejects.toMatchObject({
    code: 'ENTITY_PARKED',
    message: expect.stringContaining(`gives NaN for ${path};`),
  });
  const { orders, spawn } = await restart((old) => old);
  expect((await orders.get('17').send({ type: 'TOUCH' })).context).toEqual(context);
  expect((await spawn()).getSnapshot().context).toEqual(context);
});

it.each<[object, Convert]>([
  [{ total: 900 }, (old) => ({ cents: old.totl })],
  [{ total: 900 }, (old) => ({ total: old.totl })],
  [{ total: 900 }, (old) => ({ ...old, total: old.totl })],
  [{ city: 'Oslo' }, (old) => ({ address: { town: old.citty } })],
  [{ items: [{ price: 5 }] }, (old) => ({ items: old.items.map(toAmount) })],
  [{ customer_id: 'c' }, (old) => ({ customerId: old.customerId ?? old.customer_id, customer_id: undefined })],
  [{ paused: false }, (old) => ({ pausedAt: old.pausedAt })],
])('a migration that drops a field of %j runs, whatever it reads, and is logged', async (context, convert) => {
  const { orders, spawn, logs } = await (await stored(context))(convert);
  expect((await orders.get('17').send({ type: 'TOUCH' })).context).toEqual(convert(context));
  expect((await spawn()).getSnapshot().context).toEqual(convert(context));
  expect(logs).toEqual([expect.stringMatching(/^CONTEXT_DROPPED: /)]);
});

it('a migration that computes with an optional field is logged, also by migrateAll', async () => {
  const restart = await stored({ price: 9 });
  const { orders, spawn, logs } = await restart((old) => ({ cents: 100 * old.price, tip: 100 * old.tip }));
  expect(await orders.migrateAll()).toMatchObject({ migrated: 1, failed: 0 });
  expect((await spawn()).getSnapshot().context).toEqual({ cents: 900, tip: Number.NaN });
  expect(logs).toEqual([
    expect.stringMatching(/^MIGRATION_INVALID: .*order\/17.* NaN for tip;/),
    expect.stringMatching(/^CONTEXT_DROPPED: .*"price"/),
    expect.stringMatching(/^MIGRATION_INVALID: .*cart.* NaN for tip;/),
    expect.stringMatching(/^VALUE_NOT_A_NUMBER: .* in context\.tip\./),
  ]);
});

it('a migration that moves a stored NaN is accepted, and only its steps are logged', async () => {
  const { orders, spawn, logs } = await (await stored({ mean: Number.NaN, count: 0 }))(({ mean }) => ({
    average: mean,
  }));
  await Promise.all([orders.get('17').send({ type: 'TOUCH' }), spawn()]);
  expect(logs.filter((each) => !each.startsWith('CONTEXT_DROPPED'))).toEqual([
    expect.stringMatching(/^VALUE_NOT_A_NUMBER: .* in context\.mean\./),
    expect.stringMatching(/^VALUE_NOT_A_NUMBER: .* in context\.average\./),
  ]);
});

it.each<[string, object, ...Convert[]]>([
  ['drops a field beside an optional one', { id: 1, legacy: 2 }, (old) => ({ id: old.id, coupon: old.code })],
  ['drops a field by name', { note: 'a' }, ({ note: _, ...rest }) => ({ ...rest, text: rest.notes })],
  ['drops a field that resembles a variable', { id: 1, content: '' }, (context) => ({ note: context.note })],
  ['passes on a similar field', { user: { notes: 'a' } }, ({ user }) => ({ user, note: user.note })],
  ['drops the plural of an optional field', { errors: [] }, (old) => ({ error: old.error })],
  ['resets a field', { error: 'a', tries: 1 }, ({ tries: _, ...rest }) => ({ ...rest, error: undefined })],
  ['keeps a Map', { prices: new Map([['tea', 1]]) }, (old) => ({ tea: old.prices.get('tea'), note: old.note })],
  ['a later one repairs', { price: 9 }, (old) => ({ price: +old.prise }), () => ({ price: 1 })],
])('a migration that %s is accepted', async (_, context, ...conversions) => {
  const { orders, spawn, logs } = await (await stored(context))(...conversions);
  await Promise.all([orders.get('17').send({ type: 'TOUCH' }), spawn()]);
  expect(logs.filter((each) => !each.startsWith('CONTEXT_DROPPED'))).toEqual([]);
});
