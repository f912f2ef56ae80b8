/** @module-tag slow */

import { readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { openNodeStorage } from '@synod/cluster/standalone/node-file';
import { shardsOfKeys } from '@synod/kv';
import { createLmdbStorage } from '@synod/runtime';
import {
  emptyDirectory,
  runCluster,
  startCommand,
  synod,
  WITHIN,
  withLongTimeout,
} from '@synod/test-support/command/synod';
import { falsifyStoredValue } from '@synod/test-support/kv/falsify';
import { describe, expect, it } from 'vitest';

const DIFFER = /3 of 3 replicas were compared at index \d+ and differ: one state is on n1, n2; another on n3/;
const EQUAL = /3 of 3 replicas were compared at index(es \d+,)? \d+ and are equal\.\n$/;

describe('"Repair a replica" of kv-operations.md', { tags: 'exhaustive' }, () => {
  it('works under "synod run kv"', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '3', '--no-inspector');
    const doctor = () => cluster.synod('doctor');
    await cluster.synod('put', 'a', 'true');
    await cluster.inStep();
    await cluster.synod('kill', 'n3');
    await falsifyStoredValue(
      createLmdbStorage({ directory: join(cluster.data, 'n3'), cluster: 'kv' }),
      'n3',
      'raft',
      'a',
    );
    await cluster.synod('restart', 'n3');
    await expect.poll(doctor, WITHIN).toMatchObject({ code: 1, out: expect.stringMatching(DIFFER) });
    expect((await doctor()).out).toContain('"synod member replace n3"');
    await cluster.launcher.saw(/REPLICAS_DIFFER/);

    expect(await cluster.synod('member', 'replace', 'n3')).toMatchObject({ code: 0 });
    await expect.poll(doctor, WITHIN).toMatchObject({ code: 0, out: expect.stringMatching(EQUAL) });
  });

  it('works under "synod node", with shards', { tags: 'exhaustive' }, async () => {
    const home = await emptyDirectory();
    const named = (name: string) => ['--name', name, '--data', join(home, name)];
    const start = async (name: string, ...flags: string[]) => {
      const node = startCommand(['node', ...named(name), '--listen', '127.0.0.1:0', '--api', '127.0.0.1:0', ...flags]);
      const [, address = '', api = ''] = await node.saw(/nodes at ws:\/\/([^/\s]+)\S* and for clients at (\S+);/);
      const stop = () => node.child.kill('SIGTERM') && node.ended;
      return { ...node, address, stop, ask: (...args: string[]) => synod(...withLongTimeout(args), '--endpoint', api) };
    };
    await synod('init', ...named('n1'), '--shards', '2');
    const n1 = await start('n1');
    let [, n3] = await Promise.all([start('n2', '--join', n1.address), start('n3', '--join', n1.address)]);
    const doctor = () => n1.ask('doctor');
    const allEqual = () => expect.poll(doctor, WITHIN).toMatchObject({ code: 0, out: expect.stringMatching(EQUAL) });
    await allEqual();
    await n1.ask('put', 'a', 'true');
    await allEqual();
    await n3.stop();
    const data = join(home, 'n3');
    const shard = shardsOfKeys(2)('a');
    await falsifyStoredValue(
      openNodeStorage(data, JSON.parse(await readFile(join(data, 'node.json'), 'utf8'))),
      'n3',
      `raft.${shard}`,
      'a',
    );
    n3 = await start('n3');
    await expect.poll(doctor, WITHIN).toMatchObject({ code: 1, out: expect.stringMatching(DIFFER) });
    expect((await doctor()).out).toMatch(new RegExp(`^✗ REPLICAS_DIFFER \\(shard ${shard}\\): .*\n  Stop n3, move`));
    await n1.saw(/"level":"error".*"REPLICAS_DIFFER"/);

    await n3.stop();
    await rename(data, `${data}.different`);
    n3 = await start('n3', '--join', n1.address);
    await n3.saw(/NODE_JOINED/);
    await allEqual();
    await n1.saw(/REPLICAS_EQUAL/);
  });
});
