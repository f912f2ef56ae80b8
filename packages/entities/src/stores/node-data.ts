// The contents of a node's storage for one name of entities: a table of the local store, a Raft log of the replicated one, or both.

import type { RaftDurableState } from '@synod/machines/internal/raft';
import { SynodError } from '@synod/protocol';
import type { StorageTable, System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { hasEntities } from './sorted-rows.ts';

/** A local table is in use only while it has this key. */
export const SHARDS_KEY = '#shards';

export const raftActorOf = (name: string): string => `${name}.store`;
export const rowsActorOf = (name: string): string => `${name}.rows`;

export const storeMismatchError = (text: string) => new SynodError('ENTITY_STORE_MISMATCH', text);

export const localEntitiesError = (name: string, node: string) =>
  storeMismatchError(
    `The entities "${name}" are in the local store of ${node}; start ${node} without peers, or call recoverStore there to replicate them.`,
  );

/** @throws SynodError `STORAGE_UNAVAILABLE` if the system's storage has no tables. */
export function storageTableOf(system: System, name: string): StorageTable {
  const table = internalsOf(system).host.storage.table?.(name);
  if (table) return table;
  throw new SynodError('STORAGE_UNAVAILABLE', 'This storage cannot store entities; give it the method table.');
}

export const storedRaftState = async (system: System, name: string): Promise<Partial<RaftDurableState>> =>
  (await internalsOf(system).host.storage.recover(raftActorOf(name))) ?? {};

export const hasReplicatedLog = async (system: System, name: string): Promise<boolean> =>
  !!(await storedRaftState(system, name)).log?.length;

/** The number of shards of the local table, if there is one. */
export async function localShards(system: System, name: string): Promise<number | undefined> {
  const stored = await storageTableOf(system, name).read((reader) => reader.get(SHARDS_KEY));
  return stored && Number(Buffer.from(stored).toString());
}

export function warnOfUnusedStore(system: System, name: string, kind: 'local' | 'replicated'): void {
  internalsOf(system).host.warn(
    'ENTITY_STORE_UNUSED',
    `This node's storage holds a ${kind} store of the entities "${name}", but another store is open; check the options peers and store.`,
  );
}

/** Returns whether a new replicated store would hide local entities. Retires a local table that has none. */
export async function checkLocalTable(system: System, name: string, hasLog: boolean): Promise<boolean> {
  if ((await localShards(system, name)) === undefined) return false;
  const table = storageTableOf(system, name);
  if (!(await table.read(hasEntities))) {
    if (!hasLog) await table.write([[SHARDS_KEY, undefined]]);
    return false;
  }
  if (hasLog) warnOfUnusedStore(system, name, 'local');
  return !hasLog;
}

/** For a store outside the node: warns if the node's own storage holds entities of this name. */
export async function warnOfHiddenEntities(system: System, name: string): Promise<void> {
  if (await internalsOf(system).host.storage.table?.(name).read(hasEntities)) warnOfUnusedStore(system, name, 'local');
  if (await hasReplicatedLog(system, name)) warnOfUnusedStore(system, name, 'replicated');
}
