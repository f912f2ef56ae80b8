import type { ChangedShapes } from '../changes/shapes.ts';
import type { EntityTable } from '../contract/store.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { storeUnavailableError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { VersionCensus } from './census.ts';
import { migratedRows } from './migrated-rows.ts';
import type { QueriedTable } from './rows.ts';
import { StateMap } from './state-map.ts';

/** The rows of an open kind, for its queries. */
export interface KindRows {
  /** The rows with their stored states, and with those that they have after their migrations. */
  readonly stored: QueriedTable;
  readonly rows: QueriedTable;
  readonly map: StateMap;
  readonly census: VersionCensus;
  readonly shapes: ChangedShapes;
}

/** All methods but `list` may take longer the more rows there are, so they have no time limit here. */
function queriedTableOf(table: BatchedTable, opened: EntityTable): QueriedTable {
  const { search, ordered, groups, failed, troubleSigns, isInByteOrder = false } = opened;
  const fail = (error: unknown) => Promise.reject(storeUnavailableError(error));
  return {
    isInByteOrder,
    list: (query) => table.call((store) => store.list(query)),
    ...(search && { search: (query) => search.call(opened, query).catch(fail) }),
    ...(ordered && { ordered: (query) => ordered.call(opened, query).catch(fail) }),
    ...(groups && { groups: (filter) => groups.call(opened, filter).catch(fail) }),
    ...(failed && { failed: (query) => failed.call(opened, query).catch(fail) }),
    ...(troubleSigns && { troubleSigns: (time) => troubleSigns.call(opened, time).catch(fail) }),
  };
}

export function kindRowsOf(
  settings: EntitySettings,
  table: BatchedTable,
  opened: EntityTable,
  ownership: Ownership,
  shapes: ChangedShapes,
): KindRows {
  const stored = queriedTableOf(table, opened);
  const map = new StateMap(settings);
  const census = new VersionCensus(settings, stored, ownership, map, shapes);
  const rows = map.hasMigrations ? migratedRows(stored, map, () => census.isCurrent) : stored;
  return { stored, rows, map, census, shapes };
}
