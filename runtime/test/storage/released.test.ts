/** @module-tag slow */
/** @module-tag upgrade */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { expect, it } from 'vitest';
import type { LmdbStorage } from '../../src/index.ts';
import { checkDataFile } from '../../src/storage/lmdb-check.ts';
import { decodeRecord, IDENTITY_KEY } from '../../src/storage/records.ts';
import { onDisk, plain, stored, suffix, temporary, value } from './support.ts';

const VALUES = { at: new Date(5), prices: new Map([['tea', new Set([450n])]]), text: 'größe' };

/** Leaves the files as a crash does: the first writes are in the data file, and the last one is only in its log. */
async function writeDirectory(release: OldRelease, directory: string): Promise<void> {
  const { createLmdbStorage } = await importOld(release, 'runtime/dist/index.js');
  const running = temporary();
  const first: LmdbStorage = createLmdbStorage({ cluster: 'test', directory: running });
  await first.open('n1');
  await first.write('a', [value('values', VALUES), value('term', 1), suffix('log', 0, 'one', 'two', 'replaced')]);
  await first.close();
  const second: LmdbStorage = createLmdbStorage({ cluster: 'test', directory: running });
  await second.open('n1');
  await second.write('a', [value('term', 2), suffix('log', 2, 'three', 'only in the log')]);
  for (const file of ['data.mdb', 'redo.log', 'witness']) cpSync(join(running, file), join(directory, file));
  await second.close();
}

/** The identity in the data file, and whether any of its records has `text`. */
async function readDataFile(directory: string, text: string) {
  const found = { identity: undefined as unknown, hasText: false };
  await checkDataFile(join(directory, 'data.mdb'), (key, record) => {
    if (key.equals(IDENTITY_KEY)) found.identity = decodeRecord(key, record);
    found.hasText ||= record.includes(text);
  });
  return found;
}

it.for(releasesFrom('0.9.0'))('a data directory of format 4 from $version opens with its log', async (release) => {
  const archive = new URL(`released/${release.version}/crashed.tar.br`, import.meta.url);
  const { directory } = await releasedData(archive, (empty) => writeDirectory(release, empty));
  expect(await readDataFile(directory, 'only in the log')).toMatchObject({
    identity: { format: 4, cluster: 'test', node: 'n1', incarnation: 2 },
    hasText: false,
  });

  const storage = onDisk(directory);
  expect(await storage.open('n1')).toMatchObject({ incarnation: 3 });
  const log = ['one', 'two', 'three', 'only in the log'];
  expect(plain(await storage.recover('a'))).toEqual({ values: VALUES, term: 2, log });
  await storage.write('a', [suffix('log', 4, 'new')]);
  await storage.close();
  expect(await stored(directory, 'a')).toEqual({ values: VALUES, term: 2, log: [...log, 'new'] });
});
