import { isSynodError } from '@synod/protocol';
import type { MigrateAllOptions, MigrationProgress } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import type { EntityRow, EntitySummary } from '../contract/store.ts';
import { needsRefresh } from '../row/details.ts';
import { isParkedAsUnfit, stateIfReadable, versionOf } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { packCaller } from '../values/values.ts';
import { LOAD_PAGE, pagesOfRows, type QueriedTable } from './rows.ts';

/** Asks the owners to store each entity that has an earlier version, or outdated details. */
export async function migrateEntities(
  settings: EntitySettings,
  { table, calls }: { table: BatchedTable; calls: EntityCalls },
  rows: QueriedTable,
  { onProgress, signal, by }: MigrateAllOptions = {},
): Promise<MigrationProgress> {
  const progress = { checked: 0, migrated: 0, failed: 0 };
  const caller = by !== undefined && { by: packCaller(settings.name, by) };
  let awaitingResume = 0;

  async function migrateRow(rowId: string): Promise<'migrated' | 'failed' | undefined> {
    const row = await table.load(rowId);
    const state = stateIfReadable(row);
    if (!row || state?.actor === null) return undefined;
    const isCurrent = state && versionOf(state.actor) === settings.version;
    let stored: EntityRow | undefined = row;
    if (!isCurrent || isParkedAsUnfit(state) || needsRefresh(settings, table, row)) {
      const [snapshot] = await calls.request(idOfRow(rowId), { type: 'read', isMigration: true, ...caller });
      if (!snapshot) return undefined;
      if (!isCurrent && snapshot.error !== undefined) {
        if (state && state.error !== null && !isParkedAsUnfit(state)) awaitingResume++;
        return 'failed';
      }
      if (isCurrent || settings.fields) stored = await table.load(rowId);
    }
    if (settings.fields && stored?.details?.fields === null) return 'failed';
    // An owner with other options than this instance may have found nothing to change.
    return isCurrent && stored?.revision === row.revision ? undefined : 'migrated';
  }

  const migrate = async ({ id }: EntitySummary) => {
    try {
      const result = await migrateRow(id);
      if (result) progress[result]++;
    } catch (error) {
      if (!isSynodError(error, 'ENTITY_PARKED') && !isSynodError(error, 'ENTITY_UNREADABLE')) throw error;
      progress.failed++;
    }
  };
  // The page size leaves room for the app's own requests.
  const limit = Math.ceil(Math.min(LOAD_PAGE, settings.maxActive / 2, settings.maxPending / 2));
  for await (const page of pagesOfRows(rows, {}, undefined, limit)) {
    signal?.throwIfAborted();
    await Promise.all(page.map(migrate));
    progress.checked += page.length;
    await onProgress?.({ ...progress });
  }
  if (awaitingResume > 0)
    settings.warn(
      'ENTITY_NOT_MIGRATED',
      `migrateAll has left ${awaitingResume} of the entities "${settings.name}" at an earlier version, because an error has parked them; find them with list({ status: 'parked' }), and call resume on each once the cause is fixed.`,
    );
  return progress;
}
