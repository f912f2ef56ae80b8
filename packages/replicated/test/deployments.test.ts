/** @module-tag slow */

import { internalsOf } from '@synod/runtime/internal/hosting';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { StateMachine } from '../src/index.ts';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

type Words = StateMachine<string[], string, null>;

const NAMES = ['a', 'b', 'c'] as const;
const OUTDATED = 'REPLICATED_CODE_OUTDATED';

const newCode: Words = { initial: [], apply: (all, one) => [[...all, one], null] };
const oldCode: Words = {
  initial: [],
  apply(all, one) {
    if (one === 'new') throw new Error('unknown command');
    return [[...all, one], null];
  },
};
const version2: Words = { ...newCode, version: 2, since: (one) => (one === 'new' ? 2 : 1) };

async function start(raft = {}) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine: oldCode, raft });
  const outcome = (request: Promise<unknown>) => cluster.settle(request.catch(({ code }) => code));
  const execute = (name: Name, one: string) => outcome(cluster.node(name).execute(one));
  const read = (name: Name) => outcome(cluster.node(name).read((all) => all));
  async function deploy(stateMachine: Words, ...names: readonly Name[]) {
    for (const name of names) {
      await cluster.kill(name);
      await cluster.start(name, { stateMachine });
    }
  }
  await execute('a', 'first');
  return { cluster, execute, read, deploy };
}

describe('without versions', () => {
  it('a command that throws on an old leader has no effect on any replica, also after the deployment', async () => {
    const { cluster, execute, read, deploy } = await start();
    const name = cluster.follower;
    await deploy(newCode, name);
    expect(await execute(name, 'new')).toBe('REPLICATED_COMMAND_FAILED');
    expect(await read(name)).toEqual(['first']);
    await deploy(newCode, ...NAMES);
    for (const each of NAMES) expect(await read(each)).toEqual(['first']);
  });

  it('an old replica stops before a command of a new leader, still counts for the majority, and goes on with the new code', async () => {
    const { cluster, execute, read, deploy } = await start();
    const old = cluster.leader as Name;
    const other = cluster.follower;
    await cluster.kill(old);
    await deploy(newCode, ...cluster.nodes.keys());
    expect(await execute(other, 'new')).toBeNull();
    await cluster.start(old);
    await cluster.kill(other);
    const [remaining] = [...cluster.nodes.keys()].filter((name) => name !== old) as [Name];
    expect(await execute(remaining, 'last')).toBeNull();
    expect([await read(old), await execute(old, 'refused')]).toEqual([OUTDATED, OUTDATED]);
    expect(cluster.log).toContainEqual(expect.stringMatching(/REPLICATED_CODE_OUTDATED: .*unknown command/));
    await deploy(newCode, old);
    expect(await read(old)).toEqual(['first', 'new', 'last']);
  });

  it('no replica answers from a state that lacks a command, after all are rolled back', async () => {
    const { cluster, execute, read, deploy } = await start();
    await deploy(newCode, ...NAMES);
    await execute('a', 'new');
    await deploy(oldCode, ...NAMES);
    await cluster.clock.advance(3_000);
    for (const name of NAMES) expect(await read(name)).toBe(OUTDATED);
    await deploy(newCode, ...NAMES);
    expect(await read('b')).toEqual(['first', 'new']);
  });

  it('a command that only the schema of old code refuses is refused by an old leader, and stops an old follower', async () => {
    const { cluster, execute, read, deploy } = await start();
    await deploy({ ...newCode, command: v.picklist(['first', 'old']) }, ...NAMES);
    await execute('a', 'old');
    const old = cluster.leader as Name;
    const other = cluster.follower;
    await deploy(newCode, other);
    expect(await execute(other, 'new')).toBe('REPLICATED_COMMAND_INVALID');
    await cluster.kill(old);
    await deploy(newCode, ...cluster.nodes.keys());
    await execute(other, 'new');
    await cluster.start(old, { stateMachine: { ...newCode, command: v.picklist(['first', 'old']) } });
    expect(await read(old)).toBe(OUTDATED);
  });

  it('the last replica that can apply the log is not removed', async () => {
    const { cluster, execute, deploy } = await start();
    await deploy(newCode, ...NAMES);
    await execute('a', 'new');
    await deploy(oldCode, 'b', 'c');
    await execute('a', 'old');
    await cluster.clock.advance(1_000);
    const removal = cluster.node('a').changeMembers({ remove: ['a'] });
    await expect(cluster.settle(removal)).rejects.toMatchObject({ code: 'REPLICATED_TIMEOUT', definite: true });
  });

  it('the members are not replaced by a node that cannot apply the log', async () => {
    const { cluster, execute, deploy } = await start();
    await deploy(newCode, ...NAMES);
    await execute('a', 'new');
    await cluster.start('d', { join: true });
    const change = cluster.node('a').changeMembers({ add: ['d'], remove: NAMES });
    await expect(cluster.settle(change)).rejects.toMatchObject({
      message: expect.stringContaining('none was removed'),
    });
    expect(await execute('a', 'old')).toBeNull();
  });

  it('a command that threw under an earlier release stays without effect when apply learns it', async () => {
    const { cluster, execute, read, deploy } = await start();
    await execute('a', 'new');
    await cluster.clock.advance(1_000);
    for (const name of NAMES) {
      const { storage } = cluster.system(name);
      // Closing the replica would replace its log with a snapshot.
      await cluster.settle(Promise.resolve(internalsOf(cluster.system(name)).cells.get('replicated')?.stop()));
      const { log } = (await storage.recover('replicated')) as { log: Iterable<{ error?: unknown; hash?: unknown }> };
      const items = [...log].map(({ error: _, hash: __, ...entry }) => entry);
      await storage.write('replicated', [{ field: 'log', kind: 'sequence', keep: 0, items }]);
    }
    await deploy(oldCode, 'a', 'b');
    await deploy(version2, 'c');
    await cluster.clock.advance(3_000);
    expect(await read('c')).toBe(OUTDATED);
    await deploy(oldCode, ...NAMES);
    for (const name of NAMES) await read(name);
    await deploy(newCode, ...NAMES);
    for (const name of NAMES) expect(await read(name)).toEqual(['first']);
  });

  it('all replicas get the same command, even if apply changes its bytes or it has a negative zero', async () => {
    type Command = { bytes: Uint8Array; zero: number };
    const stateMachine: StateMachine<string, Command, null> = {
      initial: '',
      apply: (_, { bytes, zero }) => [`${bytes.reverse()} ${1 / zero}`, null],
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine });
    await cluster.settle(cluster.node(cluster.leader as Name).execute({ bytes: Uint8Array.of(1, 2), zero: -0 }));
    for (const name of NAMES) expect(await cluster.settle(cluster.node(name).read(String))).toBe('2,1 Infinity');
  });

  it('the leader calls apply once for a command', async () => {
    const calls: string[] = [];
    const stateMachine: Words = { initial: [], apply: (all, one) => [all, calls.push(one) ? null : null] };
    const cluster = await ReplicatedTestCluster.start({ stateMachine }, ['a']);
    await cluster.settle(Promise.all(['x', 'y', 'z'].map((one) => cluster.node('a').execute(one))));
    expect(calls).toEqual(['x', 'y', 'z']);
  });
});

describe('with versions', () => {
  it('a new command waits for the last voter, or fails with a definite error, while old commands go on', async () => {
    const { cluster, execute, read, deploy } = await start();
    await deploy(version2, 'a', 'b');
    await expect(cluster.settle(cluster.node('a').execute('new'))).rejects.toMatchObject({
      ...{ code: 'REPLICATED_VERSION_PENDING', definite: true, details: { version: 2, nodes: ['c'] } },
    });
    expect(await execute('a', 'old')).toBeNull();
    const waiting = cluster.node('a').execute('new');
    await cluster.clock.advance(1_000);
    await deploy(version2, 'c');
    await cluster.settle(waiting);
    expect(await read('c')).toEqual(['first', 'old', 'new']);
  });

  it('a new command that enters through an old node fails on a new leader', async () => {
    const { cluster, execute, read, deploy } = await start();
    const old = cluster.leader as Name;
    await cluster.kill(old);
    await deploy(version2, ...cluster.nodes.keys());
    await cluster.until(() => cluster.leader);
    await cluster.start(old);
    expect(await execute(old, 'new')).toBe('REPLICATED_COMMAND_FAILED');
    for (const name of NAMES) expect(await read(name)).toEqual(['first']);
  });

  it('a new replica stops at a new command that an old leader has accepted', async () => {
    const { cluster, execute, read, deploy } = await start();
    await deploy({ initial: [], apply: (all, one) => [one === 'new' ? all : [...all, one], null] }, ...NAMES);
    await cluster.until(() => cluster.leader);
    const old = cluster.leader as Name;
    const other = cluster.follower;
    await deploy(version2, other);
    expect(await execute(old, 'new')).toBeNull();
    expect(await read(other)).toBe(OUTDATED);
    expect(cluster.node(other).status().problem?.message).toContain('since returns 2, but version 1 has accepted');
  });

  it('a new read needs no other node, and does not prevent a rollback', async () => {
    const { execute, read, deploy } = await start();
    await deploy(
      { ...version2, isRead: (one) => one === 'new', apply: (all, one) => [one === 'new' ? all : [...all, one], null] },
      'a',
    );
    expect(await execute('a', 'new')).toBeNull();
    await deploy(oldCode, 'a');
    expect(await read('a')).toEqual(['first']);
  });

  it('a rollback works until a new command was used', async () => {
    const { cluster, execute, read, deploy } = await start();
    await deploy(version2, ...NAMES);
    await execute('a', 'old');
    await deploy(oldCode, ...NAMES);
    expect(await read('a')).toEqual(['first', 'old']);

    await deploy(version2, ...NAMES);
    expect(await execute('a', 'new')).toBeNull();
    await deploy(oldCode, ...NAMES);
    await cluster.clock.advance(3_000);
    for (const name of NAMES) {
      expect(await read(name)).toBe(OUTDATED);
      expect(cluster.node(name).status().problem?.message).toContain('needs version 2');
    }
  });

  it('older code refuses a state of a newer version, even in a snapshot and after a change of members', async () => {
    const { cluster, execute, read, deploy } = await start({ snapshotBytes: 1 });
    await deploy(version2, ...NAMES);
    for (const one of ['new', 'x', 'y']) await execute('a', one);
    await cluster.start('d', { join: true });
    const add = () => cluster.settle(cluster.node('a').changeMembers({ add: ['d'] }));
    await expect(add()).rejects.toMatchObject({ code: OUTDATED, definite: true });
    await cluster.kill('d');
    await cluster.start('d', { join: true, stateMachine: version2 });
    await add();
    await deploy(oldCode, 'c', 'd');
    expect([await read('c'), await read('d')]).toEqual([OUTDATED, OUTDATED]);
    expect(cluster.node('c').status().problem?.message).toContain('needs version 2');
  });

  it('without since, every command needs the version', async () => {
    const { execute, deploy } = await start();
    await deploy({ ...newCode, version: 2 }, 'a');
    expect(await execute('a', 'old')).toBe('REPLICATED_VERSION_PENDING');
  });

  it('a version that is no whole number, or that since exceeds, is refused', async () => {
    const { execute, deploy } = await start();
    await deploy({ ...newCode, since: () => 2 }, 'a');
    expect(await execute('a', 'old')).toBe('REPLICATED_COMMAND_INVALID');
    await expect(deploy({ ...newCode, version: 1.5 }, 'a')).rejects.toThrow('a whole number from 1');
  });
});

it.each([
  ['without', newCode],
  ['with', version2],
])('an outdated replica with the longest log passes it on, %s versions', async (_, code) => {
  const { cluster, execute, read, deploy } = await start();
  await deploy(code, ...NAMES);
  await execute('a', 'new');
  await deploy(oldCode, 'b');
  await cluster.kill('c');
  await execute('a', 'last');
  await cluster.kill('a');
  await cluster.start('c', { stateMachine: code });
  await cluster.clock.advance(3_000);
  expect([await read('b'), await read('c')]).toEqual([OUTDATED, ['first', 'new', 'last']]);
});
