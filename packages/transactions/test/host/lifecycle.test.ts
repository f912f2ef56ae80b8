/** @module-tag slow */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Address, Message } from '@synod/protocol';
import {
  createLmdbStorage,
  createMemoryStorage,
  createSystem,
  createWebSocketTransport,
  type SystemOptions,
} from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { describe, expect, expectTypeOf, onTestFinished, test } from 'vitest';
import { transactions } from '../../src/index.ts';
import { Store } from './store.ts';
import { fails, ORDER, PREPARE_MS, PROTOCOLS, TTL_MS, World } from './world.ts';

async function start(options: Partial<SystemOptions> = {}) {
  const system = await createSystem({ node: 'a', log: false, storage: createMemoryStorage(), ...options });
  onTestFinished(() => system.shutdown());
  return system;
}

test('three plain functions are a resource, and two-phase commit is the default', async () => {
  const system = await start();
  const seen: unknown[] = [];
  const prepare = async (_id: string, { count }: { sku: string; count: number }) => count < 5;
  const commit = async (_id: string, { sku }: { sku: string }): Promise<void> => {
    seen.push(sku, tx.inDoubt()[0]?.protocol);
  };
  const abort = async () => {};
  const tx = await transactions({ system, resources: { stock: { prepare, commit, abort } } });
  const { decision } = await tx.run({ 'stock@a': { sku: 'tea', count: 1 } }, { key: 'k' });
  expectTypeOf(decision).toEqualTypeOf<'commit' | 'abort'>();
  expect([decision, ...seen]).toEqual(['commit', 'tea', 'two-phase']);
});

test.each([
  ['system', { system: undefined }],
  ['protocol', { protocol: '3pc' }],
  ['keyTtlMs', { keyTtlMs: -1 }],
  ['prepareTimeoutMs', { prepareTimeoutMs: Number.NaN }],
  ['abort', { resources: { stock: { prepare() {}, commit() {} } } }],
  ['stock', { resources: { stock: null } }],
  ['stock@a', { resources: { 'stock@a': new Store().connect() } }],
])('an invalid option is an error that names %s, and leaves the system usable', async (name, options) => {
  const system = await start();
  const error = { name: 'SynodError', message: expect.stringContaining(name) };
  await expect(transactions({ system, ...(options as object) })).rejects.toMatchObject(error);
  expect((await transactions({ system })).inDoubt()).toEqual([]);
});

test('a second call on a system is an error', async () => {
  const system = await start();
  const calls = await Promise.allSettled([transactions({ system }), transactions({ system })]);
  expect(calls).toMatchObject([{ status: 'fulfilled' }, { reason: { name: 'SynodError' } }]);
});

test('a second call on a system with reuse replaces the resources', async () => {
  const system = await start({ reuse: 'transactions' });
  const stores = [new Store(), new Store()];
  const hosts = await Promise.all(stores.map((each) => transactions({ system, resources: { stock: each.connect() } })));
  for (const tx of hosts) await tx.run({ 'stock@a': 1 });
  expect(stores.map(({ applied }) => applied.size)).toEqual([0, 2]);
});

test('the reason for an abort has the causes of the error', async () => {
  const cause = new Error('duplicate key');
  const prepare = () => Promise.reject(new Error(`Failed query: ${'x'.repeat(2_000)}`, { cause }));
  const tx = await transactions({ system: await start(), resources: { stock: { prepare, commit() {}, abort() {} } } });
  expect((await tx.run({ 'stock@a': 1 })).reason).toMatch(/Failed query: x+.*; caused by: duplicate key$/);
});

describe.each(PROTOCOLS)('%s', (protocol) => {
  test('shutdown ends calls and timers although prepare hangs, and the next start finishes the rest', async () => {
    const world = await World.start(protocol);
    const { a, nodes, clock } = world;
    await a.restart({ preparation: 'parallel' });
    for (const { store } of nodes) store.before.prepare = () => new Promise(() => {});
    const plain = a.tx.run(ORDER);
    const keyed = a.tx.run({ 'ledger@b': 1 }, { key: 'k' }).catch((error) => error);
    await clock.advance(50);
    world.isolate(a);
    await world.settle(Promise.all(nodes.map(({ system }) => system.shutdown())));
    expect(await plain).toMatchObject({ decision: 'abort', reason: expect.stringContaining('shut down') });
    // No participant has confirmed that the key had no earlier transaction.
    expect(await keyed).toMatchObject({ code: 'SYSTEM_STOPPED', definite: false });
    await expect(a.run()).rejects.toMatchObject({ code: 'SYSTEM_STOPPED', definite: true });
    expect(a.store.calls[0]?.signal.aborted).toBe(true);
    await clock.advance(5);
    expect(clock.pending).toBe(0);
    world.isolate();
    for (const node of nodes) await node.start();
    expect(await world.committed()).toEqual([]);
  });

  test('shutdown releases the locks of the transactions that it aborts, also after a slow prepare', async () => {
    const world = await World.start(protocol);
    const { a } = world;
    const audit = new Store();
    await a.restart({ resources: { stock: a.store.connect(), audit: audit.connect() }, preparation: 'parallel' });
    audit.before.prepare = () => world.sleep(200);
    a.store.before.abort = () => world.sleep(100);
    const result = a.tx.run({ 'stock@a': 1, 'audit@a': 1 }, { key: 'k' });
    await world.until(() => a.store.held.size);
    await world.settle(a.system.shutdown());
    expect(await result).toMatchObject({ decision: 'abort', pending: [] });
    await world.clock.advance(PREPARE_MS);
    expect([a.store.held.size, audit.held.size]).toEqual([0, 0]);
  });

  test('shutdown waits for the decision of a prepared resource, and refuses further requests', async () => {
    const world = await World.start(protocol);
    const { a, c } = world;
    a.store.before.commit = () => world.sleep(2 * PREPARE_MS);
    void c.begin();
    await world.clock.advance(50);
    const stopped = a.system.shutdown();
    expect(await c.run({}, { 'stock@a': 1 })).toMatchObject({ decision: 'abort', reason: 'stock@a shut down.' });
    await world.settle(stopped);
    expect([a.store.methods, a.store.held.size]).toEqual([['prepare', 'commit'], 0]);
  });

  test('a coordinator that restarts only briefly still frees the locks of its crash', async () => {
    const world = await World.start(protocol);
    const { a, b, c } = world;
    await world.orphan();
    // The first messages are lost, as on a transport that has not connected yet.
    world.isolate(c);
    await c.start();
    const stopped = c.system.shutdown();
    await world.clock.advance(50);
    world.isolate();
    await world.settle(stopped);
    expect([a.store.held.size, b.store.held.size]).toEqual([0, 0]);
  });

  test('a coordinator that runs only briefly erases the transactions of its earlier runs', async () => {
    const world = await World.start(protocol);
    const { c } = world;
    const { id } = await c.run({ key: 'k' });
    await world.settle(c.system.shutdown());
    await world.clock.advance(1.3 * TTL_MS);
    await c.start();
    await world.settle(c.system.shutdown());
    await world.clock.advance(50);
    await c.disk.open('c');
    expect(await world.rowsOf(id)).toEqual([]);
  });

  test('shutdown finishes a transaction with all its votes whose caller has timed out', async () => {
    const world = await World.start(protocol);
    const { a, b, c } = world;
    await c.run();
    world.delays = () => [20];
    void c.begin({ timeoutMs: 1 });
    await world.until(() => c.tx.inDoubt().some(({ state }) => ['committing', 'preCommit'].includes(state)));
    await world.settle(c.system.shutdown());
    await world.clock.advance(50);
    expect([a.store.applied.size, b.store.applied.size]).toEqual([2, 2]);
  });

  test('the roles on one node share their writes: one before prepare, one for the decision, and one at the end', async () => {
    const world = await World.start(protocol);
    let writes = 0;
    world.a.onWrite = (write) => {
      writes++;
      return write();
    };
    await world.a.run({ key: 'k' }, { 'stock@a': 1 });
    await world.clock.advance(50);
    expect([writes, world.a.store.applied.size]).toEqual([3, 1]);
  });

  test('a commit resumes on LMDB and WebSockets after both nodes have restarted', async () => {
    const root = mkdtempSync(join(tmpdir(), 'synod-transactions-'));
    onTestFinished(() => rmSync(root, { recursive: true, force: true }));
    const stock = new Store();
    const ledger = new Store();
    const urls = new Map<string, string | undefined>();
    const open = async (node: string, name: string, store: Store) => {
      const transport = createWebSocketTransport({ cluster: 'shop', peers: (peer) => urls.get(peer) });
      const storage = createLmdbStorage({ cluster: 'shop', directory: join(root, node) });
      const system = await start({ node, transport, storage });
      urls.set(node, transport.url);
      return { system, tx: await transactions({ system, protocol, resources: { [name]: store.connect() } }) };
    };
    const openBoth = () => Promise.all([open('a', 'stock', stock), open('b', 'ledger', ledger)]);
    const before = await openBoth();
    ledger.before.commit = fails;
    const first = before[0].tx.run(ORDER, { key: 'k' }).catch(() => {});
    await expect.poll(() => ledger.methods, { timeout: 10_000 }).toContain('commit');
    await Promise.all([first, ...before.map(({ system }) => system.shutdown())]);
    ledger.before = {};
    urls.clear();
    const [, b] = await openBoth();
    const { id, decision } = await b.tx.run(ORDER, { key: 'k' });
    expect(decision).toBe('commit');
    const applied = () => [stock, ledger].flatMap((store) => [...store.applied]);
    await expect.poll(applied, { timeout: 10_000 }).toEqual(Object.values(ORDER).map((each) => [id, each]));
    expect([...stock.violations, ...ledger.violations]).toEqual([]);
  });
});

describe('the endpoint', () => {
  test('batches the messages of concurrent transactions', async () => {
    const world = await World.start('two-phase');
    await world.settle(Promise.all(Array.from({ length: 50 }, () => world.c.tx.run(ORDER))));
    expect(await world.committed()).toHaveLength(50);
    expect(world.sent.length).toBeLessThan(50);
  });

  test("does not overflow the transport's queue with large operations", { tags: 'exhaustive' }, async () => {
    const urls = new Map<string, string | undefined>();
    const open = async (node: string) => {
      const transport = createWebSocketTransport({ cluster: 'shop', peers: (peer) => urls.get(peer) });
      const system = await start({ node, transport });
      urls.set(node, transport.url);
      return transactions({ system, resources: { stock: new Store().connect() }, prepareTimeoutMs: 20_000 });
    };
    const tx = await open('a');
    await open('b');
    const operations = Array.from({ length: 80 }, (_, at) => 'x'.repeat(at % 2 ? 900_000 : 1));
    const results = await Promise.all(operations.map((each) => tx.run({ 'stock@b': each })));
    expect(results.map(({ decision }) => decision)).toEqual(operations.map(() => 'commit'));
  });

  test('holds back large operations only for the node that is behind, until their time is over', async () => {
    const world = await World.start('two-phase');
    const { b, c } = world;
    const large = 'x'.repeat(900_000);
    await c.run();
    b.store.before.prepare = () => world.sleep(500);
    const slow = Array.from({ length: 5 }, () => c.tx.run({ 'ledger@b': large }));
    await expect(c.run({ timeoutMs: 50 }, { 'ledger@b': large })).rejects.toMatchObject({
      code: 'TRANSACTION_TIMEOUT',
    });
    expect(await c.run({ timeoutMs: 50 }, { 'stock@a': large })).toMatchObject({ decision: 'commit' });
    await world.settle(Promise.all([...slow, c.tx.run({ 'ledger@b': large })]));
    expect(b.store.applied.size).toBe(1 + 5 + 1);
  });

  test('does not let a dead node hold back the operations for another', async () => {
    const world = await World.start('two-phase');
    const { b, c } = world;
    await c.run();
    await b.kill();
    for (let at = 0; at < 16; at++) c.tx.run({ 'stock@a': 'x'.repeat(900_000), 'ledger@b': 1 }).catch(() => {});
    const result = await c.run({ timeoutMs: PREPARE_MS / 2 }, { 'stock@a': 'x'.repeat(2_000) });
    expect(result).toMatchObject({ decision: 'commit' });
  });

  test('prepares an operation that has waited while a later transaction was erased', async () => {
    const world = await World.start('two-phase');
    const { b, c } = world;
    for (const node of world.nodes) await node.restart({ keyTtlMs: 0 });
    await c.run();
    b.store.before.prepare = () => b.store.calls.at(-1)?.operation === 1 || world.sleep(800);
    const operations = [...Array(6).fill('x'.repeat(900_000)), 1];
    const results = await world.settle(Promise.all(operations.map((each) => c.tx.run({ 'ledger@b': each }))));
    expect(results.map(({ decision }) => decision)).toEqual(operations.map(() => 'commit'));
  });

  test('refuses operations that together exceed the limit', async () => {
    const world = await World.start('two-phase');
    const operations = Object.fromEntries(Array.from({ length: 9 }, (_, at) => [`r${at}@a`, 'x'.repeat(900_000)]));
    await expect(world.c.run({}, operations)).rejects.toMatchObject({ code: 'TRANSACTION_INVALID', definite: true });
  });

  test("runs the coordinator's protocol", async () => {
    const world = await World.start('two-phase');
    await world.c.restart({ protocol: 'three-phase' });
    const id = await world.orphan();
    expect(world.a.tx.inDoubt()).toMatchObject([{ id, protocol: 'three-phase' }]);
    expect(await world.committed([world.a, world.b])).toEqual([]);
  });

  test('takes a decision only from the host of the node that it names as its sender', async () => {
    const world = await World.start('two-phase');
    const id = await world.orphan();
    const abortAs = async (sender: Address, from: unknown) => {
      const items = [{ kind: 'chart', id, from, to: 'stock@a', message: { type: 'Abort' } }];
      internalsOf(world.b.system).host.send(sender, 'transactions@a', { type: 'Batch', items } as Message);
      await world.clock.advance(20);
      return world.a.store.held.size === 0;
    };
    for (const from of ['_coordinator@c', 'other@b', 7]) expect(await abortAs('transactions@b', from)).toBe(false);
    expect(await abortAs('app@b', 'ledger@b')).toBe(false);
    expect(await abortAs('transactions@b', 'ledger@b')).toBe(true);
  });
});

test('a held transaction without a record is listed, and waits for resolve', async () => {
  const world = await World.start('two-phase');
  const { b } = world;
  b.store.held.set('lost', '');
  await b.restart({ resources: { ledger: { ...b.store.connect(), prepared: () => [...b.store.held.keys()] } } });
  await world.clock.advance(10_000);
  expect(b.tx.inDoubt()).toMatchObject([{ id: 'lost', resource: 'ledger', state: 'orphaned' }]);
  await world.settle(b.tx.resolve('lost', 'commit'));
  expect([b.store.methods, b.tx.inDoubt()]).toEqual([['commit'], []]);
});

test('too many open calls are a definite error, until they have ended', { tags: 'exhaustive' }, async () => {
  const world = await World.start('two-phase');
  const open = Array.from({ length: 10_000 }, () => world.c.begin({ timeoutMs: 1 }));
  await expect(world.c.run()).rejects.toMatchObject({ code: 'TRANSACTION_OVERLOADED', definite: true });
  await world.settle(Promise.all(open));
  const { id } = await world.c.run();
  expect(await world.committed()).toEqual([id]);
});
