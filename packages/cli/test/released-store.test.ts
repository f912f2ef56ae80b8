/** @module-tag exhaustive */
/** @module-tag upgrade */

import { join } from 'node:path';
import { createKvClient, type KvClient } from '@synod/kv/client';
import { replicate } from '@synod/replicated';
import { createLmdbStorage, createMemoryNetwork, createSystem } from '@synod/runtime';
import {
  emptyDirectory,
  LONG_TIMEOUT_ARGS,
  MAIN,
  runCluster,
  startCommand,
  synod,
} from '@synod/test-support/command/synod';
import { OLD_RELEASES, type OldRelease, oldBuild } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { describe, expect, it, onTestFinished } from 'vitest';

const BACKUP = 'backup.jsonl';

const valuesIn = (lines: string) =>
  lines
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

/** The data directory `kv` of three nodes, and a backup of it. Returns the entries, as the release has listed them. */
const storeOf = (release: OldRelease, shards: number) =>
  releasedData(
    new URL(`fixtures/released/${release.version}/kv-${shards}.tar.br`, import.meta.url),
    async (directory) => {
      const main = await oldBuild(release);
      const start = (...args: string[]) => startCommand([...args, '--data', 'kv'], undefined, directory, main);
      const ask = async (...args: string[]) => {
        const { code, out, err } = await start(...args, '--json', ...LONG_TIMEOUT_ARGS).ended;
        expect(code, err).toBe(0);
        return valuesIn(out);
      };
      const launcher = start('run', 'kv', '--nodes', '3', '--shards', `${shards}`, '--port', '0');
      await launcher.saw(/Write a key/);
      for (const [key, value] of [
        ['color', 'red'],
        ['gone', 'soon'],
        ['größe', '42 €'],
        ['color', 'blue'],
      ] as const)
        await ask('put', key, value);
      await ask('delete', 'gone');
      await ask('put', 'leased', 'yes', '--lease', `${(await ask('lease', 'grant', '1h'))[0].id}`);
      await ask('put', 'expiring', 'yes', '--ttl', '1h');
      await ask('backup', BACKUP);
      const entries = await ask('list');
      launcher.child.kill('SIGINT');
      await launcher.ended;
      return entries;
    },
  );

/** Starts the store in the folder `kv` of `directory`, and checks that it has the entries and takes a write. */
async function expectToServe(directory: string, entries: readonly unknown[]): Promise<void> {
  const cluster = await runCluster(directory);
  const listed = valuesIn((await cluster.synod('list', '--json', ...LONG_TIMEOUT_ARGS)).out);
  expect(listed).toMatchObject(entries);
  expect(listed).toMatchObject([
    { key: 'color', value: 'blue' },
    { key: 'expiring', ttlMs: 3_600_000 },
    { key: 'größe', value: '42 €' },
    { key: 'leased', lease: expect.anything() },
  ]);
  expect(await cluster.synod('put', 'color', 'green')).toMatchObject({ code: 0 });
}

/** Runs `synod node` on the folder `node` of `directory`, for as long as `use` takes. `main` is a build's command. */
async function withNode(directory: string, main: string, use: (client: KvClient) => Promise<unknown>): Promise<void> {
  const flags = ['--name', 'n1', '--data', 'node', '--listen', '127.0.0.1:0', '--api', '127.0.0.1:0'];
  const node = startCommand(['node', ...flags], undefined, directory, main);
  const [, api = ''] = await node.saw(/for clients at (\S+);/);
  await use(createKvClient({ endpoints: [api], timeoutMs: 120_000 }));
  node.child.kill('SIGTERM');
  expect(await node.ended).toMatchObject({ code: 0 });
}

describe.each(OLD_RELEASES)('a key-value store of $version', (release) => {
  it.each([1, 3])('starts on its data directory, with %i shards', async (shards) => {
    const { directory, notes } = await storeOf(release, shards);
    await expectToServe(directory, notes);
  });

  it('counts as a founded cluster, so two of its three nodes found a new group', async () => {
    const { directory } = await storeOf(release, 1);
    const network = createMemoryNetwork();
    const stateMachine = { initial: 0, apply: (count: number): [number, number] => [count + 1, count + 1] };
    const open = async (node: string, other: string) => {
      const storage = createLmdbStorage({ directory: join(directory, 'kv', node), cluster: 'kv' });
      const system = await createSystem({ node, storage, transport: network.transport(), log: false });
      onTestFinished(() => system.shutdown());
      return replicate({ system, peers: [other, 'n3'], stateMachine, timeoutMs: 20_000 });
    };
    const [counter] = await Promise.all([open('n1', 'n2'), open('n2', 'n1')]);
    expect(await counter.execute(null)).toBe(1);
  });

  it('starts on the directory of a node that synod init has founded', async () => {
    const archive = new URL(`fixtures/released/${release.version}/node.tar.br`, import.meta.url);
    const { directory } = await releasedData(archive, async (empty) => {
      const main = await oldBuild(release);
      await startCommand(['init', '--name', 'n1', '--data', 'node'], undefined, empty, main).ended;
      await withNode(empty, main, (client) => client.put('color', 'blue'));
    });
    await withNode(directory, MAIN, async (client) => {
      expect(await client.get('color')).toMatchObject({ value: 'blue' });
      expect(await client.put('color', 'green')).toMatchObject({ created: false });
    });
  });

  it('is restored from its backup', async () => {
    const { directory, notes } = await storeOf(release, 1);
    const restored = await emptyDirectory();
    const flags = ['--data', join(restored, 'kv'), '--nodes', '1'];
    expect(await synod('restore', join(directory, BACKUP), ...flags)).toMatchObject({ code: 0 });
    await expectToServe(restored, notes);
  });
});
