/** @module-tag slow */

import { createHash } from 'node:crypto';
import { systemClock } from '@synod/runtime';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readKvBackup } from '../src/backup/read.ts';
import { backupSourceOf, writeBackup } from '../src/backup/write.ts';
import { type KvState, kvStore } from '../src/store.ts';

const stateOf = (entries: Record<string, string>): KvState =>
  kvStore.initial.concat(Object.entries(entries).map(([key, value], at) => [key, { value, revision: at + 2 }]));

async function chunksOf(state: KvState, revision = 99): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of writeBackup([backupSourceOf({ revision, state })], systemClock)) chunks.push(chunk);
  return chunks;
}

const written = async (state: KvState) => Buffer.concat(await chunksOf(state)).toString();

/** Reads a file that arrives `size` bytes at a time. */
const read = (file: string | Uint8Array, size = 7) =>
  readKvBackup(
    (async function* () {
      const bytes = Buffer.from(file as string);
      for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
    })(),
  );

/** Appends the end line with the correct checksum. */
const sealed = (lines: readonly unknown[]) => {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  return `${text}${JSON.stringify({ end: true, sha256: createHash('sha256').update(text).digest('hex') })}\n`;
};

const header = { format: 'synod-kv-backup', version: 2, revision: 99, keys: 1 };
const entry = { key: 'a', value: 'x', revision: 2 };

describe('the file of a backup', () => {
  it('is JSON Lines: a header, the keys, and a checksum of the lines before it', async () => {
    expect(await written(stateOf({ a: 'x' }))).toBe(sealed([header, entry]));
    expect(await written(kvStore.initial)).toBe(sealed([{ ...header, keys: 0 }]));
  });

  it('round-trips any store', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', '"', '\\', '\n', '\r', '\u2028', '\0', '\uFEFF', 'ä', '🦊') });
    const key = text.map((rest) => `k${rest}`);
    await fc.assert(
      fc.asyncProperty(fc.dictionary(key, text), fc.integer({ min: 1, max: 100 }), async (entries, size) => {
        const state = stateOf(entries);
        const backup = await read(await written(state), size);
        expect(backup.revision).toBe(99);
        expect(new Map(backup.state)).toEqual(new Map(state));
      }),
    );
  });

  it('comes in chunks, however large a value is', async () => {
    const small = Array.from({ length: 5_000 }, (_, at): [string, string] => [`k${at}`, 'v'.repeat(40)]);
    const state = stateOf({ ...Object.fromEntries(small), large: '\u0001'.repeat(1_048_576) });
    const chunks = await chunksOf(state, 9_999);
    expect(chunks.length).toBeGreaterThan(5);
    expect(chunks.filter(({ length }) => length > 70_000)).toHaveLength(1);
    expect((await read(Buffer.concat(chunks), 65_536)).state.size).toBe(5_001);
  });

  it.each<[string, (file: string) => string]>([
    ['line ends of Windows', (file) => file.replaceAll('\n', '\r\n')],
    ['a byte order mark', (file) => `\uFEFF${file}`],
    ['no line end after the last line', (file) => file.slice(0, -1)],
    ['empty lines at its end', (file) => `${file}\n\r\n`],
  ])('is accepted with %s', async (_, change) => {
    expect((await read(change(await written(stateOf({ a: 'x', b: 'ä' }))))).state.toJS()).toEqual({
      a: { value: 'x', revision: 2 },
      b: { value: 'ä', revision: 3 },
    });
  });

  const good = sealed([header, entry]);
  it.each<[string, string | Uint8Array, RegExp]>([
    ['is empty', '', /^This is no backup/],
    ['is another file', '{"format":"synod-trace","version":1}\n', /^This is no backup/],
    ['is no text', Buffer.from([0x1f, 0x8b, 8, 0, 10, 1]), /^This is no backup.* decompress it/],
    ['never ends its first line', 'x'.repeat(9_000_000), /^This is no backup/],
    ['lacks its last line', sealed([header, entry]).split('{"end"')[0] as string, /cut off after 1 of 1 keys/],
    ['breaks off in a line', good.slice(0, good.indexOf('"value"')), /cut off after 0 of 1 keys/],
    ['breaks off in its last line', good.slice(0, -20), /cut off after 1 of 1 keys/],
    ['was altered', good.replace('"x"', '"y"'), /damaged: its checksum is wrong/],
    ['lost a character', good.replace('"key"', '"key'), /damaged: line 2 /],
    ['goes on after its end', good + good, /damaged: something follows its end/],
    ['has a wrong header', sealed([{ ...header, revision: -1 }, entry]), /damaged: its first line/],
    ['has too few keys', sealed([{ ...header, keys: 2 }, entry]), /damaged: it has 1 keys instead of 2/],
    ['has a key twice', sealed([{ ...header, keys: 2 }, entry, entry]), /damaged: line 3 repeats/],
    ['has a key that cannot be', sealed([header, { ...entry, key: '..' }]), /damaged: line 2 /],
    ['has a key from later', sealed([header, { ...entry, revision: 100 }]), /damaged: line 2 is later/],
  ])('is refused if it %s', async (_, file, message) => {
    const refused = { code: 'KV_BACKUP_INVALID', message: expect.stringMatching(message) };
    await expect(read(file, 65_536)).rejects.toMatchObject(refused);
  });

  it('is refused if a later release wrote it', async () => {
    const file = sealed([{ format: 'synod-kv-backup', version: 3, compressed: true }]);
    await expect(read(file)).rejects.toMatchObject({ code: 'KV_BACKUP_VERSION' });
  });
});
