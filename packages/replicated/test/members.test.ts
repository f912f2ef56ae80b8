/** @module-tag slow */

import { internalsOf, storageFullError } from '@synod/runtime/internal/hosting';
import { describe, expect, it, vi } from 'vitest';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

const stateMachine = {
  initial: [] as string[],
  apply: (all: string[], one: string): [string[], null] => [[...all, one], null],
};
const FOUNDERS = { voters: ['a', 'b', 'c'], learners: [] };
const REFUSED = { code: 'REPLICATED_MEMBER_FOREIGN', definite: true };

async function start() {
  const cluster = await ReplicatedTestCluster.start({ stateMachine });
  const a = cluster.node('a');
  await cluster.settle(a.execute('ours'));
  const add = (name: Name) => a.changeMembers({ add: [name] }).catch((error: unknown) => error);
  const stateOf = (name: Name) => cluster.settle(cluster.node(name).read((all) => all));
  return { cluster, a, add, stateOf };
}

describe('changeMembers', () => {
  it.each(['runs', 'has just restarted', 'starts after the call'])(
    'refuses a node with a cluster of its own that %s, and both clusters keep their data',
    async (when) => {
      const { cluster, a, add, stateOf } = await start();
      await cluster.settle((await cluster.start('d', { peers: [] })).execute('theirs'));
      if (when !== 'runs') await cluster.kill('d');
      if (when === 'has just restarted') await cluster.start('d', { peers: [] });
      const added = add('d');
      if (when === 'starts after the call') {
        await cluster.settle(new Promise<void>((resolve) => cluster.clock.setTimer(resolve, 3_000)));
        await cluster.start('d', { peers: [] });
      }
      expect(await cluster.settle(added)).toMatchObject(REFUSED);
      expect(a.status().members).toEqual(FOUNDERS);
      expect([await stateOf('a'), await stateOf('d')]).toEqual([['ours'], ['theirs']]);
    },
  );

  it('refuses a node that has joined another cluster', async () => {
    const { cluster, add } = await start();
    const d = await cluster.start('d', { peers: [] });
    await cluster.start('e', { join: true });
    await cluster.settle(d.changeMembers({ add: ['e'] }));
    expect(await cluster.settle(add('e'))).toMatchObject(REFUSED);
  });

  it('adds a node only once it answers', async () => {
    const { cluster, a, add, stateOf } = await start();
    expect(await cluster.settle(add('d'))).toMatchObject({ code: 'REPLICATED_TIMEOUT', definite: true });
    expect(a.status().members).toEqual(FOUNDERS);
    const added = add('d');
    await cluster.start('d', { join: true });
    expect(await cluster.settle(added)).toBeUndefined();
    expect(await stateOf('d')).toEqual(['ours']);
  });

  it('adds a node without join that names the members as its peers', async () => {
    const { cluster, add, stateOf } = await start();
    await cluster.start('d');
    expect(await cluster.settle(add('d'))).toBeUndefined();
    expect(await stateOf('d')).toEqual(['ours']);
  });

  it.each(['running', 'stopped'])('adds a former leader with its disk, which was removed while %s', async (state) => {
    const { cluster, stateOf } = await start();
    const former = cluster.leader as Name;
    const stays = cluster.node(cluster.follower);
    if (state === 'stopped') await cluster.kill(former);
    await cluster.settle(stays.changeMembers({ remove: [former] }));
    await cluster.settle(stays.execute('later'));
    if (state === 'stopped') await cluster.start(former);
    await cluster.settle(stays.changeMembers({ add: [former] }));
    expect(await stateOf(former)).toEqual(['ours', 'later']);
  });

  it('removes a running member only if a majority of the resulting voters answers', async () => {
    const { cluster } = await start();
    const leader = cluster.node(cluster.leader as Name);
    const dead = cluster.follower;
    const remove = FOUNDERS.voters.filter((name) => name !== leader.node && name !== dead);
    await cluster.kill(dead);
    const error = await cluster.settle(leader.changeMembers({ remove }).catch((error: unknown) => error));
    expect(error).toMatchObject({ code: 'REPLICATED_TIMEOUT', definite: true, details: { nodes: [dead] } });
    await cluster.settle(leader.execute('later'));
    expect(leader.status().members).toEqual(FOUNDERS);
    await cluster.start('d', { join: true });
    await cluster.settle(leader.changeMembers({ add: ['d'], remove }));
    expect(leader.status().members.voters).toEqual([leader.node, dead, 'd'].sort());
  });

  it('refuses the last of concurrent removals that would together leave no majority', async () => {
    const { cluster } = await start();
    const leader = cluster.node(cluster.leader as Name);
    const dead = cluster.follower;
    await cluster.start('d', { join: true });
    await cluster.settle(leader.changeMembers({ add: ['d'] }));
    await cluster.kill(dead);
    const running = leader.status().members.voters.filter((name) => name !== leader.node && name !== dead);
    const calls = running.map((name) => leader.changeMembers({ remove: [name] }).catch((error: unknown) => error));
    expect(await cluster.settle(Promise.all(calls))).toMatchObject([undefined, { definite: true }]);
    await cluster.settle(leader.execute('later'));
  });

  it('removes a member as soon as another one has caught up on an empty disk', async () => {
    const { cluster } = await start();
    const leader = cluster.node(cluster.leader as Name);
    const empty = cluster.follower;
    await cluster.wipe(empty);
    await cluster.start(empty, { join: true });
    const remove = FOUNDERS.voters.filter((name) => name !== leader.node && name !== empty);
    await cluster.settle(leader.changeMembers({ remove }));
    expect(leader.status().members.voters).not.toContain(remove[0]);
  });

  it('does not count a voter that answers but cannot write', async () => {
    const { cluster } = await start();
    const leader = cluster.node(cluster.leader as Name);
    const failing = cluster.follower;
    await cluster.clock.advance(1_000);
    vi.spyOn(internalsOf(cluster.system(failing)).host.storage, 'write').mockRejectedValue(storageFullError('here'));
    const remove = FOUNDERS.voters.filter((name) => name !== leader.node && name !== failing);
    await expect(cluster.settle(leader.changeMembers({ remove }))).rejects.toMatchObject({
      details: { nodes: [failing] },
    });
    await cluster.settle(leader.execute('later'));
  });

  it('warns about the removal of a node that is no member', async () => {
    const { cluster, a } = await start();
    await cluster.settle(a.changeMembers({ remove: ['cc'] }));
    expect(cluster.log.at(-1)).toContain('a REPLICATED_MEMBERS_INVALID: There is no member cc to remove');
  });

  it('takes a timeout as a text, and refuses one that is no number', async () => {
    const { cluster, a } = await start();
    const add = (timeoutMs: unknown) => cluster.settle(a.changeMembers({ add: ['d'] }, { timeoutMs } as never));
    await expect(add('500')).rejects.toMatchObject({ code: 'REPLICATED_TIMEOUT' });
    await expect(add('soon')).rejects.toMatchObject({ code: 'OPTION_INVALID' });
  });

  it('refuses a malformed change', async () => {
    const { cluster, a } = await start();
    for (const change of [{ add: 'e' }, { remove: 'c' }, { add: [undefined] }, { add: null }, undefined]) {
      const error = await cluster.settle(a.changeMembers(change as never).catch((error: unknown) => error));
      expect(error).toMatchObject({ code: 'REPLICATED_MEMBERS_INVALID' });
    }
    for (const change of [{ delete: ['a'] }, ['e'], 'e'])
      await expect(a.changeMembers(change as never)).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  });
});
