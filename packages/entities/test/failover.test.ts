/** @module-tag slow */

import { describe, expect, it, vi } from 'vitest';
import { fromPromise } from 'xstate';
import type { Entity, EntityTable } from '../src/index.ts';
import { TestInstances } from './instances.ts';
import { journalMachine, orderMachine } from './machines.ts';

const IDS = Array.from({ length: 12 }, (_, at) => `${at}`);

const notesOf = async (test: TestInstances, journal: Entity<typeof journalMachine>) =>
  (await test.settle(journal.getSnapshot()))?.context.notes;

it('an instance that joins gets shards, and one that shuts down hands over without a failed request', async () => {
  const test = new TestInstances();
  const a = await test.open('a', journalMachine);
  let isDone = false;
  let longestMs = 0;
  const write = async (id: string) => {
    await a.get(id).create();
    for (let count = 1; !isDone; count++) {
      const begun = test.clock.now();
      expect((await a.get(id).send({ type: 'NOTE', note: '' })).context.notes).toHaveLength(count);
      longestMs = Math.max(longestMs, test.clock.now() - begun);
      await test.sleep(20);
    }
  };
  const writers = Promise.all(IDS.map(write));
  const b = await test.open('b', journalMachine);
  await test.until(() => b.status().active > 0 && a.status().shards + b.status().shards === 16);
  const own = Promise.all(IDS.map((id) => b.get(`late ${id}`).create()));
  await test.shutdown('b');
  await test.until(() => a.status().shards === 16);
  isDone = true;
  await test.settle(Promise.all([writers, own]));
  expect(longestMs).toBeLessThan(1_200);
  await expect(b.get('1').getSnapshot()).rejects.toMatchObject({ code: 'SYSTEM_STOPPED', definite: true });
});

it('a promise starts after its commit, and again after a failover, without any request', async () => {
  const test = new TestInstances();
  const charge = vi.fn(async () => {}).mockReturnValueOnce(new Promise(() => {}));
  const machine = orderMachine.provide({ actors: { charge: fromPromise(charge) } });
  const order = (await test.open('a', machine)).get('1');
  await test.settle(order.create({ items: [] }));
  test.storeFault = (_, method) => (method === 'commit' ? 'refused' : undefined);
  const paying = order.send({ type: 'PAY' });
  await test.clock.advance(500);
  expect(charge).toHaveBeenCalledTimes(0);
  test.storeFault = () => undefined;
  await test.settle(paying);
  await test.clock.advance(70_000);
  expect(charge).toHaveBeenCalledTimes(1);
  await test.kill('a');
  const b = await test.open('b', machine);
  await test.clock.advance(9_000);
  expect(await test.ids(b.list({ state: 'paid' }))).toEqual(['1']);
});

it.each([{ store: undefined }, {}])(
  'timers fire after all instances were down, even for more than maxActive entities (%o)',
  async (options) => {
    const test = new TestInstances();
    const before = await test.open('a', orderMachine, options);
    await test.settle(Promise.all(IDS.map((id) => before.get(id).create({ items: [] }))));
    await test.kill('a');
    await test.clock.advance(1e9);
    const after = await test.open('a', orderMachine, { ...options, maxActive: 5 });
    await test.clock.advance(4_000);
    expect([await test.ids(after.list({ state: 'expired' })), after.status().active]).toEqual([IDS.toSorted(), 0]);
  },
);

it('requests and watches outlast the death of a node of the replicated store', async () => {
  const test = new TestInstances();
  const open = (node: string) =>
    test.open(node, journalMachine, { store: undefined, peers: ['a', 'b', 'c'].filter((peer) => peer !== node) });
  const a = await open('a');
  await open('b');
  const c = await open('c');
  await test.until(() => c.status().shards > 0);
  await test.settle(Promise.all(IDS.map((id) => a.get(id).create())));
  const noted = Promise.all(IDS.map((id) => a.get(id).waitFor(({ context }) => context.notes.length > 0)));
  await test.clock.advance(100);
  expect(c.status().active).toBeGreaterThan(0);
  await test.kill('c');
  await test.settle(Promise.all(IDS.map((id) => a.get(id).send({ type: 'NOTE', note: id }))));
  expect((await test.settle(noted)).flatMap(({ context }) => context.notes)).toEqual(IDS);
});

it('an owner that was deposed without knowing it neither reads nor writes its old state', async () => {
  const test = new TestInstances();
  const a = await test.open('a', journalMachine, { leaseMs: 600_000 });
  for (const id of ['read', 'write']) await test.settle(a.get(id).create());
  const [member] = a.status().ownership.members;
  await test.tables.get('journal')?.updateOwnership({ member: member as never, evict: [member as never], assign: [] });
  test.storeFault = (node, method) => (node === 'a' && method === 'updateOwnership' ? 'hangs' : undefined);
  const b = await test.open('b', journalMachine);
  for (const id of ['read', 'write']) await test.settle(b.get(id).send({ type: 'NOTE', note: 'new' }, { key: 'k' }));
  expect(a.status().shards).toBe(16);
  expect(await notesOf(test, a.get('read'))).toEqual(['new']);
  await expect(
    test.settle(a.get('write').send({ type: 'NOTE', note: 'old' }, { timeoutMs: 1_000 })),
  ).rejects.toMatchObject({ code: 'ENTITY_TIMEOUT' });
  // The current owner could still undo a step whose key is in the row.
  const repeated = a.get('read').send({ type: 'NOTE', note: 'new' }, { key: 'k', timeoutMs: 1_000 });
  await expect(test.settle(repeated)).rejects.toMatchObject({ code: 'ENTITY_TIMEOUT' });
  expect(await notesOf(test, b.get('write'))).toEqual(['new']);
});

it.each(['lost', 'late'] as const)('a request takes effect once if its commit is %s', async (fault) => {
  const test = new TestInstances();
  const journal = (await test.open('a', journalMachine)).get('1');
  for (const request of [() => journal.create(), () => journal.send({ type: 'NOTE', note: 'x' })]) {
    const { commits } = test;
    test.storeFault = (_, method) => (method === 'commit' && test.commits === commits ? fault : undefined);
    await test.settle(request());
  }
  await test.clock.advance(1_000);
  expect(await notesOf(test, journal)).toEqual(['x']);
});

it.each(['refused', 'hangs'] as const)(
  'fails requests quickly while the store is unreachable (%s), and recovers',
  async (fault) => {
    const test = new TestInstances();
    const journal = (await test.open('a', journalMachine, { maxPending: 1 })).get('1');
    const note = () => journal.send({ type: 'NOTE', note: 'x' });
    await test.settle(journal.create());
    test.storeFault = () => fault;
    const first = note();
    await expect(note()).rejects.toMatchObject({ code: 'ENTITY_BUSY', definite: true });
    await expect(test.settle(first)).rejects.toMatchObject({ code: 'ENTITY_STORE_UNAVAILABLE', definite: false });
    const second = journal.send({ type: 'NOTE', note: 'x' }, { timeoutMs: 2_000 });
    await expect(test.settle(second)).rejects.toMatchObject({ code: 'ENTITY_STORE_UNAVAILABLE', definite: true });
    test.storeFault = () => undefined;
    await test.clock.advance(7_000);
    expect((await test.settle(note())).context.notes).toEqual(['x']);
  },
);

describe('a message between entities', () => {
  it('is reported to its sender as undelivered if the receiver is missing or refuses it', async () => {
    const test = new TestInstances();
    const journals = await test.open('a', journalMachine);
    for (const id of ['1', '2']) await test.settle(journals.get(id).create());
    for (const [to, note] of [
      ['none', 'x'],
      ['2', 'poison'],
      ['2', 'y'],
    ] as const) {
      await test.settle(journals.get('1').send({ type: 'FORWARD', to, note }));
      await test.clock.advance(100);
    }
    expect(await notesOf(test, journals.get('1'))).toEqual([
      'x',
      'ENTITY_NOT_FOUND none',
      'poison',
      'EVENT_REFUSED 2',
      'y',
    ]);
    expect(await notesOf(test, journals.get('2'))).toEqual(['got y']);
  });

  it('takes effect once if its sender returns after the keys have expired, and then leaves no rows behind', async () => {
    const test = new TestInstances();
    const options = { keyTtlMs: 0 };
    const order = (await test.open('a', orderMachine, options)).get('1');
    await test.settle(order.create({ items: [] }));
    await test.settle(order.send({ type: 'NOTIFY' }));
    await test.settle(order.delete());
    // The sender cannot store that its message has arrived.
    const commit = vi.spyOn(test.tables.get('order') as EntityTable, 'commit').mockRejectedValue(new Error('down'));
    let mail = (await test.open('a', journalMachine, options)).get('mail');
    await test.clock.advance(1_000);
    for (let key = 0; key < 20; key++) await test.settle(mail.send({ type: 'NOTE', note: '' }, { key: `${key}` }));
    for (let restarts = 0; restarts < 6; restarts++) {
      if (restarts === 3) commit.mockRestore();
      await test.kill('a');
      await test.clock.advance(1e9);
      await test.open('a', orderMachine, options);
      mail = (await test.open('a', journalMachine, options)).get('mail');
      await test.clock.advance(3_000);
    }
    expect((await notesOf(test, mail))?.filter(Boolean)).toEqual(['sent']);
    for (const table of test.tables.values())
      expect(await table.due({ shards: [...Array(16).keys()], from: 0, until: 1e12, limit: 9 })).toEqual([]);
  });
});

it('a retry does not apply a refused event after a later one', async () => {
  const test = new TestInstances();
  const journal = (await test.open('a', journalMachine)).get('1');
  const other = await test.open('b', journalMachine);
  await test.clock.advance(3_000);
  let answers = 0;
  test.deliveries = ({ message }) => (message.type === 'Answer' && answers++ === 0 ? [] : [1]);
  // One of the two instances forwards its requests, and loses the answer.
  for (const each of [journal, other.get('1')]) {
    const results = await test.settle(Promise.allSettled([each.send({ type: 'NOTE', note: 'early' }), each.create()]));
    expect([results.map(({ status }) => status), await notesOf(test, each)]).toEqual([['rejected', 'fulfilled'], []]);
    await test.settle(each.delete());
  }
  expect(answers).toBeGreaterThan(1);
});

it('an overdue timer fires before the event that loads its entity', async () => {
  const test = new TestInstances();
  const order = (await test.open('a', orderMachine)).get('1');
  await test.settle(order.create({ items: [] }));
  test.storeFault = (_, method) => (method === 'due' ? 'refused' : undefined);
  await test.clock.advance(130_000);
  expect(await test.settle(order.send({ type: 'PAY' }))).toMatchObject({ value: 'expired' });
});

it('commits that keep failing give a coded error after few tries', async () => {
  const test = new TestInstances();
  const journal = (await test.open('a', journalMachine)).get('1');
  test.storeFault = (_, method) => (method === 'commit' ? 'refused' : undefined);
  await expect(test.settle(journal.create())).rejects.toMatchObject({ code: 'ENTITY_STORE_UNAVAILABLE' });
  expect(test.commits).toBeLessThan(12);
});

it('messages arrive even at maxActive and maxPending, and an ended watch frees its slot', async () => {
  const test = new TestInstances();
  const journals = await test.open('a', journalMachine, { maxActive: 1, maxPending: 1 });
  for (const id of ['2', '1']) await test.settle(journals.get(id).create());
  const watch = journals.get('1').snapshots$.subscribe();
  await test.clock.advance(100);
  await test.settle(journals.get('1').send({ type: 'FORWARD', to: '2', note: 'x' }));
  await test.clock.advance(100);
  expect(await notesOf(test, journals.get('2'))).toEqual(['got x']);
  watch.unsubscribe();
  expect(journals.status().pending).toBe(0);
});
