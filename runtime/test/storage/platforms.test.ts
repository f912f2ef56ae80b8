/** @module-tag slow */

// LMDB chooses its binary by the platform, so it is loaded before a test pretends another one.
import 'lmdb';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { pretendPlatform } from '@synod/test-support/platform';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { holderOf, lockDirectory } from '../../src/storage/directory-lock.ts';
import { kill, start } from './process.ts';
import { codeOf, onDisk, temporary, value } from './support.ts';

/** A new directory whose path has this many bytes. */
function directoryOf(bytes: number): string {
  const parent = temporary();
  const directory = join(parent, 'd'.repeat(bytes - parent.length - 1));
  mkdirSync(directory);
  return directory;
}

function useTemporaryDirectory(directory: string): void {
  vi.stubEnv('TMPDIR', directory);
  onTestFinished(() => void vi.unstubAllEnvs());
}

describe('the lock of a directory with a long path, on macOS', () => {
  it('excludes a second process, and is taken over after kill -9', async () => {
    const directory = directoryOf(150);
    const { child, lines } = start('holder.mjs', directory, 'darwin');
    expect(await once(lines, 'line')).toEqual(['opened']);
    pretendPlatform('darwin');
    expect(await codeOf(lockDirectory(directory))).toBe('STORAGE_LOCKED');
    expect(await holderOf(directory)).toBe(child.pid);
    await kill(child);
    expect(await holderOf(directory)).toBeUndefined();
    const storage = onDisk(directory);
    await storage.open('n1');
    await storage.close();
    expect(readdirSync(directory).sort()).toEqual(['data.mdb', 'data.mdb-lock', 'witness']);
  });

  it('has one holder at every length, and leaves no files', async () => {
    const directories = Array.from({ length: 30 }, (_, more) => directoryOf(83 + more));
    const links = temporary();
    useTemporaryDirectory(links);
    pretendPlatform('darwin');
    for (const directory of directories) {
      const lock = await lockDirectory(directory);
      expect(await codeOf(lockDirectory(directory))).toBe('STORAGE_LOCKED');
      expect(readdirSync(links)).toEqual([]);
      await lock.release();
      expect(readdirSync(directory)).toEqual([]);
    }
  });

  it('locks directories that differ only at their end, also if the temporary directory has a long path', async () => {
    const parent = directoryOf(150);
    useTemporaryDirectory(directoryOf(150));
    pretendPlatform('darwin');
    for (const node of ['n1', 'n2']) {
      mkdirSync(join(parent, node));
      const lock = await lockDirectory(join(parent, node));
      onTestFinished(() => lock.release());
    }
    expect(await holderOf(join(parent, 'n2'))).toBe(process.pid);
  });
});

describe.each(['darwin', 'win32'] as const)('a transaction of LMDB on %s', (platform) => {
  /** Too large for the log. */
  const LARGE = [value('blob', new Uint8Array(5 * 2 ** 20))];

  async function openWithSpy() {
    const directory = temporary();
    const storage = onDisk(directory);
    await storage.open('n1');
    const file = await open(join(directory, 'witness'));
    await file.close();
    const sync = vi.spyOn(Object.getPrototypeOf(file) as FileHandle, 'datasync');
    onTestFinished(() => sync.mockRestore());
    pretendPlatform(platform);
    return { directory, storage, sync };
  }

  it("is not acknowledged unless the drive's cache is flushed", async () => {
    const { storage, sync } = await openWithSpy();
    await storage.write('a', LARGE);
    sync.mockRejectedValueOnce(Object.assign(new Error('no space left'), { code: 'ENOSPC' }));
    await expect(storage.write('b', LARGE)).rejects.toMatchObject({ code: 'STORAGE_FAILED', definite: false });
  });

  it('is flushed before the log is removed', async () => {
    const { directory, storage, sync } = await openWithSpy();
    const hadLog: boolean[] = [];
    sync.mockImplementation(async () => void hadLog.push(existsSync(join(directory, 'redo.log'))));
    await storage.close();
    expect(hadLog).toEqual([true]);
  });
});
