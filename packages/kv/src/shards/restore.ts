import { foundingState } from '@synod/machines/internal/raft';
import type { Storage } from '@synod/runtime';
import { checkOptions } from '@synod/statechart/internal';
import { Map as immutableMap } from 'immutable';
import type { KvBackup } from '../backup/format.ts';
import { nextIndex, storageNotEmptyError, writeInitialState } from '../backup/restore.ts';
import { shardStateOf, shardStore } from '../commit/index.ts';
import { createKvState, keyEntriesOf, savedLeases } from '../state.ts';
import { directoryMachine, initialPlacementTable } from './directory.ts';
import { checkShardCounts, qualifiedName, writeLayout } from './layout.ts';
import { shardsOfKeys } from './placement.ts';
import type { ShardedKvNodeOptions } from './types.ts';

/**
 * As `restoreKvNodes`, for nodes that `createShardedKvNode` starts.
 * The backup may come from a store with any number of shards.
 * @throws SynodError `KV_SHARDS_INVALID`, `STORAGE_NOT_EMPTY`, and the errors of the storages.
 * Storages that were written by then must not be used.
 */
export async function restoreShardedKvNodes(
  backup: KvBackup,
  storages: Iterable<readonly [node: string, Storage]>,
  options: Pick<ShardedKvNodeOptions, 'shards' | 'replicas' | 'name'>,
): Promise<void> {
  checkOptions('restoreShardedKvNodes', options, 'shards replicas name');
  const { shards, replicas = 3, name = 'raft' } = options;
  checkShardCounts(shards, replicas);
  const all = [...storages];
  const index = nextIndex(backup);
  const table = initialPlacementTable({ shards, replicas, nodes: all.map(([node]) => node) });
  const directory = foundingState(directoryMachine, { ...directoryMachine.initial, table }, index);
  const shardOf = shardsOfKeys(shards);
  const entries = keyEntriesOf(backup.state).groupBy((_, key) => shardOf(key));
  const groups = table.shards.map(({ nodes }, shard) => {
    const state = createKvState(entries.get(shard) ?? immutableMap(), savedLeases(backup.state));
    return { shard, nodes, state: foundingState(shardStore(shard), shardStateOf(state), index) };
  });
  for (const [node, storage] of all) {
    const place = { system: { node, storage }, name };
    await storage.open(node);
    try {
      if ((await storage.recover(qualifiedName(place, 'layout'))) || (await storage.recover(name)))
        throw storageNotEmptyError(node);
      const own = groups.filter(({ nodes }) => nodes.includes(node));
      await writeLayout(place, { shards, held: Object.fromEntries(own.map(({ shard, nodes }) => [shard, nodes])) });
      for (const { shard, state } of own) await writeInitialState(storage, qualifiedName(place, shard), state);
      await writeInitialState(storage, qualifiedName(place, 'directory'), directory);
    } finally {
      await storage.close();
    }
  }
}
