/** @module-tag slow */

import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { open } from 'lmdb';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { backUpStorage, createSystem } from '../../src/index.ts';
import { acceptCopy, backUpDirectory } from '../../src/storage/backup.ts';
import { PendingOperations } from '../../src/storage/pending-operations.ts';
import { addChecksum, decodeRecord, encodeRecord, IDENTITY_KEY } from '../../src/storage/records.ts';
import { startWith } from './process.ts';
import { codeOf, onDisk, stored, temporary, value } from './support.ts';

const FILES = ['data.mdb', 'redo.log', 'witness'] as const;
const signal = new AbortController().signal;

/** One write that sets all fields to `round`. With over 1,000 fields, a checkpoint applies it in two transactions. */
const round = (number: number) => Array.from({ length: 1_200 }, (_, field) => value(`f${field}`, number));

/** The round that a storage holds. Fails if it holds parts of several. */
async function roundIn(directory: string): Promise<number> {
  const values = Object.values((await stored(directory, 'a')) ?? {});
  expect([values.length, new Set(values).size]).toEqual([1_200, 1]);
  return values[0] as number;
}

async function running() {
  const directory = temporary();
  const backups = temporary();
  const storage = onDisk(directory);
  const system = await createSystem({ node: 'n1', storage });
  onTestFinished(() => system.shutdown());
  await storage.write('a', round(0));
  return { directory, backups, storage, system, to: join(backups, 'one') };
}

describe('a backup', () => {
  it('is one moment with all acknowledged writes, while checkpoints and direct commits go on', async () => {
    const { storage, system, backups } = await running();
    let acknowledged = 0;
    let isOver = false;
    const load = (async () => {
      while (!isOver) {
        await storage.write('a', round(acknowledged + 1));
        acknowledged++;
        if (acknowledged % 2 === 0) await storage.recover('other');
        if (acknowledged % 7 === 0) await storage.write('large', [value('bytes', new Uint8Array(5_000_000))]);
      }
    })();
    for (let count = 0; count < 15; count++) {
      const before = acknowledged;
      const to = join(backups, `${count}`);
      await backUpStorage({ system, to });
      expect(await roundIn(to)).toBeGreaterThanOrEqual(before);
    }
    isOver = true;
    await load;
    expect(acknowledged).toBeGreaterThan(7);
  });

  it('is readable only by its owner, and leaves nothing else', async () => {
    const { system, to, backups } = await running();
    await backUpStorage({ system, to });
    expect(readdirSync(backups)).toEqual(['one']);
    for (const name of ['', ...FILES]) expect(statSync(join(to, name)).mode & 0o077).toBe(0);
  });

  it('reads a stopped node, and another backup, without changing them', async () => {
    const { system, directory, to, backups } = await running();
    await system.shutdown();
    const data = readFileSync(join(directory, 'data.mdb'));
    await backUpDirectory({ directory, signal }, to);
    await backUpDirectory({ directory: to, signal }, join(backups, 'two'));
    expect(readFileSync(join(directory, 'data.mdb')).equals(data)).toBe(true);
    expect(existsSync(join(to, 'data.mdb-lock'))).toBe(false);
    expect(await roundIn(join(backups, 'two'))).toBe(0);
  });

  it('refuses a bad target, a second backup, and a storage in memory', async () => {
    const { system, storage, directory, backups, to } = await running();
    symlinkSync(directory, join(backups, 'link'));
    mkdirSync(join(backups, 'empty'));
    for (const name of ['link', 'empty', 'link/inside', 'missing/one'])
      expect(await codeOf(backUpStorage({ system, to: join(backups, name) })), name).toBe('BACKUP_REFUSED');
    const both = [to, `${to}2`].map((each) => codeOf(backUpStorage({ system, to: each })));
    expect(await Promise.all(both)).toEqual([undefined, 'BACKUP_REFUSED']);
    const volatile = await createSystem({ node: 'n1' });
    onTestFinished(() => volatile.shutdown());
    expect(await codeOf(backUpStorage({ system: volatile, to: `${to}2` }))).toBe('BACKUP_REFUSED');
    expect(readdirSync(backups).sort()).toEqual(['empty', 'link', 'one']);
    await storage.write('a', round(1));
  });

  it('does not replace a directory that appears meanwhile', async () => {
    const { system, to } = await running();
    const code = codeOf(backUpStorage({ system, to }));
    mkdirSync(to);
    expect([await code, readdirSync(to)]).toEqual(['BACKUP_REFUSED', []]);
  });

  it('is cancelled by a shutdown', async () => {
    const { system, directory, backups, to } = await running();
    const code = codeOf(backUpStorage({ system, to }));
    await system.shutdown();
    expect([readdirSync(backups), await code]).toEqual([[], 'BACKUP_FAILED']);
    expect(await codeOf(backUpStorage({ system, to }))).toBe('STORAGE_FAILED');
    expect(await roundIn(directory)).toBe(0);
  });

  it('fails for damaged data', async () => {
    const { system, directory, backups, to } = await running();
    await system.shutdown();
    const data = readFileSync(join(directory, 'data.mdb'));
    for (const damaged of [data.subarray(0, 20_000), Buffer.alloc(0), Buffer.alloc(20_000, 1)]) {
      writeFileSync(join(directory, 'data.mdb'), damaged);
      expect(await codeOf(backUpDirectory({ directory, signal }, to))).toBe('BACKUP_FAILED');
    }
    expect(readdirSync(backups)).toEqual([]);
  });

  it('reports a full disk from another process, and the node goes on', async () => {
    const { storage, directory, backups, to } = await running();
    await storage.write('large', [value('bytes', new Uint8Array(5_000_000))]);
    const { lines } = startWith(["trap '' XFSZ", 'ulimit -f 1024'], 'backup.mjs', directory, to);
    expect(await once(lines, 'line')).toEqual(['STORAGE_FULL']);
    expect(readdirSync(backups)).toEqual([]);
    await storage.write('a', round(1));
  });
});

/** The files of a running node after each write, and in the middle of each checkpoint. */
async function moments() {
  const directory = temporary();
  // The limit keeps the files small.
  const storage = onDisk(directory, { maxBytes: 16 * 1024 * 1024 });
  await storage.open('n1');
  const all: { files: Buffer[]; written: number; applied: number; isPartial: boolean }[] = [];
  let written = 0;
  let applied = 0;
  const note = (isPartial = false) =>
    all.push({ files: FILES.map((name) => readFileSync(join(directory, name))), written, applied, isPartial });
  await storage.write('a', round(0));
  await storage.recover('a');
  const { batches } = PendingOperations.prototype;
  const spy = vi.spyOn(PendingOperations.prototype, 'batches').mockImplementation(function* (
    this: PendingOperations,
    size,
  ) {
    for (const [at, batch] of [...batches.call(this, size)].entries()) {
      if (at === 1) note(true);
      yield batch;
    }
  });
  for (let step = 0; step < 3; step++) {
    await storage.write('a', round(++written));
    note();
    await storage.recover('a');
    applied = written;
  }
  spy.mockRestore();
  expect(all.map(({ isPartial }) => isPartial)).toEqual([false, true, false, true, false, true]);
  return all;
}

function directoryOf(...files: (Buffer | undefined)[]): string {
  const directory = temporary();
  for (const [at, name] of FILES.entries()) writeFileSync(join(directory, name), files[at] as Buffer);
  return directory;
}

describe('a file-by-file copy', () => {
  it('is accepted exactly if it is whole, whenever each file was copied', { timeout: 300_000 }, async () => {
    const all = await moments();
    const outcomes = new Set<string>();
    for (const data of all)
      for (const log of all)
        for (const witness of all.filter(({ isPartial }) => !isPartial)) {
          const directory = directoryOf(data.files[0], log.files[1], witness.files[2]);
          // Each round has a half of the log to itself, so the log has the last two.
          const reached = log.written - 2 <= data.applied ? Math.max(log.written, data.applied) : data.applied;
          const isWhole = !data.isPartial || reached >= data.written;
          const lacksWrites = reached < Math.max(log.written, witness.written);
          outcomes.add(isWhole ? `lacks writes: ${lacksWrites}` : `torn, lacks writes: ${lacksWrites}`);
          if (!isWhole || lacksWrites) expect(await codeOf(onDisk(directory).open('n1'))).toBe('STORAGE_CORRUPT');
          if (!isWhole) {
            expect(await codeOf(acceptCopy(directory))).toBe('STORAGE_CORRUPT');
            continue;
          }
          const draft = await acceptCopy(directory);
          expect(draft !== undefined).toBe(lacksWrites);
          if (draft) expect(await roundIn(draft.directory)).toBe(reached);
          await draft?.commit();
          await draft?.close();
          expect(await roundIn(directory)).toBe(reached);
        }
    expect(outcomes.size).toBe(4);
  });

  it('of 0.6.0 may lack writes only if no checkpoint was in progress', async () => {
    const [first, , third] = (await moments()).filter(({ isPartial }) => !isPartial);
    const directory = directoryOf(first?.files[0], first?.files[1], third?.files[2]);
    const change = async (work: (database: ReturnType<typeof open<Buffer, Buffer>>) => Promise<unknown>) => {
      const database = open<Buffer, Buffer>({
        ...{ path: join(directory, 'data.mdb'), overlappingSync: false },
        ...{ keyEncoding: 'binary', encoding: 'binary' },
      });
      await work(database);
      await database.close();
    };
    await change((database) => {
      const { touched: _, ...old } = decodeRecord(IDENTITY_KEY, database.get(IDENTITY_KEY) as Buffer) as { touched: 0 };
      return database.put(IDENTITY_KEY, addChecksum(IDENTITY_KEY, encodeRecord(old)));
    });
    const draft = await acceptCopy(directory);
    expect(await roundIn(draft?.directory as string)).toBe(1);
    await draft?.close();
    await change((database) => database.remove(Buffer.from('\x01a\0f7\0\0')));
    expect(await codeOf(acceptCopy(directory))).toBe('STORAGE_CORRUPT');
  });

  it('is refused if a later value has taken the pages of a large one', async () => {
    const directory = temporary();
    const storage = onDisk(directory);
    await storage.open('n1');
    await storage.write('a', [value('bytes', Buffer.alloc(20_000, 7))]);
    await storage.close();
    const data = readFileSync(join(directory, 'data.mdb'));
    const page = data.indexOf(Buffer.alloc(10_000, 7)) & ~4095;
    data.writeUInt32LE(1_000, page + 8);
    writeFileSync(join(directory, 'data.mdb'), data);
    await expect(acceptCopy(directory)).rejects.toThrow('from the future');
  });
});
