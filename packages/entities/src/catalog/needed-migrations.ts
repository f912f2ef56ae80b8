import { SynodError } from '@synod/protocol';
import type { EntityHost, OwnerContext } from '../owner/context.ts';
import { ABSENT_ENTITY, stateIfReadable } from '../row/state.ts';
import { MIGRATIONS_ROW_ID } from '../values/ids.ts';
import { KEEP_MS, loadKindRow } from './last-scan.ts';
import { countedGroups, type QueriedTable, totalOf } from './rows.ts';

// A version needs no entry in `migrate`, so the code alone does not show that an entry has been removed. A row of the
// kind therefore lists the versions that have had one.

/** @throws SynodError `MIGRATION_INVALID` if `migrate` has lost an entry that a stored entity needs. */
export async function checkMigrationsAreKept({ name, version, migrate, table }: OwnerContext, rows: QueriedTable) {
  if (version === 1) return;
  const recorded = stateIfReadable(await table.load(MIGRATIONS_ROW_ID))?.migrations ?? [];
  const removed = Math.max(0, ...recorded.filter((from) => from < version && !migrate?.[from]));
  if (removed === 0) return;
  const groups = await countedGroups(rows, {});
  const count = totalOf(groups.filter(({ details }) => details && details.version <= removed));
  if (count > 0)
    throw new SynodError(
      'MIGRATION_INVALID',
      `The option migrate has no entry for version ${removed} any more, but ${count} of the entities "${name}" still need it. Put it back, and call migrateAll() before you remove it. To keep their data as it is, write "${removed}: {}".`,
    );
}

/** Lists the migrations of a host that has started. Those of later versions stay listed, as after a rollback. */
export async function recordMigrations(host: EntityHost): Promise<void> {
  const { version, migrate = {}, ownership, wallTime } = host.context;
  if (version === 1) return;
  const { content, replace } = await loadKindRow(host, MIGRATIONS_ROW_ID, ownership().shards[0]?.token);
  const own = Object.entries(migrate).flatMap(([from, entry]) => (Object.keys(entry).length > 0 ? Number(from) : []));
  const migrations = own.concat(content?.migrations?.filter((from) => from >= version) ?? []);
  if (content || migrations.length > 0)
    await replace({ ...ABSENT_ENTITY, expiresAt: wallTime() + KEEP_MS, migrations });
}
