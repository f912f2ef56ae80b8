import { type OwnershipTable, updateOwnership } from '@synod/machines/internal/shard-ownership';
import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { ListsKinds } from '../../contract/kinds.ts';
import type { EntityStore, EntityTable, StorePart } from '../../contract/store.ts';
import { checkDiskSpace } from '../../table/full-disk.ts';
import { dumpTables } from '../sorted/dump.ts';
import { FieldIndexes } from '../sorted/field-indexes.ts';
import { withSweeps } from '../sorted/history-sweeper.ts';
import { numberEntry, numberIn, tolerantReader } from '../sorted/keys.ts';
import {
  checkOtherStore,
  hasReplicatedLog,
  localKinds,
  localShards,
  replicatedKinds,
  SHARDS_KEY,
  storeMismatchError,
  VERSION_KEY,
  warnOfUnusedStore,
} from '../sorted/node-data.ts';
import { rowQueries } from '../sorted/queries.ts';
import { restoreTables, withNodeData } from '../sorted/restore.ts';
import { planCommit } from '../sorted/rows.ts';
import { clearOldSnapshots, storageTableOf } from '../sorted/storage-tables.ts';

/** Stores entities in the system's own storage, for one process. */
export function localStore(): EntityStore {
  const store: EntityStore & ListsKinds = { isExclusive: true, open, dump, restore, kinds };
  return store;
}

const kinds: ListsKinds['kinds'] = (system) => internalsOf(system).host.storage.tableNames && localKinds(system);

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
  if (stored === undefined) await storageTableOf(system, name).write([numberEntry(SHARDS_KEY, wanted)]);
  return stored ?? wanted;
}

const open: EntityStore['open'] = async ({ system, name, shards: wanted }) => {
  const table = storageTableOf(system, name);
  const shards = await withNodeData(system, () => shardsOf(system, name, wanted));
  const read: StorageTable['read'] = (query) => table.read((reader) => query(tolerantReader(reader)));
  let version = await read((reader) => numberIn(reader.get(VERSION_KEY)));
  let ownership: OwnershipTable = { members: [], shards: Array(shards).fill({ owner: null, token: 0, version }) };
  let last: Promise<unknown> = Promise.resolve();
  /** Runs calls one at a time, so that none sees a write before it is durable. */
  const serially = <T>(call: () => T | Promise<T>): Promise<T> => {
    const result = last.then(call);
    last = result.catch(() => {});
    return result;
  };
  const indexes = new FieldIndexes();
  const calls: EntityTable = {
    shards,
    ...rowQueries(
      system,
      shards,
      (query) => serially(() => read(query)),
      () => ownership,
      indexes,
    ),
    updateOwnership: (update) =>
      serially(() => {
        ownership = updateOwnership(ownership, update);
        return ownership;
      }),
    commit: (writes) =>
      serially(async () => {
        const plan = await read((reader) => planCommit(reader, ownership, writes, 'in rows'));
        const { refused, extra } = plan;
        const changes = plan.changes.concat(extra.changes);
        if (plan.addsData && plan.growth + extra.growth > 0) checkDiskSpace(system);
        if (changes.length === 0) return refused;
        const current = ownership.members[0]?.version ?? 0;
        try {
          await table.write(current > version ? [...changes, numberEntry(VERSION_KEY, current)] : changes);
        } catch (error) {
          // The write may have taken effect.
          indexes.clear();
          throw error;
        }
        indexes.committed(writes, refused);
        version = Math.max(version, current);
        return refused;
      }),
    close: () => serially(() => indexes.clear()),
  };
  return withSweeps(system, calls, () => table.reader());
};

const head = (reader: TableReader) => ({
  shards: numberIn(reader.get(SHARDS_KEY)),
  version: numberIn(reader.get(VERSION_KEY)),
});

async function* dump(system: System): AsyncGenerator<StorePart> {
  yield* await withNodeData(system, async () => {
    await clearOldSnapshots(system);
    const names = await localKinds(system);
    await checkOtherStore(system, names.length, 'replicated');
    return dumpTables(
      system,
      names.map((name) => ({ name, stored: name, view: tolerantReader, head })),
    );
  });
}

const restore = (system: System, parts: AsyncIterable<StorePart>): Promise<void> =>
  restoreTables(system, parts, {
    async check() {
      const [name] = await replicatedKinds(system);
      if (name)
        throw storeMismatchError(
          `${system.node} holds a replicated store of the entities "${name}"; pass peers, or import into an empty directory.`,
        );
    },
  });
