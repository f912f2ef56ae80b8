/** @module-tag slow */

import { SynodError } from '@synod/protocol';
import { describe, expect, test } from 'vitest';
import type { NewRecord, RecordChange } from '../../src/decisions.ts';
import { fails, ORDER, PREPARE_MS, PROTOCOLS, TTL_MS, World } from './world.ts';

describe.each(PROTOCOLS)('%s', (protocol) => {
  test('resources prepare in the order of their names, and each has the whole timeout', async () => {
    const world = await World.start(protocol);
    const order: string[] = [];
    await world.add('d', 'audit');
    await world.add('e', 'audit-2');
    for (const { name, store } of world.nodes)
      store.before.prepare = () => order.push(name) && world.sleep(0.9 * PREPARE_MS).then(() => order.push(name));
    expect(await world.c.run({}, { ...ORDER, 'audit-2@e': 1, 'audit@d': 1 })).toMatchObject({ decision: 'commit' });
    expect(order.join('')).toBe('ddeebbaa');
  });

  test('a key that is repeated on another node does not abort the call that still waits for its first resource', async () => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = () => world.sleep(500);
    const first = world.c.begin({ key: 'k' });
    await world.clock.advance(50);
    const second = await world.a.run({ key: 'k' });
    expect([second, await first]).toMatchObject([{ decision: 'commit' }, { id: second.id }]);
  });

  test('a shutdown withdraws a vote while another resource waits, and leaves nothing prepared', async () => {
    const world = await World.start(protocol);
    const { a, b, c } = world;
    a.store.before.prepare = () => world.sleep(0.9 * PREPARE_MS);
    const result = c.begin();
    await world.clock.advance(50);
    await world.settle(b.system.shutdown());
    expect(b.store.methods).toEqual(['prepare', 'abort']);
    expect(await world.settle(result)).toMatchObject({ decision: 'abort', reason: 'ledger@b shut down.' });
    expect(b.log.map(({ code }) => code)).not.toContain('TRANSACTION_LEFT_OPEN');
  });

  test('a shutdown waits for a resource that fails for a while', async () => {
    const world = await World.start(protocol);
    const { b, c } = world;
    const backAt = world.clock.now() + PREPARE_MS;
    b.store.before.commit = () => {
      if (world.clock.now() < backAt) throw new Error('the database restarts');
    };
    void c.begin();
    await world.clock.advance(PREPARE_MS / 10);
    await world.settle(b.system.shutdown());
    expect(b.log.map(({ code }) => code)).toContain('TRANSACTION_RESOURCE_FAILED');
    expect(b.log.map(({ code }) => code)).not.toContain('TRANSACTION_LEFT_OPEN');
  });

  test('a shutdown logs what it must leave', async () => {
    const world = await World.start(protocol);
    const id = await world.orphan();
    world.isolate(world.b);
    await world.settle(world.b.system.shutdown());
    expect(world.b.log.at(-1)).toMatchObject({ code: 'TRANSACTION_LEFT_OPEN', text: expect.stringContaining(id) });
  });

  test('status gives the decision on each node, asks the others without a record, and guesses nothing', async () => {
    const world = await World.start(protocol);
    const { a, b, c } = world;
    const statuses = (id: string) => world.settle(Promise.all(world.nodes.map(({ tx }) => tx.status(id))));
    const committed = await c.run();
    b.store.before.prepare = () => false;
    expect(await statuses((await c.run()).id)).toEqual(['abort', 'abort', 'abort']);
    await a.kill();
    a.replaceDisk();
    await a.start();
    await a.run();
    expect(await statuses(committed.id)).toEqual(['commit', 'commit', 'commit']);
    const { id } = await a.run({}, { 'stock@a': 1 });
    await world.clock.advance(2 * TTL_MS);
    for (const unknown of [id, 'a-b-1', '']) expect(await statuses(unknown)).toEqual([undefined, undefined, undefined]);
    await expect(c.tx.status(1 as never)).rejects.toMatchObject({ code: 'TRANSACTION_INVALID' });
  });

  test('resolve fails while the resource has not applied the decision', async () => {
    const world = await World.start(protocol);
    const { a, c } = world;
    a.store.before.commit = fails;
    const { id } = await c.run();
    const error = { code: 'TRANSACTION_NOT_RESOLVED', message: expect.stringContaining('the database is down') };
    await expect(world.settle(a.tx.resolve(id, 'commit'))).rejects.toMatchObject(error);
    a.store.before = {};
    await world.settle(a.tx.resolve(id, 'commit'));
    expect(a.store.applied.has(id)).toBe(true);
  });

  test.each([
    ['a', 'b', 'c'],
    ['b', 'a', 'c'],
    ['b', 'a', 'a'],
    ['a', 'b', 'b'],
  ] as const)('whenever %s is lost, %s is freed by the coordinator %s', async (lost, other, coordinator) => {
    const decisions = new Set<unknown>();
    for (let cutAtMs = 0; cutAtMs < 24; cutAtMs++) {
      const world = await World.start(protocol);
      const result = world[coordinator].begin();
      await world.clock.advance(cutAtMs);
      world.isolate(world[lost]);
      decisions.add((await world.settle(result))?.decision);
      expect(world[other].store.held.size).toBe(0);
    }
    expect([...decisions]).toEqual(['abort', 'commit']);
  });
});

test('a node with open transactions on its storage refuses the option decisions', async () => {
  const world = await World.start('two-phase');
  await world.orphan();
  await expect(world.b.restart({ decisions: { kind: 'decisions' } })).rejects.toThrow('has open transactions');
});

test.each([
  ['POSTGRES_FAILED', false],
  ['POSTGRES_PREPARED_LOST', true],
])('an instance whose commit fails with %s keeps its lease: %s', async (code, isKept) => {
  const { a, clock } = await World.start('two-phase');
  const changes: RecordChange[] = [];
  const decisions = {
    kind: 'decisions' as const,
    open: async () => 'store',
    begin: async (record: NewRecord) => record,
    update: async (change: RecordChange) => changes.push(change) && change,
    takeOverdue: async () => [],
  };
  await a.restart({ decisions });
  a.store.before.commit = () => Promise.reject(new SynodError(code, 'The commit has failed.'));
  expect(await a.run({}, { stock: 1 })).toMatchObject({ decision: 'commit', pending: ['stock'] });
  await clock.advance(2 * PREPARE_MS);
  changes.length = 0;
  await clock.advance(PREPARE_MS);
  expect(changes.some(({ leaseMs }) => leaseMs)).toBe(isKept);
});

test('resolve does not take a part that has just finished for an orphan', async () => {
  const world = await World.start('two-phase');
  const { a } = world;
  const prepared = (held = [...a.store.held.keys()]) => world.sleep(50).then(() => held);
  await a.restart({ resources: { stock: { ...a.store.connect(), prepared: () => prepared() } } });
  const id = await world.orphan();
  a.store.before.commit = () => world.sleep(10);
  await world.settle(a.tx.resolve(id, 'commit'));
  expect(a.store.methods).toEqual(['prepare', 'commit']);
});

test('a transaction that waits for its first resource is not too late for the second, however short keyTtlMs is', async () => {
  const world = await World.start('two-phase');
  for (const node of world.nodes) await node.restart({ keyTtlMs: 0 });
  await world.c.run();
  world.b.store.before.prepare = () => world.sleep(0.9 * PREPARE_MS);
  const slow = world.c.begin();
  await world.c.run({}, { 'stock@a': 1 });
  expect(await world.settle(slow)).toMatchObject({ decision: 'commit' });
});
