import { type FoundingState, foundingState, unusedIndex } from '@synod/machines/internal/raft';
import { SynodError } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import type { Storage } from '@synod/runtime';
import { checkUnsharded } from '../shards/layout.ts';
import { kvStore } from '../store.ts';
import type { KvBackup } from './format.ts';

/** Snapshot parts per commit, a few megabytes in total. A commit needs twice its size in memory and on disk. */
const PARTS = 32;

/**
 * The first log index of the restored cluster. It exceeds every index that the old cluster has used since the backup,
 * so sessions, revisions and events of the two clusters never collide.
 */
export const nextIndex = ({ revision }: KvBackup): number => Math.max(revision, unusedIndex(Date.now()));

/**
 * Creates a cluster from a backup: writes it to the empty storage of each node, one after the other. `createKvNode`
 * then starts the nodes on these storages. Keys keep their revisions; client sessions have expired.
 * @param storages by the name of the node.
 * @param name the name of the Raft actor, as for `createKvNode`.
 * @throws SynodError `STORAGE_NOT_EMPTY`, and the errors of the storages. Storages that were written by then must not
 * be used.
 */
export async function restoreKvNodes(
  backup: KvBackup,
  storages: Iterable<readonly [node: string, Storage]>,
  name = 'raft',
): Promise<void> {
  const state = foundingState(kvStore, backup.state, nextIndex(backup));
  for (const [node, storage] of storages) {
    await storage.open(node);
    try {
      await checkUnsharded({ system: { node, storage }, name });
      if (await storage.recover(name)) throw storageNotEmptyError(node);
      await writeInitialState(storage, name, state);
    } finally {
      await storage.close();
    }
  }
}

export async function writeInitialState(
  storage: Storage,
  actor: string,
  { snapshot, ...rest }: FoundingState,
): Promise<void> {
  for (let keep = 0; keep < snapshot.length; keep += PARTS) {
    const items = snapshot.slice(keep, keep + PARTS);
    await storage.write(actor, [{ field: 'snapshot', kind: 'sequence', keep, items }]);
  }
  await storage.write(actor, durableChanges(Object.keys(rest), {}, rest) ?? []);
}

export const storageNotEmptyError = (node: string) =>
  new SynodError('STORAGE_NOT_EMPTY', `The storage of ${node} already has data; restore to an empty one.`);
