import { isDeepStrictEqual } from 'node:util';
import { SynodError } from '@synod/protocol';
import { isExemption } from '@synod/protocol/internal/secrets';
import type { EntityRow } from '../contract/store.ts';
import type { HistoryEntry } from '../history/format.ts';
import { answersAfter, packAnswers, unpackAnswers } from '../row/answers.ts';
import { detailsOf, fieldsOf, stampTimes } from '../row/details.ts';
import { droppedRowsOf, dropsFields, withDropped } from '../row/dropped.ts';
import { hasGap, newSecretNames, recordChange } from '../row/recording.ts';
import { withoutResults } from '../row/results.ts';
import { wakeColumnOf } from '../row/retention.ts';
import {
  type Correction,
  type EntityState,
  entityStatusOf,
  MAX_REQUEST_AGE_MS,
  type RowContent,
  stateOfRow,
  statePathsOf,
  versionOf,
} from '../row/state.ts';
import { viewOf } from '../row/view.ts';
import type { EntitySettings } from '../settings/settings.ts';
import {
  entityInvalidError,
  entityLabel,
  entityNotParkedError,
  entityParkedError,
  entityStrandedError,
  entityTooLargeError,
} from '../shared/errors.ts';
import { idOfRow } from '../values/ids.ts';
import { MAX_VALUE_BYTES, packBytes, packTransient } from '../values/values.ts';
import type { RowEdit } from './row-editor.ts';
import type { StoredKind } from './store-access.ts';

// The rows after an operator's changes. No effect of a machine runs here.

export interface PlanContext {
  readonly kind: StoredKind;
  readonly row: EntityRow;
  readonly now: number;
  readonly by: unknown;
  /** The app's options. Where they are missing, the row keeps its fields, its history and its expiry. */
  readonly settings?: EntitySettings;
}

const UNPARKED = { error: null, errorCause: undefined, refusedCorrection: undefined, parkedBy: undefined };

const labelOf = ({ kind, row }: PlanContext) => entityLabel(kind.name, idOfRow(row.id));

/** A recent caller may repeat its request, and must then get the snapshot that this change replaces. */
function withAnswers(
  { answers, ...state }: RowContent,
  before: RowContent,
  now: number,
  settings?: EntitySettings,
): RowContent {
  if (settings && dropsFields(before, state, settings)) return state;
  const mayRepeat = () => before.callers.some(({ at }) => at > now - MAX_REQUEST_AGE_MS);
  const kept = answersAfter(unpackAnswers(answers, before), before, { mayRepeat }, now);
  if (kept.length === 0) return state;
  return { ...state, answers: packAnswers(kept, state, MAX_VALUE_BYTES - packTransient(state).length) };
}

/** The cause `start` only renews the columns and begins a history. It is no step. */
function editOf(context: PlanContext, before: RowContent, cause: HistoryEntry['kind'], change: Partial<EntityState>) {
  const { row, now, by, settings } = context;
  const isStep = cause !== 'start';
  const draft = { ...before, ...change, revision: before.revision + Number(isStep) };
  stampTimes(draft, before, now, cause === 'resumed', settings, row.id);
  const storedNames = before.history?.redact.filter((name) => !settings || !isExemption(name)) ?? [];
  const rules = {
    historyMs: settings?.historyMs || (hasGap(before) ? 0 : (before.history?.historyMs ?? 0)),
    redact: [...new Set([...storedNames, ...(settings?.redact ?? [])])],
    keepDoneMs: settings?.keepDoneMs ?? Infinity,
  };
  Object.assign(draft, newSecretNames(draft, rules.redact));
  const records = rules.historyMs > 0 ? recordChange(draft, before, { entry: { kind: cause, by } }, rules, now) : [];
  const fields = settings?.fields && draft.actor ? fieldsOf(settings, row.id, draft, row.details) : row.details?.fields;
  // The host has redacted the listed error, perhaps with more names.
  const error = draft.error && (row.details?.error ?? draft.error);
  const wakeAt = wakeColumnOf(rules, draft, draft.outbox.length + (draft.pages?.length ?? 0));
  const details = detailsOf({ ...draft, error }, fields ?? null, rules.redact, wakeAt);
  const keepsExpiry = row.status === 'done' && rules.keepDoneMs === Infinity && row.wakeAt !== null;
  const expiry = draft.dropped ? Math.min(row.wakeAt ?? Infinity, wakeAt ?? Infinity) : row.wakeAt;
  return {
    status: entityStatusOf(draft),
    states: statePathsOf(draft),
    wakeAt: keepsExpiry ? expiry : wakeAt,
    data: packBytes(isStep ? withAnswers(draft, before, now, settings) : draft),
    ...(details && { details }),
    ...(records.length > 0 && { history: { put: records.map((each) => each.row) } }),
  } satisfies RowEdit;
}

/** Returns the state of an entity that a host can run. `running` is the newest version among the hosts. */
function runnableStateOf(context: PlanContext, running: number): RowContent {
  const state = stateOfRow(context.row, labelOf(context));
  if (versionOf(state.actor) > running) throw entityStrandedError(labelOf(context), versionOf(state.actor), running);
  return state;
}

const correctionWaitsError = (context: PlanContext) =>
  new SynodError(
    'ENTITY_BUSY',
    `An event already waits to resume the entity ${labelOf(context)}; let the app deliver it.`,
  );

/** Leaves the entity parked, with an event for its owner. It is `unchanged` if the same event waits already. */
export function planCorrection(context: PlanContext, running: number, correction: Correction, discardsResults = false) {
  const state = runnableStateOf(context, running);
  if (entityStatusOf(state) !== 'parked') throw entityNotParkedError(labelOf(context));
  const change = {
    correction,
    refusedCorrection: undefined,
    runs: (discardsResults ? withoutResults(state) : state).runs,
  };
  if (!state.correction) return editOf(context, state, 'start', change);
  const isSame = (field: 'event' | 'by') =>
    Buffer.compare(correction[field], (state.correction as Correction)[field]) === 0;
  if (isSame('event') && isSame('by') && change.runs?.length === state.runs?.length) return 'unchanged';
  throw correctionWaitsError(context);
}

export function planResume(context: PlanContext, running: number, discardsResults = false): RowEdit | 'unchanged' {
  const state = runnableStateOf(context, running);
  if (state.correction) throw correctionWaitsError(context);
  if (entityStatusOf(state) !== 'parked') return 'unchanged';
  return editOf(context, state, 'resumed', { ...UNPARKED, ...(discardsResults && withoutResults(state)) });
}

/** `deferred`: only a host can make the change, because the entity has running work, or would start some. */
export function planMigration(context: Required<PlanContext>): RowEdit | 'unchanged' | 'deferred' {
  const { row, settings } = context;
  const label = labelOf(context);
  const state = stateOfRow(row, label);
  if (!state.actor) return 'unchanged';
  const stored = versionOf(state.actor);
  if (stored > settings.version) throw entityStrandedError(label, stored, settings.version);
  if (stored === settings.version) {
    const edit = editOf(context, state, 'start', {});
    const hasSameColumns = edit.wakeAt === row.wakeAt && isDeepStrictEqual(edit.details, row.details);
    if (hasSameColumns && !edit.history && !newSecretNames(state, settings.redact)) return 'unchanged';
    return state.isBusy && row.status === 'active' ? 'deferred' : edit;
  }
  // The hosts may have a migration that the module omits. They would never run it for an entity with the new version.
  for (let from = stored; from < settings.version; from++)
    if (!settings.migrate?.[from])
      throw entityInvalidError(
        'module',
        `it has no migration from version ${from}, so add that of the app, or migrate: { ${from}: {} } if the app has none`,
      );
  if (droppedRowsOf(state).length > 0 || state.correction) return 'deferred';
  const { actor, dropped, mismatch, hasEffects } = viewOf(settings, idOfRow(row.id), state.actor, state.dropped);
  if (mismatch !== undefined) throw mismatch;
  if (state.error !== null && !state.error.startsWith('SNAPSHOT_MISMATCH'))
    throw entityParkedError(label, row.details?.error ?? state.error);
  if (hasEffects || state.isBusy) return 'deferred';
  const bytes = packTransient(actor).length;
  if (bytes > MAX_VALUE_BYTES) throw entityTooLargeError(`The entity ${label}`, bytes, MAX_VALUE_BYTES);
  const change = { ...UNPARKED, actor, ...withDropped(state, dropped) };
  // Only a host can move dropped fields to rows of their own.
  if (change.dropped && packTransient(change).length > MAX_VALUE_BYTES) return 'deferred';
  return editOf(context, state, 'migrated', change);
}
