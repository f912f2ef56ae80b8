/** @module-tag slow */

import { recoverGroups } from '@synod/replicated';
import { describe, expect, test } from 'vitest';
import { recoverStore } from '../../src/stores/replicated/index.ts';
import { checkHiddenEntities } from '../../src/stores/sorted/node-data.ts';
import { numberedIds } from './support.ts';
import { VirtualNodes } from './virtual-nodes.ts';

const IDS = numberedIds(80);

/** A store with rows in its tables and in its log. Without `founders`, it is the local store of a. */
async function filledStore(founders?: string): Promise<VirtualNodes> {
  const nodes = new VirtualNodes();
  await nodes.start(founders ?? 'a', founders);
  await nodes.settle(Promise.all(IDS.map((id) => nodes.entities('a').get(id).create())));
  await nodes.create('a', 'last');
  return nodes;
}

async function recoverOnA(nodes: VirtualNodes, others: string): Promise<void> {
  await nodes.kill('a');
  await nodes.boot('a');
  await nodes.settle(recoverStore({ system: nodes.node('a').system, name: 'order', peers: [...others] }));
  await nodes.kill('a');
}

/** Follows the manual, and expects that the other nodes then have all entities. */
async function expectRecovery(nodes: VirtualNodes, all: string, recover = recoverOnA): Promise<void> {
  await nodes.wipe(all.slice(1));
  await recover(nodes, all.slice(1));
  await nodes.start('a', all);
  await nodes.start(all.slice(1), all);
  await nodes.until(() => nodes.voters('a') === all);
  await nodes.kill('a');
  await nodes.clock.advance(5_000);
  const snapshots = await nodes.settle(
    Promise.all([...IDS, 'last'].map((id) => nodes.entities('b').get(id).getSnapshot())),
  );
  expect(snapshots).not.toContain(undefined);
  await nodes.create('c', 'new');
}

describe.each([
  ['abc', 'a', 'bc'],
  ['abcde', 'ab', 'cde'],
])('of the nodes %s, only %s keep their disks', (all, survivors, empty) => {
  const options = { tags: all.length > 3 ? ['exhaustive'] : [] };
  test.each(['running', 'down', 'cut off'])('and are %s while the others start', options, async (condition) => {
    const nodes = await filledStore(all);
    await nodes.wipe(empty);
    if (condition === 'down') await nodes.kill(survivors);
    if (condition === 'cut off') nodes.isCut = (from, to) => empty.includes(from) !== empty.includes(to);
    await nodes.start(empty, all);
    await nodes.clock.advance(3_000);
    // Only a running survivor can have given them a log.
    if (condition !== 'running')
      for (const node of empty) expect(nodes.store(node).status().order?.lastLogIndex).toBe(0);
    nodes.isCut = () => false;
    if (condition === 'down') await nodes.start(survivors, all);
    await nodes.clock.advance(8_000);
    for (const node of 'ac') {
      expect(await nodes.read(node, 'last')).toContain('book/restore.md');
      expect(nodes.log).toContain(`${node} ENTITY_STORE_MISMATCH`);
    }
    await expectRecovery(nodes, all);
  });
});

test('recoverGroups recovers the store without its name', async () => {
  await expectRecovery(await filledStore('abc'), 'abc', async (nodes, others) => {
    await nodes.kill('a');
    await nodes.clock.advance(60_000);
    await nodes.boot('a');
    const { system } = nodes.node('a');
    await nodes.settle(recoverGroups({ system, peers: [...others], tokensAbove: 'clock', confirm: () => true }));
    await nodes.kill('a');
  });
});

test('empty nodes with join found nothing while the survivor is down', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('bc', 'abc', { join: true });
  expect(await nodes.read('b', 'last')).not.toBe('absent');
});

test('nodes of a new store start one after the other, and a single empty disk catches up', async () => {
  const nodes = new VirtualNodes();
  for (const node of 'abc') await nodes.start(node, 'abc');
  await nodes.create('a', 'x');
  for (const node of 'cab') {
    await nodes.wipe(node);
    await nodes.start(node, 'abc');
    await nodes.clock.advance(3_000);
    expect([await nodes.read(node, 'x'), nodes.voters(node)]).toEqual(['active', 'abc']);
  }
  expect(nodes.log).not.toContain('ENTITY_STORE_MISMATCH');
});

test('one former member that returns with its disk does not stop a recovered store, but a majority does', async () => {
  const nodes = await filledStore('abc');
  await nodes.kill('bc');
  await recoverOnA(nodes, '');
  await nodes.start('a', 'abc');
  await nodes.create('a', 'new');
  await nodes.start('b', 'abc');
  await nodes.clock.advance(3_000);
  expect([await nodes.read('a', 'new'), nodes.voters('a')]).toEqual(['active', 'a']);
  expect(nodes.log).toContain('b and a hold different stores');
  await nodes.start('c', 'abc');
  await nodes.clock.advance(3_000);
  expect(await nodes.read('a', 'new')).toContain('Keep one group');
});

test('recoverStore refuses open entities, and a node without any', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('a');
  const recover = (name: string) => recoverStore({ system: nodes.node('a').system, name, peers: [] });
  await expect(recover('order')).rejects.toMatchObject({ code: 'NAME_TAKEN' });
  await expect(recover('invoice')).rejects.toMatchObject({ code: 'ENTITY_STORE_MISMATCH' });
});

describe('a change of the store', () => {
  test.each(['abc', 'bca'])(
    'with peers added, the nodes %s fail until the local entities are replicated',
    async (order) => {
      const nodes = await filledStore();
      await nodes.kill('a');
      for (const node of order) await nodes.start(node, 'abc');
      await nodes.clock.advance(5_000);
      for (const node of order) expect(await nodes.read(node, 'last')).toContain('in the local store of a');
      await nodes.kill('a');
      await nodes.start('a');
      expect(await nodes.read('a', 'last')).toBe('active');
      await expectRecovery(nodes, 'abc');
      await expect(nodes.start('a')).rejects.toMatchObject({ code: 'ENTITY_STORE_MISMATCH' });
    },
  );

  test('a local store with entities refuses an empty list of peers and a new database', async () => {
    const nodes = await filledStore();
    await nodes.kill('a');
    await expect(nodes.start('a', 'a')).rejects.toMatchObject({ code: 'ENTITY_STORE_MISMATCH' });
    const { system } = nodes.node('a');
    await expect(checkHiddenEntities(system, 'order', async () => true)).rejects.toThrow('export and import');
    await checkHiddenEntities(system, 'order', async () => false);
    expect(nodes.log).toContain('ENTITY_STORE_UNUSED');
  });

  test('peers may be added to a local store without entities, but not removed again', async () => {
    const nodes = new VirtualNodes();
    await nodes.start('a');
    await nodes.kill('a');
    await nodes.start('a', 'a');
    await nodes.create('a', 'x');
    await nodes.kill('a');
    await expect(nodes.start('a')).rejects.toMatchObject({ code: 'ENTITY_STORE_MISMATCH' });
  });

  test('a disk on which 0.3.0 left both stores opens either way, with a warning', async () => {
    const nodes = await filledStore('a');
    await nodes
      .node('a')
      .storage.table?.('order')
      .write([['#shards', Buffer.from('16')]]);
    await nodes.kill('a');
    await nodes.start('a');
    await nodes.create('a', 'local');
    await nodes.kill('a');
    await nodes.start('a', 'a');
    expect(await nodes.read('a', 'last')).toBe('active');
    expect(nodes.log).toMatch(/holds a replicated store.*holds a local store/s);
  });
});

test('stores that were recovered on each node stop, and one goes on when the others are empty', async () => {
  const nodes = await filledStore('abc');
  await nodes.kill('abc');
  for (const node of 'abc') {
    await nodes.boot(node);
    const peers = [...'abc'.replace(node, '')];
    await nodes.settle(recoverStore({ system: nodes.node(node).system, name: 'order', peers }));
    await nodes.kill(node);
  }
  await nodes.start('abc', 'abc');
  await nodes.clock.advance(3_000);
  for (const node of 'abc') {
    expect(nodes.store(node).status().order?.problem?.message).toContain('Keep one group');
    await expect(nodes.create(node, 'refused')).rejects.toThrow('Keep one group');
  }
  await nodes.wipe('bc');
  await nodes.start('bc', 'abc', { join: true });
  await nodes.until(() => nodes.voters('a') === 'abc');
  await nodes.clock.advance(5_000);
  expect([await nodes.read('b', 'last'), await nodes.read('a', 'refused')]).toEqual(['active', 'absent']);
});

test('a new kind starts while one of three nodes is dead', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  await nodes.create('a', 'x');
  await nodes.kill('c');
  await nodes.open('ab', 'invoice');
  await nodes.create('b', 'y', 'invoice');
  await nodes.start('c', 'abc');
  await nodes.open('c', 'invoice');
  expect(await nodes.settle(nodes.entities('c', 'invoice').get('y').getSnapshot())).toBeDefined();
});

test('the first kind waits for all nodes, and names the missing one', async () => {
  const nodes = new VirtualNodes();
  await nodes.start('ab', 'abc');
  await expect(nodes.create('a', 'x')).rejects.toThrow('Start c,');
  expect(await nodes.read('b', 'x')).toContain('Start c,');
  const hurried = nodes.entities('a').get('x').getOrCreate(undefined, { timeoutMs: 100 });
  await expect(nodes.settle(hurried)).rejects.toThrow('Start c,');
  expect(nodes.store('a').status().order?.problem?.message).toContain('Start c,');
});
