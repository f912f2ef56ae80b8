import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { onDisk, stored, suffix, temporary } from './support.ts';

it('the data file grows to hold 24 values of 1 MB', async () => {
  const directory = temporary();
  const storage = onDisk(directory);
  await storage.open('n1');
  const value = 'x'.repeat(1_000_003);
  for (let count = 0; count < 24; count++) await storage.write('a', [suffix('log', count, value)]);
  await storage.close();
  expect((await stored(directory, 'a'))?.log).toHaveLength(24);
});

it('file sizes stay bounded when a sequence is compacted as fast as it grows', { tags: 'exhaustive' }, async () => {
  const directory = temporary();
  const storage = onDisk(directory);
  await storage.open('n1');
  const size = (file: string) => statSync(join(directory, file)).size;
  const items = Array.from({ length: 100 }, () => 'x'.repeat(2_000));
  // 80 MB are written, of which 2 to 4 MB are kept. The file reserves as much again, plus space for logged operations.
  for (let length = 0; length < 40_000; length += items.length) {
    const compacts = length % 1_000 === 0 && length >= 2_000;
    await storage.write('a', [{ ...suffix('log', length, ...items), ...(compacts && { start: length - 1_000 }) }]);
  }
  expect(size('data.mdb')).toBeLessThan(45_000_000);
  expect(size('redo.log')).toBeLessThan(17_000_000);
});
