import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isSynodError, Sequence } from '@synod/protocol';
import type { DurableChange, DurableState } from '@synod/protocol/internal/host';
import { onTestFinished } from 'vitest';
import { createLmdbStorage, type LmdbStorage, type LmdbStorageOptions } from '../../src/storage/lmdb.ts';
import { checkDataFile } from '../../src/storage/lmdb-check.ts';

export const value = (field: string, content: unknown): DurableChange => ({ field, kind: 'value', value: content });

export const suffix = (
  field: string,
  keep: number,
  ...items: unknown[]
): Extract<DurableChange, { kind: 'sequence' }> => ({
  field,
  kind: 'sequence',
  keep,
  items,
});

/** Durable state with its sequences as arrays, or `{ start, items }` where they dropped their beginning. */
export const plain = (state: DurableState | undefined) =>
  state && Object.fromEntries(Object.entries(state).map(([field, content]) => [field, plainField(content)]));

function plainField(content: unknown): unknown {
  if (!(content instanceof Sequence)) return content;
  return content.start === 0 ? content.slice(0) : { start: content.start, items: content.slice(0) };
}

/** The code of the error that `promise` rejects with; undefined when it resolves. */
export const codeOf = (promise: Promise<unknown>): Promise<string | undefined> =>
  promise.then(
    () => undefined,
    (error: unknown) => (isSynodError(error) ? error.code : `${(error as Error).name}: ${(error as Error).message}`),
  );

/** A directory that is removed after the test. */
export function temporary(): string {
  const directory = mkdtempSync(join(tmpdir(), 'synod-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A storage on disk that is closed after the test. */
export function onDisk(directory: string, options: Partial<LmdbStorageOptions> = {}): LmdbStorage {
  const storage = createLmdbStorage({ cluster: 'test', ...options, directory });
  onTestFinished(() => storage.close());
  return storage;
}

/** Opens the storage below `directory`, reads `actor`, and closes it. */
export async function stored(directory: string, actor: string) {
  const storage = onDisk(directory);
  await storage.open('n1');
  const state = plain(await storage.recover(actor));
  await storage.close();
  return state;
}

/** How many records the data file has. */
export async function recordsIn(directory: string): Promise<number> {
  let records = 0;
  await checkDataFile(join(directory, 'data.mdb'), () => records++);
  return records;
}
