/** @module-tag slow */

import { firstValueFrom } from 'rxjs';
import { expect, it, vi } from 'vitest';
import { createMachine, fromCallback } from 'xstate';
import { range, TestInstances } from './instances.ts';

const chart = (context: object, ms = 600_000) =>
  createMachine({
    id: 'cart',
    context,
    initial: 'open',
    states: {
      open: { after: { [ms]: 'expired' }, on: { LISTEN: 'listening', PAY: 'paid' } },
      listening: { invoke: { src: fromCallback(() => {}) } },
      expired: {},
      paid: { type: 'final' },
    },
  });
const first = chart({ euros: 9 });
const second = chart({ cents: 0, tags: [] }, 30_000);
const toCents = ({ euros }: { euros: number }) => ({ cents: 100 * euros });
const upgrade = { version: 2, migrate: { 1: { context: toCents, delays: { 600000: 30_000 } } } };
const broken = { version: 2, migrate: { 1: { context: () => JSON.parse('planted') } } };

/** Stores one entity for each event, with the event's type as its id. */
async function stored(...types: string[]) {
  const test = new TestInstances();
  const carts = await test.open('a', first);
  await test.settle(Promise.all(types.flatMap((type) => [carts.get(type).create(), carts.get(type).send({ type })])));
  const deploy = async (machine: typeof first, options?: object) => {
    await test.shutdown('a');
    return test.open('a', machine, options);
  };
  return { test, deploy };
}

it.each(['SLEEP', 'LISTEN', 'PAY'])('reads and watches show a migration without storing it (%s)', async (id) => {
  const { test, deploy } = await stored(id);
  const cart = (await deploy(second, upgrade)).get(id);
  const reads = await test.settle(
    Promise.all([cart.getSnapshot(), cart.getOrCreate(), firstValueFrom(cart.snapshots$)]),
  );
  expect(reads.map((each) => each?.context)).toEqual(Array(3).fill({ cents: 900, tags: [] }));
  await test.clock.advance(5_000);
  expect((await test.settle((await deploy(first)).get(id).getSnapshot()))?.context).toEqual({ euros: 9 });
});

it('a read shows a new field of the context without a new version', async () => {
  const { test, deploy } = await stored('PAY');
  const cart = (await deploy(chart({ euros: 0, tags: [] }))).get('PAY');
  expect((await test.settle(cart.getSnapshot()))?.context).toEqual({ euros: 9, tags: [] });
});

it('migrateAll stores all entities with their new timers, reports progress, and keeps none in memory', async () => {
  const ids = range(150).map(String);
  const { test, deploy } = await stored(...ids, 'LISTEN', 'PAY');
  const carts = await deploy(second, upgrade);
  const onProgress = vi.fn();
  await expect(test.settle(carts.migrateAll({ signal: AbortSignal.abort('stop') }))).rejects.toBe('stop');
  expect(await test.settle(carts.migrateAll({ onProgress }))).toEqual({ checked: 152, migrated: 152, failed: 0 });
  expect([onProgress.mock.calls.map(([{ checked }]) => checked), carts.status().active]).toEqual([[100, 152], 1]);
  expect(await test.settle(carts.migrateAll())).toEqual({ checked: 152, migrated: 0, failed: 0 });
  await test.clock.advance(31_000);
  expect(await test.ids(carts.list({ state: 'expired' }))).toEqual(ids.sort());
});

it('migrateAll fails if onProgress rejects', async () => {
  const { test, deploy } = await stored('PAY');
  const carts = await deploy(second, upgrade);
  const onProgress = () => Promise.reject('no display');
  await expect(test.settle(carts.migrateAll({ onProgress }))).rejects.toBe('no display');
});

it('a migration that throws is reported, and a rollback resumes the entity with its timer', async () => {
  const { test, deploy } = await stored('SLEEP', 'PAY');
  const carts = await deploy(second, broken);
  expect(await test.settle(carts.migrateAll())).toEqual({ checked: 2, migrated: 0, failed: 2 });
  expect(await test.ids(carts.list({ status: 'parked' }))).toEqual(['SLEEP']);
  const error = expect.stringContaining('planted');
  expect(await test.settle(carts.get('PAY').getSnapshot())).toMatchObject({ status: 'done', error });
  await test.shutdown('a');
  await test.clock.advance(600_000);
  const rolledBack = await test.open('a', first);
  await test.clock.advance(2_000);
  expect(await test.ids(rolledBack.list({ state: 'expired', status: 'active' }))).toEqual(['SLEEP']);
});

it('stranded entities are listed untouched, can be deleted, and go on when their version returns', async () => {
  const { test, deploy } = await stored('1', '2', '3');
  const upgraded = await deploy(second, upgrade);
  for (const id of '12') await test.settle(upgraded.get(id).send({ type: 'TOUCH' }));
  const carts = await deploy(first);
  const script = await test.open('script', first, { host: false });
  for (const each of [carts, script]) expect(await test.ids(each.list({ status: 'parked' }))).toEqual(['1', '2']);
  expect(await test.ids(carts.list({ status: 'active' }))).toEqual(['3']);
  const refusal = { code: 'ENTITY_PARKED', definite: true };
  await expect(test.settle(carts.get('1').send({ type: 'PAY' }, { timeoutMs: 100 }))).rejects.toMatchObject(refusal);
  await test.settle(carts.get('2').delete());
  await test.clock.advance(40_000);
  const returned = await deploy(second, upgrade);
  await test.clock.advance(2_000);
  expect(await test.ids(returned.list({ state: 'expired', status: 'active' }))).toEqual(['1']);
});

it('an entity that a failed migration has parked is active after a rollback, or after a repaired migrateAll', async () => {
  const { test, deploy } = await stored('1');
  await test.settle((await deploy(second, broken)).migrateAll());
  expect(await test.ids((await deploy(first)).list({ status: 'active' }))).toEqual(['1']);
  const repaired = await deploy(second, upgrade);
  expect(await test.settle(repaired.migrateAll())).toEqual({ checked: 1, migrated: 1, failed: 0 });
  expect(await test.ids(repaired.list({ status: 'active' }))).toEqual(['1']);
});
