import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { open } from 'lmdb';
import { describe, expect, it } from 'vitest';
import { checkDataFile } from '../../src/storage/lmdb-check.ts';
import {
  addChecksum,
  decodeRecord,
  encodeRecord,
  fieldPrefix,
  headKey,
  IDENTITY_KEY,
  itemKey,
  STORAGE_FORMAT_VERSION,
} from '../../src/storage/records.ts';
import { startWith } from './process.ts';
import { codeOf, onDisk, plain, recordsIn, stored, suffix, temporary, value } from './support.ts';

const identity = { format: STORAGE_FORMAT_VERSION, cluster: 'test', node: 'n1', incarnation: 1 };

/** Makes a data file of these records, as another release might have. */
async function writeRecords(directory: string, records: Iterable<readonly [key: Buffer, content: unknown]>) {
  const database = open<Buffer, Buffer>({
    path: join(directory, 'data.mdb'),
    noSubdir: true,
    overlappingSync: false,
    pageSize: 4096,
    keyEncoding: 'binary',
    encoding: 'binary',
  });
  await database.batch(() => {
    for (const [key, content] of records) void database.put(key, addChecksum(key, encodeRecord(content)));
  });
  await database.close();
}

describe('group commit', () => {
  it('batches concurrent writes into few commits', async () => {
    const storage = onDisk(temporary());
    await storage.open('n1');
    const before = storage.commits;
    const writes = Array.from({ length: 500 }, (_, i) => storage.write(`a${i % 5}`, [value('x', i)]));
    await Promise.all(writes);
    expect(storage.commits - before).toBeLessThanOrEqual(2);
  });

  it('batches writes that arrive during a sync into the next commit', async () => {
    const storage = onDisk(temporary());
    await storage.open('n1');
    const before = storage.commits;
    const chain = async (actor: string) => {
      for (let i = 0; i < 20; i++) await storage.write(actor, [value('x', i)]);
    };
    await Promise.all(Array.from({ length: 50 }, (_, i) => chain(`a${i}`)));
    expect(storage.commits - before).toBeLessThanOrEqual(50);
  });

  it('accepts a single write of any size', { tags: 'exhaustive' }, async () => {
    const directory = temporary();
    const storage = onDisk(directory);
    await storage.open('n1');
    const items = Array.from({ length: 30_000 }, (_, i) => ({ i, text: 'x'.repeat(i % 100) }));
    const before = storage.commits;
    await storage.write('a', [suffix('log', 0, ...items.slice(0, 1)), value('b', new Uint8Array(20_000_000).fill(1))]);
    await storage.write('a', [{ field: 'log', kind: 'sequence', keep: 1, items: items.slice(1) }]);
    expect(storage.commits - before).toBe(2);
    await storage.close();
    const state = await stored(directory, 'a');
    expect(state?.log).toEqual(items);
    expect(state?.b).toHaveLength(20_000_000);
  });
});

describe('a storage on disk', () => {
  it('releases its directory if it is closed while opening', async () => {
    const directory = temporary();
    const storage = onDisk(directory);
    const opening = storage.open('n1');
    await storage.close();
    expect(await opening).toEqual({ incarnation: 1 });
    expect(await codeOf(storage.recover('a'))).toBe('STORAGE_FAILED');
    expect(await onDisk(directory).open('n1')).toEqual({ incarnation: 2 });
  });
});

describe('the directory', () => {
  it('is created with access only for its owner', async () => {
    const directory = join(temporary(), 'deep', 'n1');
    const storage = onDisk(directory);
    await storage.open('n1');
    expect(statSync(directory).mode & 0o777).toBe(0o700);
    for (const file of ['data.mdb', 'redo.log', 'witness', 'lock'])
      expect(statSync(join(directory, file)).mode & 0o077).toBe(0);
  });

  it('may have a long path', async () => {
    const storage = onDisk(join(temporary(), ...Array.from({ length: 12 }, () => 'a-directory-with-a-name')));
    const opened = codeOf(storage.open('n1'));
    expect(await opened).toBe(process.platform === 'linux' ? undefined : 'STORAGE_UNAVAILABLE');
  });

  it('is refused to another node and another cluster', async () => {
    const directory = temporary();
    const storage = onDisk(directory);
    await storage.open('n1');
    await storage.close();
    const others: [string, string][] = [
      ['test', 'n2'],
      ['other', 'n1'],
    ];
    for (const [cluster, node] of others) {
      const error: Error = await onDisk(directory, { cluster })
        .open(node)
        .then(
          () => new Error('opened'),
          (cause) => cause,
        );
      expect(error).toMatchObject({ code: 'STORAGE_FOREIGN' });
      expect(error.message).toContain('belongs to node n1 of cluster test');
    }
    expect(await storage.open('n1')).toEqual({ incarnation: 2 });
  });

  it('is refused when a later version wrote it', async () => {
    const directory = temporary();
    await writeRecords(directory, [[IDENTITY_KEY, { ...identity, format: STORAGE_FORMAT_VERSION + 1 }]]);
    expect(await codeOf(onDisk(directory).open('n1'))).toBe('STORAGE_VERSION');
  });

  it.each([
    [1, [1, 5, 3], [0, 2, 'x']],
    [2, [1, [[3, 5]], 3, 0], [0, [[0, 2]], 'x']],
  ])('is upgraded from version %i, including its stale items', async (format, logHead, valueHead) => {
    const directory = temporary();
    const log = fieldPrefix('a', 'log');
    const value = fieldPrefix('a', 'value');
    await writeRecords(directory, [
      [IDENTITY_KEY, { ...identity, format }],
      [headKey(log), logHead],
      ...[0, 1, 2, 3, 4].map((index) => [itemKey(log, index), index] as const),
      [headKey(value), valueHead],
      ...[0, 1].map((index) => [itemKey(value, index), index] as const),
    ]);
    const storage = onDisk(directory);
    expect(await storage.open('n1')).toEqual({ incarnation: 2 });
    expect(plain(await storage.recover('a'))).toEqual({ log: [0, 1, 2], value: 'x' });
    await storage.write('a', [
      { ...suffix('log', 3, 'y'), start: 1 },
      { field: 'value', kind: 'value', value: 'z' },
    ]);
    expect(plain(await storage.recover('a'))).toEqual({ log: { start: 1, items: [1, 2, 'y'] }, value: 'z' });
    // The identity, two heads, and three items.
    expect(await recordsIn(directory)).toBe(6);
    const found: unknown[] = [];
    await checkDataFile(join(directory, 'data.mdb'), (key, record) => {
      if (key.equals(IDENTITY_KEY)) found.push(decodeRecord(key, record));
    });
    expect(found).toEqual([expect.objectContaining({ ...identity, format: STORAGE_FORMAT_VERSION, incarnation: 2 })]);
  });

  it('is unavailable if its path is a file', async () => {
    const file = join(temporary(), 'file');
    writeFileSync(file, 'x');
    expect(await codeOf(onDisk(file).open('n1'))).toBe('STORAGE_UNAVAILABLE');
    expect(await codeOf(onDisk(join(file, 'below')).open('n1'))).toBe('STORAGE_UNAVAILABLE');
  });

  it('is unavailable if it cannot be created', async () => {
    expect(await codeOf(onDisk('/proc/synod').open('n1'))).toBe('STORAGE_UNAVAILABLE');
  });
});

describe('a full disk', () => {
  const megabyte = new Uint8Array(1_000_000).fill(7);

  it('refuses a write but keeps earlier ones, and still allows recovering and erasing', async () => {
    const directory = temporary();
    const storage = onDisk(directory, { maxBytes: 8 * 1024 * 1024 });
    await storage.open('n1');
    let written = 0;
    let code: string | undefined;
    for (; code === undefined; written++) {
      code = await codeOf(storage.write('big', [suffix('log', written, megabyte)]));
    }
    expect(code).toBe('STORAGE_FULL');
    expect(written).toBeGreaterThan(3);
    expect(await codeOf(storage.write('big', [suffix('log', written, 1)]))).toBe('STORAGE_FAILED');
    expect(plain(await storage.recover('big'))?.log).toHaveLength(written - 1);
    await storage.erase('big');
    const half = megabyte.subarray(500_000);
    for (let i = 0; i < 3; i++) await storage.write('big', [suffix('log', i, half)]);
    await storage.close();
    expect((await stored(directory, 'big'))?.log).toHaveLength(3);
    expect(statSync(join(directory, 'data.mdb')).size).toBeLessThanOrEqual(8 * 1024 * 1024);
  });

  it('fails the writes queued behind the one that found no space', async () => {
    const storage = onDisk(temporary(), { maxBytes: 4 * 1024 * 1024 });
    await storage.open('n1');
    const big = storage.write('a', [value('x', new Uint8Array(9_000_000))]);
    const behind = storage.write('b', [value('x', 1)]);
    expect(await Promise.all([codeOf(big), codeOf(behind)])).toEqual(['STORAGE_FULL', 'STORAGE_FULL']);
    expect(await storage.recover('b')).toBeUndefined();
    await storage.write('b', [value('x', 2)]);
    expect(await storage.recover('b')).toEqual({ x: 2 });
  });

  it.runIf(process.platform === 'linux')(
    'is detected from the error of the operating system, without console output',
    async () => {
      const directory = temporary();
      const { child, lines, errors } = startWith(['ulimit -f 20000'], 'filler.mjs', directory);
      const said: unknown[] = [];
      lines.on('line', (line) => said.push(JSON.parse(line)));
      const code = await new Promise((resolve) => child.on('close', resolve));
      expect([code, errors()]).toEqual([0, '']);
      const [full, after] = said as [unknown, { again: string; written: number; recovered: number }];
      expect(full).toEqual({ code: 'STORAGE_FULL', definite: true });
      expect(after.again).toBe('STORAGE_FAILED');
      expect(after.written).toBeGreaterThan(100);
      expect(after.recovered).toBe(after.written);
      expect((await stored(directory, 'a'))?.log).toHaveLength(after.written);
    },
  );
});
