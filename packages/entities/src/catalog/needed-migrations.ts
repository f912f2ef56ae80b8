import { convertsMessages, removedMigration } from '@synod/statechart/internal/host';
import type { EntityStore, EntityTable } from '../contract/store.ts';
import type { EntityHost } from '../owner/context.ts';
import { ABSENT_ENTITY, stateIfReadable } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { BatchedTable } from '../table/batched-table.ts';
import { MIGRATIONS_ROW_ID } from '../values/ids.ts';
import { KEEP_MS, loadKindRow } from './last-scan.ts';

// A version needs no entry in `migrate`, so the code alone does not show that an entry has been removed. A row of the
// kind therefore lists the entries that each version had when it first ran.

/** The option `migrate`, in which each entry that it has lost refuses the data that needs it. */
export async function migrationsOf(
  settings: EntitySettings,
  store: EntityStore,
  table: EntityTable,
): Promise<EntitySettings['migrate']> {
  const { version, migrate } = settings;
  if (version === 1) return migrate;
  const row = await new BatchedTable(table, settings, store).load(MIGRATIONS_ROW_ID);
  const { from: all = [], ofMessages = all } = stateIfReadable(row)?.migrations ?? {};
  const removed = all.filter((from) => from < version && !migrate?.[from]);
  if (removed.length === 0) return migrate;
  const entries = removed.map((from) => [from, removedMigration(ofMessages.includes(from))]);
  return { ...migrate, ...Object.fromEntries(entries) };
}

/** Lists the new entries of a host that has started, and renews the row. An entry that is empty leaves the list. */
export async function recordMigrations(host: EntityHost): Promise<void> {
  const { version, migrate = {}, ownership, wallTime } = host.context;
  if (version === 1) return;
  const { content, replace } = await loadKindRow(host, MIGRATIONS_ROW_ID, ownership().shards[0]?.token);
  const { version: latest = 1, from: known = [], ofMessages: knownOfMessages = known } = content?.migrations ?? {};
  const gained = Object.keys(migrate)
    .map(Number)
    .filter((from) => from >= latest);
  const entryOf = (from: number) => migrate[from] ?? removedMigration(knownOfMessages.includes(from));
  const from = known.concat(gained).filter((each) => Object.keys(entryOf(each)).length > 0);
  const ofMessages = from.filter((each) => convertsMessages(entryOf(each)));
  const migrations = { version: Math.max(version, latest), from, ofMessages };
  await replace({ ...ABSENT_ENTITY, expiresAt: wallTime() + KEEP_MS, migrations });
}
