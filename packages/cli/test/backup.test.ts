/** @module-tag exhaustive */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { refused } from '@synod/test-support/command/refused';
import {
  emptyDirectory,
  LONG_TIMEOUT_ARGS,
  runCluster,
  startCommand,
  synod,
  synodJson,
  WITHIN,
} from '@synod/test-support/command/synod';
import { KeyWriter, lostKeys } from '@synod/test-support/command/writer';
import { describe, expect, it } from 'vitest';

const BACKUP = `{"format":"synod-kv-backup","version":1,"revision":7,"keys":2}
{"key":"a","value":"1","revision":4}
{"key":"b b","value":"2","revision":6}
{"end":true,"sha256":"8c0e503c0042dca34e51e5b6150185f09baca8b86f0909a10a1f473a8139edca"}
`;

describe('synod restore', () => {
  it('writes the data of a new cluster, and says how to start it', async () => {
    const directory = await emptyDirectory();
    const file = join(directory, 'kv.jsonl');
    const data = join(directory, 'new data');
    await writeFile(file, gzipSync(BACKUP));
    const options = ['--data', data, '--nodes', '3', '--cluster', 'new'];
    const { code, out } = await synod('restore', file, ...options);
    expect([code, out]).toEqual([
      0,
      `restored 2 keys; start the cluster with: synod run kv --data '${data}' --cluster new\n`,
    ]);
    expect((await readdir(data)).sort()).toEqual(['config.json', 'n1', 'n2', 'n3']);
    expect(JSON.parse(await readFile(join(data, 'config.json'), 'utf8'))).toMatchObject({
      cluster: 'new',
      nodes: ['n1', 'n2', 'n3'],
    });
    expect(await refused('restore', file, ...options)).toEqual({
      status: 2,
      says: expect.stringMatching(/^DATA_DIRECTORY_NOT_EMPTY: /),
    });
  });

  it('refuses a file that is cut off, and leaves no data', async () => {
    const directory = await emptyDirectory();
    const file = join(directory, 'kv.jsonl');
    const data = join(directory, 'data');
    await writeFile(file, BACKUP.slice(0, 120));
    const status = 2;
    expect(await refused('restore', file, '--data', data)).toEqual({
      status,
      says: expect.stringMatching(/^KV_BACKUP_INVALID: .*after 1 of 2 keys/),
    });
    expect(await refused('restore', directory, '--data', data)).toEqual({
      status,
      says: expect.stringMatching(/^FILE_UNREADABLE: /),
    });
    expect(await readdir(data)).toEqual([]);
  });
});

it('a cluster restored from a live backup has every write acknowledged before the backup', async () => {
  const directory = await emptyDirectory();
  const other = await emptyDirectory();
  const cluster = await runCluster(directory, '--nodes', '3');
  const writer = new KeyWriter(
    (await cluster.nodes()).flatMap(({ api }) => api ?? []),
    'w',
  );
  writer.start();
  await expect.poll(() => writer.acknowledged.size, WITHIN).toBeGreaterThan(50);
  const acknowledged = new Map(writer.acknowledged);
  const file = join(directory, 'kv.jsonl');
  const { keys } = await synodJson<{ keys: number }>('backup', file, '--data', cluster.data, ...LONG_TIMEOUT_ARGS);
  expect(keys).toBeGreaterThanOrEqual(acknowledged.size);
  const piped = await startCommand(['backup', '-', '--data', cluster.data, ...LONG_TIMEOUT_ARGS]).ended;
  await writer.stop();
  await cluster.stop();

  const data = join(other, 'kv');
  expect(await startCommand(['restore', '-', '--data', data, '--nodes', '1'], piped.out).ended).toMatchObject({
    code: 0,
  });
  const restored = await runCluster(other);
  const nodes = await restored.nodes();
  expect(nodes).toHaveLength(1);
  expect(await lostKeys([nodes[0]?.api as string], acknowledged)).toEqual([]);
  expect((await restored.stop()).code).toBe(0);
});
