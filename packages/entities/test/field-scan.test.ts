/** @module-tag slow */

import { expect, test, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise } from 'xstate';
import type { EntitiesApi, EntitiesOptions, EntityTable } from '../src/index.ts';
import { stateOfRow } from '../src/row/state.ts';
import { isSideRowId, shardOfRow } from '../src/values/ids.ts';
import { deployments, STORES } from './deployments.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const HOUR = 3_600_000;

const userWith = (active: object = {}, more: object = {}): AnyStateMachine =>
  createMachine({
    id: 'user',
    context: ({ input }: { input?: { email: string } }) => ({ email: input?.email, ...more }),
    initial: 'active',
    states: { active: { on: { TOUCH: 'active', LEAVE: 'left' }, ...active }, left: { type: 'final' } },
  });

const user = userWith();
const withInvoke = (call: () => Promise<void>) => userWith({ invoke: { src: fromPromise(call) } });

/** All results have the same name and source text. */
const fieldsBy = (convert: (email: string) => string) => ({
  fields: ({ context }: { context: { email: string } }) => ({ email: convert(context.email) }),
});

const AS_GIVEN = fieldsBy((email) => email);
const LOWER = fieldsBy((email) => email.toLowerCase());
const DEE = { where: { email: 'dee@example.com' } };

/** The ids follow those of `plain` users, whose fields never change. Every second one has finished. */
async function createUsers(users: EntitiesApi, plain: number, dees: number): Promise<string[]> {
  const ids = range(dees).map((at) => `dee${10 + at}`);
  await Promise.all(range(plain).map((at) => users.get(`${at}`).create({ email: `${at}@example.com` })));
  await Promise.all(ids.map((id) => users.get(id).create({ email: 'Dee@example.com' })));
  await Promise.all(ids.filter((_, at) => at % 2).map((id) => users.get(id).send({ type: 'LEAVE' })));
  return ids;
}

async function site(plain: number, dees: number, first: object = AS_GIVEN) {
  const t = new TestInstances();
  const open = (node: string, options: object, machine = user) =>
    t.open(node, machine, { leaseMs: 120_000, shards: 4, ...(options as Partial<EntitiesOptions>) });
  const users = await open('a', first);
  const ids = await t.settle(createUsers(users, plain, dees));
  const table = t.tables.get('user') as EntityTable;
  await t.clock.advance(11 * MINUTE);
  const load = vi.spyOn(table, 'load');
  const commit = vi.spyOn(table, 'commit');
  const ofEntities = (all: readonly string[]) => all.filter((id) => !isSideRowId(id)).sort();
  const loaded = () => ofEntities(load.mock.calls.flatMap(([each]) => each));
  const written = () => ofEntities(commit.mock.calls.flatMap(([writes]) => writes.map(({ id }) => id)));
  async function deploy(options: object, machine = user) {
    await t.shutdown('a');
    load.mockClear();
    commit.mockClear();
    t.logs.length = 0;
    return open('a', options, machine);
  }
  const stored = async () => (await table.list({ limit: 1_000 })).filter(({ id }) => ids.includes(id));
  const emails = async () => [...new Set((await stored()).map(({ details }) => details?.fields?.email))];
  return { t, ids, table, open, deploy, load, loaded, written, emails };
}

test.for(STORES)('the scan renews a changed field beyond the sample: %s', { timeout: 60_000 }, async (kind) => {
  const { deploy, logs } = await deployments(kind);
  await createUsers(await deploy(user, AS_GIVEN), 120, 2);
  const users = await deploy(user, LOWER);
  await expect.poll(() => users.count(DEE), { timeout: 20_000 }).toMatchObject({ statuses: { active: 1, done: 1 } });
  expect(logs).toEqual([]);
});

test('a query that the sample has stopped works after the scan', async () => {
  const { t, ids, deploy } = await site(0, 2);
  const users = await deploy(LOWER);
  const error = { code: 'ENTITY_QUERY_INCOMPLETE', message: expect.stringContaining('in the background') };
  await expect(t.ids(users.list(DEE))).rejects.toMatchObject(error);
  await t.clock.advance(MINUTE);
  expect(await t.ids(users.list(DEE))).toEqual(ids);
});

test('the scan stores a new field, and drops a removed one', async () => {
  const { t, table, deploy } = await site(0, 2, { fields: () => ({ former: 1 }) });
  await deploy(LOWER);
  await t.clock.advance(MINUTE);
  expect((await table.list({ limit: 9 })).map(({ details }) => details?.fields)).toEqual([DEE.where, DEE.where]);
});

test('a renewal changes nothing but the fields, starts no work, and keeps no entity in memory', async () => {
  const { t, ids, table, deploy, emails } = await site(0, 2, { ...AS_GIVEN, historyMs: 9 * HOUR });
  const rows = async () =>
    (await table.load(ids)).map((row) => {
      const { status, states, wakeAt, details } = row ?? {};
      return [status, states, wakeAt, { ...details, fields: null }, { ...stateOfRow(row, ''), answers: [] }];
    });
  const before = await rows();
  const call = vi.fn(async () => {});
  const next = userWith({ invoke: { src: fromPromise(call) } }, { plan: 'free' });
  const users = await deploy({ ...LOWER, historyMs: 9 * HOUR }, next);
  await t.clock.advance(31_000);
  expect([await emails(), users.status().active, call.mock.calls]).toEqual([['dee@example.com'], 0, []]);
  expect(await rows()).toEqual(before);
});

test('the rows of an earlier version keep their fields for a rollback', async () => {
  const { t, ids, deploy, written } = await site(0, 2);
  const users = await deploy({ ...LOWER, version: 2 });
  await t.clock.advance(HOUR);
  expect([await t.ids(users.list(DEE)), written()]).toEqual([ids, []]);
});

test('a row keeps its fields if the option throws for it', async () => {
  const { t, deploy, written } = await site(0, 2);
  await deploy(fieldsBy(() => JSON.parse('planted')));
  await t.clock.advance(HOUR);
  expect([written(), t.logs]).toEqual([[], []]);
});

test.each([
  ['the same chart', user],
  ['another chart', userWith({ always: { guard: () => false, target: 'left' } })],
])('a start with unchanged fields and %s loads each row once, and writes none', async (_, machine) => {
  const { t, ids, deploy, load, loaded, written } = await site(150, 4);
  await deploy(AS_GIVEN, machine);
  // The sample has ended by then.
  await t.clock.advance(1_000);
  load.mockClear();
  await t.clock.advance(HOUR);
  expect([loaded(), written(), t.logs]).toEqual([[...range(150).map(String), ...ids].sort(), [], []]);
});

test('without the option fields, neither a start nor a moved shard loads a row', async () => {
  const { t, table, open, deploy, loaded } = await site(0, 4, {});
  await deploy({});
  await t.clock.advance(MINUTE);
  await deploy({});
  await t.clock.advance(MINUTE);
  await open('b', {});
  await t.clock.advance(5 * MINUTE);
  const list = vi.spyOn(table, 'list');
  await t.shutdown('b');
  await t.clock.advance(HOUR);
  expect([loaded(), list.mock.calls]).toEqual([[], []]);
});

test('the scan pauses for four times as long as it has worked', async () => {
  const { t, deploy, load, loaded } = await site(400, 0);
  await deploy(AS_GIVEN);
  await t.clock.advance(MINUTE);
  await deploy(AS_GIVEN);
  await t.clock.advance(29_000);
  load.mockClear();
  t.storeFault = (_, method) => (method === 'list' ? 'slow' : undefined);
  await t.until(() => loaded().length > 0);
  const began = t.clock.now();
  await t.until(() => loaded().length > 300);
  expect(t.clock.now() - began).toBeGreaterThanOrEqual(3 * 5 * 300);
});

test('stranded entities are reported before the finished rows are loaded', async () => {
  const { t, deploy, load, loaded } = await site(0, 2);
  await deploy(AS_GIVEN, withInvoke(vi.fn()));
  await t.clock.advance(1_000);
  load.mockClear();
  t.storeFault = (_, method) => (method === 'list' ? 'slow' : undefined);
  await t.until(() => t.logs.some(({ code }) => code === 'ENTITY_STRANDED'));
  expect(loaded()).toEqual(['dee10']);
});

test.each([
  ['an old host owns shard 0', true],
  ['a new host owns shard 0', false],
])('a rolling deployment in which %s comes to rest, and is right after its last old host', async (_, isOldFirst) => {
  const { t, open, deploy, written, emails } = await site(0, 20);
  const first = await deploy(isOldFirst ? AS_GIVEN : LOWER);
  await open('b', isOldFirst ? LOWER : AS_GIVEN);
  await t.clock.advance(10 * MINUTE);
  const { shards } = first.status().ownership;
  expect([first.status().shards, shards[0]?.owner]).toEqual([2, first.status().ownership.members[0]?.id]);
  const late = range(20).map((at) => first.get(`late${at}`).create({ email: 'DEE@example.com' }));
  await t.settle(Promise.all(late));
  const writes = written();
  await t.clock.advance(HOUR);
  expect(written()).toEqual(writes);
  await t.shutdown(isOldFirst ? 'a' : 'b');
  await t.clock.advance(2 * MINUTE);
  const users = await open('c', { ...LOWER, host: false });
  expect([await emails(), (await t.settle(users.count(DEE))).total]).toEqual([['dee@example.com'], 40]);
});

test('the shards of old hosts that leave or die during the scan are checked again, and no others', async () => {
  const { t, open, deploy, load, loaded, emails } = await site(300, 20);
  const users = await deploy(LOWER);
  await open('b', AS_GIVEN);
  await t.clock.advance(10 * MINUTE);
  await open('c', AS_GIVEN);
  await t.clock.advance(1_000);
  load.mockClear();
  t.storeFault = (_, method) => (method === 'list' ? 'slow' : undefined);
  await t.until(() => loaded().length > 0);
  await t.shutdown('b');
  await t.kill('c');
  await t.clock.advance(10 * MINUTE);
  expect([await emails(), users.status().shards]).toEqual([['dee@example.com'], 4]);
  // The first host has kept shard 0.
  expect(new Set(loaded().map((id) => shardOfRow(id, 4)))).toEqual(new Set([1, 2, 3]));
});

test('a field that reads the clock is renewed once, although the look for stranded entities is repeated', async () => {
  const { t, ids, deploy, written } = await site(0, 4);
  await deploy({ fields: () => ({ at: t.clock.now() }) }, withInvoke(vi.fn()));
  await t.clock.advance(HOUR);
  expect(t.logs.map(({ code }) => code)).toContain('ENTITY_STRANDED');
  expect(written()).toEqual(ids);
});

test('a row whose write is refused holds up no other, and only it is tried again', async () => {
  const { t, table, deploy } = await site(250, 0);
  let isRefused = true;
  const stored: string[] = [];
  vi.mocked(table.commit).mockRestore();
  const commit = table.commit.bind(table);
  table.commit = async (writes) => {
    if (isRefused && writes.some(({ id, details }) => id === '1' && details?.fields?.at)) throw new Error('planted');
    stored.push(...writes.flatMap(({ id, details }) => (details?.fields?.at ? id : [])));
    return commit(writes);
  };
  await deploy({ fields: () => ({ at: t.clock.now() }) });
  await t.clock.advance(HOUR);
  expect([stored.length, new Set(stored).size]).toEqual([249, 249]);
  expect(t.logs.map(({ text }) => text)).toContainEqual(expect.stringMatching(/fields .* repeated.*planted/));
  isRefused = false;
  await t.clock.advance(2 * HOUR);
  expect(stored.slice(249)).toEqual(['1']);
});

test('the scan is repeated after a failure of the store', async () => {
  const { t, deploy, load, loaded, emails } = await site(250, 2);
  await deploy(LOWER);
  await t.clock.advance(1_000);
  load.mockClear();
  t.storeFault = (_, method) => (method === 'list' && loaded().includes('dee10') ? 'refused' : undefined);
  await t.clock.advance(MINUTE);
  expect(await emails()).toContain('Dee@example.com');
  t.storeFault = () => undefined;
  await t.clock.advance(10 * MINUTE);
  expect(await emails()).toEqual(['dee@example.com']);
});
