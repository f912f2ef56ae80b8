import type { EntityDetails, EntityFields, EntityRow, EntitySummary } from '../contract/store.ts';
import { callFields } from '../row/details.ts';
import { entityStatusOf, stateIfReadable, statePathsOf, versionOf } from '../row/state.ts';
import { viewOf } from '../row/view.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { storedFieldsOf } from '../values/fields.ts';
import { idOfRow } from '../values/ids.ts';
import type { StateMap } from './state-map.ts';

// Computes the columns of a row from its data, as this instance would store them. It stores nothing.

export interface ComputedRow {
  /** The stored columns stand in for those that cannot be computed. An old row may have no `updatedAt`. */
  readonly row: EntitySummary;
  /** Whether its fields are those of this instance's option `fields`. */
  readonly hasFields: boolean;
  /** `later`: a later version has stored it. `unfit`: it does not fit the machine. `threw`: `fields` has thrown. */
  readonly obstacle?: 'unreadable' | 'later' | 'unfit' | 'threw';
  readonly error?: unknown;
  readonly storedFields: EntityFields | null | undefined;
}

/** Loads and computes those of the rows that still have an entity. */
export async function computedRowsOf(
  settings: EntitySettings,
  map: StateMap,
  table: BatchedTable,
  page: readonly { readonly id: string }[],
): Promise<ComputedRow[]> {
  const rows = await Promise.all(page.map(({ id }) => table.load(id)));
  return rows.flatMap((row) =>
    row?.status ? { ...computedRowOf(settings, map, row), storedFields: row.details?.fields } : [],
  );
}

function computedRowOf(settings: EntitySettings, map: StateMap, loaded: EntityRow): Omit<ComputedRow, 'storedFields'> {
  const { id, status, states, details } = loaded;
  const stored = map.migrated({ id, status, states, ...(details && { details }) });
  const state = stateIfReadable(loaded);
  if (!state?.actor) return { row: stored, hasFields: false, obstacle: 'unreadable' };
  const version = versionOf(state.actor);
  if (version > settings.version) return { row: stored, hasFields: false, obstacle: 'later' };
  const { actor, mismatch } = viewOf(settings, idOfRow(id), state.actor, state.dropped);
  if (mismatch !== undefined) return { row: stored, hasFields: false, obstacle: 'unfit' };
  const { createdAt, updatedAt, enteredAt = [], error } = state;
  const known = stored.details ?? ({ createdAt, updatedAt, enteredAt, version, error, fields: null } as EntityDetails);
  const current = { ...state, actor };
  const paths = statePathsOf(current);
  const latest = known.enteredAt.length > 0 ? Math.max(...known.enteredAt) : undefined;
  const entries = paths.flatMap((path) => known.enteredAt[stored.states.indexOf(path)] ?? latest ?? []);
  const rowWith = (fields: EntityFields | null): EntitySummary => ({
    id,
    status: entityStatusOf(current),
    states: paths,
    details: { ...known, enteredAt: entries, fields },
  });
  if (!settings.fields) return { row: rowWith(known.fields), hasFields: false };
  try {
    // A field that is too large to be stored still decides a condition.
    return { row: rowWith(storedFieldsOf(callFields(settings, actor), () => {}, Infinity)), hasFields: true };
  } catch (error) {
    return { row: rowWith(null), hasFields: false, obstacle: 'threw', error };
  }
}
