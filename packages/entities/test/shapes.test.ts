/** @module-tag slow */

import { createMemoryStorage, createSystem, type Storage } from '@synod/runtime';
import { shapeOf } from '@synod/test-support/shapes';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import { type Entities, type EntitiesOptions, entities } from '../src/index.ts';
import { migrateStored } from '../src/operator/repair.ts';
import { openKind, postgresAccess } from '../src/operator/store-access.ts';
import { serveEntities } from '../src/web/server/index.ts';
import { deployments, STORES } from './deployments.ts';
import { TestInstances } from './instances.ts';
import { onDisk } from './stores/support.ts';

type Cart = Record<string, number | string>;

/** Its context has its input, and the given constants. */
const cartWith = (constants: Cart = {}, states: object = { open: {} }): AnyStateMachine =>
  createMachine({
    id: 'cart',
    context: ({ input }: { input: Cart }) => ({ ...constants, ...input }),
    initial: 'open',
    states,
    on: { ADD: { actions: assign({ cents: ({ context }) => context.cents + 1 }) } },
  } as never) as never;

const ADD = { type: 'ADD' };
const FIELDS = { cents: 'number' };
const plain = cartWith();
const tipping = cartWith({ tip: 5 });
const PLAIN = { shapes: { 1: shapeOf(plain, FIELDS) } };
/** A new constant keeps the version and its fields. */
const TIPPING = { shapes: { 1: shapeOf(tipping, FIELDS, { tip: 5 }) } };

function served(carts: Entities, where?: Cart) {
  const view = vi.fn(({ context }: { context: Cart }) => context);
  const api = serveEntities(carts, { caller: () => 'ann', view, lists: { all: () => (where ? { where } : {}) } });
  return { view, get: (path: string) => api(new Request(`http://localhost/carts/${path}`)) };
}

describe.each(STORES)('with shapes, on the %s store', (kind) => {
  test.each([
    ['another shape', PLAIN],
    ['no shape', {}],
  ])('a sleeping row of %s shows a new default everywhere', async (_, earlier) => {
    const { deploy, logs } = await deployments(kind);
    const fields = ({ context }: { context: Cart }) => ({ tip: context.tip ?? null });
    await (await deploy(plain, { ...earlier, fields })).get('1').create({ cents: 100 });
    const carts = await deploy(tipping, { ...TIPPING, fields });
    const context = { cents: 100, tip: 5 };
    expect(await carts.get('1').getSnapshot()).toMatchObject({ status: 'active', context, revision: 1 });
    const { get } = served(carts);
    expect(await (await get('1')).json()).toMatchObject({ view: context });
    expect(await (await get('-?list=all')).json()).toMatchObject({ items: [{ id: '1', view: context }] });
    const tipped = () => Array.fromAsync(carts.list({ where: { tip: 5 } }));
    await expect.poll(() => tipped().catch(() => [])).toMatchObject([{ id: '1', fields: { tip: 5 } }]);
    expect(await carts.migrateAll()).toMatchObject({ checked: 1, failed: 0 });
    expect(await carts.migrateAll()).toMatchObject({ migrated: 0, failed: 0 });
    expect(await carts.count({ where: { tip: 5 } })).toMatchObject({ total: 1 });
    expect(logs.filter(({ level }) => level === 'error')).toEqual([]);
  });

  test('a list by a new field finds a sleeping row by its default', async () => {
    const { deploy } = await deployments(kind);
    await (await deploy(plain, PLAIN)).get('1').create({ cents: 100 });
    const carts = await deploy(tipping, { ...TIPPING, fields: ({ context }) => ({ tip: context.tip }) });
    expect(await Array.fromAsync(carts.list({ where: { tip: 5 } }))).toMatchObject([{ id: '1', fields: { tip: 5 } }]);
    expect(await (await served(carts, { tip: 5 }).get('-?list=all')).json()).toMatchObject({ items: [{ id: '1' }] });
  });

  test('a rollback after a new default runs all entities, and keeps that field', async () => {
    const { deploy, logs } = await deployments(kind);
    await (await deploy(plain, PLAIN)).get('old').create({ cents: 100 });
    const newer = await deploy(tipping, TIPPING);
    await newer.get('old').send(ADD);
    await newer.get('new').create({ cents: 200, tip: 7 });
    const older = await deploy(plain, PLAIN);
    expect((await older.get('old').send(ADD)).context).toEqual({ cents: 102, tip: 5 });
    expect((await older.get('new').send(ADD)).context).toEqual({ cents: 201, tip: 7 });
    await older.get('later').create({ cents: 300 });
    expect(logs).toEqual([]);
    const again = await deploy(tipping, TIPPING);
    expect((await again.get('new').send(ADD)).context).toEqual({ cents: 202, tip: 7 });
    expect((await again.get('later').send(ADD)).context).toEqual({ cents: 301, tip: 5 });
  });

  test('a row that lacks a required field is parked and not viewed, until it gets a default', async () => {
    const { deploy } = await deployments(kind);
    const old = await deploy(plain);
    await old.get('1').create({ cents: 100 });
    await old.get('2').create({ cents: 100, limit: 9 });
    const shapesWith = (defaults: Cart) => ({ 1: shapeOf(plain, { ...FIELDS, limit: 'number' }, defaults) });
    const carts = await deploy(plain, { shapes: shapesWith({}) });
    const { view, get } = served(carts);
    for (const _ of ['asleep', 'loaded']) {
      const error = expect.stringContaining('its context lacks the field "limit"');
      expect(await carts.get('1').getSnapshot()).toMatchObject({ status: 'parked', error });
      expect((await get('1')).status).toBe(409);
      expect((await get('-?list=all')).status).toBe(500);
      await expect(carts.get('1').send(ADD)).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    }
    expect(view.mock.calls.filter(([{ context }]) => !('limit' in context))).toEqual([]);
    expect(await carts.migrateAll()).toMatchObject({ checked: 2, failed: 1 });
    expect((await carts.get('2').send(ADD)).context).toEqual({ cents: 101, limit: 9 });
    const repaired = await deploy(plain, { shapes: shapesWith({ limit: 50 }) });
    expect((await repaired.get('1').send(ADD)).context).toEqual({ cents: 101, limit: 50 });
  });
});

describe.each([true, false])('with shapes, an instance with host: %s', (host) => {
  async function deployment(migration: object, input: Cart) {
    const t = new TestInstances();
    const shapes = { ...PLAIN.shapes, 2: shapeOf(plain, { tip: 'number' }) };
    const current = await t.open('new', plain, { version: 2, shapes, migrate: { 1: migration } });
    await t.settle(current.get('1').create(input));
    const old = await t.open('old', plain, { ...PLAIN, host, version: 1 });
    return { t, old, ...served(old) };
  }
  const adding = { adds: ['tip'], context: (old: Cart) => ({ ...old, tip: 0 }) };

  test('still reads the entities of a version with adds', async () => {
    const { t, old, get } = await deployment(adding, { cents: 100, tip: 5 });
    const snapshot = await t.settle(old.get('1').getSnapshot());
    expect([snapshot?.isTooNew, snapshot?.context, snapshot?.can(ADD)]).toEqual([false, { cents: 100 }, true]);
    expect(await (await t.settle(get('1'))).json()).toHaveProperty('view', { cents: 100 });
    expect(await (await t.settle(get('-?list=all'))).json()).toHaveProperty('items.0.view', { cents: 100 });
  });

  test('refuses a new entity that lacks one of its fields despite adds', async () => {
    const { t, view, get } = await deployment(adding, { total: 100, tip: 5 });
    expect(await (await t.settle(get('1'))).json()).toMatchObject({ code: 'ENTITY_TOO_NEW' });
    expect(view).not.toHaveBeenCalled();
  });

  test('shows its new default while an owner without it runs', async () => {
    const t = new TestInstances();
    await t.settle((await t.open('old', plain, { ...PLAIN, shards: 1 })).get('1').create({ cents: 100 }));
    const carts = await t.open('new', tipping, { ...TIPPING, host, shards: 1 });
    const { get } = served(carts);
    expect((await t.settle(carts.get('1').send(ADD))).context).toEqual({ cents: 101, tip: 5 });
    expect(await (await t.settle(get('1'))).json()).toHaveProperty('view', { cents: 101, tip: 5 });
    expect(await (await t.settle(get('-?list=all'))).json()).toHaveProperty('items.0.view', { cents: 101, tip: 5 });
  });
});

describe.each([true, false])('a start with host: %s', (host) => {
  const start = (machine: AnyStateMachine, options: Partial<EntitiesOptions> = {}) =>
    new TestInstances().open('a', machine, { host, uncheckedShape: false, ...options });

  test('fails for a function as context without shapes, also in a child machine', async () => {
    const error = { code: 'SHAPE_MISSING', message: expect.stringMatching(/"cart" is a function.*npx synod shape/) };
    await expect(start(cartWith())).rejects.toMatchObject(error);
    const parent = createMachine({ id: 'shop', invoke: { src: 'cart' } }, { actors: { cart: cartWith() } });
    await expect(start(parent)).rejects.toMatchObject(error);
  });

  test('takes it with shapes or uncheckedShape, and an object without them', async () => {
    await start(cartWith(), PLAIN);
    await start(cartWith(), { uncheckedShape: true });
    await start(createMachine({ id: 'cart', context: { cents: 0 } }));
  });

  test.each([false, true])('fails for another chart than that of the shape, with uncheckedShape: %s', async (is) => {
    const machine = cartWith({}, { open: {}, paid: {} });
    await expect(start(machine, { ...PLAIN, uncheckedShape: is })).rejects.toMatchObject({
      code: 'SHAPE_OUTDATED',
      message: expect.stringContaining('the state "paid" is new'),
    });
  });
});

test('the default store needs shapes on a disk, and none in memory', async () => {
  const start = async (storage: Storage) => {
    const system = await createSystem({ node: 'a', storage });
    onTestFinished(() => system.shutdown());
    return entities({ system, name: 'cart', machine: cartWith(), shards: 1 });
  };
  await start(createMemoryStorage());
  const storage = onDisk();
  await expect(start(storage)).rejects.toMatchObject({ code: 'SHAPE_MISSING' });
});

test.runIf(STORES.includes('postgres'))('the command migrates no database without the shapes', async () => {
  const { deploy, restart, pool, system } = await deployments('postgres');
  const app = { name: 'cart', machine: cartWith(), version: 2, migrate: { 1: {} } };
  const shapes = { ...PLAIN.shapes, 2: TIPPING.shapes[1] };
  await (await deploy(plain, PLAIN)).get('1').create({ cents: 100 });
  await deploy(tipping, { version: 2, shapes });
  await restart();
  const quiet = { by: 'ann', signal: new AbortController().signal, onProgress() {}, onFailure() {} };
  const migrate = (options: object) =>
    openKind(postgresAccess(system(), pool as never), 'cart', (kind) =>
      migrateStored(kind, { ...app, ...options }, quiet),
    );
  await expect(migrate({})).rejects.toMatchObject({ code: 'SHAPE_MISSING' });
  expect(await migrate({ shapes })).toMatchObject({ changed: 1 });
});
