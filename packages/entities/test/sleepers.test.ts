/** @module-tag slow */

import { deadline } from '@synod/protocol';
import { describe, expect, test, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import type { EntitiesOptions, EntityTable } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { STRANDED_ROW_ID } from '../src/values/ids.ts';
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
const withChild = (child: AnyStateMachine) => subscription({ invoke: { src: 'child' } }, 'active', { child });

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

describe('a new version', () => {
  test.each<[string, AnyStateMachine, AnyStateMachine, object, object?]>([
    ['a state with a timer', subscription({}, 'paused'), timed, { states: { paused: 'active' } }],
    ['an earlier deadline', timed, subscription({ after: { [2 * HOUR]: 'charged', early: {} } }), {}],
    ['a further delay', timed, subscription({ after: { [2 * HOUR]: 'charged', [3 * HOUR]: {} } }), {}],
    ['a shorter delay', timed, subscription({ after: { [HOUR]: 'charged' } }), { delays: { [2 * HOUR]: HOUR } }],
    ['an invoke', idle, subscription({ invoke: { src: fromPromise(async () => {}) } }), {}],
    ['a timer in a child', withChild(idle), withChild(timed), {}],
    ['a timer, in a store without details', idle, timed, {}, { store: new CustomStore() }],
  ])('that gives sleeping entities %s is reported until migrateAll', async (_, old, next, migration, common) => {
    const { t, deploy, logged } = await site(old, common);
    const subs = await deploy(next, { version: 2, migrate: { 1: migration } });
    const { metrics } = observeEntities(subs);
    const commits = t.commits;
    await t.clock.advance(10 * MINUTE);
    expect(logged('ENTITY_STRANDED')).toEqual([expect.stringMatching(/^3 of .*"sub".* 3 in "active".*migrateAll/)]);
    expect(await metrics()).toContain('synod_entities_awaiting_migration{name="sub"} 3');
    expect(t.commits).toBe(commits);
    await t.settle(subs.migrateAll());
    await t.clock.advance(10 * MINUTE);
    expect(logged('ENTITY_STRANDED_ENDED')).toHaveLength(1);
    expect(await metrics()).toContain('synod_entities_awaiting_migration{name="sub"} 0');
  });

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

  test('without timers and invokes loads no entity', async () => {
    const { t, deploy } = await site(idle);
    await deploy(idle, { version: 2 });
    const load = vi.spyOn(t.tables.get('sub') as EntityTable, 'load');
    await t.clock.advance(MINUTE);
    expect(load.mock.calls.flatMap(([ids]) => ids)).toEqual([STRANDED_ROW_ID]);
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
  expect(logged('MACHINE_CHANGED')).toEqual([expect.stringMatching(/raise its version.*migrateAll/)]);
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
