// Tables of the node's storage with snapshots. While a table has a snapshot, each write first saves the values that it replaces
// in a scratch table. So a snapshot needs no memory, holds up no write, and works on any storage.

import { SynodError } from '@synod/protocol';
import { describeError, processWide } from '@synod/protocol/internal';
import type { StorageTable, System } from '@synod/runtime';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { checkDiskSpace } from '../../full-disk.ts';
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
  readonly snapshots: Set<TablesSnapshot>;
  taken: number;
  cleared?: Promise<void> | undefined;
}

const nodes = processWide('nodeTables', () => new WeakMap<System, NodeTables>());

function tablesOf(system: System): NodeTables {
  const tables = nodes.get(system) ?? { writes: new Map(), snapshots: new Set(), taken: 0 };
  nodes.set(system, tables);
  return tables;
}

export const exportFailedError = (why: string, cause?: unknown) =>
  new SynodError('ENTITY_EXPORT_FAILED', `Cannot export the entities: ${why}`, { cause });

/** @throws SynodError `STORAGE_UNAVAILABLE` if the system's storage has no tables. */
export function storageTableOf(system: System, name: string): StorageTable {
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

/** Some tables as they are after the writes that have begun so far. */
export class TablesSnapshot {
  readonly #system: System;
  readonly #names: ReadonlySet<string>;
  readonly #isNeeded: (key: string) => boolean;
  readonly #prefix: string;
  readonly #earlierWrites: Promise<unknown>;
  #saving: Promise<unknown> | undefined;
  #readAt: number;
  #failure: SynodError | undefined;
  #closing: Promise<void> | undefined;

  /** The snapshot covers only the keys for which `isNeeded` holds. */
  constructor(system: System, names: readonly string[], isNeeded: (key: string) => boolean) {
    const tables = tablesOf(system);
    this.#system = system;
    this.#names = new Set(names);
    this.#isNeeded = isNeeded;
    this.#prefix = `${tables.taken++}/`;
    this.#earlierWrites = Promise.allSettled(names.map((name) => tables.writes.get(name)));
    this.#readAt = this.#now;
    tables.snapshots.add(this);
  }

  /** The reader also lists keys that were added later, but has no value for them. @throws SynodError `ENTITY_EXPORT_FAILED`. */
  async read<T>(name: string, query: (reader: TableReader) => T): Promise<T> {
    await this.#earlierWrites;
    this.#readAt = this.#now;
    const result = await storageTableOf(this.#system, name).read((live) => query(this.#readerOver(live, name)));
    await this.#saving;
    if (this.#failure) throw this.#failure;
    return result;
  }

  beforeWrite(name: string, changes: readonly TableChange[]): void {
    if (!this.#names.has(name)) return;
    try {
      if (this.#now - this.#readAt > IDLE_MINUTES * 60_000)
        throw new Error(`nothing was read for ${IDLE_MINUTES} minutes.`);
      checkDiskSpace(this.#system);
      const scratch = storageTableOf(this.#system, SCRATCH);
      const [live, saved] = [tolerantReader(storageTableOf(this.#system, name).reader()), scratch.reader()];
      const replaced = changes.flatMap(([key]): TableChange[] => {
        const savedKey = `${this.#prefix}${name}/${key}`;
        if (!this.#isNeeded(key) || saved.get(savedKey)) return [];
        const value = live.get(key);
        return [[savedKey, value ? Buffer.concat([EXISTED, value]) : NO_BYTES]];
      });
      if (replaced.length > 0) this.#saving = scratch.write(replaced).catch((error: unknown) => this.#fail(error));
    } catch (error) {
      this.#fail(error);
    }
  }

  /** If the saved values cannot be deleted now, the next start deletes them. */
  close(): Promise<void> {
    tablesOf(this.#system).snapshots.delete(this);
    this.#closing ??= Promise.resolve(this.#saving)
      .then(() => clearTable(this.#system, SCRATCH, this.#prefix))
      .catch(() => {});
    return this.#closing;
  }

  get #now(): number {
    return internalsOf(this.#system).host.clock.now();
  }

  #fail(error: unknown): void {
    this.#failure ??= exportFailedError(describeError(error), error);
    void this.close();
  }

  #readerOver(live: TableReader, name: string): TableReader {
    if (!this.#saving) return live;
    const [saved, start] = [storageTableOf(this.#system, SCRATCH).reader(), `${this.#prefix}${name}/`];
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
}
