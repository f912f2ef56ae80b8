/** @module-tag slow */

import { generateKeySync, getRandomValues, randomBytes, randomFillSync, randomInt, randomUUID } from 'node:crypto';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../src/index.ts';
import { ReplicatedTestCluster } from './cluster.ts';

const NAMES = ['a', 'b', 'c'] as const;

const refusal = (source: string) => ({
  code: 'REPLICATED_COMMAND_FAILED',
  definite: true,
  message: expect.stringContaining(source),
});

/** Each command is added to a list. For "impure", `apply` calls `source` first. */
const notes = (source: () => unknown): StateMachine<readonly unknown[], string, null> => ({
  initial: [],
  apply(all, note) {
    if (note === 'impure') source();
    return [[...all, note], null];
  },
});

it.each<[string, () => unknown]>([
  ['Date.now()', () => Date.now()],
  ['new Date()', () => new Date()],
  ['Date', () => Date()],
  ['Temporal.Now', () => Temporal.Now.plainDateISO()],
  ['performance.now()', () => performance.now()],
  ['process.hrtime()', () => process.hrtime()],
  ['process.hrtime.bigint()', () => process.hrtime.bigint()],
  ['process.uptime()', () => process.uptime()],
  ['Math.random()', () => Math.random()],
  ['crypto.randomUUID()', () => crypto.randomUUID()],
  ['crypto.randomUUID()', () => randomUUID()],
  ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.getRandomValues()', () => getRandomValues(new Uint8Array(1))],
  ['crypto.randomBytes()', () => randomBytes(1)],
  ['crypto.randomFillSync()', () => randomFillSync(new Uint8Array(1))],
  ['crypto.randomInt()', () => randomInt(6)],
  ['crypto.generateKeySync()', () => generateKeySync('aes', { length: 128 })],
  ['Date.now()', () => JSON.parse(`${Date.now()},`)],
])('a command fails if apply calls %s, and the node starts after a crash', async (name, source) => {
  const globals = () => [Date, Date.now, Temporal.Now, Math.random, performance.now, crypto.randomUUID, process.hrtime];
  const before = globals();
  const cluster = await ReplicatedTestCluster.start({ stateMachine: notes(source) }, ['a']);
  await expect(cluster.settle(cluster.node('a').execute('impure'))).rejects.toMatchObject(refusal(name));
  await cluster.settle(cluster.node('a').execute('pure'));
  expect(globals().filter((each, at) => each !== before[at])).toEqual([]);
  await cluster.kill('a');
  await cluster.start('a');
  expect(await cluster.settle(cluster.node('a').read((all) => all))).toEqual(['pure']);
});

it('apply may compute with dates, and a read and a schema may use the clock', async () => {
  const stateMachine: StateMachine<Date, number, number> = {
    initial: new Date(0),
    command: v.pipe(
      v.number(),
      v.check((time) => time < Date.now()),
    ),
    isRead: (time) => time === 0,
    apply: (last, time) =>
      time === 0
        ? [last, Date.now()]
        : [new Date(time), Temporal.Instant.fromEpochMilliseconds(time).epochMilliseconds],
  };
  const cluster = await ReplicatedTestCluster.start({ stateMachine });
  const node = cluster.node(cluster.follower);
  expect(await cluster.settle(node.execute(5))).toBe(5);
  expect(await cluster.settle(node.execute(0))).toBeGreaterThan(5);
  expect(await cluster.settle(node.read((last) => last))).toEqual(new Date(5));
});

describe.each([
  ['small', ''],
  ['large', 'x'.repeat(2_200_000)],
])('a %s state that apply changes in place', (_, padding) => {
  it('keeps nothing of a refused command', async () => {
    const stateMachine: StateMachine<string[], string, null> = {
      initial: [padding],
      snapshots: { save: (all) => all, restore: (all) => [...all] as string[], part: v.string() },
      apply(all, note) {
        if (all.includes('impure')) throw new Error('a refused command has left a trace');
        all.push(note);
        if (note === 'impure') Math.random();
        return [all, null];
      },
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine });
    const node = cluster.node(cluster.follower);
    const outcomes = await cluster.settle(Promise.allSettled(['x', 'impure', 'y'].map((note) => node.execute(note))));
    expect(outcomes).toMatchObject([{ value: null }, { reason: refusal('Math.random()') }, { value: null }]);
    for (const each of cluster.nodes.values())
      expect(await cluster.settle(each.read((all) => all.slice(1)))).toEqual(['x', 'y']);
  });
});

it.each<[string, readonly unknown[]]>([
  ['has a hash for each command', []],
  ['ends without a hash', [new Date(0), ...Array(60_000).keys()]],
])('the stored commands of an apply that reads the clock keep their outcome, if the log %s', async (_, padding) => {
  const code = (source: () => unknown) => ({ ...notes(source), initial: padding });
  const cluster = await ReplicatedTestCluster.start({ stateMachine: code(() => {}) });
  for (const note of ['pure', 'impure']) await cluster.settle(cluster.node('a').execute(note));
  for (const name of NAMES) await cluster.kill(name);
  for (const name of NAMES) await cluster.start(name, { stateMachine: code(() => Date.now()) });
  await expect(cluster.settle(cluster.node('a').execute('impure'))).rejects.toMatchObject(refusal('Date.now()'));
  for (const node of cluster.nodes.values())
    expect(await cluster.settle(node.read((all) => all.slice(padding.length)))).toEqual(['pure', 'impure']);
});
