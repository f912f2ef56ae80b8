/** @module-tag slow */

import { expect, test } from 'vitest';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { VirtualNodes } from './virtual-nodes.ts';

async function replace(nodes: VirtualNodes, former: string, next: string): Promise<void> {
  await nodes.start(next, 'ab', { join: true });
  await nodes.settle(nodes.store('a').changeMembers({ add: [next], remove: [former] }));
  await nodes.clock.advance(500);
  await nodes.kill(former);
}

test.each(['at once', 'first after a restart', 'first after an upgrade from 0.3.0'])(
  'a new name that is opened %s gets the current members',
  async (when) => {
    const nodes = new VirtualNodes();
    await nodes.start('abc', 'abc');
    await replace(nodes, 'c', 'd');
    await replace(nodes, 'b', 'e');
    if (when.includes('upgrade'))
      for (const node of 'ade')
        await nodes
          .node(node)
          .storage.table?.('entities.members')
          .write([['order', undefined]]);
    if (when !== 'at once') {
      await nodes.kill('ade');
      await nodes.boot('a', 'abc');
      await nodes.boot('de', 'ab', { join: true });
    }
    await nodes.open('dea', 'invoice');
    await nodes.create('d', 'x', 'invoice');
    expect(nodes.voters('a', 'invoice')).toBe('ade');
  },
);

test('a node that missed a change does not found a new name with the former members', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  await nodes.kill('b');
  await nodes.clock.advance(2_000);
  await replace(nodes, 'c', 'd');
  await nodes.boot('bc', 'abc');
  for (const node of 'bcad') await nodes.open(node, 'invoice');
  await nodes.create('b', 'x', 'invoice');
  expect(nodes.voters('b', 'invoice')).toBe('abd');
});

test('a store with other peers on the same system keeps its own members', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  const store = replicatedStore({ peers: ['b'] });
  await nodes.settle(store.open({ system: nodes.node('a').system, name: 'cart', shards: 1 }));
  expect(store.status().cart?.members.voters).toEqual(['a', 'b']);
});

test('changeMembers refuses to skip a name that only other members have open', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  await nodes.open('abc', 'invoice');
  await nodes.create('b', 'x', 'invoice');
  await nodes.wipe('a');
  await nodes.start('a', 'abc');
  await nodes.clock.advance(3_000);
  const change = nodes.settle(nodes.store('a').changeMembers({ remove: ['c'] }));
  await expect(change).rejects.toMatchObject({ message: expect.stringContaining('"invoice" are open on') });
});

test('changeMembers refuses a node of another store, and a removal that leaves no running majority', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  await nodes.start('d', 'd');
  await nodes.kill('c');
  const change = (members: object) => nodes.settle(nodes.store('a').changeMembers(members));
  await expect(change({ add: ['d'] })).rejects.toMatchObject({ code: 'REPLICATED_MEMBER_FOREIGN' });
  await expect(change({ remove: ['b'] })).rejects.toMatchObject({ code: 'REPLICATED_TIMEOUT', definite: true });
  await nodes.create('a', 'x');
});
