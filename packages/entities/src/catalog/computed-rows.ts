import { isSet, unlessThrown } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityDetails, EntityFields, EntityRow, EntitySummary } from '../contract/store.ts';
import { callFields } from '../row/details.ts';
import { entityStatusOf, stateIfReadable, statePathsOf, versionOf } from '../row/state.ts';
import { movedPathsOf, viewOf } from '../row/view.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { type OnOmit, storedFieldOf, storedFieldsOf } from '../values/fields.ts';
import { idOfRow } from '../values/ids.ts';
import type { StateMap } from './state-map.ts';

// Computes the columns of a row from its data, as this instance would store them. It stores nothing.

export interface ComputedRow {
  /**
   * The stored columns stand in for those that cannot be computed. A stranded entity has only those stored fields that
   * the option `fields` still gives for it. An old row may have no `updatedAt`.
   */
  readonly row: EntitySummary;
  /** Whether its fields are those of this instance's option `fields`. */
  readonly hasFields: boolean;
  /** The items of the fields that are left out because they are an array or a Set. */
  readonly collections?: ReadonlyMap<string, readonly unknown[]>;
  /** `later`: a later version has stored it. `unfit`: it does not fit the machine. `threw`: `fields` has thrown. */
  readonly obstacle?: 'unreadable' | 'later' | 'unfit' | 'threw';
  readonly error?: unknown;
  /** Set for a stranded entity whose stored states may have other names in this machine. */
  readonly hasUnknownStates?: boolean;
  /** The stored columns, with the states that `migrate` renames. */
  readonly stored: EntitySummary;
}

/** Loads and computes those of the rows that still have an entity. */
export async function computedRowsOf(
  settings: EntitySettings,
  map: StateMap,
  table: BatchedTable,
  page: readonly { readonly id: string }[],
): Promise<ComputedRow[]> {
  const rows = await Promise.all(page.map(({ id }) => table.load(id)));
  return rows.flatMap((row) => {
    if (!row?.status) return [];
    const { id, status, states, details } = row;
    const stored = map.migrated({ id, status, states, ...(details && { details }) });
    return { ...computedRowOf(settings, map, row, stored), stored };
  });
}

/** A field that is too large to be stored still decides a condition. */
const unlimitedFieldsOf = (settings: EntitySettings, actor: ActorRecord, onOmit: OnOmit = () => {}) =>
  storedFieldsOf(callFields(settings, actor), onOmit, Infinity);

/** The fields that this instance would store for a row. Undefined if it cannot tell. */
export function computedFieldsOf(settings: EntitySettings, row: EntityRow): EntityFields | undefined {
  const state = stateIfReadable(row);
  if (!state?.actor || !settings.fields) return undefined;
  const { actor, mismatch } = viewOf(settings, idOfRow(row.id), state.actor, state.dropped);
  return mismatch === undefined ? unlessThrown(() => unlimitedFieldsOf(settings, actor)) : undefined;
}

function withConfirmedFields(settings: EntitySettings, row: EntitySummary, actor: ActorRecord): EntitySummary {
  if (!row.details) return row;
  const computed = unlessThrown(() => unlimitedFieldsOf(settings, actor));
  const confirmed = Object.entries(row.details.fields ?? {}).filter(([name, value]) => computed?.[name] === value);
  return { ...row, details: { ...row.details, fields: Object.fromEntries(confirmed) } };
}

function computedRowOf(
  settings: EntitySettings,
  map: StateMap,
  loaded: EntityRow,
  stored: EntitySummary,
): Omit<ComputedRow, 'stored'> {
  const { id } = loaded;
  const state = stateIfReadable(loaded);
  if (!state?.actor) return { row: stored, hasFields: false, obstacle: 'unreadable' };
  const version = versionOf(state.actor);
  const record = state.actor;
  const stranded = (obstacle: 'later' | 'unfit', hasUnknownStates: boolean) =>
    ({ row: withConfirmedFields(settings, stored, record), hasFields: false, obstacle, hasUnknownStates }) as const;
  const { doubt, isAsStored = false } = map.fateOf(loaded);
  if (version > settings.version) return stranded('later', doubt !== undefined);
  const { actor, mismatch, movedPaths } = viewOf(settings, idOfRow(id), state.actor, state.dropped);
  if (mismatch !== undefined) return stranded('unfit', doubt === 'unfit' || isAsStored);
  const { createdAt, updatedAt, enteredAt = [], error } = state;
  const known = stored.details ?? ({ createdAt, updatedAt, enteredAt, version, error, fields: null } as EntityDetails);
  const current = { ...state, actor };
  const paths = statePathsOf(current);
  const latest = known.enteredAt.length > 0 ? Math.max(...known.enteredAt) : undefined;
  const origins = isAsStored ? (movedPaths ?? movedPathsOf(settings, idOfRow(id), state)) : stored.states;
  const entries = paths.flatMap((path) => known.enteredAt[origins.indexOf(path)] ?? latest ?? []);
  const rowWith = (fields: EntityFields | null): EntitySummary => ({
    id,
    status: entityStatusOf(current),
    states: paths,
    details: { ...known, enteredAt: entries, fields },
  });
  if (!settings.fields) return { row: rowWith(known.fields), hasFields: false };
  const collections = new Map<string, unknown[]>();
  const onOmit: OnOmit = (name, _, value) => {
    if (Array.isArray(value) || isSet(value)) collections.set(name, Array.from(value, storedFieldOf));
  };
  try {
    return { row: rowWith(unlimitedFieldsOf(settings, actor, onOmit)), hasFields: true, collections };
  } catch (error) {
    return { row: rowWith(null), hasFields: false, obstacle: 'threw', error };
  }
}
