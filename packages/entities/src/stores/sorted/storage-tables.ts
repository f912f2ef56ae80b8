// Tables of the node's storage with snapshots. While a table has a snapshot, each write first saves the values that it
// replaces in a scratch table. So a snapshot needs no memory, holds up no write, and works on any storage.

import { SynodError } from '@synod/protocol';
import type { StorageTable, System } from '@synod/runtime';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import { internalsOf, requireStorage } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { attached } from '../../shared/attached.ts';
import { checkDiskSpace } from '../../table/full-disk.ts';
import { firstInOrder, NO_BYTES, nextTurn, tolerantReader } from './keys.ts';

const SCRATCH = 'entities.export';
const CLEAR_KEYS = 1_000;
/** Snapshots end when nobody has read them for this long. */
const IDLE_MINUTES = 30;
/** Precedes a saved value. A key that did not exist is saved with no bytes. */
const EXISTED = Uint8Array.of(1);

interface NodeTables {
  /** The last write to each table. A table has one write at a time. */
  readonly writes: Map<string, Promise<void>>;
  readonly snapshots: Set<{ beforeWrite(name: string, changes: readonly TableChange[]): void }>;
  taken: number;
  cleared?: Promise<void> | undefined;
}

const tablesOf = attached('nodeTables', (): NodeTables => ({ writes: new Map(), snapshots: new Set(), taken: 0 }));

export const exportFailedError = (why: string, cause?: unknown) =>
  new SynodError('ENTITY_EXPORT_FAILED', `Cannot export the entities: ${why}`, { cause });

/** @throws SynodError `STORAGE_MISSING`, or `STORAGE_UNAVAILABLE` if the system's storage has no tables. */
export function storageTableOf(system: System, name: string): StorageTable {
  requireStorage(system, 'the entities', 'store');
  const table = internalsOf(system).host.storage.table?.(name);
  if (!table)
    throw new SynodError('STORAGE_UNAVAILABLE', 'This storage cannot store entities; give it the method table.');
  const { writes, snapshots } = tablesOf(system);
  return {
    read: (query) => table.read(query),
    reader: () => table.reader(),
    write(changes) {
      for (const snapshot of snapshots) snapshot.beforeWrite(name, changes);
      const written = table.write(changes);
      writes.set(name, written);
      return written;
    },
  };
}

/** Deletes the keys with `prefix`, starting at `from`. */
export async function clearTable(system: System, name: string, prefix = '', from = prefix): Promise<void> {
  const table = storageTableOf(system, name);
  for (;;) {
    const keys = await table.read((reader) => reader.keys(prefix, from, CLEAR_KEYS));
    if (keys.length > 0) await table.write(keys.map((key) => [key, undefined]));
    if (keys.length < CLEAR_KEYS) return;
    from = keys.at(-1) as string;
    await nextTurn(system);
  }
}

/** Deletes the values that an earlier process has saved. It must end before the first snapshot. */
export function clearOldSnapshots(system: System): Promise<void> {
  const tables = tablesOf(system);
  tables.cleared ??= clearTable(system, SCRATCH).catch((error: unknown) => {
    tables.cleared = undefined;
    throw error;
  });
  return tables.cleared;
}

/**
 * Keeps some tables as they are after the writes that have begun so far.
 * It covers only the keys for which `isNeeded` holds.
 */
export function takeSnapshot(system: System, names: readonly string[], isNeeded: (key: string) => boolean) {
  const { clock } = internalsOf(system).host;
  const tables = tablesOf(system);
  const ownPrefix = `${tables.taken++}/`;
  const earlierWrites = Promise.allSettled(names.map((name) => tables.writes.get(name)));
  let readAt = clock.now();
  let saving: Promise<unknown> | undefined;
  let failure: SynodError | undefined;
  let closing: Promise<void> | undefined;

  /**
   * The reader also lists keys that were added later, but has no value for them.
   * @throws SynodError `ENTITY_EXPORT_FAILED`.
   */
  async function read<T>(name: string, query: (reader: TableReader) => T): Promise<T> {
    await earlierWrites;
    readAt = clock.now();
    const result = await storageTableOf(system, name).read((live) => query(readerOver(live, name)));
    await saving;
    if (failure) throw failure;
    return result;
  }

  function beforeWrite(name: string, changes: readonly TableChange[]): void {
    if (!names.includes(name)) return;
    try {
      if (clock.now() - readAt > IDLE_MINUTES * 60_000)
        throw new Error(`nothing was read for ${IDLE_MINUTES} minutes.`);
      checkDiskSpace(system);
      const scratch = storageTableOf(system, SCRATCH);
      const live = tolerantReader(storageTableOf(system, name).reader());
      const saved = scratch.reader();
      const replaced = changes.flatMap(([key]): TableChange[] => {
        const savedKey = `${ownPrefix}${name}/${key}`;
        if (!isNeeded(key) || saved.get(savedKey)) return [];
        const value = live.get(key);
        return [[savedKey, value ? Buffer.concat([EXISTED, value]) : NO_BYTES]];
      });
      if (replaced.length > 0) saving = scratch.write(replaced).catch(fail);
    } catch (error) {
      fail(error);
    }
  }

  /** If the saved values cannot be deleted now, the next start deletes them. */
  function close(): Promise<void> {
    tables.snapshots.delete(snapshot);
    closing ??= Promise.resolve(saving)
      .then(() => clearTable(system, SCRATCH, ownPrefix))
      .catch(() => {});
    return closing;
  }

  function fail(error: unknown): void {
    failure ??= exportFailedError(describeError(error), error);
    void close();
  }

  function readerOver(live: TableReader, name: string): TableReader {
    if (!saving) return live;
    const saved = storageTableOf(system, SCRATCH).reader();
    const start = `${ownPrefix}${name}/`;
    return {
      get(key) {
        const value = saved.get(start + key);
        if (!value) return live.get(key);
        return value.length > 0 ? value.subarray(EXISTED.length) : undefined;
      },
      keys(prefix, from, limit) {
        const changed = saved.keys(start + prefix, start + from, limit).map((key) => key.slice(start.length));
        return firstInOrder([...new Set([...changed, ...live.keys(prefix, from, limit)])], limit);
      },
    };
  }

  const snapshot = { read, beforeWrite, close };
  tables.snapshots.add(snapshot);
  return snapshot;
}
