/** @module-tag exhaustive */
/** @module-tag upgrade */

import { join } from 'node:path';
import * as runtime from '@synod/runtime';
import { emptyDirectory } from '@synod/test-support/command/synod';
import {
  importOld,
  LAST_RELEASE,
  NEEDS_LAST_BUILD,
  type OldRelease,
  releasesFrom,
} from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { releasedData, restorePostgres, savePostgres } from '@synod/test-support/released-data';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { postgresDecisions, transactions } from '../src/index.ts';
import type { CommitProtocol } from '../src/types.ts';
import { Store } from './host/store.ts';
import { fails, ORDER, PROTOCOLS } from './host/world.ts';

const NEW_BUILD = { ...runtime, postgresDecisions, transactions };
type Build = typeof NEW_BUILD;

const load = async (release: OldRelease): Promise<Build> => ({
  ...(await importOld(release, 'runtime/dist/index.js')),
  ...(await importOld(release, 'packages/transactions/dist/index.js')),
});

const createStores = () => ({ a: new Store(), b: new Store() });
type Stores = ReturnType<typeof createStores>;

/**
 * The nodes `a` and `b`, with one resource each. A node uses its own build's sockets and disk format.
 * Its time of day is ahead by `aheadMs`.
 */
async function createDeployment(protocol: CommitProtocol, directory?: string, aheadMs = 0) {
  const home = directory ?? (await emptyDirectory());
  const stores = createStores();
  const running = new Map<string, { url: string | undefined; kill(): Promise<void> }>();
  /** Kills the node if it runs, and starts it on the same directory. */
  async function start(node: 'a' | 'b', build: Build) {
    await running.get(node)?.kill();
    const peers = (peer: string) => running.get(peer)?.url;
    const transport = build.createWebSocketTransport({ cluster: 'shop', peers, backoff: { maxMs: 100 } });
    const storage = build.createLmdbStorage({ cluster: 'shop', directory: join(home, node) });
    const clock = { ...build.systemClock, wall: () => Date.now() + aheadMs };
    const system = await build.createSystem({ node, transport, storage, clock, log: false });
    const kill = () => system.kill().then(() => storage.close());
    onTestFinished(kill);
    running.set(node, { url: transport.url, kill });
    const resources = { [node === 'a' ? 'stock' : 'ledger']: stores[node].connect() };
    return build.transactions({ system, resources, protocol });
  }
  return { stores, start, kill: (node: string) => running.get(node)?.kill() };
}

const SHARED_ORDER = { stock: ORDER['stock@a'], ledger: ORDER['ledger@b'] };

/** Starts an instance that has both resources, and keeps its decisions in PostgreSQL. */
async function startInstance(build: Build, url: string, stores: Stores) {
  const system = await build.createSystem({ node: 'app', log: false });
  onTestFinished(() => system.kill());
  const resources = { stock: stores.a.connect(), ledger: stores.b.connect() };
  const decisions = build.postgresDecisions(postgresPool(url));
  return { system, tx: await build.transactions({ system, resources, decisions }) };
}

/** Waits until the ledger has been asked to commit a second transaction. */
const untilSecondCommit = ({ b }: Stores) =>
  vi.waitUntil(() => b.methods.filter((method) => method === 'commit').length > 1, 60_000);

const contentOf = ({ a, b }: Stores) => [a, b].map(({ held, applied }) => ({ held, applied }));

function fillStores({ a, b }: Stores, content: ReturnType<typeof contentOf>): void {
  for (const [at, store] of [a, b].entries()) Object.assign(store, content[at]);
}

/** Waits until each resource has committed exactly the transactions `ids`, and holds nothing. */
async function expectCommitted(stores: Stores, ids: readonly string[]): Promise<void> {
  for (const { held, applied, violations } of Object.values(stores)) {
    await expect.poll(() => held.size).toBe(0);
    expect([...applied.keys()].sort()).toEqual(ids.toSorted());
    expect(violations).toEqual([]);
  }
}

const archiveOf = ({ version }: OldRelease, name: string) =>
  new URL(`released/${version}/${name}.tar.br`, import.meta.url);

describe.each(releasesFrom('0.4.0'))('transactions that $version stored', (release) => {
  it.each(PROTOCOLS)('keep their keys, and a decided one commits: %s', async (protocol) => {
    const { directory, notes, offsetMs } = await releasedData(archiveOf(release, protocol), async (directory) => {
      const old = await load(release);
      const { stores, start, kill } = await createDeployment(protocol, directory);
      const oldA = await start('a', old);
      await start('b', old);
      await oldA.run(ORDER, { key: 'first' });
      stores.b.before.commit = fails;
      oldA.run(ORDER, { key: 'open' }).catch(() => {});
      await untilSecondCommit(stores);
      await Promise.all(['a', 'b'].map(kill));
      return contentOf(stores);
    });
    const { stores, start } = await createDeployment(protocol, directory, offsetMs);
    fillStores(stores, notes);
    const ids = [...stores.b.applied.keys(), ...stores.b.held.keys()];
    const newA = await start('a', NEW_BUILD);
    await start('b', NEW_BUILD);
    await expectCommitted(stores, ids);
    const repeated = [await newA.run(ORDER, { key: 'first' }), await newA.run(ORDER, { key: 'open' })];
    expect(repeated).toMatchObject(ids.map((id) => ({ id, decision: 'commit' })));
    expect(stores.b.applied.get(ids[1] as string)).toEqual(ORDER['ledger@b']);
    await expectCommitted(stores, [...ids, (await newA.run(ORDER)).id]);
  });

  it('abort if they are undecided, with the quorums of their release', async () => {
    const { directory, notes, offsetMs } = await releasedData(archiveOf(release, 'undecided'), async (directory) => {
      const old = await load(release);
      const { stores, start, kill } = await createDeployment('three-phase', directory);
      const oldA = await start('a', old);
      const oldB = await start('b', old);
      stores.a.before.prepare = () => new Promise(() => {});
      oldA.run(ORDER).catch(() => {});
      await vi.waitUntil(() => oldB.inDoubt()[0]?.state.startsWith('wait'), 60_000);
      // Writes become durable in order, so the vote is stored after this.
      await oldB.run({ 'ledger@b': 1 });
      await Promise.all(['a', 'b'].map(kill));
      return contentOf(stores);
    });
    const { stores, start } = await createDeployment('three-phase', directory, offsetMs);
    fillStores(stores, notes);
    expect(stores.b.held.size).toBe(1);
    await start('b', NEW_BUILD);
    // The abort quorum of 0.4.0 is one of two resources. Later releases count nodes, so b waits for the coordinator.
    if (release.version !== '0.4.0') await start('a', NEW_BUILD);
    await expect.poll(() => stores.b.held.size).toBe(0);
    expect([stores.a.applied.size, stores.b.applied.size]).toEqual([0, 1]);
  });
});

it.skipIf(lacksPostgres).for(releasesFrom('0.5.0'))(
  'shared decisions of $version keep their keys, and their open transactions are taken over',
  async (release) => {
    const { directory, notes, offsetMs } = await releasedData(archiveOf(release, 'decisions'), async (directory) => {
      const stores = createStores();
      const { url } = await startPostgres();
      const { system, tx } = await startInstance(await load(release), url, stores);
      await tx.run(SHARED_ORDER, { key: 'first' });
      stores.b.before.commit = fails;
      tx.run(SHARED_ORDER, { key: 'open' }).catch(() => {});
      await untilSecondCommit(stores);
      const ids = [...stores.b.applied.keys(), ...stores.b.held.keys()];
      // The ledger prepares first.
      stores.a.before.prepare = () => new Promise(() => {});
      tx.run(SHARED_ORDER, { key: 'undecided' }).catch(() => {});
      await vi.waitUntil(() => stores.b.held.size === 2, 60_000);
      await system.kill();
      savePostgres(url, directory);
      return { ids, content: contentOf(stores) };
    });
    const stores = createStores();
    const { url } = await startPostgres();
    await restorePostgres(url, directory);
    // The clock of the database cannot be set, so the rows move in time instead.
    await postgresPool(url).query("UPDATE synod_transactions.decisions SET due = due - $1 * interval '1 ms'", [
      offsetMs,
    ]);
    fillStores(stores, notes.content);
    const { tx } = await startInstance(NEW_BUILD, url, stores);
    await expectCommitted(stores, notes.ids);
    const repeated = [await tx.run(SHARED_ORDER, { key: 'first' }), await tx.run(SHARED_ORDER, { key: 'open' })];
    expect(repeated).toMatchObject(notes.ids.map((id) => ({ id, decision: 'commit' })));
    expect(stores.b.applied.get(notes.ids[1] as string)).toEqual(SHARED_ORDER.ledger);
  },
);

describe(`a node of ${LAST_RELEASE.version}`, NEEDS_LAST_BUILD, () => {
  it.each(PROTOCOLS)('commits together with this release, whichever coordinates: %s', async (protocol) => {
    const { stores, start } = await createDeployment(protocol);
    const old = await start('a', await load(LAST_RELEASE));
    const current = await start('b', NEW_BUILD);
    const results = [await old.run(ORDER), await current.run(ORDER)];
    expect(results).toMatchObject([{ decision: 'commit' }, { decision: 'commit' }]);
    const ids = results.map(({ id }) => id);
    await expectCommitted(stores, ids);
  });
});
