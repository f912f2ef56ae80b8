import { emptyOwnershipTable, updateOwnership } from '@synod/machines/shard-ownership';
import { SynodError } from '@synod/protocol';
import type { StorageCondition, StorageTable, System } from '@synod/runtime';
import { internalsOf, storageFullError } from '@synod/runtime/hosting';
import type { EntityStore } from '../store.ts';
import { planCommit, rowQueries } from './sorted-rows.ts';

const SHARDS_KEY = '#shards';

/** Stores entities in the system's own storage, for one process. */
export const localStore = (): EntityStore => ({ isExclusive: true, open });

/** @throws SynodError `STORAGE_UNAVAILABLE` if the system's storage has no tables. */
export function storageTableOf(system: System, name: string): StorageTable {
  const table = internalsOf(system).host.storage.table?.(name);
  if (table) return table;
  throw new SynodError('STORAGE_UNAVAILABLE', 'This storage cannot store entities; give it the method table.');
}

/** Returns the stored number of shards. A new table gets `wanted`. */
async function shardsOf(table: StorageTable, wanted: number): Promise<number> {
  const stored = await table.read((reader) => reader.get(SHARDS_KEY));
  if (stored) return Number(Buffer.from(stored).toString());
  await table.write([[SHARDS_KEY, Buffer.from(String(wanted))]]);
  return wanted;
}

const open: EntityStore['open'] = async ({ system, name, shards: wanted }) => {
  const table = storageTableOf(system, name);
  const shards = await shardsOf(table, wanted);
  let ownership = emptyOwnershipTable(shards);
  let disk: StorageCondition = { state: 'ready' };
  const subscription = system.disk$.subscribe((condition) => {
    disk = condition;
  });
  let last: Promise<unknown> = Promise.resolve();
  /** Runs calls one at a time, so that none sees a write before it is durable. */
  const serially = <T>(call: () => T | Promise<T>): Promise<T> => {
    const result = last.then(call);
    last = result.catch(() => {});
    return result;
  };
  return {
    shards,
    ...rowQueries(system, (query) => serially(() => table.read(query))),
    updateOwnership: (update) =>
      serially(() => {
        ownership = updateOwnership(ownership, update);
        return ownership;
      }),
    commit: (writes) =>
      serially(async () => {
        const { changes, refused, growth } = await table.read((reader) => planCommit(reader, ownership, writes));
        // The remaining space is needed for deletions and for the next start.
        if (disk.state === 'full' && growth > 0) throw storageFullError(disk.where);
        if (changes.length > 0) await table.write(changes);
        return refused;
      }),
    close: () => serially(() => subscription.unsubscribe()),
  };
};
