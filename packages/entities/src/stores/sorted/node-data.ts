// The contents of a node's storage for one name of entities: a table of the local store, a Raft log of the replicated
// one, or both.

import type { RaftDurableState } from '@synod/machines/internal/raft';
import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { numberIn } from './keys.ts';
import { hasEntities } from './rows.ts';
import { storageTableOf } from './storage-tables.ts';

/** A local table is in use only while it has this key. */
export const SHARDS_KEY = '#shards';
/** The highest version of the machine that has written a row. Lists need it to notice a rollback. */
export const VERSION_KEY = '#version';
/** The table with the names of an unfinished import. */
export const IMPORT_JOURNAL = 'entities.import';

export const raftActorOf = (name: string): string => `${name}.store`;
export const rowsActorOf = (name: string): string => `${name}.rows`;

export const storeMismatchError = (text: string) => new SynodError('ENTITY_STORE_MISMATCH', text);

export const localEntitiesError = (name: string, node: string) =>
  storeMismatchError(
    `The entities "${name}" are in the local store of ${node}; start ${node} without peers, or call recoverStore there to replicate them.`,
  );

export const storedRaftState = async (system: System, name: string): Promise<Partial<RaftDurableState>> =>
  (await internalsOf(system).host.storage.recover(raftActorOf(name))) ?? {};

export const hasReplicatedLog = async (system: System, name: string): Promise<boolean> =>
  !!(await storedRaftState(system, name)).log?.length;

/** The number of shards of the local table, if there is one. */
export async function localShards(system: System, name: string): Promise<number | undefined> {
  const stored = await storageTableOf(system, name).read((reader) => reader.get(SHARDS_KEY));
  return stored && Number(Buffer.from(stored).toString());
}

export const localVersion = (system: System, name: string): Promise<number> =>
  storageTableOf(system, name).read((reader) => numberIn(reader.get(VERSION_KEY)));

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

/**
 * For a store outside the node: warns if the node's own storage holds entities of this name.
 * @throws SynodError `ENTITY_STORE_MISMATCH` if that store `isNew`, and so cannot have got them.
 */
export async function checkHiddenEntities(system: System, name: string, isNew: () => Promise<boolean>): Promise<void> {
  const isLocal = await internalsOf(system).host.storage.table?.(name).read(hasEntities);
  if (!isLocal && !(await hasReplicatedLog(system, name))) return;
  const kind = isLocal ? 'local' : 'replicated';
  if (await isNew())
    throw storeMismatchError(
      `The entities "${name}" are in the ${kind} store of ${system.node}, and the database has never had them. Move them with synod entities export and import, or start with an empty storage to begin afresh.`,
    );
  warnOfUnusedStore(system, name, kind);
}

/** @throws SynodError `NAME_TAKEN` if the entities are open. */
export function checkClosed(system: System, name: string): void {
  const { cells } = internalsOf(system);
  if (cells.has(raftActorOf(name)) || cells.has(`${name}.owner`))
    throw new SynodError('NAME_TAKEN', `The entities "${name}" are open on ${system.node}; close them first.`);
}

export const unfinishedImports = (system: System): Promise<string[]> =>
  storageTableOf(system, IMPORT_JOURNAL).read((reader) => reader.keys('', '', Number.POSITIVE_INFINITY));

const cannotListError = (method: string) =>
  new SynodError('ENTITY_UNSUPPORTED', `This storage cannot list its entities; give it the method ${method}.`);

/** The names that have a local table. */
export async function localKinds(system: System): Promise<string[]> {
  const { storage } = internalsOf(system).host;
  if (!storage.tableNames) throw cannotListError('tableNames');
  const names: string[] = [];
  for (const name of await storage.tableNames()) if ((await localShards(system, name)) !== undefined) names.push(name);
  return names.sort();
}

/** The names whose Raft group has seen an election. Unlike `hasReplicatedLog`, it is safe while they run. */
export async function replicatedKinds(system: System): Promise<string[]> {
  const { storage } = internalsOf(system).host;
  if (!storage.scan) throw cannotListError('scan');
  const names: string[] = [];
  for await (const [actor, term] of storage.scan('currentTerm', '')) {
    const name = actor.split('.')[0] as string;
    if (term && actor === raftActorOf(name)) names.push(name);
  }
  return names;
}

/** The names of all entities in a node's storage. It writes nothing. A name with both stores counts as local. */
export async function storedKinds(system: System): Promise<{ name: string; isReplicated: boolean }[]> {
  const local = await localKinds(system);
  const unfinished = await unfinishedImports(system);
  const names = [...new Set([...local, ...(await replicatedKinds(system))])].sort();
  return names.flatMap((name) => (unfinished.includes(name) ? [] : { name, isReplicated: !local.includes(name) }));
}

/** Reports the names in the node's other store, which a dump of `dumped` tables leaves out. */
export async function checkOtherStore(system: System, dumped: number, kind: 'local' | 'replicated'): Promise<void> {
  for (const name of await (kind === 'local' ? localKinds(system) : replicatedKinds(system))) {
    const text = `The entities "${name}" are in the ${kind} store of ${system.node}; export them from that store.`;
    if (dumped === 0) throw storeMismatchError(text);
    internalsOf(system).host.warn('ENTITY_STORE_UNUSED', text);
  }
}
