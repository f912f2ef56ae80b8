import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fuzzRuns } from '@synod/test-support/fuzz';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkDataFile } from '../../src/storage/lmdb-check.ts';
import { CorruptFileError, PAGE_SIZE } from '../../src/storage/lmdb-pages.ts';
import { checkRecord, RecordError } from '../../src/storage/records.ts';
import { onDisk, suffix, temporary, value } from './support.ts';

/** A data file with branches, overflow pages and free pages, without the unused space at its end. */
async function sound(directory: string): Promise<Buffer> {
  const storage = onDisk(directory);
  for (const term of [0, 1, 2]) {
    await storage.open('n1');
    const entries = Array.from({ length: 40 }, (_, at) => 'x'.repeat(at * 5));
    await storage.write('raft', [suffix('log', term * 40, ...entries), value('big', String(term).repeat(9_000))]);
    await storage.close();
  }
  const bytes = readFileSync(join(directory, 'data.mdb'));
  return bytes.subarray(0, Math.ceil((bytes.findLastIndex(Boolean) + 1) / PAGE_SIZE) * PAGE_SIZE);
}

async function contentOf(path: string) {
  const records: Buffer[] = [];
  const { transaction } = await checkDataFile(path, (key, record) => {
    checkRecord(key, record);
    records.push(key, record);
  });
  return { transaction, records: Buffer.concat(records) };
}

it('damaged pages of LMDB are refused, or hold the same records', async () => {
  const directory = temporary();
  const bytes = await sound(directory);
  const path = join(directory, 'copy.mdb');
  writeFileSync(path, bytes);
  const before = await contentOf(path);
  // A page's structural data is at its start and its end.
  const offset = fc.oneof(fc.nat(160), fc.integer({ min: PAGE_SIZE - 160, max: PAGE_SIZE - 1 }), fc.nat(PAGE_SIZE - 1));
  const edit = fc.noBias(fc.tuple(fc.nat(bytes.length / PAGE_SIZE - 1), offset, fc.oneof(fc.nat(8), fc.nat(255))));
  let refused = 0;
  const property = fc.asyncProperty(fc.array(edit, { minLength: 1, maxLength: 3 }), async (edits) => {
    const damaged = Buffer.from(bytes);
    for (const [page, at, byte] of edits) damaged[page * PAGE_SIZE + at] = byte;
    writeFileSync(path, damaged, { flag: 'r+' });
    try {
      const { transaction, records } = await contentOf(path);
      // An earlier transaction is consistent; only the witness file reveals the missing writes.
      return transaction < before.transaction || records.equals(before.records);
    } catch (error) {
      if (!(error instanceof CorruptFileError || error instanceof RecordError)) throw error;
      refused++;
      return true;
    }
  });
  await fc.assert(property, fuzzRuns(1_000));
  expect(refused).toBeGreaterThan(50);
});
