/** @module-tag slow */

import { createReadStream, createWriteStream, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { gunzipSync, gzipSync } from 'node:zlib';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { temporaryFile } from '@synod/test-support/nats-server';
import { afterAll, expect, it } from 'vitest';
import type { StorePart } from '../../src/contract/store.ts';
import { type EntityStore, exportEntities, importEntities } from '../../src/index.ts';

const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
afterAll(() => system.shutdown());

const data = Uint8Array.of(0, 10, 255);
const row = { id: 'é\n\u2028', shard: 1, revision: 2, status: 'active', states: ['a'], wakeAt: 5, data } as const;
const PARTS: StorePart[] = [
  { type: 'table', name: 'order', shards: 4, version: 2 },
  { type: 'rows', rows: [row, { ...row, id: '\x01k', status: null }] },
  { type: 'history', records: [{ id: row.id, sequence: 1, at: 3, record: '{}', data }] },
];
const TOTALS = { kinds: { order: 1 }, entities: 1, records: 1 };

const open = () => Promise.reject(new Error('unused'));

const storeWith = (parts: Iterable<StorePart>): EntityStore => ({
  open,
  async *dump() {
    yield* parts;
  },
});

async function exported(): Promise<Buffer> {
  const to = new PassThrough();
  return (await Promise.all([buffer(to), exportEntities({ system, store: storeWith(PARTS), to })]))[0];
}

/** Returns the result or the error's code, and the parts that have reached the store. */
async function imported(source: Buffer | Parameters<typeof importEntities>[0]['from'], signal?: AbortSignal) {
  const parts: StorePart[] = [];
  const restore: EntityStore['restore'] = async (_, all) => {
    for await (const part of all) parts.push(part);
  };
  const from = Buffer.isBuffer(source) ? Readable.from([source]) : source;
  const result = await importEntities({ system, store: { open, restore }, from, signal }).catch(({ code }) => code);
  return { result, parts };
}

it('reads an export back, also with gzip, CRLF, UTF-16, as text and as a web stream', async () => {
  const bytes = await exported();
  const windows = Buffer.from(`\ufeff${bytes}\n`.replaceAll('\n', '\r\n'), 'utf16le');
  for (const source of [
    bytes,
    gzipSync(bytes),
    windows,
    Readable.from([...`${bytes}`]),
    new Blob([`${bytes}`]).stream(),
  ])
    expect(await imported(source)).toEqual({ result: TOTALS, parts: PARTS });
});

it('refuses each cut, changed byte and missing line, and passes only intact parts to the store', async () => {
  const bytes = await exported();
  const lines = `${bytes}`.split(/(?<=\n)/);
  const places = [...bytes.keys()].slice(0, -1);
  for (const source of [
    ...places.map((at) => bytes.subarray(0, at)),
    ...places.map((at) => Buffer.from(bytes.map((byte, index) => byte ^ Number(index === at)))),
    ...lines.map((_, at) => Buffer.from(lines.toSpliced(at, 1).join(''))),
    Buffer.concat([bytes, bytes]),
    gzipSync(bytes).subarray(0, 200),
    Buffer.from('{"format":"synod-kv-backup","version":2}\n'),
  ])
    await imported(source).then(({ result, parts }) =>
      expect([result, parts]).toEqual(['ENTITY_EXPORT_INVALID', PARTS.slice(0, parts.length)]),
    );
});

it('names a newer format, a missing file and a missing method', async () => {
  expect((await imported(Buffer.from('{"format":"synod-entities","version":2}'))).result).toBe('ENTITY_EXPORT_VERSION');
  const path = `${temporaryFile('')}.missing`;
  expect((await imported(path)).result).toBe('FILE_UNREADABLE');
  expect((await imported(createReadStream(path))).result).toBe('FILE_UNREADABLE');
  const to = createWriteStream(`${path}/file`);
  await expect(exportEntities({ system, store: storeWith(PARTS), to })).rejects.toThrow('ENOENT');
  await expect(exportEntities({ system, store: { open }, to: path })).rejects.toThrow('method dump');
  await expect(importEntities({ system, store: { open }, from: path })).rejects.toThrow('method restore');
});

it.for(['.jsonl', '.gz'])('writes a private %s file, and keeps it if a later export fails', async (ending) => {
  const to = temporaryFile('') + ending;
  expect(await exportEntities({ system, store: storeWith(PARTS), to })).toEqual(TOTALS);
  const before = readFileSync(to);
  const files = readdirSync(dirname(to));
  expect(statSync(to).mode & 0o777).toBe(0o600);
  expect(`${ending === '.gz' ? gunzipSync(before) : before}`).toContain('synod-entities');
  function* failing() {
    yield* PARTS;
    throw new Error('disk gone');
  }
  await expect(exportEntities({ system, store: storeWith(failing()), to })).rejects.toThrow('disk gone');
  await expect(exportEntities({ system, store: storeWith([]), to })).rejects.toThrow('no kind');
  const stop = new AbortController();
  const stopping = { signal: stop.signal, onProgress: () => stop.abort('enough') };
  await expect(exportEntities({ system, store: storeWith(PARTS), to, ...stopping })).rejects.toBe('enough');
  expect([readFileSync(to), readdirSync(dirname(to))]).toEqual([before, files]);
});

it('waits for a stalled stream, and releases the store at the signal', async () => {
  const source = { read: 0, isReleased: false };
  function* large(): Generator<StorePart> {
    try {
      while (++source.read < 100) yield { type: 'rows', rows: [{ ...row, data: new Uint8Array(100_000) }] };
    } finally {
      source.isReleased = true;
    }
  }
  const to = new PassThrough();
  const stop = new AbortController();
  const { signal } = stop;
  const exporting = exportEntities({ system, store: storeWith(large()), to, signal }).catch(({ code }) => code);
  const importing = imported(new PassThrough(), signal);
  await expect.poll(() => to.writableNeedDrain).toBe(true);
  stop.abort({ code: 'stopped' });
  expect([await exporting, (await importing).result, source.isReleased]).toEqual(['stopped', 'stopped', true]);
  expect(source.read).toBeLessThan(4);
});

it('writes through a symbolic link, also if its target is missing', async () => {
  for (const target of [temporaryFile('old'), `${temporaryFile('')}.missing`]) {
    const to = `${target}.link`;
    symlinkSync(basename(target), to);
    await exportEntities({ system, store: storeWith(PARTS), to });
    expect((await imported(target)).result).toEqual(TOTALS);
  }
  const to = `${temporaryFile('')}.loop`;
  symlinkSync(to, to);
  await expect(exportEntities({ system, store: storeWith(PARTS), to })).rejects.toThrow('ELOOP');
});

it('fails if onProgress rejects', async () => {
  const to = temporaryFile('old');
  const onProgress = () => Promise.reject('no display');
  await expect(exportEntities({ system, store: storeWith(PARTS), to, onProgress })).rejects.toBe('no display');
  expect(readFileSync(to, 'utf8')).toBe('old');
});

it('ends a stalled export when the system has stopped', async () => {
  const system = await createSystem({ node: 'b', storage: createMemoryStorage() });
  const to = new Writable({ write() {} });
  const exporting = exportEntities({ system, store: storeWith(PARTS), to }).catch(({ code }) => code);
  await expect.poll(() => to.writableLength).toBeGreaterThan(0);
  await system.shutdown();
  await expect.poll(() => to.destroyed).toBe(true);
  expect(await exporting).toBe('SYSTEM_STOPPED');
});
