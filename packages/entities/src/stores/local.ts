import { type OwnershipTable, updateOwnership } from '@synod/machines/internal/shard-ownership';
import type { StorageTable, System } from '@synod/runtime';
import type { StorageCondition } from '@synod/runtime/internal';
import { storageFullError } from '@synod/runtime/internal/hosting';
import type { EntityStore, EntityTable } from '../store.ts';
import { withSweeps } from './history-sweeper.ts';
import {
  hasReplicatedLog,
  localShards,
  SHARDS_KEY,
  storageTableOf,
  storeMismatchError,
  warnOfUnusedStore,
} from './node-data.ts';
import { rowQueries } from './row-queries.ts';
import { numberIn, tolerantReader } from './sorted-keys.ts';
import { planCommit } from './sorted-rows.ts';

/** The highest version of the machine that has written a row. Lists need it to notice a rollback. */
const VERSION_KEY = '#version';

/** Stores entities in the system's own storage, for one process. */
export const localStore = (): EntityStore => ({ isExclusive: true, open });

/** Returns the stored number of shards. A new table gets `wanted`. */
async function shardsOf(system: System, name: string, wanted: number): Promise<number> {
  const stored = await localShards(system, name);
  if (await hasReplicatedLog(system, name)) {
    if (stored === undefined)
      throw storeMismatchError(
        `The entities "${name}" are in a replicated store, but ${system.node} was started without peers; pass peers again.`,
      );
    warnOfUnusedStore(system, name, 'replicated');
  }
  if (stored === undefined) await storageTableOf(system, name).write([[SHARDS_KEY, Buffer.from(String(wanted))]]);
  return stored ?? wanted;
}

const open: EntityStore['open'] = async ({ system, name, shards: wanted }) => {
  const table = storageTableOf(system, name);
  const shards = await shardsOf(system, name, wanted);
  const read: StorageTable['read'] = (query) => table.read((reader) => query(tolerantReader(reader)));
  let version = await read((reader) => numberIn(reader.get(VERSION_KEY)));
  let ownership: OwnershipTable = { members: [], shards: Array(shards).fill({ owner: null, token: 0, version }) };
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
  const calls: EntityTable = {
    shards,
    ...rowQueries(system, shards, (query) => serially(() => read(query))),
    updateOwnership: (update) =>
      serially(() => {
        ownership = updateOwnership(ownership, update);
        return ownership;
      }),
    commit: (writes) =>
      serially(async () => {
        const { refused, extra, ...plan } = await read((reader) => planCommit(reader, ownership, writes, 'in rows'));
        const changes = plan.changes.concat(extra.changes);
        // The remaining space is needed for deletions and for the next start.
        if (disk.state === 'full' && plan.addsData && plan.growth + extra.growth > 0)
          throw storageFullError(disk.where);
        if (changes.length === 0) return refused;
        const current = ownership.members[0]?.version ?? 0;
        await table.write(current > version ? [...changes, [VERSION_KEY, Buffer.from(String(current))]] : changes);
        version = Math.max(version, current);
        return refused;
      }),
    close: () => serially(() => subscription.unsubscribe()),
  };
  return withSweeps(system, calls, () => table.reader());
};
