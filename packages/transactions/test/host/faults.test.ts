/** @module-tag slow */

import { SynodError } from '@synod/protocol';
import { describe, expect, test } from 'vitest';
import type { CommitProtocol, RunOptions } from '../../src/types.ts';
import { Store } from './store.ts';
import { fails, type Node, ORDER, PREPARE_MS, PROTOCOLS, TTL_MS, World } from './world.ts';

type Fault = (node: Node, write: () => Promise<void>) => Promise<void>;

const kill = (node: Node) => node.kill().then(() => new Promise<void>(() => {}));
const reject = () => Promise.reject(new SynodError('STORAGE_FAILED', 'The disk has failed.'));

const FAULTS = {
  'a kill before': kill,
  'a kill after': (node, write) => write().then(() => kill(node)),
  'a failure before': reject,
  'a failure after': (_, write) => write().then(reject),
} satisfies Record<string, Fault>;

/** Runs a transaction with a fault at one write of `victim`. Returns false if the node has fewer writes. */
async function faultAt(world: World, caller: Node, victim: Node, fault: keyof typeof FAULTS, index: number) {
  let writes = 0;
  victim.onWrite = (write) => (writes++ === index ? FAULTS[fault](victim, write) : write());
  const first = caller.begin({ key: 'k' });
  await world.clock.advance(200);
  if (writes <= index) return false;
  if (fault.includes('kill')) await victim.start();
  await world.committed();
  const results = [await world.settle(first), await caller.run({ key: 'k' }), await world.b.run({ key: 'k' })];
  const ids = await world.committed();
  for (const result of results)
    if (result) expect(result.decision === 'commit' ? [result.id] : [], `write ${index}`).toEqual(ids);
  return true;
}

/** Commits at `a`, while `b` has voted and then heard nothing more. */
async function commitWithoutB(protocol: CommitProtocol, options: RunOptions = {}) {
  const world = await World.start(protocol);
  const { a, b, c } = world;
  // A third resource, so that a quorum runs without b.
  await a.restart({ resources: { stock: a.store.connect(), audit: new Store().connect() } });
  world.delays = (_, to) => (to === 'b' && b.store.held.size > 0 ? [] : [1]);
  const operations = { 'stock@a': 1, 'audit@a': 1, 'ledger@b': 1 };
  const { id, decision } = await c.run(options, operations);
  expect(decision).toBe('commit');
  return { world, id, operations };
}

describe.each(PROTOCOLS)('%s: crashes and disks', (protocol) => {
  describe.each(Object.keys(FAULTS) as (keyof typeof FAULTS)[])('%s any write', { tags: 'exhaustive' }, (fault) => {
    test.each([
      ['a coordinator', 'c', 'c'],
      ['a participant', 'c', 'a'],
      ['a participant that may refuse', 'c', 'b'],
      ['a node with both roles', 'a', 'a'],
    ] as const)('of %s leaves one decision and no lock', async (_, caller, victim) => {
      for (const isWilling of [true, false]) {
        let index = 0;
        for (; ; index++) {
          const world = await World.start(protocol);
          world.b.store.before.prepare = () => isWilling;
          if (await faultAt(world, world[caller], world[victim], fault, index)) continue;
          expect(world.a.store.applied.size).toBe(Number(isWilling));
          break;
        }
        expect(index).toBeGreaterThan(0);
      }
    });
  });

  test('a prepare that a crash interrupted is aborted, not repeated', async () => {
    const world = await World.start(protocol);
    const { b, c } = world;
    b.store.before.prepare = () => void b.kill();
    void c.begin();
    await world.until(() => b.store.held.size);
    await b.start();
    expect(await world.committed()).toEqual([]);
    expect(b.store.methods).toEqual(['prepare', 'abort']);
  });

  test('a full disk prevents prepare, and the node works again once there is room', async () => {
    const world = await World.start(protocol);
    world.b.setFull(true);
    expect(await world.c.run()).toMatchObject({ decision: 'abort' });
    expect(await world.c.run()).toMatchObject({ decision: 'abort', reason: expect.stringContaining('storage') });
    expect(world.b.tx.inDoubt()).toHaveLength(1);
    expect(world.b.store.calls).toEqual([]);
    world.b.setFull(false);
    expect(await world.committed()).toEqual([]);
    expect(await world.c.run()).toMatchObject({ decision: 'commit' });
  });

  test('a decision that the coordinator cannot store reaches nobody', async () => {
    const world = await World.start(protocol);
    world.b.store.before.prepare = () => world.c.setFull(true);
    await expect(world.c.run()).rejects.toMatchObject({ definite: false });
    expect(world.a.store.methods).not.toContain('commit');
    world.c.setFull(false);
    await world.committed();
  });

  test('ids differ after a restart and on a new disk, and the owner changes only with the disk', async () => {
    const { a } = await World.start(protocol);
    await a.run();
    await a.restart();
    await a.run();
    a.replaceDisk();
    await a.restart();
    await a.run();
    const calls = a.store.calls.filter(({ method }) => method === 'commit');
    expect(new Set(calls.map(({ id }) => id)).size).toBe(3);
    expect(calls.map(({ owner }) => owner === calls[0]?.owner)).toEqual([true, true, false]);
    for (const { id, owner } of calls) for (const text of [id, owner]) expect(text).toMatch(/^[!-~]{1,64}$/);
  });
});

describe.each(PROTOCOLS)('%s: lost nodes', (protocol) => {
  test.each([
    ['coordinator', 'c', 'a'],
    ['participant', 'a', 'c'],
  ] as const)('a %s with a new disk does not presume abort', async (_, lost, witness) => {
    const { world, id } = await commitWithoutB(protocol);
    world[lost].replaceDisk();
    await world[lost].restart();
    world.isolate(world[witness]);
    await world.clock.advance(20 * PREPARE_MS);
    const waitingFor = expect.arrayContaining(['c']);
    expect(world.b.tx.inDoubt()).toMatchObject([{ id, blocked: true, waitingFor }]);
    world.isolate();
    expect(await world.committed([world.b])).toEqual([id]);
  });

  test('a participant whose backup is in doubt learns the commit again', async () => {
    const { world, id } = await commitWithoutB(protocol);
    const restore = await world.b.backUp();
    world.isolate();
    await world.committed();
    world.isolate(world.a);
    await restore();
    expect(await world.committed()).toEqual([id]);
  });

  test('resolve applies a decision to a blocked resource, and refuses to contradict one', async () => {
    const { world, id } = await commitWithoutB(protocol);
    const { a, b } = world;
    const refuses = (call: Promise<void>) => expect(world.settle(call)).rejects.toMatchObject({ definite: true });
    await refuses(a.tx.resolve(id, 'abort'));
    await refuses(b.tx.resolve('unknown', 'abort'));
    await refuses(b.tx.resolve(id, 'comit' as never));
    await world.settle(b.tx.resolve(id, 'commit'));
    await b.restart();
    expect(await world.committed([a, b])).toEqual([id]);
    await refuses(b.tx.resolve(id, 'abort'));
  });

  test('a coordinator whose backup lacks the decision reports the commit of a repeated key', async () => {
    const world = await World.start(protocol);
    const { a, b, c } = world;
    b.store.before.prepare = () => world.sleep(50);
    const first = c.begin({ key: 'k' });
    await world.until(() => a.store.held.size);
    const restore = await c.backUp();
    const result = await world.settle(first);
    expect([result?.decision, await world.committed()]).toEqual(['commit', [result?.id]]);
    await restore();
    expect(await c.run({ key: 'k' })).toEqual(result);
  });

  test('a decision that resolve has split is an error for its key, and is logged', async () => {
    const { world, id, operations } = await commitWithoutB(protocol, { key: 'k' });
    const { b, nodes } = world;
    await world.settle(b.tx.resolve(id, 'abort'));
    world.isolate();
    const split = { code: 'TRANSACTION_SPLIT', definite: false, details: { id } };
    for (const node of nodes) await expect(node.run({ key: 'k' }, operations)).rejects.toMatchObject(split);
    await world.clock.advance(2 * TTL_MS);
    expect(b.log).toContainEqual(expect.objectContaining({ code: split.code, text: expect.stringContaining(id) }));
  });

  test('a transaction waits for a resource that a deployment has left out', async () => {
    const { world, id } = await commitWithoutB(protocol);
    await world.b.restart({ resources: {} });
    world.isolate();
    await world.clock.advance(20 * PREPARE_MS);
    expect(world.b.tx.inDoubt()).toMatchObject([{ id, error: expect.stringContaining('ledger') }]);
    await world.b.restart();
    expect(await world.committed()).toEqual([id]);
  });

  test('a resource that holds a finished transaction again gets the stored decision', async () => {
    const world = await World.start(protocol);
    const { store } = world.b;
    await world.b.restart({ resources: { ledger: { ...store.connect(), prepared: () => [...store.held.keys()] } } });
    const { id } = await world.c.run();
    store.applied.clear();
    store.held.set(id, '');
    expect(await world.committed()).toEqual([id]);
  });
});

describe('three-phase commit without a quorum of acknowledgements', () => {
  /** Starts a transaction on five nodes. Only `a` gets the PreCommit of `c`. */
  async function stuck() {
    const world = await World.start('three-phase');
    const { a, c } = world;
    const others = [world.b, await world.add('d', 'audit'), await world.add('e', 'audit')];
    world.delays = (from, to) => (from === 'c' && to !== 'a' && a.store.held.size > 0 ? [] : [1]);
    c.tx.run({ ...ORDER, 'audit@d': 1, 'audit@e': 1 }, { key: 'k' }).catch(() => {});
    const { id } = await world.until(() => c.tx.inDoubt().find(({ state }) => state === 'preCommit'));
    await world.clock.advance(20);
    return { world, id, others };
  }

  test('a resource waits for the silent nodes, and not for a coordinator that runs', async () => {
    const { world, others } = await stuck();
    for (const node of others) await node.kill();
    await world.clock.advance(20 * PREPARE_MS);
    for (const { tx } of [world.a, world.c])
      expect(tx.inDoubt()).toMatchObject([{ blocked: true, waitingFor: ['d', 'e', 'b'] }]);
  });

  test('the coordinator also waits for a node that has acknowledged and then fallen silent', async () => {
    const { world, id } = await stuck();
    const { a, b, c } = world;
    world.isolate(c);
    await world.clock.advance(20 * PREPARE_MS);
    expect(await world.committed([a, b])).toEqual([id]);
    expect(c.tx.inDoubt()).toMatchObject([{ blocked: true, waitingFor: ['d', 'e', 'b', 'a'] }]);
    await world.settle(c.tx.resolve(id, 'abort'));
    world.isolate(b);
    await expect(c.run({ key: 'k' })).rejects.toMatchObject({ code: 'TRANSACTION_SPLIT' });
  });
});

describe('without its coordinator', () => {
  test('three-phase commit decides', async () => {
    const world = await World.start('three-phase');
    const id = await world.orphan({ key: 'k' });
    expect(await world.committed([world.a, world.b])).toEqual([]);
    expect(await world.a.run({ key: 'k' })).toMatchObject({ id, decision: 'abort' });
  });

  test('three-phase commit decides on any link that is fast enough for a commit', async () => {
    const world = await World.start('three-phase');
    const { a, b, c } = world;
    world.delays = () => [0.45 * PREPARE_MS];
    void c.begin();
    await world.until(() => a.tx.inDoubt()[0]?.state.startsWith('preCommit'));
    await c.kill();
    expect(await world.committed([a, b])).toHaveLength(1);
  });

  test('two-phase commit reports once that it is blocked, until the coordinator returns', async () => {
    const world = await World.start('two-phase');
    const { a, c, clock } = world;
    const id = await world.orphan({ key: 'k' });
    await clock.advance(30 * PREPARE_MS);
    expect(a.tx.inDoubt()).toMatchObject([{ id, resource: 'stock', blocked: true, waitingFor: ['c'] }]);
    expect(a.log.filter((entry) => JSON.stringify(entry).includes(id))).toHaveLength(1);
    await expect(a.run({ key: 'k' })).rejects.toMatchObject({ definite: false });
    await c.start();
    expect(await world.committed()).toEqual([]);
  });
});

describe.each(PROTOCOLS)('%s: forgetting', { tags: 'exhaustive' }, (protocol) => {
  const rowCounts = (world: World) => Promise.all(world.nodes.map(async (node) => (await node.rows()).length));

  test('rows and keys stay for keyTtlMs, and then leave the disk', async () => {
    const world = await World.start(protocol);
    const { b, c, clock } = world;
    await c.run();
    await clock.advance(3 * TTL_MS);
    const idle = await rowCounts(world);
    const { id } = await c.run({ key: 'k' });
    b.store.before.prepare = () => false;
    await c.run({ key: 'refused' });
    b.store.before = {};
    await clock.advance(0.99 * TTL_MS);
    expect(await c.run({ key: 'k' })).toMatchObject({ id });
    await clock.advance(3 * TTL_MS);
    expect(await rowCounts(world)).toEqual(idle);
    expect(await c.run({ key: 'refused' })).toMatchObject({ decision: 'commit' });
  });

  test.each([true, false])('copies of old messages call no resource (prepare returns %s)', async (isWilling) => {
    const world = await World.start(protocol);
    world.delays = () => [1, 1, 4];
    world.b.store.before.prepare = () => isWilling;
    await world.c.run({ key: 'k' });
    world.isolate();
    const calls = () => world.nodes.map(({ store }) => store.methods);
    const ids = await world.committed();
    const before = calls();
    expect(ids).toHaveLength(Number(isWilling));
    for (const ms of [0, 3 * TTL_MS]) {
      await world.clock.advance(ms);
      for (const node of world.nodes) await node.restart();
      for (const deliver of [...world.sent]) deliver();
      expect([await world.committed(), calls()]).toEqual([ids, before]);
    }
    await world.clock.advance(3 * TTL_MS);
    const id = world.a.store.calls[0]?.id as string;
    expect(await world.rowsOf(id)).toEqual([]);
  });

  test('a node that missed the erasure erases later, and the nodes then fall silent', async () => {
    const world = await World.start(protocol);
    const { id } = await world.c.run({ key: 'k' });
    await world.committed();
    const restore = await world.b.backUp();
    await world.clock.advance(2 * TTL_MS);
    await restore();
    await world.clock.advance(3 * TTL_MS);
    expect(await world.rowsOf(id)).toEqual([]);
    world.sent.length = 0;
    await world.clock.advance(2 * TTL_MS);
    expect(world.sent).toEqual([]);
  });

  test('a commit is kept for a participant that is away for longer than keyTtlMs', async () => {
    const { world, id } = await commitWithoutB(protocol);
    await world.b.kill();
    for (const node of [world.a, world.c]) await node.restart({ keyTtlMs: 5_000 });
    await world.clock.advance(90_000);
    world.isolate();
    await world.b.start();
    expect(await world.committed()).toEqual([id]);
  });

  test('a key is kept while a commit keeps failing', async () => {
    const world = await World.start(protocol);
    for (const node of world.nodes) await node.restart({ keyTtlMs: 5_000 });
    world.b.store.before.commit = fails;
    const { id } = await world.c.run({ key: 'k' });
    await world.clock.advance(90_000);
    expect(await world.a.run({ key: 'k' })).toMatchObject({ id, decision: 'commit' });
    world.b.store.before = {};
    await world.b.restart();
    expect(await world.committed()).toEqual([id]);
  });
});

test('two-phase commit erases a finished transaction although a participant has lost its disk', async () => {
  const world = await World.start('two-phase');
  const { id } = await world.c.run();
  expect(await world.committed()).toEqual([id]);
  world.b.replaceDisk();
  await world.b.restart();
  await world.clock.advance(2 * TTL_MS);
  expect(await world.rowsOf(id)).toEqual([]);
});

test('two-phase commit finishes and erases a resolved transaction if the lost node returns', async () => {
  const { world, id } = await commitWithoutB('two-phase');
  await world.settle(world.c.tx.resolve(id, 'commit'));
  expect(world.c.tx.inDoubt()).toEqual([]);
  world.isolate(world.a);
  expect(await world.committed()).toEqual([id]);
  world.isolate();
  await world.clock.advance(2 * TTL_MS);
  expect(await world.rowsOf(id)).toEqual([]);
});
