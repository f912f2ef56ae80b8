/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLmdbStorage } from '@synod/runtime';
import { emptyDirectory, MAIN, startCommand, startCommandWith, synod, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

async function openStorage(directory: string) {
  const storage = createLmdbStorage({ directory, cluster: 'shop' });
  await storage.open('a');
  onTestFinished(() => storage.close());
  return storage;
}

/** Opens a storage with `fields` values of 100 kB. `rewrite` replaces them all in one write. */
async function running(fields: number) {
  const home = await emptyDirectory();
  const data = join(home, 'data');
  const storage = await openStorage(data);
  const rewrite = async () => {
    const value = randomBytes(100_000);
    await storage.write(
      'actor',
      Array.from({ length: fields }, (_, at) => ({ field: `f${at}`, kind: 'value', value })),
    );
    await storage.recover('other');
  };
  await rewrite();
  return { home, data, to: join(home, 'backup'), storage, rewrite };
}

const CONTAINER = ['--map-root-user', '--pid', '--mount', '--fork', '--kill-child'];
const hasContainers = spawnSync('unshare', [...CONTAINER, 'true']).status === 0;

describe('a copy by another process', () => {
  it.runIf(hasContainers || process.env.CI).for(['rw', 'ro'])(
    'works in a container that mounts a busy node as %s',
    async (mode) => {
      const { data, to, rewrite } = await running(200);
      let isOver = false;
      const load = (async () => {
        while (!isOver) await rewrite();
      })();
      const script = `mount --bind "$0" "$0" && mount -o remount,bind,${mode} "$0" && exec "$@"`;
      const command = [process.execPath, MAIN, 'copy', '--data', data, '--to', to];
      const result = await startCommandWith('unshare', [...CONTAINER, 'sh', '-c', script, data, ...command]).ended;
      isOver = true;
      await load;
      expect(result).toMatchObject({ code: 0, err: expect.not.stringContaining('warning') });
      const values = Object.values((await (await openStorage(to)).recover('actor')) ?? {}) as Buffer[];
      expect([values.length, new Set(values.map((value) => value.toString('hex', 0, 16))).size]).toEqual([200, 1]);
    },
  );

  it('begins again if the node restarts meanwhile', async () => {
    const { home, data, to, storage } = await running(400);
    const { child, ended } = startCommand(['copy', '--data', data, '--to', to]);
    const hasBegun = (name: string) =>
      name !== 'data' && statSync(join(home, name, 'data.mdb'), { throwIfNoEntry: false })?.size;
    await vi.waitUntil(() => readdirSync(home).some(hasBegun), { ...WITHIN, interval: 1 });
    child.kill('SIGSTOP');
    await storage.close();
    await (await openStorage(data)).write('later', [{ field: 'f', kind: 'value', value: 1 }]);
    child.kill('SIGCONT');
    expect(await ended).toMatchObject({ code: 0 });
    expect(await (await openStorage(to)).recover('later')).toEqual({ f: 1 });
  });

  it.for(['SIGHUP', 'SIGTERM', 'SIGKILL'] as const)('leaves no backup and no reader after %s', async (signal) => {
    const { home, data, to, rewrite } = await running(400);
    const sizeAfter = async (rounds: number) => {
      for (let round = 0; round < rounds; round++) await rewrite();
      return statSync(join(data, 'data.mdb')).size;
    };
    const before = await sizeAfter(4);
    const { child, ended } = startCommand(['copy', '--data', data, '--to', to]);
    const drafts = () => readdirSync(home).flatMap((name) => (name === 'data' ? [] : [join(home, name)]));
    const hasBegun = (draft: string) => statSync(join(draft, 'data.mdb'), { throwIfNoEntry: false })?.size;
    await vi.waitUntil(() => drafts().some(hasBegun), { ...WITHIN, interval: 1 });
    child.kill(signal);
    await ended;
    expect(child.signalCode ?? child.exitCode).toBe(signal === 'SIGTERM' ? 3 : signal);
    expect(await sizeAfter(6)).toBeLessThan(1.5 * before);
    expect(drafts()).toHaveLength(signal === 'SIGKILL' ? 1 : 0);
    for (const draft of drafts()) {
      expect((await synod('recover', '--data', draft)).err).toContain('interrupted backup');
      await expect(openStorage(draft)).rejects.toThrow('interrupted backup');
    }
  });
});

describe.for(['copy', 'recover'])('%s names the cause', (command) => {
  const file = (data: string) => join(data, 'data.mdb');
  const replace = (data: string, make: (path: string) => void = () => {}) => {
    rmSync(data, { recursive: true });
    make(data);
  };
  it.for<[string, number, (data: string) => void]>([
    ['does not exist', 2, (data) => replace(data)],
    ['is a file, not a directory', 2, (data) => replace(data, (path) => writeFileSync(path, ''))],
    ['holds no data', 2, (data) => replace(data, mkdirSync)],
    ['lacks its file data.mdb', 2, (data) => rmSync(file(data))],
    ['cut off', 1, (data) => truncateSync(file(data), 20_000)],
    ['not a supported LMDB file', 1, (data) => writeFileSync(file(data), 'text\n'.repeat(5_000))],
    ['checksum', 1, (data) => writeFileSync(file(data), readFileSync(file(data)).fill(0, 60_000, 60_100))],
  ])('%s', async ([cause, code, spoil]) => {
    const { data, to, storage } = await running(1);
    await storage.close();
    spoil(data);
    const rest = command === 'copy' ? ['--to', to] : ['--tokens-above', 'clock', '--yes'];
    const result = await synod(command, '--data', data, ...rest);
    expect(result).toMatchObject({ code, err: expect.stringContaining(cause) });
    expect(result.err).not.toMatch(/empty|too fast/);
  });
});
