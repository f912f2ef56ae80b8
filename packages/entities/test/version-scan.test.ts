/** @module-tag slow */
/** @module-tag core */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import type { EntitiesOptions, EntityTable } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { isSideRowId } from '../src/values/ids.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const DAY = 86_400_000;

const plan = (paused: object = {}): AnyStateMachine =>
  createMachine({
    id: 'plan',
    context: { isBroken: false },
    initial: 'active',
    on: { PAUSE: '.paused', BREAK: { actions: assign({ isBroken: true }) } },
    states: { active: { after: { [30 * DAY]: {} } }, paused },
  });

/** In version 2, a paused plan gains a promise, and the migration of a broken one fails. */
const first = plan();
const second = plan({ invoke: { src: fromPromise(async () => {}) } });
const context = (old: { isBroken: boolean }) => (old.isBroken ? JSON.parse('planted') : old);
const V2 = { version: 2, migrate: { 1: { context } } };

/** Stores entities of version 1, and lets them grow older than the clocks of two hosts may differ. */
async function site(count: number) {
  const t = new TestInstances();
  const open = (node: string, machine: AnyStateMachine, options: object = {}) =>
    t.open(node, machine, { leaseMs: 120_000, shards: 2, ...(options as Partial<EntitiesOptions>) });
  const plans = await open('a', first);
  await t.settle(Promise.all(range(count).map((id) => plans.get(`${id}`).create())));
  const table = t.tables.get('plan') as EntityTable;
  const load = vi.spyOn(table, 'load');
  const age = () => t.clock.advance(11 * MINUTE);
  const loaded = () => load.mock.calls.flatMap(([ids]) => ids).filter((id) => !isSideRowId(id));
  async function deploy(machine: AnyStateMachine, options?: object) {
    await t.shutdown('a');
    load.mockClear();
    return open('a', machine, options);
  }
  /** The count after a scan gives the real event loop a turn after 1,000 rows. */
  const countRows = () => t.clock.advance(31_000).then(() => setImmediate());
  /** Returns the number of loads, of stranded entities, and of those that await their migration. */
  async function look(machine = second, options: object = V2) {
    const deployed = await deploy(machine, options);
    // The summary of a scrape would add its own loads to those of the scan.
    const none = { count: 0 };
    vi.spyOn(deployed, 'summary').mockResolvedValue({
      parked: none,
      stranded: none,
      failed: none,
      retrying: none,
      overdue: none,
      deadLetters: none,
    });
    const { metrics } = observeEntities(deployed);
    await countRows();
    await t.clock.advance(MINUTE);
    const gauges = (await metrics()).matchAll(/^synod_entities_(?:stranded|awaiting_migration)\{.*\} (\d+)$/gm);
    return [loaded().length, ...Array.from(gauges, ([, n]) => Number(n))];
  }
  return { t, plans, open, age, loaded, deploy, look };
}

describe('the scan for sleeping entities of an earlier version', () => {
  it('pauses for four times as long as it has worked', async () => {
    const { t, deploy, loaded } = await site(500);
    await deploy(second, V2);
    await t.clock.advance(29_000);
    t.storeFault = (_, method) => (method === 'list' ? 'slow' : undefined);
    const counts = new Map<number, number>();
    for (const tenth of range(120)) {
      await t.clock.advance(100);
      // The rows of a page are loaded in several batches.
      const begun = 100 * Math.ceil(loaded().length / 100);
      if (!counts.has(begun)) counts.set(begun, tenth);
    }
    expect([...counts.keys()]).toEqual([0, 100, 200, 300, 400, 500]);
    expect((counts.get(500) as number) - (counts.get(100) as number)).toBeGreaterThanOrEqual(4 * 15);
  });

  it('is not repeated after a restart or by the next owner of shard 0, but for the next version', async () => {
    const { t, open, age, loaded, look } = await site(250);
    await age();
    expect([await look(), await look()]).toEqual([
      [250, 0, 0],
      [0, 0, 0],
    ]);
    await open('b', second, V2);
    await t.shutdown('a');
    await t.clock.advance(MINUTE);
    expect(loaded()).toEqual([]);
    await open('a', second, V2);
    await t.shutdown('b');
    expect(await look(second, { version: 3, migrate: { ...V2.migrate, 2: {} } })).toEqual([250, 0, 0]);
  });

  it('loads only the entities that it has reported, and keeps their numbers exact', async () => {
    const { t, plans, age, look, deploy } = await site(20);
    for (const [id, type] of ['PAUSE', 'PAUSE', 'BREAK'].entries()) await t.settle(plans.get(`${id}`).send({ type }));
    await age();
    expect([await look(), await look()]).toEqual([
      [20, 1, 2],
      [3, 1, 2],
    ]);
    await t.settle((await deploy(second, V2)).get('0').send({ type: 'PAUSE' }));
    expect(await look()).toEqual([3, 1, 1]);
  });

  it('finds what the earlier version has changed during a rollback', async () => {
    const { t, age, look, deploy } = await site(20);
    await age();
    await look();
    await t.settle((await deploy(first)).get('7').send({ type: 'PAUSE' }));
    await age();
    expect(await look()).toEqual([20, 0, 1]);
  });

  it.each([
    ['machine', [second, { version: 2 }], [20, 0, 1]],
    ['migration', [first, V2], [20, 1, 0]],
  ] as const)('is repeated if the %s changes under the same version', async (_, [machine, options], expected) => {
    const { t, plans, age, look } = await site(20);
    for (const [id, type] of ['PAUSE', 'BREAK'].entries()) await t.settle(plans.get(`${id}`).send({ type }));
    await age();
    expect(await look(first, { version: 2 })).toEqual([20, 0, 0]);
    expect(await look(machine, options)).toEqual(expected);
  });

  it('is not recorded if it was cut short, or has found more than it can name', async () => {
    const { t, plans, age, look, deploy, loaded } = await site(1_002);
    await t.settle(Promise.all(range(1_001).map((id) => plans.get(`${id}`).send({ type: 'PAUSE' }))));
    await age();
    await deploy(second, V2);
    await t.clock.advance(30_000);
    await t.until(() => loaded().length > 0);
    expect(loaded().length).toBeLessThan(1_001);
    expect([await look(), await look()]).toEqual(Array(2).fill([1_002, 0, 1_001]));
    const stranded = (await deploy(second, V2)).list({ trouble: 'stranded' });
    const ids: string[] = [];
    let failure: Error | undefined;
    const read = async () => {
      for await (const { id } of stranded) ids.push(id);
    };
    read().catch((error) => (failure = error));
    // The list gives the real event loop a turn after 1,000 rows, so the virtual clock alone cannot finish it.
    const message = () => t.clock.advance(1_000).then(() => failure?.message);
    await expect.poll(message, { timeout: 20_000 }).toContain('The list lacks 1 further stranded entities');
    expect(ids).toHaveLength(1_000);
  });
});

it.each([undefined, () => ({ seats: 1 })])('migrateAll loads each row once (fields: %s)', async (fields) => {
  const { t, deploy, loaded } = await site(250);
  const plans = await deploy(second, { ...V2, fields });
  expect(await t.settle(plans.migrateAll())).toEqual({ checked: 250, migrated: 250, failed: 0 });
  // The request that ends the migration goes to the first id of shard 0.
  expect(loaded().sort()).toEqual([...range(250).map(String), '3'].sort());
});

it('migrateAll counts an entity whose fields cannot be stored as failed', async () => {
  const { t, plans, deploy } = await site(250);
  await t.settle(plans.get('99').send({ type: 'PAUSE' }));
  const fields = ({ value }: { value: string }) => JSON.parse(value === 'paused' ? 'planted' : '{}');
  const next = await deploy(second, { ...V2, fields });
  expect(await t.settle(next.migrateAll())).toEqual({ checked: 250, migrated: 249, failed: 1 });
});
