/** @module-tag slow */

import { deadline } from '@synod/protocol';
import { describe, expect, test, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import type { EntitiesOptions, EntityTable } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { SCAN_ROW_ID, STRANDED_ROW_ID } from '../src/values/ids.ts';
import { range, TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;

const subscription = (active: object, name = 'active', actors = {}): AnyStateMachine =>
  createMachine(
    { id: 'sub', initial: name, states: { [name]: active, charged: {} } },
    { actors, delays: { early: deadline(() => HOUR), late: deadline(() => 9 * HOUR) } },
  );

const idle = subscription({});
const timed = subscription({ after: { [2 * HOUR]: 'charged' } });

/** Stores three entities. `deploy` replaces their host. */
async function site(first: AnyStateMachine, common: Partial<EntitiesOptions> = {}) {
  const t = new TestInstances();
  const open = (machine: AnyStateMachine, options?: Partial<EntitiesOptions>) =>
    t.open('a', machine, { leaseMs: 120_000, shards: 2, ...common, ...options });
  const subs = await open(first);
  for (const id of range(3)) await t.settle(subs.get(`${id}`).create());
  const deploy: typeof open = async (machine, options) => {
    await t.shutdown('a');
    t.logs.length = 0;
    return open(machine, options);
  };
  const logged = (code: string) => t.logs.filter((entry) => entry.code === code).map(({ text }) => text);
  return { t, deploy, logged };
}

const V2 = { version: 2, migrate: { 1: {} } };
const to2 = (migration: object) => ({ version: 2, migrate: { 1: migration } });
const ALL = ['0', '1', '2'];

const holding = (context: object) => createMachine({ id: 'sub', context });

test.each<[string, AnyStateMachine, AnyStateMachine, object]>([
  ['a field and a new version', holding({ total: 5 }), holding({ cents: 0 }), { version: 2 }],
  ['a field', holding({ total: 5 }), holding({ cents: 0 }), {}],
  ['a state', idle, subscription({}, 'running'), {}],
])(
  'sleeping entities count as stranded after the renaming of %s without a migration',
  async (_, old, next, versions) => {
    const { t, deploy } = await site(old);
    await t.clock.advance(HOUR);
    const subs = await deploy(next, versions);
    await t.clock.advance(MINUTE);
    expect(await t.settle(subs.summary())).toMatchObject({ stranded: { count: 3 }, parked: { count: 0 } });
    const repaired = await deploy(old, versions);
    await t.clock.advance(MINUTE);
    expect(await t.settle(repaired.summary())).toMatchObject({ stranded: { count: 0 }, parked: { count: 0 } });
  },
);

describe('a timer that sleeping entities gain', () => {
  const withStates = (states: object) => subscription({ type: 'parallel', states });
  const inChild = createMachine({ initial: 'a', states: { a: { after: { [HOUR]: 'b' } }, b: { type: 'final' } } });
  const parentOf = (child: AnyStateMachine) =>
    subscription({ invoke: { src: 'child', onDone: 'charged' } }, 'active', { child });
  const hourly = subscription({ after: { [HOUR]: 'charged' } });

  test.each<[string, AnyStateMachine, AnyStateMachine, object, object?]>([
    ['without a new version', idle, hourly, {}],
    ['with a new version', idle, hourly, V2],
    ['in a renamed state', subscription({}, 'paused'), hourly, to2({ states: { paused: 'active' } })],
    ['as an earlier deadline', timed, subscription({ after: { [2 * HOUR]: {}, early: 'charged' } }), {}],
    ['as a shorter delay', timed, hourly, to2({ delays: { [2 * HOUR]: HOUR } })],
    ['in a new region', withStates({ a: {} }), withStates({ a: {}, b: { after: { [HOUR]: '#sub.charged' } } }), {}],
    ['in a child', parentOf(createMachine({ initial: 'a', states: { a: {} } })), parentOf(inChild), {}],
    ['in a store without details', idle, hourly, {}, { store: new CustomStore() }],
  ])('%s fires on time, and no row is migrated before', async (_, old, next, versions, common) => {
    const { t, deploy, logged } = await site(old, common);
    const subs = await deploy(next, versions);
    await t.clock.advance(58 * MINUTE);
    expect([await t.ids(subs.list({ state: 'charged' })), subs.status().active]).toEqual([[], 0]);
    if (!common) expect(await t.ids(subs.list({ version: 1 }))).toEqual(ALL);
    await t.clock.advance(4 * MINUTE);
    expect(await t.ids(subs.list({ state: 'charged' }))).toEqual(ALL);
    expect(logged('ENTITY_STRANDED')).toEqual([]);
  });

  test('counts from its first scan, also across restarts, further changes and events', async () => {
    const { t, deploy } = await site(idle);
    await deploy(timed);
    await t.clock.advance(HOUR);
    const subs = await deploy(subscription({ after: { [2 * HOUR]: {}, [1.5 * HOUR]: {} }, on: { PAY: {} } }));
    await t.clock.advance(10 * MINUTE);
    const dueTimes = (snapshot?: { waiting: { timers: readonly { dueAt: number }[] } }) =>
      snapshot?.waiting.timers.map(({ dueAt }) => Math.round(dueAt / (10 * MINUTE)) / 6);
    expect(dueTimes(await t.settle(subs.get('0').getSnapshot()))).toEqual([2, 2.5]);
    expect(dueTimes(await t.settle(subs.get('1').send({ type: 'PAY' })))).toEqual([2, 2.5]);
  });

  test('leaves a rollback possible', async () => {
    const { t, deploy } = await site(idle);
    await deploy(hourly, V2);
    await t.clock.advance(10 * MINUTE);
    const subs = await deploy(idle);
    await t.clock.advance(2 * HOUR);
    expect(await t.ids(subs.list({ state: 'active', status: 'active', version: 1 }))).toEqual(ALL);
    expect([(await t.settle(subs.summary())).overdue.count, subs.status().active, t.logs]).toEqual([0, 0, []]);
  });

  test('waits until no host runs another chart', async () => {
    const { t, deploy } = await site(idle);
    await t.open('b', idle, { leaseMs: 120_000, shards: 2 });
    const subs = await deploy(hourly);
    const commits = t.commits;
    await t.clock.advance(2 * HOUR);
    expect(t.commits).toBe(commits);
    await t.shutdown('b');
    await t.clock.advance(HOUR + 5 * MINUTE);
    expect(await t.ids(subs.list({ state: 'charged' }))).toEqual(ALL);
  });
});

test.each([
  ['with a new version', V2],
  ['without one', {}],
])('an invoke that sleeping entities gain %s is trouble until migrateAll starts it', async (_, versions) => {
  const { t, deploy, logged } = await site(idle);
  const charge = vi.fn(async () => {});
  const next = subscription({ invoke: { src: fromPromise(charge), onDone: 'charged' }, after: { [MINUTE]: {} } });
  const subs = await deploy(next, versions);
  const { metrics } = observeEntities(subs);
  await t.clock.advance(10 * MINUTE);
  expect(charge).not.toHaveBeenCalled();
  expect(logged('ENTITY_STRANDED')).toEqual([expect.stringMatching(/^3 of .*"sub".* 3 in "active".*migrateAll/)]);
  expect(await t.settle(metrics())).toContain('synod_entities_awaiting_migration{name="sub"} 3');
  expect((await t.settle(subs.summary())).stranded.count).toBe(3);
  expect(await t.ids(subs.list({ trouble: 'stranded' }))).toEqual(ALL);
  expect(await t.settle(subs.migrateAll())).toEqual({ checked: 3, migrated: 3, failed: 0 });
  await t.clock.advance(10 * MINUTE);
  expect([charge.mock.calls.length, logged('ENTITY_STRANDED_ENDED').length]).toEqual([3, 1]);
  expect((await t.settle(subs.summary())).stranded.count).toBe(0);
});

describe('a new version', () => {
  test.each<[string, AnyStateMachine, object]>([
    ['renames a state', subscription({ after: { [2 * HOUR]: 'charged' } }, 'live'), { states: { active: 'live' } }],
    ['adds a field', timed, { context: () => ({ seats: 1 }) }],
    ['lengthens a delay', subscription({ after: { [3 * HOUR]: 'charged' } }), { delays: { [2 * HOUR]: 3 * HOUR } }],
    ['adds a deadline after a stored timer', subscription({ after: { [2 * HOUR]: 'charged', late: {} } }), {}],
  ])('that %s raises no alarm, and the host stops looking', async (_, next, migration) => {
    const { t, deploy } = await site(timed);
    await deploy(next, { version: 2, migrate: { 1: migration } });
    await t.clock.advance(MINUTE);
    const list = vi.spyOn(t.tables.get('sub') as EntityTable, 'list');
    await t.clock.advance(20 * MINUTE);
    expect([t.logs, list.mock.calls]).toEqual([[], []]);
  });

  test('loads each unfinished entity once', async () => {
    const { t, deploy } = await site(idle);
    await deploy(idle, { version: 2 });
    const load = vi.spyOn(t.tables.get('sub') as EntityTable, 'load');
    await t.clock.advance(MINUTE);
    expect(load.mock.calls.flatMap(([ids]) => ids)).toEqual([SCAN_ROW_ID, ...ALL, STRANDED_ROW_ID]);
  });

  test('whose migration throws for entities that would gain a timer is reported in one line', async () => {
    const { t, deploy } = await site(idle);
    await deploy(timed, { version: 2, migrate: { 1: { context: (old) => old.plan.price } } });
    await t.clock.advance(10 * MINUTE);
    expect(t.logs.map(({ text }) => text)).toEqual([expect.stringMatching(/3 of .*"sub".*migration fails/)]);
  });
});

test('a timer that is gained without a new version is logged with the remedy', async () => {
  const { t, deploy, logged } = await site(idle);
  await t.settle((await deploy(timed)).get('0').send({ type: 'PAY' }));
  expect(logged('MACHINE_CHANGED')).toEqual([expect.stringMatching(/raise its version/)]);
});

describe('an entity that a change without a version has parked', () => {
  const renamed = subscription({}, 'live');

  test.each([
    ['a request', 0],
    ['its timer', 3 * HOUR],
  ])('at %s resumes with its timer once the change is undone', async (_, ms) => {
    const { t, deploy } = await site(timed);
    const wrong = await deploy(renamed);
    await t.clock.advance(ms);
    await expect(t.settle(wrong.get('0').send({ type: 'PAY' }))).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    const subs = await deploy(timed);
    await t.clock.advance(2 * HOUR + MINUTE - Math.min(ms, 2 * HOUR));
    expect(await t.ids(subs.list({ state: 'charged' }))).toEqual(['0', '1', '2']);
  });

  test('resumes its promise once the change is undone', async () => {
    let isUp = false;
    const src = fromPromise(() => (isUp ? Promise.resolve() : new Promise<void>(() => {})));
    const busy = subscription({ invoke: { src, onDone: 'charged' } });
    const { t, deploy } = await site(busy);
    const wrong = await deploy(renamed);
    await t.clock.advance(MINUTE);
    expect(await t.ids(wrong.list({ status: 'parked' }))).toHaveLength(3);
    isUp = true;
    const subs = await deploy(busy);
    await t.clock.advance(MINUTE);
    expect(await t.ids(subs.list({ state: 'charged' }))).toHaveLength(3);
  });

  test.each([1, 2])('is counted in one line an hour while it is overdue under version %i', async (version) => {
    const { t, deploy, logged } = await site(timed);
    await deploy(renamed, { version });
    await t.clock.advance(2 * HOUR + MINUTE);
    await deploy(renamed, { version });
    await t.clock.advance(1.5 * HOUR);
    expect(logged('SNAPSHOT_MISMATCH')).toEqual(Array(2).fill(expect.stringMatching(/^3 of the parked .*"sub"/)));
  });
});
