import { isSynodError } from '@synod/protocol';
import type { BatchedTable } from './batched-table.ts';
import type { EntityCalls } from './client/calls.ts';
import { OwnerDirectory } from './client/directory.ts';
import { entityInvalidError } from './errors.ts';
import { checkEntityId, idOfRow, rowIdOf } from './ids.ts';
import { stateIfReadable, versionOf } from './owner/state.ts';
import type { Ownership } from './ownership.ts';
import { withoutClients } from './routing/members.ts';
import type { EntitySettings } from './settings.ts';
import type { EntityStatus, EntitySummary, SummaryQuery } from './store.ts';
import type { EntityListQuery, ListedEntity, MigrateAllOptions, MigrationProgress } from './types.ts';

// The operations on all entities of a name.

const LIST_PAGE = 1_000;

/** The size of a page whose rows are loaded. */
const LOAD_PAGE = 100;

async function* pagesOf(table: BatchedTable, query: SummaryQuery): AsyncGenerator<readonly EntitySummary[], void> {
  for (let { after } = query; ; ) {
    const page = await table.call((store) => store.list({ ...query, after }));
    yield page;
    if (page.length < query.limit) return;
    after = page.at(-1)?.id;
  }
}

/** Returns 0 for a deleted entity, and Infinity for an unreadable one. */
async function storedVersion(table: BatchedTable, rowId: string): Promise<number> {
  const state = stateIfReadable(await table.load(rowId));
  return state ? versionOf(state.actor) : Infinity;
}

export async function* listEntities(
  { version }: EntitySettings,
  table: BatchedTable,
  ownership: Ownership,
  { state, status, after }: EntityListQuery = {},
): AsyncGenerator<ListedEntity, void> {
  if (state !== undefined && (typeof state !== 'string' || state.includes('\0')))
    throw entityInvalidError('state', 'use a path such as "paying.card"');
  if (![undefined, 'active', 'done', 'parked'].includes(status))
    throw entityInvalidError('status', 'use "active", "done" or "parked"');
  if (after !== undefined) checkEntityId(after);
  // A client writes to the ownership table in order to read it, which its other lists avoid.
  if (status === 'parked' && ownership instanceof OwnerDirectory) await ownership.update();
  const { members, shards } = withoutClients(ownership.table$.value);
  const newest = members.length > 0 ? Math.max(...members.map((member) => member.version)) : version;
  // Only its data shows whether a rollback has stranded or resumed a row.
  const isRolledBack = shards.some((shard) => shard.version > newest);
  const correct = async (row: EntitySummary): Promise<EntitySummary> => {
    const stored = stateIfReadable(await table.load(row.id));
    if (!stored || versionOf(stored.actor) > newest) return { ...row, status: 'parked' };
    return row.status === 'parked' && (stored.parkedBy ?? 0) > newest ? { ...row, status: 'active' } : row;
  };
  const query = {
    state,
    status: isRolledBack && status !== 'done' ? undefined : status,
    after: after && rowIdOf(after),
    limit: isRolledBack ? LOAD_PAGE : LIST_PAGE,
  };
  for await (const page of pagesOf(table, query))
    for (const row of isRolledBack ? await Promise.all(page.map(correct)) : page)
      if (row.status === (status ?? row.status))
        yield { id: idOfRow(row.id), status: row.status as EntityStatus, states: row.states };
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
  for await (const page of pagesOf(table, { limit })) {
    signal?.throwIfAborted();
    await Promise.all(page.map(migrate));
    progress.checked += page.length;
    onProgress?.({ ...progress });
  }
  return progress;
}
