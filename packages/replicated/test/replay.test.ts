/** @module-tag slow */

import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../src/index.ts';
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

const NAMES = ['a', 'b', 'c'] as const;
const REFUSAL = { code: 'REPLICATED_REPLAY_DIFFERS', message: expect.stringMatching(/shutdown.*synod recover/) };

/** Starts nodes that have sold for 990 cents. */
async function start(stateMachine: Code, names: readonly Name[] = ['a']) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine }, names);
  for (let count = 0; count < 10; count++) await cluster.settle(cluster.node('a').execute(100));
  const total = (name: Name = 'a') => cluster.settle(cluster.node(name).read(({ total }) => total));
  async function expectRefusal(code: Code, name: Name = 'a') {
    await cluster.kill(name);
    await expect(cluster.start(name, { stateMachine: code })).rejects.toMatchObject(REFUSAL);
    await cluster.kill(name);
  }
  return { cluster, total, expectRefusal };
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

it('a state that is too large to hash with each command is hashed within seconds', async () => {
  const large = { total: 0, other: [...Array(6_000).keys()] };
  const { cluster, total, expectRefusal } = await start(till(1, large));
  await cluster.clock.advance(6_000);
  await expectRefusal(till(2, large));
  await cluster.start('a');
  expect(await total()).toBe(990);
});

it('a follower refuses other code too, and a new member gets the state that the former code has left', async () => {
  const { cluster, total, expectRefusal } = await start(till(1), NAMES);
  for (const name of NAMES) await total(name);
  const { follower } = cluster;
  await expectRefusal(till(2), follower);
  await cluster.start(follower);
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
