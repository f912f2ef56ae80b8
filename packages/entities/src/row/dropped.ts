import type { DroppedFields, Migration, Versions } from '@synod/statechart/internal/host';
import { type EntityRow, MAX_ROW_BYTES } from '../contract/store.ts';
import { packTransient } from '../values/values.ts';
import {
  ABSENT_ENTITY,
  type DroppedRecord,
  type EntityState,
  MIN_KEEP_MS,
  type RowContent,
  stateIfReadable,
  versionOf,
} from './state.ts';

// The context fields that migrations have dropped. They lie beside the entity's machine, so no snapshot or history has
// them. Those of a large entity move to rows of their own, so that they take none of its space.

const MAX_SHARED_BYTES = MAX_ROW_BYTES / 2;

/** The content of the rows that the records name, once it is loaded. */
const loaded = new WeakMap<DroppedRecord, unknown>();

/** Call it before the entity is restored. */
export async function loadDropped(
  { dropped = [] }: EntityState,
  load: (id: string) => Promise<EntityRow | undefined>,
): Promise<void> {
  for (const each of dropped) if (each.row) loaded.set(each, stateIfReadable(await load(each.row))?.droppedFields);
}

export const droppedOf = ({ dropped }: Pick<EntityState, 'dropped'>): DroppedFields[] | undefined =>
  dropped?.map((each) => ({ ...each, fields: each.fields ?? loaded.get(each) }));

function recordOf({ fields, ...record }: DroppedRecord): DroppedRecord {
  if (!record.row) return { ...record, fields };
  loaded.set(record, fields);
  return record;
}

/** The change that replaces the dropped fields of `state`. */
export function withDropped(state: EntityState, dropped: readonly DroppedFields[] | undefined): Partial<EntityState> {
  if (!dropped || !(dropped.length > 0 || state.dropped)) return {};
  return { dropped: dropped.length > 0 ? dropped.map(recordOf) : undefined };
}

/** When the first of them is erased. */
export const droppedExpiryOf = ({ dropped }: EntityState): number =>
  dropped?.reduce((first, { until }) => Math.min(first, until), Infinity) ?? Infinity;

const uses = (migration: Migration, field: keyof Migration): boolean =>
  !!migration[field] || Object.values(migration.actors ?? {}).some((each) => uses(each, field));

/** Whether a migration that the entity has not had yet has a field, also for a child. */
export const awaits = ({ actor }: EntityState, { migrate = {} }: Versions, field: keyof Migration): boolean =>
  Object.entries(migrate).some(([from, migration]) => Number(from) >= versionOf(actor) && uses(migration, field));

/** Whether a change stores a migration that drops fields. The row must then keep no earlier snapshot. */
export const dropsFields = (before: EntityState, after: EntityState, versions: Versions): boolean =>
  versionOf(before.actor) < versionOf(after.actor) && (!!after.dropped || awaits(before, versions, 'drops'));

/** The size of a state that has `bytes`, once its dropped fields have made room. */
export const leastBytesOf = (state: EntityState, bytes: number): number =>
  state.dropped && bytes > MAX_SHARED_BYTES ? packTransient({ ...state, dropped: undefined }).length : bytes;

export const droppedRowsOf = ({ dropped = [] }: EntityState): string[] => dropped.flatMap(({ row }) => row ?? []);

/**
 * Moves the dropped fields of a state that has `bytes` to new rows, if it is large. It also replaces a row that is not
 * `stored` any more, as after an undone migration.
 */
export function spillDropped(state: EntityState, bytes: number, stored: readonly string[], newId: () => string) {
  const rows: { readonly id: string; readonly content: RowContent }[] = [];
  const dropped = droppedOf(state)?.map((each: DroppedFields & DroppedRecord) => {
    if (each.row ? stored.includes(each.row) : bytes <= MAX_SHARED_BYTES) return each;
    // The entity deletes the row. Its own expiry is for a crash in between.
    const content = { ...ABSENT_ENTITY, expiresAt: each.until + MIN_KEEP_MS, droppedFields: each.fields };
    const id = newId();
    rows.push({ id, content });
    return { ...each, row: id };
  });
  return rows.length > 0 ? { rows, state: { ...state, ...withDropped(state, dropped) } } : undefined;
}
