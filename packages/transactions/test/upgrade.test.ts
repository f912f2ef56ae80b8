/** @module-tag exhaustive */
/** @module-tag clusters */

import { join } from 'node:path';
import * as runtime from '@synod/runtime';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { importOld, lacksOldBuild, releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { transactions } from '../src/index.ts';
import type { CommitProtocol } from '../src/types.ts';
import { Store } from './host/store.ts';
import { fails, ORDER, PROTOCOLS } from './host/world.ts';

const NEW_BUILD = { ...runtime, transactions };
type Build = typeof NEW_BUILD;

/** The nodes `a` and `b`, with one resource each. A node uses its own build's sockets and disk format. */
async function createDeployment(protocol: CommitProtocol) {
  const home = await emptyDirectory();
  const stores = { a: new Store(), b: new Store() };
  const running = new Map<string, { url: string | undefined; kill(): Promise<void> }>();
  /** Kills the node if it runs, and starts it on the same directory. */
  async function start(node: 'a' | 'b', build: Build) {
    await running.get(node)?.kill();
    const peers = (peer: string) => running.get(peer)?.url;
    const transport = build.createWebSocketTransport({ cluster: 'shop', peers, backoff: { maxMs: 100 } });
    const storage = build.createLmdbStorage({ cluster: 'shop', directory: join(home, node) });
    const system = await build.createSystem({ node, transport, storage, log: false });
    const kill = () => system.kill().then(() => storage.close());
    onTestFinished(kill);
    running.set(node, { url: transport.url, kill });
    const resources = { [node === 'a' ? 'stock' : 'ledger']: stores[node].connect() };
    return build.transactions({ system, resources, protocol });
  }
  return { stores, start, kill: (node: string) => running.get(node)?.kill() };
}

describe.skipIf(lacksOldBuild).each(releasesFrom('0.4.0'))('nodes of $version', (release) => {
  const load = async (): Promise<Build> => ({
    ...(await importOld(release, 'runtime/dist/index.js')),
    ...(await importOld(release, 'packages/transactions/dist/index.js')),
  });

  it.each(PROTOCOLS)('commit beside new nodes, which finish their open transactions: %s', async (protocol) => {
    const old = await load();
    const { stores, start } = await createDeployment(protocol);
    const oldA = await start('a', old);
    await start('b', old);
    const first = await oldA.run(ORDER, { key: 'first' });

    stores.b.before.commit = fails;
    const open = oldA.run(ORDER, { key: 'open' });
    await vi.waitUntil(() => stores.b.methods.filter((method) => method === 'commit').length > 1, 60_000);
    const newB = await start('b', NEW_BUILD);
    stores.b.before = {};
    const results = [first, await open, await oldA.run(ORDER), await newB.run(ORDER)];

    const newA = await start('a', NEW_BUILD);
    expect(await newA.run(ORDER, { key: 'first' })).toMatchObject({ decision: 'commit' });
    expect(results.map(({ decision }) => decision)).toEqual(['commit', 'commit', 'commit', 'commit']);
    await expect.poll(() => [...newA.inDoubt(), ...newB.inDoubt()]).toEqual([]);
    for (const { applied, violations } of Object.values(stores)) {
      expect([...applied.keys()].sort()).toEqual(results.map(({ id }) => id).sort());
      expect(violations).toEqual([]);
    }
  });

  it('leave undecided three-phase transactions, which new nodes finish with the old quorums', async () => {
    const old = await load();
    const { stores, start, kill } = await createDeployment('three-phase');
    const [oldA, oldB] = [await start('a', old), await start('b', old)];
    stores.a.before.prepare = () => new Promise(() => {});
    oldA.run(ORDER).catch(() => {});
    await vi.waitUntil(() => oldB.inDoubt()[0]?.state.startsWith('wait'), 60_000);
    // Writes become durable in order, so the vote is stored after this.
    await oldB.run({ 'ledger@b': 1 });
    await kill('a');
    // The old abort quorum is one of two resources. If nodes were counted, b would wait for the coordinator.
    await start('b', NEW_BUILD);
    await expect.poll(() => stores.b.held.size).toBe(0);
    expect(stores.b.applied.size).toBe(1);
  });

  it('never take part in a transaction whose quorums count nodes', async () => {
    const old = await load();
    const { stores, start } = await createDeployment('three-phase');
    const [newA] = [await start('a', NEW_BUILD), await start('b', NEW_BUILD)];
    stores.b.before.commit = fails;
    const open = newA.run(ORDER);
    await vi.waitUntil(() => stores.b.methods.includes('commit'), 60_000);
    await expect(start('b', old)).rejects.toMatchObject({ code: 'STORAGE_VERSION' });
    stores.b.before = {};
    const newB = await start('b', NEW_BUILD);
    await expect.poll(() => newB.inDoubt()).toEqual([]);
    expect(await newB.status((await open).id)).toBe('commit');
    await start('b', old);
    await expect.poll(async () => (await newA.run(ORDER)).reason).toContain('earlier release');
    await expect.poll(async () => (await newA.run(ORDER)).decision).toBe('commit');
  });
});
