import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import type { EntitiesOptions } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import { TestInstances } from '../instances.ts';
import { messagesOf, requestOf } from './served-claims.ts';

type Migrations = NonNullable<EntitiesOptions['migrate']>;

/** Its guard passes only with exactly the fields of its own version. */
const machineWith = (initial: object): AnyStateMachine =>
  createMachine({
    id: 'claim',
    context: initial,
    initial: 'open',
    states: {
      open: {
        tags: 'open',
        on: {
          PAY: { guard: ({ context }) => Object.keys(context).length === Object.keys(initial).length, target: 'paid' },
        },
      },
      paid: {},
    },
  });

const adding = (field: string) => ({ adds: [field], context: (old: object) => ({ ...old, [field]: 0 }) });
const CHANGING = { context: (old: object) => old };
const PAY = { type: 'PAY' };

/** The new host starts first, and so owns all shards. It creates the entity "1". */
async function deployment(migrate: Migrations, context: object = { cents: 5, tip: 0 }) {
  const world = new TestInstances();
  const version = Math.max(...Object.keys(migrate).map(Number)) + 1;
  const current = await world.open('new', machineWith(context), { version, migrate });
  await world.settle(current.get('1').create());
  return { world, current };
}

describe.each([true, false])('after a migration with adds, an old instance with host: %s', (host) => {
  async function start(migrate: Migrations = { 1: adding('tip') }, context?: object) {
    const { world, current } = await deployment(migrate, context);
    const old = await world.open('old', machineWith({ cents: 5 }), { host, version: 1 });
    const api = serveEntities(old, {
      caller: () => 'ann',
      view: ({ value, context }) => ({ value, context }),
      events: { PAY: true },
      lists: { open: () => ({ state: 'open' }) },
    });
    const request = (line: string, body?: unknown) => world.settle(api(requestOf('ann', line, body)));
    return { world, current, old, request };
  }

  it('reads snapshots without the added field', async () => {
    const { world, old } = await start();
    const snapshot = await world.settle(old.get('1').waitFor((each) => each.hasTag('open')));
    expect(snapshot.context).toEqual({ cents: 5 });
    expect(snapshot.isTooNew).toBe(false);
    expect(snapshot.can(PAY)).toBe(true);
    expect((await world.settle(old.get('1').send(PAY))).context).toEqual({ cents: 5 });
    expect(world.logs.map(({ code }) => code)).not.toContain('ENTITY_TOO_NEW');
  });

  it('serves views, lists, writes and streams without it', async () => {
    const { world, old, request } = await start();
    const view = { value: 'open', context: { cents: 5 } };
    expect(await (await request('GET 1')).json()).toEqual(expect.objectContaining({ view, can: { PAY: true } }));
    expect(await (await request('GET -?list=open')).json()).toEqual({
      items: [expect.objectContaining({ id: '1', view })],
    });
    expect(await world.settle(old.count({ state: 'open' }))).toMatchObject({ total: 1 });
    const next = messagesOf(await request('POST -', { ids: ['1'] }));
    expect(await world.settle(next())).toEqual(expect.objectContaining({ id: '1', view }));
    expect(await (await request('POST 1', PAY)).json()).toHaveProperty('view', { ...view, value: 'paid' });
  });

  it.each<[string, Migrations, object]>([
    ['a rename', { 1: adding('tip') }, { total: 5, tip: 0 }],
    ['a field that it has itself', { 1: adding('cents') }, { cents: 5 }],
  ])('refuses a new entity whose declaration hides %s', async (_, migrate, context) => {
    const { request } = await start(migrate, context);
    expect(await (await request('GET 1')).json()).toMatchObject({ code: 'ENTITY_TOO_NEW' });
  });
});

it.each<[string, Migrations, (string | undefined)[]]>([
  ['additions', { 1: adding('tip'), 2: {}, 3: adding('tax') }, ['cents', 'cents,tip', 'cents,tip']],
  ['an earlier change', { 1: CHANGING, 2: adding('tip'), 3: adding('tax') }, [undefined, 'cents', 'cents,tip']],
  ['a later change', { 1: adding('tip'), 2: CHANGING, 3: adding('tax') }, [undefined, undefined, 'cents,tip']],
  ['a missing entry', { 1: adding('tip'), 3: adding('tax') }, [undefined, undefined, 'cents,tip']],
])('after %s, each earlier version reads its own fields or nothing', async (_, migrate, expected) => {
  const { world } = await deployment(migrate, { cents: 5, tip: 0, tax: 0 });
  const fields: (string | undefined)[] = [];
  for (const version of [1, 2, 3]) {
    const old = await world.open(`old${version}`, machineWith({ cents: 5 }), { host: false, version });
    const snapshot = await world.settle(old.get('1').getSnapshot());
    fields.push(snapshot?.isTooNew ? undefined : Object.keys(snapshot?.context).join());
  }
  expect(fields).toEqual(expected);
});

it.each([
  ['true', adding('tip'), 'active'],
  ['false', { adds: ['tip'], context: () => ({ cents: 500, tip: 0 }) }, 'parked'],
])('an old host gets its own context of an entity after a %s declaration', async (_, migration, status) => {
  const world = new TestInstances();
  const old = await world.open('old', machineWith({ cents: 5 }), { shards: 1 });
  await world.settle(old.get('1').create());
  const current = await world.open('new', machineWith({ cents: 5, tip: 0 }), { version: 2, migrate: { 1: migration } });
  await world.settle(current.migrateAll());
  const snapshot = await world.settle(old.get('1').getSnapshot());
  expect(snapshot).toMatchObject({ status, isTooNew: false });
  expect(snapshot?.context).toEqual({ cents: 5 });
});

it('a client without a version keeps the added field, and is told to pass its version', async () => {
  const { world } = await deployment({ 1: adding('tip') });
  const script = await world.open('script', machineWith({ cents: 5, tip: 0 }), { host: false });
  expect(await world.settle(script.get('1').getSnapshot())).toMatchObject({ isTooNew: true, context: { tip: 0 } });
  expect(world.logs).toContainEqual(
    expect.objectContaining({
      code: 'ENTITY_TOO_NEW',
      text: expect.stringContaining('pass the "version" of its machine'),
    }),
  );
});

it.each([1, 2])('an old instance refuses a field that version %i has renamed without a migration', async (version) => {
  const world = new TestInstances();
  const current = await world.open('new', machineWith({ isPrivate: true }), { version });
  await world.settle(current.get('1').create());
  const old = await world.open('old', machineWith({ hidden: false }), { host: false, version: 1 });
  const api = serveEntities(old, { caller: () => 'eve', view: () => 'diary', lists: { all: () => ({}) } });
  for (const line of ['GET 1', 'GET -?list=all'])
    expect((await world.settle(api(requestOf('eve', line)))).ok).toBe(false);
});

it.each([true, false])('an old instance with host: %s does not count by a field that has changed', async (host) => {
  const world = new TestInstances();
  const machine = machineWith({ cents: 5 });
  const current = await world.open('new', machine, { version: 2, fields: () => ({ price: 500, team: 'a' }) });
  await world.settle(current.get('1').create());
  const old = await world.open('old', machine, { host, version: 1, fields: () => ({ price: 5, team: 'a' }) });
  await expect(world.settle(old.count({ where: { price: 5 } }))).rejects.toMatchObject({ code: 'ENTITY_TOO_NEW' });
  expect(await world.settle(old.count({ where: { team: 'a' } }))).toMatchObject({ total: 1 });
});
