/** @module-tag slow */

import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { assign, createMachine, fromCallback } from 'xstate';
import type { EntityTable } from '../src/index.ts';
import { applyPatch, createPatch, type Patch } from '../src/values/patch.ts';
import { packBytes, unpackBytes } from '../src/values/values.ts';
import { range, TestInstances } from './instances.ts';

const ticketMachine = (textOf = (_ticket: number) => 'x'.repeat(20_000)) =>
  createMachine({
    id: 'queue',
    context: { ticket: 0, text: '' },
    on: {
      TAKE: { actions: [assign(({ context: { ticket } }) => ({ ticket: ticket + 1, text: textOf(ticket) })), 'audit'] },
    },
  });

/** The instance `a` has the newer version, so it owns all shards until `c` replaces it. */
async function remoteQueue(machine = ticketMachine()) {
  const test = new TestInstances();
  const owned = (await test.open('a', machine, { version: 2 })).get('q');
  await test.settle(owned.create());
  const queue = (await test.open('b', machine)).get('q');
  await test.clock.advance(2_000);
  const take = () =>
    queue.send({ type: 'TAKE' }).then(
      ({ context }) => context.ticket,
      ({ code, definite }) => `${code} ${definite}`,
    );
  return { test, owned, take: (count: number) => Promise.all(range(count).map(take)) };
}

it.each(['none', 'lost answer', 'lost commit', 'failover'])(
  'each of 64 concurrent events gets its own large snapshot (fault: %s)',
  async (fault) => {
    const { test, owned, take } = await remoteQueue();
    const { commits } = test;
    if (fault === 'lost commit')
      test.storeFault = (_, method) => (method === 'commit' && test.commits === commits ? 'lost' : undefined);
    else if (fault !== 'none') test.deliveries = ({ to }) => (to.endsWith('@b') ? [] : [1]);
    const tickets = take(64);
    await test.clock.advance(500);
    expect((await test.settle(owned.send({ type: 'TAKE' }))).context.ticket).toBe(65);
    if (fault === 'failover') await test.kill('a');
    test.deliveries = () => [1];
    if (fault === 'failover') await test.open('c', ticketMachine(), { version: 2 });
    expect(await test.settle(tickets)).toEqual(range(64).map((at) => at + 1));
  },
);

it('a snapshot that differs too much to survive a failover gives an error, not a later snapshot', async () => {
  const machine = ticketMachine((ticket) => `${ticket}`.repeat(200_000));
  const { test, take } = await remoteQueue(machine);
  test.deliveries = ({ to }) => (to.endsWith('@b') ? [] : [1]);
  const tickets = take(3);
  await test.clock.advance(500);
  await test.kill('a');
  test.deliveries = () => [1];
  await test.open('c', machine, { version: 2 });
  expect(await test.settle(tickets)).toEqual(['ENTITY_ANSWER_LOST false', 2, 3]);
});

it('a stored patch turns any value into any other', () => {
  const key = fc.constantFrom('a', 'b', 'constructor');
  const values = [
    fc.nat(2),
    key,
    fc.constantFrom(undefined, null, new Date(1), new Date(2)),
    fc.uint8Array({ maxLength: 1 }),
  ];
  const value = fc.anything({ key, values, maxDepth: 3, withMap: true, withSet: true });
  fc.assert(
    fc.property(fc.array(value), fc.array(value), fc.array(value), (from, to, shared) => {
      const [before, after] = [from, to].map((each) => structuredClone([...each, ...shared]));
      const patch = unpackBytes(packBytes(createPatch(before, after))) as Patch;
      expect(packBytes(applyPatch(before, patch))).toEqual(packBytes(after));
    }),
    { numRuns: 300 },
  );
});

it('a stored patch keeps equal objects in a Set, and equal keys of a Map, apart', () => {
  const set = (count: number) => new Set(range(count).map(() => ({ seat: 1 })));
  const map = (count: number) => new Map(range(count).map(() => [{ seat: 1 }, 'held']));
  for (const collection of [set, map])
    expect(applyPatch(collection(1), createPatch(collection(1), collection(2)))).toHaveProperty('size', 2);
});

it('an undo that lands late does not erase a step that was acknowledged meanwhile', async () => {
  const test = new TestInstances();
  const audit = vi.fn().mockImplementationOnce(() => {
    const { commits } = test;
    test.storeFault = (_, method) => (method === 'commit' && test.commits === commits ? 'late' : undefined);
    throw new Error('planted');
  });
  const queue = (await test.open('a', ticketMachine().provide({ actions: { audit } }))).get('q');
  await test.settle(queue.create());
  await expect(test.settle(queue.send({ type: 'TAKE' }))).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
  const { ticket } = (await test.settle(queue.send({ type: 'TAKE' }))).context;
  await test.clock.advance(1_000);
  expect([ticket, (await test.settle(queue.getSnapshot()))?.context.ticket]).toEqual([1, 1]);
});

it('a creation that lands late does not follow a read that found nothing', async () => {
  const test = new TestInstances();
  const queue = (await test.open('a', ticketMachine())).get('q');
  await test.clock.advance(100);
  test.storeFault = (_, method) => (method === 'commit' && test.commits === 0 ? 'late' : undefined);
  await expect(test.settle(queue.create(undefined, { timeoutMs: 5 }))).rejects.toMatchObject({ definite: false });
  expect(await test.settle(queue.getSnapshot())).toBeUndefined();
  await test.clock.advance(1_000);
  expect(await test.settle(queue.getSnapshot())).toBeUndefined();
});

it('an action that throws in a step without changes does not undo the step before it', async () => {
  const test = new TestInstances();
  const ticker = fromCallback(({ sendBack }) => test.clock.setTimer(() => sendBack({ type: 'TICK' }), 1_000).cancel);
  const machine = createMachine({
    id: 'meter',
    context: { count: 0 },
    invoke: { src: ticker },
    on: { ADD: { actions: assign({ count: 1 }) }, TICK: { actions: () => JSON.parse('planted') } },
  });
  const meter = (await test.open('a', machine)).get('1');
  await test.settle(Promise.all([meter.create(), meter.send({ type: 'ADD' })]));
  await test.clock.advance(1_500);
  await test.kill('a');
  expect((await test.settle((await test.open('a', machine)).get('1').getSnapshot()))?.context.count).toBe(1);
});

it('an owner drops all its copies when one row has gone back in time, and watchers follow', async () => {
  const test = new TestInstances();
  const queues = await test.open('a', ticketMachine());
  const takeAll = () => Promise.all(['1', '2'].map((id) => queues.get(id).send({ type: 'TAKE' }, { key: 'k' })));
  await test.settle(Promise.all(['1', '2'].map((id) => queues.get(id).create())));
  const table = test.tables.get('queue') as EntityTable;
  const backup = await table.load(['1', '2']);
  const seen: number[] = [];
  const watch = queues.get('2').snapshots$.subscribe(({ context }) => seen.push(context.ticket));
  await test.settle(takeAll());
  await table.commit(backup.map((row) => ({ ...row, token: 1, revision: 3, data: null })));
  await table.commit(backup.map((row) => ({ ...row, token: 1 })));
  expect((await test.settle(queues.get('1').getSnapshot()))?.context.ticket).toBe(0);
  await test.clock.advance(100);
  await test.settle(takeAll());
  await test.clock.advance(100);
  expect(seen).toEqual([0, 1, 0, 1]);
  watch.unsubscribe();
});

it('new requests work once a clock that was a day ahead is corrected', async () => {
  const test = new TestInstances();
  const wall = vi.spyOn(test.clock, 'wall');
  for (const aheadMs of [86_400_000, 87_400_000, 0]) {
    wall.mockImplementation(() => test.clock.now() + aheadMs);
    const queue = (await test.open('a', ticketMachine())).get('q');
    await test.settle(queue.getOrCreate());
    await expect(test.settle(queue.send({ type: 'TAKE' }))).resolves.toMatchObject({ status: 'active' });
    await test.shutdown('a');
  }
});

it('watchers outlast an outage of the store, also if they begin during it', async () => {
  const test = new TestInstances();
  const queue = (await test.open('a', ticketMachine())).get('q');
  const taken = () => queue.waitFor(({ context }) => context.ticket > 0);
  await test.settle(queue.create());
  const waits = [taken()];
  await test.clock.advance(100);
  test.storeFault = () => 'refused';
  await test.clock.advance(10_000);
  waits.push(taken());
  await test.clock.advance(30_000);
  test.storeFault = () => undefined;
  await test.clock.advance(3_000);
  await test.settle(queue.send({ type: 'TAKE' }));
  expect(await test.settle(Promise.all(waits))).toMatchObject([{ revision: 2 }, { revision: 2 }]);
});

it('with a raised lease and timeout, a caller waits for an owner whose store needs six seconds', async () => {
  const test = new TestInstances();
  const limits = { leaseMs: 120_000, timeoutMs: 30_000 };
  await test.settle((await test.open('a', ticketMachine(), { ...limits, version: 2 })).get('q').create());
  const queue = (await test.open('b', ticketMachine(), limits)).get('q');
  const table = test.tables.get('queue') as EntityTable;
  const { load } = table;
  table.load = (ids) => test.sleep(6_000).then(() => load(ids));
  expect(await test.settle(queue.getSnapshot())).toMatchObject({ revision: 1 });
});

it('large answers outlast a lost commit at their owner, and are fetched without a load for each', async () => {
  const { test, take } = await remoteQueue(ticketMachine((ticket) => `${ticket % 10}`.repeat(100_000)));
  const { commits } = test;
  const load = vi.spyOn(test.tables.get('queue') as EntityTable, 'load');
  test.storeFault = (_, method) => (method === 'commit' && test.commits === commits ? 'lost' : undefined);
  expect(await test.settle(take(30))).toEqual(range(30).map((at) => at + 1));
  expect(load.mock.calls.flatMap(([ids]) => ids).filter((id) => id === 'q')).toHaveLength(1);
});

it('one failed commit of many rows is repeated in few calls', async () => {
  const test = new TestInstances();
  const queues = await test.open('a', ticketMachine(String));
  await test.settle(Promise.all(range(300).map((id) => queues.get(`${id}`).create())));
  const { commits } = test;
  test.storeFault = (_, method) => (method === 'commit' && test.commits === commits ? 'refused' : undefined);
  await test.settle(Promise.all(range(300).map((id) => queues.get(`${id}`).send({ type: 'TAKE' }))));
  expect(test.commits - commits).toBeLessThan(25);
});

it('events succeed on a store whose commits take longer than the usual limit of a call', async () => {
  const test = new TestInstances();
  const queue = (await test.open('a', ticketMachine())).get('q');
  await test.settle(queue.create());
  const table = test.tables.get('queue') as EntityTable;
  const { commit } = table;
  table.commit = (writes) => commit(writes).finally(() => test.sleep(6_000));
  for (const ticket of [1, 2]) expect((await test.settle(queue.send({ type: 'TAKE' }))).context.ticket).toBe(ticket);
});
