/** @module-tag slow */

import { createMemoryStorage } from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import { type DeliveryRule, VirtualCluster } from '@synod/test-support/kv/cluster';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readKvBackup } from '../src/backup/read.ts';
import { restoreKvNodes } from '../src/backup/restore.ts';
import type { KvChange } from '../src/changes.ts';
import type { KvNode } from '../src/node.ts';

const NODES = ['n1', 'n2', 'n3'];

async function virtualCluster(options: Parameters<typeof VirtualCluster.create>[0] = {}) {
  const virtual = await VirtualCluster.create(options);
  onTestFinished(() => virtual.settle(virtual.cluster.stop()));
  return virtual;
}

/** The store after the changes up to `revision`. */
function storeAfter(changes: readonly KvChange[], revision: number) {
  const store = new Map<string, { value: string; revision: number }>();
  for (const { key, value, revision: at } of changes.filter((change) => change.revision <= revision)) {
    if (value === null) store.delete(key);
    else store.set(key, { value, revision: at });
  }
  return store;
}

describe('a backup', () => {
  it.each([
    ['the leader', true],
    ['a follower', false],
  ])('from %s is a snapshot at one revision that includes all acknowledged writes', async (_, leads) => {
    const virtual = await virtualCluster();
    const { cluster, clock } = virtual;
    const changes: KvChange[] = [];
    cluster
      .node('n1')
      .watch({ prefix: '' }, 0)
      .subscribe((change) => changes.push(change));
    let acknowledged = 0;
    let isOver = false;
    const write = async (node: KvNode, writer: number) => {
      for (let count = 0; !isOver; count++) {
        const key = `${writer}-${count % 50}`;
        const done = count % 7 === 6 ? node.delete(key) : node.put(key, `${count}`.padEnd(2_000));
        acknowledged = Math.max(acknowledged, (await done).revision ?? 0);
        await new Promise<void>((resolve) => clock.setTimer(resolve, 1));
      }
    };
    const writers = cluster.nodes.map(write);
    while (acknowledged < 120) await clock.advance(5);

    const before = acknowledged;
    const name = NODES.find((node) => (node === cluster.leader()) === leads) as string;
    const backup = await virtual.settle(readKvBackup(cluster.node(name).backup()));
    // Writes continued meanwhile.
    expect(acknowledged).toBeGreaterThan(backup.revision);
    isOver = true;
    await virtual.settle(Promise.all(writers));
    expect(backup.revision).toBeGreaterThanOrEqual(before);
    expect(backup.state.size).toBeGreaterThan(50);
    expect(new Map(backup.state)).toEqual(storeAfter(changes, backup.revision));
  });

  it('waits until the node has all acknowledged writes', async () => {
    const virtual = await virtualCluster();
    const { cluster } = virtual;
    const behind = NODES.find((name) => name !== cluster.leader()) as string;
    const withoutEntries: DeliveryRule = ({ to, message }) =>
      to === `raft@${behind}` && (message as { entries?: unknown[] }).entries?.length ? 'drop' : 'deliver';
    cluster.route = withoutEntries;
    await virtual.settle(cluster.node(behind).put('a', '1'));
    const refused = readKvBackup(cluster.node(behind).backup());
    await expect(virtual.settle(refused)).rejects.toMatchObject({ code: 'KV_TIMEOUT', definite: true });
    const backup = readKvBackup(cluster.node(behind).backup());
    await virtual.clock.advance(1_000);
    cluster.route = () => 'deliver';
    expect((await virtual.settle(backup)).state.get('a')).toMatchObject({ value: '1' });
  });
});

describe('a cluster that is founded with a backup', () => {
  /** Creates a cluster, backs it up, writes more, and restores a second cluster from the backup. */
  async function restored() {
    const old = await virtualCluster();
    const before = old.cluster.node('n1');
    const kept = await old.settle(before.put('kept', '1'));
    const backup = await old.settle(readKvBackup(before.backup()));
    const clientId = await old.settle(before.openSession());
    const later = await old.settle(before.put('kept', '2'));

    const storages: Record<string, MemoryStorage> = {};
    for (const name of NODES) storages[name] = createMemoryStorage();
    await restoreKvNodes(backup, Object.entries(storages));
    const virtual = await virtualCluster({ storages });
    return { virtual, node: virtual.cluster.node('n2'), backup, storages, kept, later, clientId };
  }

  it('has the keys with their revisions, on all nodes', async () => {
    const { virtual, kept } = await restored();
    for (const node of virtual.cluster.nodes)
      expect(await virtual.settle(node.get('kept'))).toEqual({ value: '1', revision: kept.revision });
    const next = await virtual.settle(virtual.cluster.node('n3').cas('kept', kept.revision, '3'));
    expect(next.revision).toBeGreaterThan(kept.revision);
  });

  it('does not mistake later sessions and revisions of the old cluster for its own', async () => {
    const { virtual, node, clientId, later } = await restored();
    // Append more log entries than the old cluster did after the backup.
    for (let count = 0; count < 10; count++) await virtual.settle(node.openSession());
    for (let count = 0; count < 10; count++) await virtual.settle(node.put('kept', `new ${count}`));
    const session = { clientId, sequenceNum: 1, answeredBelow: 1 };
    await expect(virtual.settle(node.put('kept', '3', { session }))).rejects.toMatchObject({
      code: 'KV_SESSION_EXPIRED',
    });
    await expect(virtual.settle(node.cas('kept', later.revision, '3'))).rejects.toMatchObject({
      code: 'KV_REVISION_MISMATCH',
    });
    const errors: unknown[] = [];
    node.watch({ key: 'kept' }, later.revision).subscribe({ error: (error) => errors.push(error) });
    await virtual.until(() => errors.length > 0);
    expect(errors).toEqual([expect.objectContaining({ code: 'KV_COMPACTED' })]);
  });

  it.each(['revision', 'position'] as const)('watches a restored key from its %s', async (from) => {
    const { virtual, node } = await restored();
    const entry = await virtual.settle(node.get('kept'));
    const values: unknown[] = [];
    node.watch({ key: 'kept' }, entry?.[from]).subscribe(({ value }) => values.push(value));
    await virtual.settle(node.put('kept', 'new'));
    await virtual.until(() => values.length > 0);
    expect(values).toEqual(['new']);
  });

  it('requires empty storages', async () => {
    const { virtual, backup, storages } = await restored();
    await virtual.settle(virtual.cluster.stop());
    await expect(restoreKvNodes(backup, Object.entries(storages))).rejects.toMatchObject({ code: 'STORAGE_NOT_EMPTY' });
  });
});
