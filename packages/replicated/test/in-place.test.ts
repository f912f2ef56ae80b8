/** @module-tag slow */

import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../src/index.ts';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

const NAMES = ['a', 'b', 'c'] as const;

class Tally {
  #count: number;
  constructor(count: number) {
    this.#count = count;
  }
  add(step: number): number {
    this.#count += step;
    return this.#count;
  }
}

/** Each command adds a number in place, and is answered with the sum. Adding 0 is a read. */
function counter<S>(initial: S, add: (state: S, step: number) => number, codec?: object) {
  const apply = (state: S, step: number) => {
    const sum = add(state, step);
    if (sum < 0) throw new Error('overdrawn');
    return [state, sum] as const;
  };
  const snapshots = codec && { snapshots: { part: v.unknown(), ...codec } };
  return { initial, apply, isRead: (step: number) => step === 0, ...snapshots } as unknown as StateMachine<
    unknown,
    number,
    number
  >;
}

const inObject = (padding: string) =>
  counter({ sum: 0, padding }, (state, step) => Object.assign(state, { sum: state.sum + step }).sum, {
    save: (state: object) => [state],
    restore: ([state]: object[]) => state,
  });

const inClass = () =>
  counter(new Tally(0), (tally, step) => tally.add(step), {
    save: (tally: Tally) => [tally.add(0)],
    restore: ([count]: [number]) => new Tally(count),
  });

async function start(stateMachine: StateMachine<unknown, number, number>) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine, raft: { snapshotBytes: 2_000, maxEntries: 16 } });
  const add = (step: number) => cluster.node(cluster.leader as Name).execute(step);
  const sums = () => cluster.settle(Promise.all(NAMES.map((name) => cluster.node(name).execute(0))));
  return { cluster, add, sums };
}

describe.each([
  ['an object that is its own snapshot', () => inObject('')],
  ['a large object', () => inObject('x'.repeat(2_200_000))],
  ['an instance of a class', inClass],
  ['a Date', () => counter(new Date(0), (date, step) => date.setTime(date.getTime() + step))],
])('a change in place of %s', (_, create) => {
  it('counts once under load, during comparisons, and after a restart', async () => {
    const { cluster, add, sums } = await start(create());
    cluster.delayMs = 5;
    await cluster.settle(Promise.all(Array.from({ length: 108 }, () => add(1))));
    let count = 108;
    while (!cluster.node('a').status().comparison) expect(await cluster.settle(add(1))).toBe(++count);
    // A large state is compared only once the commands have ended.
    await cluster.until(() => cluster.node('a').status().comparison?.groups[0]?.length === 3);
    expect(cluster.log.filter((line) => line.includes('REPLICAS_DIFFER'))).toEqual([]);
    expect(await sums()).toEqual([count, count, count]);
    for (const name of NAMES) await cluster.kill(name);
    for (const name of NAMES) await cluster.start(name);
    expect(await sums()).toEqual([count, count, count]);
  });

  it('leaves no trace of a command that never commits', async () => {
    const { cluster, add, sums } = await start(create());
    await cluster.settle(add(1));
    const deposed = cluster.leader;
    const other = cluster.follower;
    cluster.isCut = (from, to) => from === deposed || to === deposed;
    await expect(cluster.settle(add(100))).rejects.toMatchObject({ code: 'REPLICATED_TIMEOUT' });
    await cluster.settle(cluster.node(other).execute(1));
    cluster.isCut = () => false;
    expect(await sums()).toEqual([2, 2, 2]);
  });
});

it('a change in place before a throw has no effect, also on the next commands', async () => {
  const { cluster, add, sums } = await start(inClass());
  const outcomes = await cluster.settle(Promise.all([5, -9, -5].map((step) => add(step).catch(({ code }) => code))));
  expect(outcomes).toEqual([5, 'REPLICATED_COMMAND_FAILED', 0]);
  expect(await sums()).toEqual([0, 0, 0]);
});

it('a state with isImmutable has no spare, so each replica calls apply once', async () => {
  let calls = 0;
  const { cluster, add } = await start({
    initial: 0,
    apply: (sum, step) => [(sum as number) + step, Math.sign(++calls)],
    snapshots: { save: (sum) => [sum], restore: ([sum]) => sum, part: v.unknown() },
    isImmutable: true,
  });
  await cluster.settle(add(1));
  expect(await cluster.until(() => cluster.node('a').status().comparison)).toMatchObject({ groups: [NAMES] });
  expect(calls).toBe(3);
});

it('a state may have a Map that a library has frozen', async () => {
  const { cluster, add } = await start({ initial: 0, apply: (_, step) => [Object.freeze(new Map()), step] });
  expect(await cluster.settle(add(1))).toBe(1);
});

it('a restore that uses its objects again is logged, and makes no spare', async () => {
  const shared = new Tally(0);
  const codec = { save: () => [], restore: () => ({ shared }) };
  const stateMachine = counter({ shared }, (state, step) => state.shared.add(step), codec);
  const cluster = await ReplicatedTestCluster.start({ stateMachine }, ['a']);
  for (const sum of [1, 2, 3]) expect(await cluster.settle(cluster.node('a').execute(1))).toBe(sum);
  expect(cluster.log).toContainEqual(expect.stringContaining('REPLICATED_STATE_SHARED'));
});

it.each([
  ['save', { save: (steps: number[]) => [(steps[0] as number).toFixed()], restore: () => [] }],
  ['restore', { save: (steps: number[]) => steps, restore: (parts: number[]) => [parts.reduce((a, b) => a + b)] }],
])('a %s that throws for the initial state is logged, and a change in place counts once', async (_, codec) => {
  const stateMachine = counter([] as number[], (steps, step) => steps.push(step), codec);
  const cluster = await ReplicatedTestCluster.start({ stateMachine }, ['a']);
  for (const count of [1, 2, 3]) expect(await cluster.settle(cluster.node('a').execute(1))).toBe(count);
  expect(cluster.log).toContainEqual(
    expect.stringMatching(/REPLICATED_STATE_SHARED.*initial state: (Cannot read|Reduce)/),
  );
});

it("the schema of a snapshot's parts removes no field", async () => {
  const machine = inObject('');
  const { cluster, add, sums } = await start({
    ...machine,
    snapshots: { ...machine.snapshots, part: v.object({}) } as never,
  });
  await cluster.settle(add(1));
  await cluster.settle(cluster.node(cluster.follower).rebuild());
  expect(await sums()).toEqual([1, 1, 1]);
});
