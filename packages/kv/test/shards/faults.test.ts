/** @module-tag exhaustive */

import { judgeLinearizable, type Operation } from '@synod/checker/history';
import { isSynodError } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { expect, it } from 'vitest';
import { numbersBelow } from '../../src/shards/placement.ts';

const SHARDS = 3;
const FAULTS = 14;
const KEYS = numbersBelow(6).map((at) => `k${at}`);

interface Input {
  readonly key: string;
  /** Undefined for a get. */
  readonly value?: string;
}

const register = {
  initial: null as string | null,
  apply: (state: string | null, { value }: Input) =>
    value === undefined ? ([state, state] as const) : ([value, null] as const),
  key: ({ key }: Input) => key,
};

/** Clients that read and write on any node, and repeat a write on others until it is answered. */
class Load {
  readonly history: Operation[] = [];
  isOver = false;
  readonly #world: ShardedTestCluster;

  constructor(world: ShardedTestCluster) {
    this.#world = world;
  }

  async run(client: string): Promise<void> {
    const world = this.#world;
    const clientId = await this.#insist((name) => world.node(name).openSession({ timeoutMs: 500 }));
    for (let operation = 1; !this.isOver; operation++) {
      const key = world.pick(KEYS);
      const value = world.random() < 0.5 ? `${client}-${operation}` : undefined;
      const options = { timeoutMs: 500, session: { clientId, sequenceNum: operation, answeredBelow: operation } };
      const invokedAt = world.clock.now();
      const output = await this.#insist(async (name) => {
        if (value === undefined) return (await world.node(name).get(key, options))?.value ?? null;
        await world.node(name).put(key, value, options);
        return null;
      });
      const input = value === undefined ? { key } : { key, value };
      this.history.push({
        client,
        operation,
        input,
        output,
        invokedAt,
        returnedAt: world.clock.now(),
        outcome: 'returned',
      });
      await this.#pause();
    }
  }

  /**
   * Runs a client without a session, whose writes the node batches. A failed write is recorded with an unknown
   * outcome.
   */
  async runOnce(client: string): Promise<void> {
    const world = this.#world;
    for (let operation = 1; !this.isOver; operation++) {
      const input = { key: world.pick(KEYS), value: `${client}-${operation}` };
      const asked = { client, operation, input, invokedAt: world.clock.now() };
      try {
        await world.node(world.pick(world.names)).put(input.key, input.value, { timeoutMs: 1_000 });
        this.history.push({ ...asked, output: null, returnedAt: world.clock.now(), outcome: 'returned' });
      } catch (error) {
        if (!isSynodError(error)) throw error;
        this.history.push(
          error.definite
            ? { ...asked, returnedAt: world.clock.now(), outcome: 'failed' }
            : { ...asked, outcome: 'unknown' },
        );
      }
      await this.#pause();
    }
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#world.clock.setTimer(resolve, 20));
  }

  async #insist<T>(request: (name: string) => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await request(this.#world.pick(this.#world.names));
      } catch (error) {
        if (!isSynodError(error) || !['KV_NO_LEADER', 'KV_TIMEOUT', 'SYSTEM_STOPPED'].includes(error.code)) throw error;
        await this.#pause();
      }
    }
  }
}

/** Begins a move, and then kills a node or cuts some off for a while. */
async function disturb(world: ShardedTestCluster, moves: Promise<unknown>[]): Promise<void> {
  const node = world.node(world.pick(world.names));
  const { shard, nodes, target } = world.pick(node.routes().shards);
  const held = target ?? nodes;
  const move = { from: world.pick(held), to: world.pick(world.founders.filter((name) => !held.includes(name))) };
  moves.push(node.moveShard(shard, move).catch(() => {}));
  await world.clock.advance(world.random() * 600);
  const victims = [...new Set([world.pick(world.names), world.pick(world.names)])];
  const kills = world.random() < 0.5;
  if (kills) for (const name of victims) await world.kill(name);
  else world.isolated = victims;
  await world.clock.advance(world.random() * 700);
  if (kills) for (const name of victims) await world.start(name);
  world.isolated = [];
}

it.each(few(numbersBelow(12), 4).map((at) => at + 1))(
  'seed %i: shards that move during crashes, partitions and lost messages stay linearizable',
  async (seed) => {
    const replicas = seed % 4 === 0 ? 1 : 3;
    const world = await ShardedTestCluster.create({
      nodes: 5,
      shards: SHARDS,
      replicas,
      seed,
      raft: { snapshotBytes: 2_000 },
    });
    world.loses = () => world.random() < 0.02;
    world.delayMs = () => 1 + world.random() ** 4 * 30;
    const load = new Load(world);
    const clients = Promise.all([load.run('a'), load.run('b'), load.run('c'), load.runOnce('d'), load.runOnce('e')]);
    const moves: Promise<unknown>[] = [];
    for (let fault = 0; fault < FAULTS; fault++) await disturb(world, moves);
    world.loses = () => false;
    // A call that is still being retried would begin its move after the calm.
    await world.settle(Promise.all(moves));
    await world.calm();
    await world.clock.advance(1_000);
    load.isOver = true;
    await world.settle(clients);

    expect(judgeLinearizable(register, load.history)).toMatchObject({ verdict: 'yes' });
    expect(load.history.length).toBeGreaterThan(100);
    const { epoch, shards } = world.node('n1').routes();
    expect(epoch, 'each move begins and ends an epoch').toBeGreaterThan(FAULTS / 2);
    for (const { shard, nodes } of shards) {
      const replicaOn = (name: string) => world.node(name).status().shards?.[shard]?.replica;
      await world.until(() => world.names.filter(replicaOn).join() === nodes.join());
      await world.until(() => nodes.every((name) => replicaOn(name)?.members.voters.join() === nodes.join()));
      expect(nodes).toHaveLength(replicas);
    }
  },
);
