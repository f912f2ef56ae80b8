// A replica from a backup has forgotten votes and entries, so only a recovery may start it. The storage knows only that
// it is a backup. Before any replica starts, that becomes a mark of each stored group, so that new groups may start.

import { SynodError } from '@synod/protocol';
import type { Storage, System } from '@synod/runtime';
import { internalsOf, isFromBackup, setFromBackup } from '@synod/runtime/internal/hosting';
import { forgetCluster } from '../founding/record.ts';

/** No actor can have this name. */
const RECORD = '$recovery';

const markOf = (group: string, value: boolean) => ({ field: `backup.${group}`, kind: 'value', value }) as const;

const marking = new WeakMap<System, Promise<void>>();

async function markGroups(storage: Storage): Promise<void> {
  if (!(await isFromBackup(storage))) return;
  const marks = [];
  for await (const [group] of storage.scan?.('currentTerm', '') ?? []) marks.push(markOf(group, true));
  if (marks.length > 0) await storage.write(RECORD, marks);
  await forgetCluster(storage);
  await setFromBackup(storage, false);
}

/** Marks the stored groups, if the storage of `system` is a backup. */
export async function markBackup(system: System): Promise<void> {
  const marked = marking.get(system) ?? markGroups(internalsOf(system).host.storage);
  marking.set(system, marked);
  await marked.catch((error: unknown) => {
    marking.delete(system);
    throw error;
  });
}

async function isMarked(system: System, group: string): Promise<boolean> {
  await markBackup(system);
  return (await internalsOf(system).host.storage.recover(RECORD))?.[markOf(group, true).field] === true;
}

/** Call when the data of `group` is no longer that of a backup. */
export async function unmarkBackup(system: System, group: string): Promise<void> {
  if (await isMarked(system, group)) await internalsOf(system).host.storage.write(RECORD, [markOf(group, false)]);
}

/** @throws SynodError `REPLICATED_RECOVERY_NEEDED` if the stored replica of `group` comes from a backup. */
export async function refuseBackup(system: System, group: string): Promise<void> {
  if (!(await isMarked(system, group))) return;
  // The app may have erased the group.
  if (!(await internalsOf(system).host.storage.recover(group))) return unmarkBackup(system, group);
  throw new SynodError(
    'REPLICATED_RECOVERY_NEEDED',
    `${system.node} does not start "${group}", because its data is a backup: acknowledged writes could be lost, and fencing tokens could repeat. If a majority of the nodes has its disks, start this one with an empty directory, as a joining node. Otherwise run "synod recover" on one node, and let the others join it empty; see packages/docs/book/restore.md.`,
    { details: { name: group, node: system.node } },
  );
}
