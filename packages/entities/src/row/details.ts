import { isDeepStrictEqual } from 'node:util';
import { SynodError } from '@synod/protocol';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import { type ActorRecord, traitsByKey } from '@synod/statechart/internal/host';
import type { EntityDetails, EntityFields, EntityRow } from '../contract/store.ts';
import { Redactor } from '../history/redact.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { storedFieldsOf } from '../values/fields.ts';
import { idOfRow } from '../values/ids.ts';
import { decodeStored, storableText } from '../values/values.ts';
import { marksOf } from './marks.ts';
import { hasGap, newSecretNames } from './recording.ts';
import { wakeColumnOf } from './retention.ts';
import { type EntityDraft, type EntityState, stateIfReadable, statePathsOf, versionOf } from './state.ts';
import { type EntityView, isOutdated, movedPathsOf, silentView, viewOf } from './view.ts';

// The columns for queries, and the times from which they are made.

/**
 * Sets the times of a state that follows `before`. Without `isChange`, as for a refusal or a migration, the entity
 * keeps its age, also in renamed states. Unknown times begin now.
 */
export function stampTimes(
  draft: EntityDraft,
  before: EntityState,
  now: number,
  isChange: boolean,
  settings?: EntitySettings,
  rowId = '',
): void {
  const known = before.actor ? before.enteredAt : undefined;
  const at = Math.floor(now);
  if (draft.actor && !before.actor) draft.createdAt = at;
  draft.updatedAt = isChange || !known ? at : before.updatedAt;
  draft.enteredAt = known;
  if (known && before.actor?.snapshot.value === draft.actor?.snapshot.value) return;
  const isMigrated = settings?.migrate && versionOf(before.actor) < versionOf(draft.actor);
  const paths = isMigrated ? movedPathsOf(settings, idOfRow(rowId), before) : statePathsOf(before);
  const added = isChange || !known?.length ? at : Math.max(...known);
  draft.enteredAt = statePathsOf(draft).map((path) => known?.[paths.indexOf(path)] ?? added);
}

/** The fields of an entity. If it does not fit the current machine, its `last` fields stay. */
export function fieldsOf(
  settings: EntitySettings,
  rowId: string,
  state: EntityState,
  last: EntityDetails | undefined,
): EntityFields | null {
  const fields = computedFieldsOf(settings, rowId, state);
  return fields === undefined ? (last?.fields ?? null) : fields;
}

/** Runs the option `fields` on a copy of the entity, as the current machine would restore it, if it fits that. */
export function computedFieldsOf(
  settings: EntitySettings,
  rowId: string,
  { actor: stored, dropped }: EntityState,
): EntityFields | null | undefined {
  if (!stored || (!settings.fields && versionOf(stored) <= settings.version)) return null;
  const { actor } = viewOf(settings, idOfRow(rowId), stored, dropped);
  if (!settings.fields || versionOf(actor) !== settings.version) return undefined;
  const checked = checkedFields.get(actor);
  if (checked && checkedFields.delete(actor)) return checked;
  try {
    return fieldsToStore(settings, rowId, actor);
  } catch (error) {
    const text = `The entity ${entityLabel(settings.name, idOfRow(rowId))} has no fields, because the option fields failed: ${describeError(error)}`;
    settings.warn('ENTITY_INVALID', text, error);
    return null;
  }
}

/** The unchecked result of the option `fields` for a copy of a record. */
export function callFields({ fields }: EntitySettings, { snapshot: { value, context }, traits }: ActorRecord): unknown {
  return fields?.(decodeStored({ value, context }, traitsByKey(traits)?.get('snapshot')) as never);
}

/**
 * Whether the option `fields` gives other values than a row of this version has stored. It logs nothing. A row keeps
 * its values if it does not fit the machine, or if the option fails for it.
 */
export function hasOutdatedFields(
  settings: EntitySettings,
  rowId: string,
  { actor: stored, dropped }: EntityState,
  details: EntityDetails | undefined,
): boolean {
  if (!settings.fields || !details || !stored || versionOf(stored) !== settings.version) return false;
  const { actor, mismatch }: EntityView = isOutdated(settings, stored)
    ? silentView(settings, idOfRow(rowId), stored, dropped)
    : { actor: stored };
  const fields = mismatch === undefined && unlessThrown(() => storedFieldsOf(callFields(settings, actor), () => {}));
  return !!fields && !isDeepStrictEqual(fields, details.fields);
}

/** The names of fields may be data. */
const MAX_OMITTED = 1_000;

const fieldsToStore = (settings: EntitySettings, rowId: string, actor: ActorRecord): EntityFields =>
  storedFieldsOf(callFields(settings, actor), (field, why) => {
    if (settings.omittedFields.size < MAX_OMITTED) settings.omittedFields.add(field);
    const label = entityLabel(settings.name, idOfRow(rowId));
    settings.warn('ENTITY_INVALID', `The entity ${label} lacks the field ${JSON.stringify(field)}, because ${why}.`);
  });

/** The results of `checkFields` that no write has used yet. */
const checkedFields = new WeakMap<ActorRecord, EntityFields>();

/** Refuses a step after which no list could select its entity. @throws SynodError `ENTITY_INVALID`. */
export function checkFields(settings: EntitySettings, rowId: string, actor: ActorRecord): void {
  if (!settings.fields) return;
  try {
    checkedFields.set(actor, fieldsToStore(settings, rowId, actor));
  } catch (cause) {
    throw new SynodError(
      'ENTITY_INVALID',
      `The option fields has failed for the next state of ${entityLabel(settings.name, idOfRow(rowId))} (${describeError(cause)}); let it return an object in every state, with null for a missing value.`,
      { cause },
    );
  }
}

export function redactedError(actor: ActorRecord, error: string, names: readonly string[]): string {
  const redactor = new Redactor(names);
  redactor.actor(actor);
  return storableText(redactor.entry({ kind: 'parked', error }).error as string);
}

export function detailsOf(
  state: EntityState,
  fields: EntityFields | null,
  redact: readonly string[],
  wakeAt: number | null,
): EntityDetails | undefined {
  const { actor, updatedAt, enteredAt, error } = state;
  if (!actor || updatedAt === undefined || !enteredAt) return undefined;
  return {
    createdAt: state.createdAt,
    updatedAt,
    enteredAt,
    version: versionOf(actor),
    error: error && redactedError(actor, error, redact),
    fields,
    ...marksOf(state, wakeAt),
  };
}

/**
 * Whether a migration request would renew a row's details, its deadline for expiry, its secret names,
 * or the start of its history.
 */
export function needsRefresh(settings: EntitySettings, table: BatchedTable, row: EntityRow): boolean {
  const state = stateIfReadable(row);
  return (
    !!state && isStale(settings, table, { ...row, state, unsent: state.outbox.length + (state.pages?.length ?? 0) })
  );
}

interface DecodedRow extends Pick<EntityRow, 'id' | 'wakeAt'> {
  readonly details?: EntityDetails | undefined;
  readonly state: EntityState;
  readonly unsent: number;
}

export function isStale(settings: EntitySettings, table: BatchedTable, row: DecodedRow): boolean {
  const { state, details } = row;
  if (!state.actor || versionOf(state.actor) > settings.version) return false;
  if (state.updatedAt === undefined || row.wakeAt !== wakeColumnOf(settings, state, row.unsent)) return true;
  if (settings.historyMs > 0 && table.hasHistory && hasGap(state)) return true;
  if (details && table.keepsCreationTimes && details.createdAt !== state.createdAt) return true;
  if (newSecretNames(state, settings.redact)) return true;
  if (details && state.error && details.error !== redactedError(state.actor, state.error, settings.redact)) return true;
  return details ? !isDeepStrictEqual(details.fields, fieldsOf(settings, row.id, state, details)) : table.keepsDetails;
}
