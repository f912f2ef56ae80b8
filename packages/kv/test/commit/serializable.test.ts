/** @module-tag exhaustive */

import { judgeLinearizable, type Operation } from '@synod/checker/history';
import { isSynodError } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { expect, it } from 'vitest';
import { readKvBackup } from '../../src/backup/read.ts';
import type { KvNode } from '../../src/index.ts';
import type { KvOptions } from '../../src/node.ts';

const SHARDS = 3;
const FAULTS = 4;

type Values = Readonly<Record<string, string | null>>;

/** An atomic operation: it reads `reads`, and applies `writes` if the values match `expected`. */
interface Input {
  readonly by: 'single' | 'transaction' | 'list' | 'backup';
  readonly reads: readonly string[];
  readonly expected: Values;
  readonly writes: Values;
}

/** The whole store as one object: a history that is linearizable for it is strictly serializable. */
const store = {
  initial: {} as Values,
  apply(state: Values, { reads, expected, writes }: Input) {
    const holds = Object.entries(expected).every(([key, value]) => (state[key] ?? null) === value);
    return [holds ? { ...state, ...writes } : state, reads.map((key) => state[key] ?? null)] as const;
  },
};

async function execute(node: KvNode, { by, reads, expected, writes }: Input, options: KvOptions) {
  const puts = Object.entries(writes).map(([key, value]) => ({ type: 'put', key, value: value as string }) as const);
  if (by === 'transaction') {
    const gets = reads.map((key) => ({ type: 'get', key }) as const);
    const compare = Object.entries(expected).map(([key, value]) =>
      value === null ? { key, exists: false } : { key, value },
    );
    const { results } = await node.transact({ compare, success: [...gets, ...puts], failure: gets }, options);
    return results.flatMap((result) => (result.type === 'get' ? (result.entry?.value ?? null) : []));
  }
  if (by === 'list') {
    const { entries } = await node.list({}, options);
    return reads.map((key) => entries.find((entry) => entry.key === key)?.value ?? null);
  }
  if (by === 'backup') {
    const { state } = await readKvBackup(node.backup());
    return reads.map((key) => state.get(key)?.value ?? null);
  }
  for (const { key, value } of puts) await node.put(key, value, options);
  return Promise.all(reads.map(async (key) => (await node.get(key, options))?.value ?? null));
}

/** Clients that repeat a request on other nodes, in a session, until they know its outcome. */
class Load {
  readonly history: Operation[] = [];
  isOver = false;
  readonly #world: ShardedTestCluster;
  /** Only transactions write the first two keys, so a list of them must be a consistent snapshot. */
  readonly #keys: readonly string[];
  readonly #seen: Record<string, string | null> = {};

  constructor(world: ShardedTestCluster) {
    this.#world = world;
    this.#keys = [...world.keysOf(0), ...world.keysOf(2), ...world.keysOf(1), world.keysOf(2, 2)[1] as string];
  }

  async run(client: string): Promise<void> {
    const { clock } = this.#world;
    const clientId = await this.#retry((node) => node.openSession({ timeoutMs: 500 }));
    for (let operation = 1; !this.isOver; operation++) {
      const input = this.#draw(`${client}-${operation}`);
      const options = {
        timeoutMs: 700,
        session: { clientId: clientId as number, sequenceNum: operation, answeredBelow: operation },
      };
      const invokedAt = clock.now();
      const output = await this.#retry((node) => execute(node, input, options));
      for (const [at, key] of input.reads.entries()) this.#seen[key] = output?.[at] ?? null;
      const outcome = output ? ({ outcome: 'returned', output } as const) : ({ outcome: 'failed' } as const);
      this.history.push({ client, operation, input, invokedAt, returnedAt: clock.now(), ...outcome });
      await this.#pause();
    }
  }

  #draw(value: string): Input {
    const world = this.#world;
    const keys = this.#keys;
    const chance = world.random();
    const nothing = { reads: [], expected: {}, writes: {} };
    if (chance < 0.2) return { ...nothing, by: 'single', reads: [world.pick(keys)] };
    if (chance < 0.35) return { ...nothing, by: 'single', writes: { [world.pick(keys.slice(2))]: value } };
    if (chance < 0.5) return { ...nothing, by: chance < 0.45 ? 'list' : 'backup', reads: keys.slice(0, 2) };
    if (chance < 0.6) return { ...nothing, by: 'transaction', reads: keys };
    const [first, second] = keys as [string, string];
    const compared = world.pick(keys);
    const other = world.pick(keys.slice(2));
    const expected = chance < 0.8 ? { [compared]: this.#seen[compared] ?? null } : {};
    return {
      by: 'transaction',
      reads: [compared],
      expected,
      writes: { [first]: value, [second]: value, [other]: value },
    };
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#world.clock.setTimer(resolve, 1 + 60 * this.#world.random()));
  }

  /** Undefined if the request was aborted. */
  async #retry<T>(request: (node: KvNode) => Promise<T>): Promise<T | undefined> {
    for (;;) {
      try {
        return await request(this.#world.node(this.#world.pick(this.#world.names)));
      } catch (error) {
        if (isSynodError(error, 'KV_BUSY')) return undefined;
        if (!isSynodError(error) || !/NO_LEADER|TIMEOUT|STOPPED|UNREACHABLE/.test(error.code)) throw error;
        await this.#pause();
      }
    }
  }
}

/** Begins a move, and then kills nodes or cuts them off for a while. */
async function disturb(world: ShardedTestCluster): Promise<void> {
  const node = world.node(world.pick(world.names));
  const { shard, nodes, target } = world.pick(node.routes().shards);
  const held = target ?? nodes;
  const to = world.pick(world.founders.filter((name) => !held.includes(name)));
  node.moveShard(shard, { from: world.pick(held), to }).catch(() => {});
  await world.clock.advance(world.random() * 1_000);
  const victims = [...new Set([world.pick(world.names), world.pick(world.names)])];
  const kills = world.random() < 0.6;
  if (kills) for (const name of victims) await world.kill(name);
  else world.isolated = victims;
  await world.clock.advance(world.random() * 2_000);
  world.isolated = [];
  if (kills) for (const name of victims) await world.start(name);
  await world.clock.advance(1_000);
}

it.each(few([1, 2, 3, 4]))(
  'transactions, single keys, lists and backups are strictly serializable through crashes, partitions and moves, seed %i',
  async (seed) => {
    const world = await ShardedTestCluster.create({ seed, nodes: 4, shards: SHARDS });
    world.delayMs = () => 1 + 4 * world.random();
    world.loses = () => world.random() < 0.002;
    const load = new Load(world);
    const clients = Promise.all(['a', 'b', 'c', 'd'].map((client) => load.run(client)));
    for (let fault = 0; fault < FAULTS; fault++) await disturb(world);
    load.isOver = true;
    await world.settle(clients);
    const shards = () => world.names.flatMap((name) => world.node(name).status().shards ?? []);
    await world.until(() =>
      shards().every(({ transactions }) => !transactions?.undecided && !transactions?.lockedKeys),
    );
    expect(load.history.filter(({ outcome }) => outcome === 'returned').length).toBeGreaterThan(30);
    expect(judgeLinearizable(store, load.history)).toMatchObject({ verdict: 'yes' });
  },
);
