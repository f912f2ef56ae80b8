/** @module-tag slow */

import fc from 'fast-check';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { canonicalText } from '../src/compare/items.ts';
import type { StateMachine } from '../src/index.ts';
import { Digest, type HashedState } from '../src/replay/digest.ts';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

interface Till {
  total: number;
  readonly other?: unknown;
}

type Code = StateMachine<Till, number, null>;

const till = (fee: number, initial: Till = { total: 0 }): Code => ({
  initial,
  apply: (state, cents) => [{ ...state, total: state.total + cents - fee }, null],
});

/** A state with its own snapshots is not frozen, so `apply` may change it in place. */
const tillInPlace = (fee: number): Code => ({
  initial: { total: 0 },
  snapshots: { save: ({ total }) => [total], restore: ([total]) => ({ total: Number(total) }), part: v.number() },
  apply: (state, cents) => [Object.assign(state, { total: state.total + cents - fee }), null],
});

/** States that cost more to hash than a leader can afford with each command. */
const withDate = (fee: number): Code => till(fee, { total: 0, other: [new Date(0), ...Array(20_000).keys()] });
const manyZeros = Array<number>(60_000).fill(0);
const hugeInPlace = (fee: number): Code => ({
  ...tillInPlace(fee),
  initial: { total: 0, other: manyZeros },
  snapshots: {
    save: ({ total }) => [total],
    restore: ([total]) => ({ total: Number(total), other: [...manyZeros] }),
    part: v.number(),
  },
});

const NAMES = ['a', 'b', 'c'] as const;
const REFUSAL = { code: 'REPLICATED_REPLAY_DIFFERS', message: expect.stringMatching(/shutdown.*synod recover/) };
const WAITING = { ...REFUSAL, message: expect.stringMatching(/Start the other nodes.*former code.*synod recover/) };

/** Starts nodes that have sold for 990 cents. */
async function start(stateMachine: Code, names: readonly Name[] = ['a']) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine }, names);
  for (let count = 0; count < 10; count++) await cluster.settle(cluster.node('a').execute(100));
  const total = (name: Name = 'a') => cluster.settle(cluster.node(name).read(({ total }) => total));
  async function expectRefusal(code: Code) {
    await cluster.kill('a');
    await expect(cluster.start('a', { stateMachine: code })).rejects.toMatchObject(REFUSAL);
    await cluster.kill('a');
  }
  async function crash(code: Code, ...crashed: Name[]) {
    for (const name of crashed) await total(name);
    for (const name of crashed) await cluster.kill(name);
    for (const name of crashed) await cluster.start(name, { stateMachine: code, raft: { snapshotBytes: 1 } });
  }
  return { cluster, total, expectRefusal, crash };
}

describe.each<[string, Code, Code, number]>([
  ['another apply', till(1), till(2), 980],
  ['another apply with a new version', till(1), { ...till(2), version: 2 }, 980],
  ['another initial state', till(1), till(1, { total: 1_000 }), 1_990],
  ['another apply that works in place', tillInPlace(1), tillInPlace(2), 980],
])('code with %s', (_, before, after, replayed) => {
  it('does not start after a crash, but keeps the state after a clean shutdown of the former code', async () => {
    const { cluster, total, expectRefusal } = await start(before);
    await expectRefusal(after);
    await cluster.start('a');
    expect(await total()).toBe(990);
    await cluster.shutDown('a');
    await cluster.start('a', { stateMachine: after });
    expect(await total()).toBe(990);
  });

  it('gives the log its new result after a recovery', async () => {
    const { cluster, total, expectRefusal } = await start(before);
    await expectRefusal(after);
    await cluster.recover('a');
    await cluster.start('a', { stateMachine: after });
    expect(await total()).toBe(replayed);
  });

  it("takes the leader's state after a crash, and never shows its own", async () => {
    const { cluster, total, crash } = await start(before, NAMES);
    for (const name of NAMES) {
      await crash(after, name);
      const shown = new Set([after.initial.total]);
      cluster.node(name).state$.subscribe(({ total }) => shown.add(total));
      expect(await total(name)).toBe(990);
      expect([...shown]).toEqual([after.initial.total, 990]);
    }
    await crash(after, ...NAMES);
    for (const name of NAMES) expect(await total(name)).toBe(990);
  });

  it('refuses requests after a crash only until a majority serves', async () => {
    const { cluster, total, crash } = await start(before, NAMES);
    await total('b');
    await cluster.kill('a');
    await crash(after, 'b', 'c');
    await expect(total('b')).rejects.toMatchObject(WAITING);
    await expect(cluster.settle(cluster.node('c').execute(1))).rejects.toMatchObject({ ...WAITING, definite: true });
    expect(cluster.node('c').status().problem).toMatchObject(WAITING);
    await cluster.kill('b');
    await cluster.start('a');
    await cluster.until(() => cluster.leader);
    expect(await total('c')).toBe(990);
    expect(cluster.node('c').status().problem).toBeUndefined();
  });
});

it("a replica takes the leader's state if its replay throws because it differs", async () => {
  const { cluster, total, crash } = await start(till(1), NAMES);
  const apply: Code['apply'] = (state, cents, index) => {
    if (state.total === 2 * 98) throw new Error('no such total');
    return till(2).apply(state, cents, index);
  };
  const { follower } = cluster;
  await crash({ ...till(2), apply }, follower);
  expect(await total(follower)).toBe(990);
});

it.each([0, 5_000])('replicas whose replay differs store nothing of it, if they stop after %i ms', async (ms) => {
  const { cluster, total, crash } = await start(withDate(1), NAMES);
  await cluster.clock.advance(3_000);
  // The leader cannot afford a hash for the last of these.
  for (let count = 0; count < 20; count++) await cluster.settle(cluster.node('a').execute(100));
  await crash(withDate(2), ...NAMES);
  await cluster.clock.advance(ms);
  for (const name of NAMES) await cluster.shutDown(name);
  for (const name of NAMES) await cluster.start(name);
  for (const name of NAMES) expect(await total(name)).toBe(30 * 99);
});

it('code that changes only later commands starts after a crash', async () => {
  const { cluster, total } = await start(till(1));
  await cluster.kill('a');
  const apply: Code['apply'] = (state, cents, index) => till(cents > 100 ? 5 : 1).apply(state, cents, index);
  await cluster.start('a', { stateMachine: { ...till(1), apply } });
  expect(await total()).toBe(990);
});

it('closing a replica keeps its state too', async () => {
  const { cluster, total } = await start(till(1));
  await cluster.settle(cluster.node('a').close());
  await cluster.kill('a');
  await cluster.start('a', { stateMachine: till(2) });
  expect(await total()).toBe(990);
});

/** Charges a higher fee only for a sale of 7 cents. */
const dearSevens = (initial: Till): Code => ({
  initial,
  apply: (state, cents, index) => till(cents === 7 ? 2 : 1).apply(state, cents, index),
});

it.each([
  { what: 'a small state under load', values: 3_000, sales: 40 },
  { what: 'a large state', values: 6_000, sales: 0 },
])('the last command before a crash is tested with $what', async ({ values, sales }) => {
  const initial = { total: 0, other: [...Array(values).keys()] };
  const { cluster, total, expectRefusal } = await start(till(1, initial));
  await cluster.clock.advance(500);
  for (const cents of [...Array<number>(sales).fill(1), 7]) await cluster.settle(cluster.node('a').execute(cents));
  await expectRefusal(dearSevens(initial));
  await cluster.start('a');
  expect(await total()).toBe(996);
});

it('the hash of the changes of a state equals the hash of the whole state', () => {
  const value = fc.anything({ withMap: true, withSet: true, withSparseArray: true, key: fc.constantFrom('a', 'b') });
  let base: HashedState<unknown> | undefined;
  const texts = new Map<string, string>();
  const hashes = (state: unknown) => {
    base = { state, hash: new Digest(state, undefined, base).finish() };
    expect(base.hash).toBe(new Digest(state).finish());
    // Only equal states have equal hashes.
    expect(texts.get(base.hash) ?? canonicalText(state)).toBe(canonicalText(state));
    texts.set(base.hash, canonicalText(state));
  };
  fc.assert(
    fc.property(value, value, (one, other) => {
      const map = new Map([[one, other]]);
      const shapes = [
        ...[one, other, [one], [one, other], [other], [undefined], []],
        ...[{ one }, { one, other }, { one: undefined, other }, { constructor: one }, {}],
        ...[map, new Map(map).set(other, undefined), new Map([[other, one]]), new Set([one]), new Set([one, other])],
      ];
      for (const state of shapes) hashes(state);
    }),
  );
});

it('a hash ignores the order of keys and the type of a number, and is that of stored logs', () => {
  const hashOf = (state: unknown) => new Digest(state).finish();
  const values = [1.5, 'x', null, true, new Date(5), Uint8Array.of(1), new Set([2]), new Map([[[1], 2]])];
  const hash = hashOf({ small: 1, large: 2 ** 40, values });
  expect(hashOf({ values, none: undefined, large: 2n ** 40n, small: 1n })).toBe(hash);
  expect(hash).toBe('4c8b23bb1248f9b3');
});

it('a state with a class is hashed by its parts, in any order', () => {
  const hashOf = (...parts: object[]) => new Digest(new (class {})(), { save: () => parts }).finish();
  const hash = hashOf({ key: 'a', cents: 1 }, { key: 'b', cents: 2 });
  expect(hashOf({ key: 'b', cents: 2 }, { key: 'a', cents: 1 })).toBe(hash);
  expect(hashOf({ key: 'a', cents: 2 }, { key: 'b', cents: 1 })).not.toBe(hash);
});

it('a large state that cannot be frozen is hashed within seconds', async () => {
  const large = { total: 0, other: [new Date(0), ...Array(6_000).keys()] };
  const { cluster, total, expectRefusal } = await start(till(1, large));
  await cluster.clock.advance(6_000);
  await expectRefusal(till(2, large));
  await cluster.start('a');
  expect(await total()).toBe(990);
});

it('a new member gets the state that the former code has left', async () => {
  const { cluster, total } = await start(till(1), NAMES);
  for (const name of NAMES) {
    await total(name);
    await cluster.shutDown(name);
    await cluster.start(name, { stateMachine: till(2) });
  }
  await cluster.start('d', { stateMachine: till(2), join: true });
  await cluster.settle(cluster.node('a').changeMembers({ add: ['d'] }));
  await cluster.settle(cluster.node('d').execute(12));
  for (const name of cluster.nodes.keys()) expect(await total(name)).toBe(1_000);
});

it('a shutdown keeps the log if a snapshot would lose a part of the state', async () => {
  const forgetful = { save: () => [null], restore: () => ({ total: 0 }) } as unknown as NonNullable<Code['snapshots']>;
  const { cluster, total } = await start({ ...till(1), snapshots: forgetful });
  await cluster.shutDown('a');
  await cluster.start('a');
  expect(await total()).toBe(990);
});

describe.each<[string, Code, Code, number]>([
  ['apply', till(1), till(2), 98],
  ['initial state', till(1), till(1, { total: 1_000 }), 99],
  ['apply that works in place', tillInPlace(1), tillInPlace(2), 98],
])('a cluster that gets another %s', (_, before, after, sale) => {
  it('keeps its state if each node joins it with an empty disk', async () => {
    const { cluster, total } = await start(before, NAMES);
    for (const name of NAMES) {
      await cluster.wipe(name);
      await cluster.start(name, { stateMachine: after, join: true });
      expect(await total(name)).toBe(990);
      await cluster.clock.advance(2_000);
    }
    for (const name of NAMES) expect(await total(name)).toBe(990);
  });

  it('has one result for each command during a rolling deployment', async () => {
    const { cluster, total } = await start(before, NAMES);
    let expected = 990;
    for (const name of NAMES) {
      await cluster.shutDown(name);
      await cluster.start(name, { stateMachine: after });
      for (const node of cluster.nodes.values()) {
        await cluster.settle(node.execute(100));
        expected += (cluster.leader as Name) <= name ? sale : 99;
        for (const each of NAMES) expect(await total(each)).toBe(expected);
      }
    }
  });

  it.each([0, 7, 14, 21])('keeps each result if all nodes stop %i ms into a load', async (ms) => {
    const { cluster, total } = await start(before, NAMES);
    cluster.delayMs = 5;
    let acknowledged = 10;
    for (const node of cluster.nodes.values())
      void (async () => {
        for (; ; acknowledged++) await node.execute(100);
      })().catch(() => {});
    await cluster.clock.advance(100 + ms);
    await cluster.settle(Promise.all(NAMES.map((name) => cluster.system(name).shutdown())));
    for (const name of NAMES) await cluster.kill(name);
    for (const name of NAMES) await cluster.start(name, { stateMachine: after });
    const kept = await total();
    expect(kept % 99).toBe(0);
    expect(kept / 99).toBeGreaterThanOrEqual(acknowledged);
    await cluster.settle(cluster.node('b').execute(100));
    for (const name of NAMES) expect(await total(name)).toBe(kept + sale);
  });
});

describe.each<[string, (fee: number) => Code]>([
  ['a large state with a Date', withDate],
  ['a state that takes several steps to hash', hugeInPlace],
])('%s', (_, code) => {
  /** Sells on all nodes at once, and returns a function that ends this and gives the number of sales. */
  function sell(cluster: Awaited<ReturnType<typeof start>>['cluster'], names: readonly Name[]) {
    let sales = 0;
    let isOpen = true;
    cluster.delayMs = 2;
    const sellers = names.map(async (name) => {
      for (const node = cluster.node(name); isOpen; sales++) await node.execute(100);
    });
    const ended = Promise.allSettled(sellers);
    return async () => {
      isOpen = false;
      await cluster.settle(ended);
      return sales;
    };
  }

  it('is kept if each node joins with another apply and an empty disk', async () => {
    const { cluster, total } = await start(code(1), NAMES);
    for (const name of NAMES) {
      await cluster.clock.advance(3_000);
      await cluster.wipe(name);
      await cluster.start(name, { stateMachine: code(2), join: true });
      expect(await total(name)).toBe(990);
    }
  });

  it('is not read from a node that has joined with another apply under load', async () => {
    const { cluster, total } = await start(code(1), NAMES);
    const { follower } = cluster;
    await cluster.clock.advance(3_000);
    await cluster.wipe(follower);
    const end = sell(cluster, [cluster.leader as Name]);
    await cluster.clock.advance(700);
    await cluster.start(follower, { stateMachine: code(2), join: true });
    const reads = Array.from({ length: 20 }, async (_, at) => {
      await new Promise<void>((resolve) => cluster.clock.setTimer(resolve, 25 * at));
      return cluster.node(follower).read(({ total }) => total % 99);
    });
    await cluster.clock.advance(500);
    const sales = await end();
    expect(await cluster.settle(Promise.all(reads))).toEqual(Array(20).fill(0));
    expect(await total(follower)).toBe(990 + 99 * sales);
  });

  it('is hashed under load, which loses no command', async () => {
    const { cluster, total, crash } = await start(code(1), NAMES);
    const end = sell(cluster, NAMES);
    await cluster.clock.advance(code === withDate ? 500 : 3_000);
    const sales = await end();
    for (const name of NAMES) expect(await total(name)).toBe(990 + 99 * sales);
    await crash(code(2), ...NAMES);
    await expect(total()).rejects.toMatchObject(WAITING);
  });

  it('keeps the results of each leader during a rolling deployment', async () => {
    const { cluster, total } = await start(code(1), NAMES);
    let expected = 990;
    for (const name of [...NAMES, ...NAMES]) {
      await cluster.shutDown(name);
      await cluster.start(name, { stateMachine: code(2) });
      await total(name);
      const before = await total(cluster.leader as Name);
      expect(before).toBe(expected);
      for (let count = 0; count < 30; count++) await cluster.settle(cluster.node(name).execute(100));
      expected = await total(cluster.leader as Name);
      expect([99 * 30, 98 * 30]).toContain(expected - before);
    }
    await cluster.clock.advance(3_000);
    for (const name of NAMES) expect(await total(name)).toBe(expected);
  });

  it.each([0, 3])('is kept if all nodes stop %i ms into a load, and start with another apply', async (ms) => {
    const { cluster, total } = await start(code(1), NAMES);
    const end = sell(cluster, NAMES);
    await cluster.clock.advance(200 + ms);
    await cluster.settle(Promise.all(NAMES.map((name) => cluster.system(name).shutdown())));
    const sales = await end();
    for (const name of NAMES) await cluster.kill(name);
    for (const name of NAMES) await cluster.start(name, { stateMachine: code(2) });
    const kept = await total();
    expect(kept % 99).toBe(0);
    expect(kept / 99).toBeGreaterThanOrEqual(10 + sales);
    for (const name of NAMES) expect(await total(name)).toBe(kept);
  });
});

it('a state with a Date is hashed after apply has thrown', async () => {
  const picky = (fee: number): Code => ({
    initial: { total: 0, other: new Date(0) },
    apply(state, cents, index) {
      if (cents < 0) throw new Error('no refunds');
      return till(cents === 7 ? fee : 1).apply(state, cents, index);
    },
  });
  const { cluster, expectRefusal } = await start(picky(1));
  await expect(cluster.settle(cluster.node('a').execute(-1))).rejects.toThrow('no refunds');
  await cluster.settle(cluster.node('a').execute(7));
  await cluster.clock.advance(100);
  await expectRefusal(picky(2));
});

it('replicas that all differ from their log serve nothing and store nothing, until the former code leads', async () => {
  const { cluster, total } = await start(till(1), NAMES);
  const former = cluster.leader as Name;
  const others = NAMES.filter((name) => name !== former);
  // The leader opens its session, so that its next command enters the log at once.
  await cluster.settle(cluster.node(former).execute(1));
  for (const name of others) {
    await total(name);
    await cluster.shutDown(name);
    await cluster.start(name, { stateMachine: till(2), raft: { snapshotBytes: 1 } });
    await total(name);
  }
  cluster.isCut = (_, to) => to === former;
  void cluster.node(former).execute(100).catch(String);
  await cluster.clock.advance(20);
  await cluster.kill(former);
  cluster.isCut = () => false;
  await cluster.clock.advance(5_000);
  for (const name of others) await expect(total(name)).rejects.toMatchObject({ code: 'REPLICAS_DIFFER' });
  await cluster.start(former);
  await cluster.clock.advance(5_000);
  for (const name of NAMES) expect(await total(name)).toBe(1_089);
});
