/** @module-tag slow */

import { VirtualCluster } from '@synod/test-support/kv/cluster';
import { describe, expect, it } from 'vitest';
import type { KvChange, KvFilter } from '../src/changes.ts';
import { createKvClient } from '../src/client/client.ts';
import type { KvNode } from '../src/index.ts';

/** Collects the changes of a watch, and its error or completion. */
function watching(node: KvNode, filter: KvFilter, after?: number) {
  const seen: { changes: KvChange[]; end?: unknown } = { changes: [] };
  node.watch(filter, after).subscribe({
    next: (change) => seen.changes.push(change),
    error: (error: unknown) => {
      seen.end = error;
    },
    complete: () => {
      seen.end = 'complete';
    },
  });
  return seen;
}

describe('watch', () => {
  it.each([
    ['a/', 'OPTION_UNKNOWN'],
    [{ prefx: 'a/' }, 'OPTION_UNKNOWN'],
    [{}, 'KV_REQUEST_INVALID'],
    [{ key: 'a', prefix: 'b' }, 'KV_REQUEST_INVALID'],
  ])('refuses the filter %j', async (filter, code) => {
    const { cluster } = await VirtualCluster.create();
    for (const store of [cluster.node('n1'), createKvClient({ endpoints: ['http://127.0.0.1'] })])
      expect(() => store.watch(filter as never)).toThrow(expect.objectContaining({ code }));
  });

  it('shows writes of a key or a prefix as this node applies them, in order', async () => {
    const virtual = await VirtualCluster.create();
    const { cluster } = virtual;
    const writer = cluster.node('n1');
    const watcher = cluster.node('n2');
    const before = await virtual.settle(writer.put('a/1', 'before'));
    await virtual.until(() => watcher.revision >= before.revision);
    const [key, prefix, all, other] = [{ key: 'a/1' }, { prefix: 'a/' }, { prefix: '' }, { key: 'a/' }].map((filter) =>
      watching(watcher, filter),
    );
    const first = await virtual.settle(writer.put('a/1', 'x'));
    const second = await virtual.settle(writer.put('b', 'y'));
    await virtual.settle(writer.put('b', 'z', { expected: 0 }).catch(() => {}));
    await virtual.settle(writer.get('b'));
    await virtual.settle(writer.delete('none'));
    const third = await virtual.settle(writer.delete('a/1'));
    await virtual.until(() => watcher.revision >= (third.revision as number));
    const changes = [
      { key: 'a/1', revision: first.revision, value: 'x' },
      { key: 'b', revision: second.revision, value: 'y' },
      { key: 'a/1', revision: third.revision, value: null },
    ];
    expect(all?.changes).toEqual(changes);
    expect(key?.changes).toEqual([changes[0], changes[2]]);
    expect(prefix?.changes).toEqual([changes[0], changes[2]]);
    expect(other?.changes).toEqual([]);
    await virtual.settle(watcher.close());
    expect(all?.end).toBe('complete');
    expect(watching(watcher, { prefix: '' }).end).toBe('complete');
    await virtual.settle(cluster.stop());
  });

  it('begins after a known revision, and says when it is no longer known', async () => {
    const virtual = await VirtualCluster.create({ node: { maxChanges: 3 } });
    const node = virtual.cluster.node('n1');
    const revisions: number[] = [];
    for (const value of ['0', '1', '2', '3', '4']) {
      revisions.push((await virtual.settle(node.put('a', value))).revision);
    }
    await virtual.until(() => node.revision >= (revisions[4] as number));
    expect(watching(node, { key: 'a' }, revisions[2]).changes.map(({ value }) => value)).toEqual(['3', '4']);
    expect(watching(node, { key: 'a' }, revisions[1]).changes.map(({ value }) => value)).toEqual(['2', '3', '4']);
    await virtual.clock.advance(500);
    const tooOld = watching(node, { key: 'a' }, revisions[0]);
    expect(await virtual.until(() => tooOld.end)).toMatchObject({
      code: 'KV_COMPACTED',
      details: { compacted: revisions[1] },
    });
    const ahead = watching(node, { key: 'a' }, (revisions[4] as number) + 1);
    await virtual.settle(node.put('b', ''));
    await virtual.settle(node.put('a', '5'));
    await virtual.until(() => ahead.changes.length > 0);
    expect(ahead.changes).toMatchObject([{ value: '5' }]);
    await virtual.settle(virtual.cluster.stop());
  });

  it('continues after a restart of the node without gap or repetition', async () => {
    const virtual = await VirtualCluster.create();
    const { cluster } = virtual;
    const victim = ['n1', 'n2', 'n3'].find((name) => name !== cluster.leader()) as string;
    const survivor = cluster.node(cluster.leader() as string);
    const seen = watching(cluster.node(victim), { prefix: '' });
    const first = await virtual.settle(survivor.put('a', '1'));
    await virtual.until(() => seen.changes.length === 1);
    await cluster.kill(victim);
    expect(seen.end).toBe('complete');
    await virtual.settle(survivor.put('a', '2'));
    await cluster.start(victim);
    const again = watching(cluster.node(victim), { prefix: '' }, first.revision);
    await virtual.settle(survivor.put('a', '3'));
    await virtual.until(() => again.changes.length >= 2);
    expect([...seen.changes, ...again.changes].map(({ value }) => value)).toEqual(['1', '2', '3']);
    await virtual.settle(cluster.stop());
  });

  it('continues while the replica of its node lags', async () => {
    const virtual = await VirtualCluster.create();
    const { cluster } = virtual;
    const leader = cluster.node(cluster.leader() as string);
    const lagging = cluster.nodes.find((node) => node !== leader) as KvNode;
    const seen = watching(lagging, { key: 'a' });
    cluster.route = ({ to, message }) =>
      to.endsWith(lagging.node) && message.type === 'AppendEntries' ? 'drop' : 'deliver';
    const { revision } = await virtual.settle(leader.put('a', '1'));
    await virtual.until(() => seen.changes.length > 0);
    expect(lagging.revision).toBeLessThan(revision);
    cluster.route = () => 'deliver';
    await virtual.settle(leader.put('a', '2'));
    await virtual.clock.advance(5_000);
    expect(seen.changes.map(({ value }) => value)).toEqual(['1', '2']);
    await virtual.settle(cluster.stop());
  });

  it('gets the changes from another replica when its node installs a snapshot', async () => {
    const virtual = await VirtualCluster.create({ raft: { snapshotBytes: 500 } });
    const { cluster } = virtual;
    const leader = cluster.node(cluster.leader() as string);
    const away = ['n1', 'n2', 'n3'].find((name) => name !== leader.node) as string;
    const seen = watching(cluster.node(away), { prefix: '' });
    const { revision } = await virtual.settle(leader.put('a', '0'));
    await virtual.until(() => seen.changes.length === 1);
    cluster.route = ({ from, to }) => (from.endsWith(away) || to.endsWith(away) ? 'drop' : 'deliver');
    for (let value = 1; value <= 20; value++) await virtual.settle(leader.put('a', `${value}`));
    cluster.route = () => 'deliver';
    await virtual.until(() => cluster.node(away).revision >= leader.revision);
    const later = watching(cluster.node(away), { prefix: '' }, revision);
    await virtual.until(() => seen.changes.length === 21 && later.changes.length === 20);
    expect(seen.changes.map(({ value }) => Number(value))).toEqual([...Array(21).keys()]);
    expect(later).toEqual({ changes: seen.changes.slice(1) });
    const now = watching(cluster.node(away), { prefix: '' });
    expect(await virtual.settle(cluster.node(away).get('a'))).toMatchObject({ value: '20' });
    await virtual.settle(leader.put('a', '21'));
    await virtual.until(() => now.changes.length > 0);
    expect(now.changes).toMatchObject([{ value: '21' }]);
    await virtual.settle(cluster.stop());
  });
});
