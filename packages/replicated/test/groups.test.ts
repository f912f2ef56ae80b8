/** @module-tag slow */

import { internalsOf } from '@synod/runtime/internal/hosting';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it } from 'vitest';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

const stateMachine = {
  initial: [] as string[],
  apply: (all: string[], one: string): [string[], null] => [[...all, one], null],
};
const MISMATCH = 'REPLICATED_GROUP_MISMATCH';

async function start(founders?: readonly Name[]) {
  const cluster = await ReplicatedTestCluster.start({ stateMachine }, founders);
  await cluster.settle(cluster.node('a').execute('ours'));
  const outcome = (request: Promise<unknown>) => cluster.settle(request.catch(({ code }) => code));
  const read = (name: Name) => outcome(cluster.node(name).read((all) => all));
  return { cluster, read, outcome };
}

describe('a single node whose peers are edited to three nodes, without join', () => {
  it('keeps serving, while the others found nothing and say how to add them', async () => {
    const { cluster, read } = await start(['a']);
    await cluster.kill('a');
    for (const name of ['a', 'b', 'c'] as const) await cluster.start(name);
    await cluster.clock.advance(11_000);
    expect([await read('a'), await read('b')]).toEqual([['ours'], MISMATCH]);
    expect(cluster.log).toContainEqual(
      expect.stringMatching(/^c REPLICATED_GROUP_MISMATCH: .*add c with changeMembers/),
    );
    await cluster.settle(cluster.node('a').changeMembers({ add: ['b', 'c'] }));
    expect([await read('b'), cluster.node('b').status().problem]).toEqual([['ours'], undefined]);
  });

  it('keeps its data, and the others found nothing while it is down, and say whom they wait for', async () => {
    const { cluster, read, outcome } = await start(['a']);
    await cluster.kill('a');
    for (const name of ['b', 'c'] as const) await cluster.start(name);
    await cluster.clock.advance(60_000);
    expect(await outcome(cluster.node('b').execute('theirs'))).toBe('REPLICATED_NO_LEADER');
    expect(cluster.log).toContainEqual(expect.stringMatching(/^b REPLICATED_NO_LEADER: .*founders.* Start a,/));
    await cluster.start('a');
    await cluster.clock.advance(2_000);
    expect([await read('a'), await read('b'), await read('c')]).toEqual([['ours'], MISMATCH, MISMATCH]);
  });
});

it('a new group is founded as soon as its last founder has answered', async () => {
  const { cluster, read } = await start();
  for (const name of ['a', 'b', 'c'] as const) await cluster.wipe(name);
  for (const name of ['a', 'b'] as const) await cluster.start(name);
  expect(await read('a')).toBe('REPLICATED_NO_LEADER');
  await cluster.start('c');
  expect(await read('a')).toEqual([]);
});

it('a member that has founded its own group on an empty disk stops no other member, and both groups keep their data', async () => {
  const { cluster, read } = await start();
  await cluster.wipe('c');
  cluster.isCut = (from, to) => [from, to].includes('c');
  await cluster.settle((await cluster.start('c', { peers: [] })).execute('theirs'));
  cluster.isCut = () => false;
  await cluster.clock.advance(3_000);
  await cluster.settle(cluster.node('a').execute('later'));
  expect([await read('b'), await read('c')]).toEqual([['ours', 'later'], MISMATCH]);
  expect(await firstValueFrom(cluster.node('c').state$)).toEqual(['theirs']);
  // The other group's node answers, but it has no vote here.
  await expect(cluster.settle(cluster.node('a').changeMembers({ remove: ['b'] }))).rejects.toMatchObject({
    definite: true,
    details: { nodes: ['c'] },
  });
});

it('a majority with empty disks founds nothing beside the remaining member, which names the lost disks', async () => {
  const { cluster, read } = await start();
  for (const name of ['b', 'c'] as const) await cluster.wipe(name);
  await cluster.clock.advance(1_000);
  for (const name of ['b', 'c'] as const) await cluster.start(name);
  await cluster.clock.advance(11_000);
  expect([await read('a'), await read('b')]).toEqual([MISMATCH, MISMATCH]);
  expect(cluster.node('a').status().problem?.message).toContain('former disks of b, c');
});

it('a node whose peers are edited to leave out the majority says that the option changes no members', async () => {
  const { cluster } = await start();
  for (const name of ['a', 'b', 'c'] as const) await cluster.kill(name);
  await cluster.start('a', { peers: [] });
  await cluster.clock.advance(11_000);
  expect(cluster.log).toContainEqual(
    expect.stringContaining('Its members are a, b, c, whatever the option peers says'),
  );
});

it('a broken assertion halts a replica with its data, also across a restart', async () => {
  const { cluster, read } = await start();
  const name = cluster.follower;
  const leader = cluster.leader as Name;
  await read(name);
  const { term, lastLogIndex } = cluster.node(name).status();
  const entries = [{ kind: 'noop', term: term + 1 }];
  const conflict = { type: 'AppendEntries', term: term + 1, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 };
  const { cells } = internalsOf(cluster.system(name));
  cells
    .get('replicated')
    ?.post({ kind: 'message', id: 0, from: `replicated@${leader}`, to: `replicated@${name}`, message: conflict });
  await cluster.clock.advance(20_000);
  expect(cluster.node(name).status()).toMatchObject({
    role: 'halted',
    lastLogIndex,
    problem: { code: 'ACTOR_HALTED' },
  });
  expect([await read(name), await read(leader)]).toEqual(['ACTOR_HALTED', ['ours']]);
  await cluster.kill(name);
  await expect(cluster.start(name)).rejects.toMatchObject({ code: 'ACTOR_HALTED' });
});

it('the only founder of a group that has grown stops serving its new, empty group when the other members return', async () => {
  const { cluster, read } = await start(['a']);
  for (const name of ['b', 'c'] as const) await cluster.start(name, { join: true });
  await cluster.settle(cluster.node('a').changeMembers({ add: ['b', 'c'] }));
  for (const name of ['b', 'c'] as const) await cluster.kill(name);
  await cluster.wipe('a');
  await cluster.settle((await cluster.start('a', { peers: [] })).execute('theirs'));
  for (const name of ['b', 'c'] as const) await cluster.start(name, { join: true });
  await cluster.clock.advance(3_000);
  expect([await read('a'), await read('b')]).toEqual([MISMATCH, ['ours']]);
});

it('a node with join says that it waits to be added, also if join is a text', async () => {
  const { cluster } = await start(['a']);
  await cluster.start('d', { join: 'true' as never });
  await cluster.clock.advance(11_000);
  expect(cluster.log.join()).toMatch(/d OPTION_INVALID: The option join.*d REPLICATED_NO_LEADER: d waits to join/);
  await expect(cluster.node('a').changeMembers({ add: ['d'], remvoe: ['a'] } as never)).rejects.toThrow(
    /"remvoe".*"remove"/,
  );
});

it('all nodes serve again once their rival, which is no member, has an empty disk', async () => {
  const { cluster, read } = await start();
  await cluster.start('d', { join: true });
  await cluster.settle(cluster.node('a').changeMembers({ add: ['d'] }));
  const founders = ['a', 'b', 'c'] as const;
  await cluster.kill('d');
  for (const name of founders) await cluster.wipe(name);
  for (const name of founders) await cluster.start(name);
  await cluster.settle(cluster.node('a').execute('theirs'));
  await cluster.start('d', { join: true });
  await cluster.clock.advance(2_000);
  for (const name of founders) expect(await read(name)).toBe(MISMATCH);
  await cluster.wipe('d');
  // Only one founder reaches the empty node at first, and becomes the leader.
  cluster.isCut = (from, to) => [from, to].includes('d') && ![from, to].includes('a');
  await cluster.start('d', { join: true });
  await cluster.clock.advance(3_000);
  cluster.isCut = () => false;
  await cluster.clock.advance(2_000);
  for (const name of founders) expect(await read(name)).toEqual(['theirs']);
});

it.each([1, 2, 5])(
  'a replica keeps its history beside a majority that has put %i commands on older copies of its disks',
  async (count) => {
    const { cluster, read } = await start();
    await cluster.clock.advance(1_000);
    const restores = [await cluster.backUp('b'), await cluster.backUp('c')];
    for (const name of ['a', 'b', 'c'] as const) await cluster.kill(name);
    for (const name of ['a', 'b', 'c'] as const) await cluster.start(name);
    for (const word of ['second', 'third']) await cluster.settle(cluster.node('a').execute(word));
    await read('a');
    cluster.isCut = (from, to) => [from, to].includes('a');
    for (const restore of restores) await restore();
    for (const name of ['b', 'c'] as const) await cluster.start(name);
    for (let done = 0; done < count; done++) await cluster.settle(cluster.node('b').execute('theirs'));
    expect(cluster.node('b').status().term).toBe(cluster.node('a').status().term);
    cluster.isCut = () => false;
    for (let done = 0; done < 9; done++) await cluster.settle(cluster.node('b').execute('later'));
    await cluster.clock.advance(3_000);
    expect(await read('a')).toMatch(/^REPLICATED_/);
    expect(await firstValueFrom(cluster.node('a').state$)).toEqual(['ours', 'second', 'third']);
    expect(cluster.log).toContainEqual(expect.stringMatching(/REPLICATED_GROUP_MISMATCH: .*older cop/));
  },
);

it('members on copies of different ages say why they have no leader, and the remedy works', async () => {
  const { cluster, read } = await start();
  const names = ['a', 'b', 'c'] as const;
  const restores = [];
  for (const name of names) {
    restores.push(await cluster.backUp(name));
    await cluster.kill(name);
    await cluster.start(name);
    await cluster.clock.advance(2_000);
  }
  const startAll = async (raft = {}) => {
    for (const name of names) await cluster.kill(name);
    for (const name of names) await cluster.start(name, { raft });
    await cluster.clock.advance(5_000);
  };
  for (const restore of restores) await restore();
  await startAll();
  expect(cluster.node('c').status().problem?.message).toContain('book/restore.md');
  for (const restore of restores) await restore();
  await startAll({ identities: false });
  expect(await read('a')).toEqual(['ours']);
  for (const name of ['a', 'b'] as const) {
    await cluster.wipe(name);
    await cluster.start(name, { join: true });
    await cluster.clock.advance(3_000);
  }
  await startAll();
  for (const name of names) expect(await read(name)).toEqual(['ours']);
});

it('a copy from before all disks were replaced does not ask for the former disks', async () => {
  const { cluster } = await start();
  const restore = await cluster.backUp('c');
  for (const name of ['a', 'b', 'c'] as const) {
    await cluster.wipe(name);
    await cluster.start(name, { join: true });
    await cluster.clock.advance(3_000);
  }
  await restore();
  await cluster.start('c');
  await cluster.clock.advance(5_000);
  expect(cluster.node('c').status().problem?.message).toContain('hold different Raft groups');
});

it.each([true, false])('disks can be replaced as soon as each node is ready, with join: %s', async (join) => {
  const { cluster, read } = await start();
  cluster.delayMs = 20;
  for (const name of ['a', 'b', 'c'] as const) {
    await cluster.wipe(name);
    const node = await cluster.start(name, { join });
    await cluster.until(() => node.status().leader && !node.status().isCatchingUp);
  }
  expect(await read('a')).toEqual(['ours']);
});
