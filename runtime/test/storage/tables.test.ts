/** @module-tag slow */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createLmdbStorage, createMemoryStorage, type Storage, type StorageTable } from '../../src/index.ts';
import { createSeededRandom } from '../../src/random.ts';
import type { TableChange } from '../../src/storage/storage.ts';

function onDisk(): Storage {
  const directory = mkdtempSync(join(tmpdir(), 'synod-tables-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  // The limit makes the log small, so that checkpoints run during the reads.
  return createLmdbStorage({ directory, cluster: 'test', maxBytes: 16 * 1024 * 1024 });
}

test.each([
  ['memory', createMemoryStorage],
  ['LMDB', onDisk],
])('a table in %s matches a map while it grows and shrinks', async (_, create) => {
  const storage = create();
  await storage.open('a');
  onTestFinished(() => storage.close());
  const table = storage.table?.('t') as StorageTable;
  const random = createSeededRandom(1);
  const below = (limit: number) => Math.floor(random() * limit);
  const model = new Map<string, string>();
  for (let round = 0; round < 80; round++) {
    const changes = Array.from({ length: 60 }, (): TableChange => {
      const key = `${below(700)}`;
      const value = `${round},`.repeat(below(3) * below(900));
      const isSet = round < 40 && below(5) > 0;
      if (isSet) model.set(key, value);
      else model.delete(key);
      return [key, isSet ? Buffer.from(value) : undefined];
    });
    await table.write(changes);
    await table.read((reader) => {
      const keys = [...model.keys()].sort();
      for (const from of [`${below(700)}`, `${below(70)}`, `${below(7)}`]) {
        const prefix = from.slice(0, below(3));
        const limit = 1 + below(200);
        const value = reader.get(from);
        expect(value && Buffer.from(value).toString()).toBe(model.get(from));
        expect(reader.keys(prefix, from, limit)).toEqual(
          keys.filter((key) => key >= from && key.startsWith(prefix)).slice(0, limit),
        );
      }
    });
  }
});

test.each([
  ['memory', createMemoryStorage],
  ['LMDB', onDisk],
])('a table in %s sorts keys by their bytes in UTF-8', async (_, create) => {
  const storage = create();
  await storage.open('a');
  onTestFinished(() => storage.close());
  const table = storage.table?.('t') as StorageTable;
  const keys = ['z', 'é', '\ufeffx', 'ｚ', '😀'];
  await table.write(keys.toReversed().map((key) => [key, Buffer.from(key)]));
  expect(table.reader().keys('', '', 9)).toEqual(keys);
  expect(table.reader().keys('', 'ｚ', 9)).toEqual(['ｚ', '😀']);
  expect(table.reader().get('😀')).toHaveLength(4);
});
