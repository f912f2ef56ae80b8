import { isSynodError } from '@synod/protocol';
import type { MigrateAllOptions, MigrationProgress } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import type { EntityRow, EntitySummary } from '../contract/store.ts';
import { requestRecount } from '../requests/recount.ts';
import { needsRefresh } from '../row/details.ts';
import { type EntityState, isParkedAsUnfit, stateIfReadable, versionOf } from '../row/state.ts';
import { hasFormerFields, silentView } from '../row/view.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { idOfRow } from '../values/ids.ts';
import { packCaller } from '../values/values.ts';
import { pagesOfRows, type QueriedTable, requestPageOf } from './rows.ts';
import { StateMap } from './state-map.ts';

type Result = 'migrated' | 'failed' | undefined;

/** Rethrows an error that does not concern one entity alone. */
function failureOf(error: unknown): Result {
  if (!isSynodError(error, 'ENTITY_PARKED') && !isSynodError(error, 'ENTITY_UNREADABLE')) throw error;
  return 'failed';
}

/** A query costs as much as many rows, so a page has more rows than may be requested at once. */
async function* partsOf<Row>(pages: AsyncIterable<readonly Row[]>, size: number): AsyncGenerator<Row[], void> {
  for await (const page of pages)
    for (let start = 0; start === 0 || start < page.length; start += size) yield page.slice(start, start + size);
}

/** Asks the owners to store each entity that has an earlier version, new work, or outdated fields or details. */
export async function migrateEntities(
  settings: EntitySettings,
  { table, calls }: { table: BatchedTable; calls: EntityCalls },
  rows: QueriedTable,
  { onProgress, signal, by }: MigrateAllOptions = {},
): Promise<MigrationProgress> {
  const progress = { checked: 0, migrated: 0, failed: 0 };
  const caller = by !== undefined && { by: packCaller(settings.name, by) };
  const map = new StateMap(settings);
  let awaitingResume = 0;

  async function askOwner(rowId: string): Promise<Result> {
    const [snapshot] = await calls.request(idOfRow(rowId), { type: 'read', isMigration: true, ...caller });
    if (!snapshot) return undefined;
    return snapshot.error !== undefined || (settings.fields && snapshot.lacksFields) ? 'failed' : 'migrated';
  }

  function gainsWork(row: EntityRow, { actor, dropped, isBusy }: EntityState): boolean {
    if (!actor || isBusy || row.status !== 'active') return false;
    // A child machine may have other initial fields.
    if (!map.mayHaveWork(row) && !Object.keys(actor.outlines ?? actor.initialFields ?? {}).some(Boolean)) return false;
    return silentView(settings, idOfRow(row.id), actor, dropped).hasChanged === true;
  }

  async function migrateRow({ id, status, details }: EntitySummary): Promise<Result> {
    // The list shows that the owner must load the row, so this instance need not.
    if (details && details.version < settings.version && status !== 'parked') return askOwner(id);
    const row = await table.load(id);
    const state = stateIfReadable(row);
    if (!row || state?.actor === null) return undefined;
    if (!state || versionOf(state.actor) !== settings.version) {
      const result = await askOwner(id);
      if (result === 'failed' && state && state.error !== null && !isParkedAsUnfit(state)) awaitingResume++;
      return result;
    }
    const hasOldFields = !!state.actor && hasFormerFields(settings, state.actor);
    const isStale =
      hasOldFields || isParkedAsUnfit(state) || gainsWork(row, state) || needsRefresh(settings, table, row);
    const answer = isStale && (await askOwner(id));
    if (answer === undefined || (hasOldFields && answer === 'failed')) return answer;
    const stored = isStale ? await table.load(id) : row;
    if (settings.fields && stored?.details?.fields === null) return 'failed';
    // An owner with other options than this instance may have found nothing to change.
    return stored?.revision === row.revision ? undefined : 'migrated';
  }

  for await (const page of partsOf(pagesOfRows(rows, {}), requestPageOf(settings))) {
    signal?.throwIfAborted();
    const results = await Promise.all(page.map((row) => migrateRow(row).catch(failureOf)));
    progress.checked += page.length;
    for (const result of results) if (result) progress[result]++;
    await onProgress?.({ ...progress });
  }
  if (progress.migrated > 0) await requestRecount((id, operation) => calls.request(id, operation), settings.shards);
  if (awaitingResume > 0)
    settings.warn(
      'ENTITY_NOT_MIGRATED',
      `migrateAll has left ${awaitingResume} of the entities "${settings.name}" at an earlier version, because an error has parked them; find them with list({ status: 'parked' }), and call resume on each once the cause is fixed.`,
    );
  return progress;
}
