import { isSynodError } from '@synod/protocol';
import type { BatchedTable } from '../batched-table.ts';
import type { EntityCalls } from '../client/calls.ts';
import { idOfRow } from '../ids.ts';
import { stateIfReadable, versionOf } from '../owner/state.ts';
import type { EntitySettings } from '../settings.ts';
import type { EntitySummary } from '../store.ts';
import type { MigrateAllOptions, MigrationProgress } from '../types.ts';
import { pagesOfRows } from './rows.ts';

/** The size of a page whose rows are loaded. */
export const LOAD_PAGE = 100;

/** Returns 0 for a deleted entity, and Infinity for an unreadable one. */
async function storedVersion(table: BatchedTable, rowId: string): Promise<number> {
  const state = stateIfReadable(await table.load(rowId));
  return state ? versionOf(state.actor) : Infinity;
}

/** Asks the owners of all entities of an earlier version to store them migrated. */
export async function migrateEntities(
  { version, maxActive, maxPending }: EntitySettings,
  table: BatchedTable,
  calls: EntityCalls,
  { onProgress, signal }: MigrateAllOptions = {},
): Promise<MigrationProgress> {
  const progress = { checked: 0, migrated: 0, failed: 0 };
  const migrate = async ({ id }: EntitySummary) => {
    if ([0, version].includes(await storedVersion(table, id))) return;
    try {
      const [snapshot] = await calls.request(idOfRow(id), { type: 'read', isMigration: true });
      if (snapshot) progress[snapshot.error === undefined ? 'migrated' : 'failed']++;
    } catch (error) {
      if (!isSynodError(error, 'ENTITY_PARKED') && !isSynodError(error, 'ENTITY_UNREADABLE')) throw error;
      progress.failed++;
    }
  };
  // It leaves room for the app's own requests.
  const limit = Math.ceil(Math.min(LOAD_PAGE, maxActive / 2, maxPending / 2));
  for await (const page of pagesOfRows(
    { list: (query) => table.call((store) => store.list(query)) },
    {},
    undefined,
    limit,
  )) {
    signal?.throwIfAborted();
    await Promise.all(page.map(migrate));
    progress.checked += page.length;
    onProgress?.({ ...progress });
  }
  return progress;
}
