/** @module-tag exhaustive */

import { describe, expect, it, vi } from 'vitest';
import { Preallocator } from '../../src/storage/data-file.ts';
import type { StorageCondition } from '../../src/storage/storage.ts';
import { startWith } from './process.ts';
import { codeOf, onDisk, plain, stored, suffix, temporary, value } from './support.ts';

const MB = 1_000_000;
const bytes = (length: number) => new Uint8Array(length).fill(7);

/** Opens a storage limited to 12 MiB, and collects its conditions. */
async function small(directory = temporary()) {
  const storage = onDisk(directory, { maxBytes: 12 * 1024 * 1024 });
  await storage.open('n1');
  const said: StorageCondition['state'][] = [];
  storage.condition$?.subscribe(({ state }) => said.push(state));
  const is = (state: StorageCondition['state']) => vi.waitFor(() => expect(said.at(-1)).toBe(state), 60_000);
  return { storage, said, is, directory };
}

/** Appends items to `a.log` until the storage says that it is full. Returns how many. */
async function fill({ storage, said }: Awaited<ReturnType<typeof small>>, size = 250_000): Promise<number> {
  let count = 0;
  while (said.at(-1) !== 'full') await storage.write('a', [suffix('log', count++, bytes(size))]);
  return count;
}

describe('a disk that fills', () => {
  it('is reported before a write fails, while all data can still be rewritten', async () => {
    const disk = await small();
    const count = await fill(disk);
    expect(disk.said).toEqual(['ready', 'full']);
    expect(count).toBeGreaterThan(15);
    const all = Array.from({ length: count }, () => bytes(250_000));
    await disk.storage.write('a', [suffix('snapshot', 0, ...all), { ...suffix('log', count), start: count }]);
    expect(plain(await disk.storage.recover('a'))?.snapshot).toHaveLength(count);
  });

  it('still accepts small writes when large ones fail', async () => {
    const { storage } = await small();
    let code: string | undefined;
    for (let count = 0; code === undefined; count++)
      code = await codeOf(storage.write('a', [suffix('log', count, bytes(MB / 4))]));
    expect(code).toBe('STORAGE_FULL');
    for (let term = 1; term < 300; term++) await storage.write('b', [value('term', term)]);
    expect(await storage.recover('b')).toEqual({ term: 299 });
  });

  it('is ready again once enough data is removed, even without further writes', async () => {
    const disk = await small();
    // Use more items than one commit can remove.
    const items = Array.from({ length: 4_000 }, () => bytes(1_000));
    await disk.storage.write('a', [suffix('other', 0, ...items)]);
    await fill(disk);
    await disk.storage.write('a', [suffix('other', 0)]);
    await disk.is('ready');
  });

  it('is ready again when the file can grow', async () => {
    const disk = await small();
    const exhausted = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    const grow = vi.spyOn(Preallocator.prototype, 'approach').mockRejectedValue(exhausted);
    await fill(disk);
    grow.mockRestore();
    await disk.is('ready');
  });
});

describe('a disk that fails', () => {
  it.runIf(process.platform === 'linux')(
    'keeps acknowledged writes, and is usable again after it recovers',
    async () => {
      const directory = temporary();
      const { child, lines } = startWith(['ulimit -S -f 20000'], 'breaker.mjs', directory);
      const said: unknown[] = [];
      lines.on('line', (line) => said.push(JSON.parse(line)));
      expect(await new Promise((resolve) => child.on('close', resolve))).toBe(0);
      const [failed, after] = said as [object, { readonly written: number }];
      const code = 'STORAGE_FAILED';
      expect(failed).toEqual({ code, definite: false, state: 'failed', other: code, recovering: code });
      expect(after).toEqual({ written: after.written, recovered: after.written, state: 'ready', incarnation: 1 });
      expect(after.written).toBeGreaterThan(10);
      expect(await stored(directory, 'b')).toEqual({ x: 2 });
    },
  );
});
