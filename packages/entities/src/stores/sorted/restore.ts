// An import writes its rows to the local tables, and lists their names in a journal. It takes effect with the one write
// that empties the journal. Until then, a failure or the next start deletes the rows again.

import { assert, SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { processWide } from '@synod/statechart/internal';
import type { StorePart } from '../../contract/store.ts';
import { checkDiskSpace } from '../../table/full-disk.ts';
import { checkEntitiesName } from '../../values/ids.ts';
import { recordEntry } from './history.ts';
import { FIRST_ROW_KEY, nextTurn, numberEntry, numberIn } from './keys.ts';
import {
  checkClosed,
  IMPORT_JOURNAL,
  localKinds,
  raftActorOf,
  SHARDS_KEY,
  unfinishedImports,
  VERSION_KEY,
} from './node-data.ts';
import { hasRows, rowEntries } from './rows.ts';
import { clearOldSnapshots, clearTable, storageTableOf } from './storage-tables.ts';

/** The values in the journal: only rows were written, or the empty store of the name is being replaced. */
const WRITING = 1;
const REPLACING = 2;

/** The last task of `withNodeData` for each system. */
const tasks = processWide('nodeDataTasks', () => new WeakMap<System, Promise<unknown>>());

export const storeNotEmptyError = (name: string) =>
  new SynodError(
    'ENTITY_STORE_NOT_EMPTY',
    `The store already has rows of the entities "${name}"; import into an empty store.`,
  );

/** Runs tasks that open or replace a node's stores one at a time. None of them sees an unfinished import. */
export function withNodeData<T>(system: System, task: () => Promise<T>): Promise<T> {
  const result = Promise.resolve(tasks.get(system)).then(async () => {
    await undoImport(system);
    // Only a dump needs to wait for this, and it reports a failure.
    clearOldSnapshots(system).catch(() => {});
    return task();
  });
  const ignore = () => {};
  tasks.set(system, result.then(ignore, ignore));
  return result;
}

export async function eraseReplica(system: System, name: string): Promise<void> {
  await internalsOf(system).host.storage.erase(raftActorOf(name));
  for (const table of [`${name}.0`, `${name}.1`]) await clearTable(system, table);
}

async function undoImport(system: System): Promise<void> {
  const journal = storageTableOf(system, IMPORT_JOURNAL);
  for (const name of await unfinishedImports(system)) {
    const isReplacing = numberIn(await journal.read((reader) => reader.get(name))) === REPLACING;
    if (isReplacing) await eraseReplica(system, name);
    await clearTable(system, name, '', isReplacing ? '' : FIRST_ROW_KEY);
    await journal.write([[name, undefined]]);
  }
}

interface RestoreSteps {
  /** Throws if the node's replicas forbid the import. */
  check(): Promise<void>;
  /** Runs for each local table, once all are complete. */
  finish?(name: string): Promise<void>;
}

/** @throws SynodError `ENTITY_STORE_NOT_EMPTY`, `NAME_TAKEN`, `STORAGE_FULL`. */
export const restoreTables = (system: System, parts: AsyncIterable<StorePart>, steps: RestoreSteps): Promise<void> =>
  withNodeData(system, async () => {
    for (const name of await localKinds(system))
      if (await storageTableOf(system, name).read(hasRows)) throw storeNotEmptyError(name);
    await steps.check();
    const journal = storageTableOf(system, IMPORT_JOURNAL);
    try {
      const tables = await writeRows(system, parts);
      for (const { name, shards, version } of tables) {
        await journal.write([numberEntry(name, REPLACING)]);
        await storageTableOf(system, name).write([numberEntry(SHARDS_KEY, shards), numberEntry(VERSION_KEY, version)]);
        await steps.finish?.(name);
      }
      await journal.write(tables.map(({ name }) => [name, undefined]));
    } catch (error) {
      // If the disk has failed, the next task undoes the import.
      await undoImport(system).catch(() => {});
      throw error;
    }
  });

async function writeRows(system: System, parts: AsyncIterable<StorePart>) {
  const tables: Extract<StorePart, { type: 'table' }>[] = [];
  for await (const part of parts) {
    checkDiskSpace(system);
    if (part.type === 'table') {
      checkEntitiesName(part.name);
      checkClosed(system, part.name);
      // The entities may have been open when the import began.
      if (await storageTableOf(system, part.name).read(hasRows)) throw storeNotEmptyError(part.name);
      await storageTableOf(system, IMPORT_JOURNAL).write([numberEntry(part.name, WRITING)]);
      tables.push(part);
      continue;
    }
    const table = tables.at(-1);
    assert(table !== undefined, 'a dump begins with a table');
    await storageTableOf(system, table.name).write(
      part.type === 'rows' ? part.rows.flatMap(rowEntries) : part.records.map((each) => recordEntry(each.id, each)),
    );
    await nextTurn(system);
  }
  return tables;
}
