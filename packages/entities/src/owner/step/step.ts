import type { ActorStep, JournalReceipt } from '@synod/runtime/internal/hosting';
import { type ActorRecord, type DroppedFields, readKeys } from '@synod/statechart/internal/host';
import { withoutRecords } from '../../history/expire.ts';
import type { HistoryEntry } from '../../history/format.ts';
import type { ImportedSnapshot } from '../../requests/imports.ts';
import type { EntityOperation, NumberedRequest, StoredOutcome } from '../../requests/requests.ts';
import { answersAfter, type KeptAnswer, NO_ANSWERS } from '../../row/answers.ts';
import { checkFields, stampTimes } from '../../row/details.ts';
import { leastBytesOf, withDropped } from '../../row/dropped.ts';
import { readableRangeOf } from '../../row/readable.ts';
import { type MarkedRecord, type RecordedChange, recordChange } from '../../row/recording.ts';
import { sameRevisionsAt } from '../../row/same-revisions.ts';
import { type EntityDraft, type EntityState, type OutboxMessage, versionOf } from '../../row/state.ts';
import { createPatch } from '../../values/patch.ts';
import type { RowView } from '../context.ts';
import { asFailure, requestEntry, stepEntry } from './entries.ts';
import { failuresAfter } from './failures.ts';
import { messageRemovedByReport, rejectionOf } from './fates.ts';
import { checkSize } from './limits.ts';
import { recordRequest, withoutAppKey, withoutReceipt } from './receipts.ts';
import { loopsAfter } from './retry-loops.ts';
import { reservationForRefusal } from './used-keys.ts';

// Each function here maps a row and an input to a `RowStep`.
// None changes its arguments, reads a clock or calls the store.

const NONE: readonly never[] = [];

/**
 * Everything that follows from one input. The driver stores it first, and then carries it out. It is a class, because
 * after a burst V8 allocates a literal in the old generation, where it keeps its whole request alive.
 */
export class RowStep {
  /** A `note` keeps the revision, so that no caller or watcher sees it. */
  kind: 'step' | 'undo' | 'note' = 'note';
  state: EntityState;
  /** The encoded `state`, if the step has needed it. */
  packed: Uint8Array | undefined;
  history: readonly MarkedRecord[] = NONE;
  /** The earlier snapshots for callers that may repeat their requests. */
  answers: readonly KeptAnswer[];
  /** The messages that enter the outbox, and those that leave it. */
  messages: readonly OutboxMessage[] = NONE;
  removed: readonly OutboxMessage[] = NONE;
  /** The machine's actions, promises and emitted events, and the answer to its caller. */
  readonly effects: ActorStep | undefined;
  /** Set if an action may still throw. */
  undo: StepUndo | undefined;

  /** A step that leaves the row as it is, such as a restore or a refusal. */
  constructor(row: RowView, effects?: ActorStep) {
    this.state = row.state;
    this.answers = row.answers;
    this.effects = effects;
  }

  static isNote({ kind }: RowStep): boolean {
    return kind === 'note';
  }
}

/** The cause of a step, which is stored with it. The step's effects may lead to further steps with the same cause. */
export interface StepCause extends JournalReceipt {
  readonly request?: NumberedRequest | undefined;
  /** The request for the history, if it gets no receipt. */
  readonly operation?: EntityOperation | undefined;
  /** The snapshot from which the request creates the entity. */
  readonly imported?: ImportedSnapshot | undefined;
  /** Whether the message that creates the entity had an empty input, before any schema or migration. */
  readonly hasEmptyInput?: boolean | undefined;
  /** The message that the event `entity.undelivered` or `entity.notTaken` reports. */
  readonly undelivered?: OutboxMessage | undefined;
  /** Whether its event resumes a parked entity. The step fails unless the machine takes the event. */
  readonly isCorrection?: boolean | undefined;
  /** Gets the error of a creation's action, if the step stays because it has already started a promise. */
  readonly onActionFailed?: ((error: unknown) => void) | undefined;
  /** The state after its last step so far, and the outcome of its event. */
  state?: EntityState | undefined;
  outcome?: StoredOutcome | undefined;
}

export interface MachineInput {
  readonly effects: ActorStep;
  readonly cause: StepCause | undefined;
  readonly messages: readonly OutboxMessage[];
  readonly kinds: number;
  readonly runs: EntityState['runs'];
  readonly calls?: HistoryEntry['calls'];
  /** The record from which the step began, if the row has an older one. */
  readonly migrated: ActorRecord | undefined;
  /** Set if the machine was migrated when it started. */
  readonly dropped?: readonly DroppedFields[] | undefined;
}

/** The data with which a stored step is taken back. */
export interface StepUndo extends Pick<StepCause, 'request' | 'undelivered'>, Pick<MachineInput, 'migrated'> {
  readonly before: EntityState;
  /** The step's entry in the history, and its sequence number. */
  readonly entry: HistoryEntry | undefined;
  readonly sequence: number;
  readonly error?: unknown;
}

const draftOf = (state: EntityState, change?: Partial<EntityState>): EntityDraft => ({ ...state, ...change });

/** The step to `draft`, with its records. A creation or a deletion discards the earlier ones. */
function stepTo(row: RowView, draft: EntityDraft, now: number, reason?: RecordedChange, effects?: ActorStep): RowStep {
  const step = new RowStep(row, effects);
  step.state = draft;
  if (draft.revision > row.state.revision) step.kind = 'step';
  if (draft.importedKeys && draft.importedKeys.until < now) draft.importedKeys = undefined;
  if (draft.loops && !draft.actor) draft.loops = undefined;
  const { version } = row.host.context;
  if (version > 1 && draft.readable?.[0] !== version && versionOf(draft.actor) === version)
    draft.readable = readableRangeOf(row.host.context);
  if (draft.errorCause && draft.error === null) draft.errorCause = undefined;
  if (draft.refusedCorrection && draft.error === null) draft.refusedCorrection = undefined;
  if (draft.createdAt !== undefined && !draft.actor) draft.createdAt = undefined;
  if (draft.history && !(draft.actor && row.state.actor)) draft.history = withoutRecords(draft.history);
  if (reason && draft.actor && row.isRecording)
    step.history = recordChange(draft, row.state, reason, row.host.context, now);
  return step;
}

function reasonOf({ actor }: EntityState, { effects, cause, migrated, calls }: MachineInput): RecordedChange {
  const operation = cause?.request?.operation ?? cause?.operation;
  // The steps before an import are unknown, and no input leads to its state.
  if (!actor) return { entry: requestEntry(cause?.imported ? 'start' : 'created', operation) };
  const isMigration = effects.isRestore || versionOf(migrated ?? actor) < versionOf(effects.record);
  const entry = isMigration ? requestEntry('migrated', operation) : stepEntry(effects, operation);
  return { entry: calls ? { ...entry, calls } : entry, migrated };
}

/**
 * Whether a restore has changed what must survive a crash.
 * A busy entity may wait long for its next step, so its new timers count.
 */
export const addsWork = ({ actor, isBusy }: EntityState, step: ActorStep): boolean =>
  step.isBusy !== isBusy || (isBusy && step.record.timers.length > (actor?.timers.length ?? 0));

/** Adds what an imported snapshot has beside its machine. Without `isUnmoved`, its first step has left its states. */
function markImport(row: RowView, draft: EntityDraft, imported: ImportedSnapshot, isUnmoved: boolean, now: number) {
  const { record, enteredAt } = imported;
  draft.importedAfter = draft.deletedAt ?? 0;
  if (enteredAt !== undefined && isUnmoved)
    draft.enteredAt = draft.enteredAt?.map(() => Math.floor(Math.min(enteredAt, now)));
  const keys = readKeys(imported.keys, now);
  if (Object.keys(keys.keyHashes).length > 0)
    draft.importedKeys = { ...keys, version: versionOf(record), until: now + row.host.context.keyTtlMs };
}

/** A transition of the machine. @throws SynodError `ENTITY_TOO_LARGE`, `ENTITY_BUSY`, `ENTITY_INVALID`. */
export function machineStep(row: RowView, input: MachineInput, now: number): RowStep {
  const { effects, cause, messages, migrated } = input;
  const before = row.state;
  const isFirst = !cause?.state;
  const origin = migrated ? draftOf(before, { actor: migrated }) : before;
  if (migrated) stampTimes(origin, before, now, false, row.host.context, row.id);
  const state = draftOf(before);
  state.revision++;
  state.actor = effects.record;
  state.isBusy = effects.isBusy;
  if (cause?.isCorrection) Object.assign(state, { error: null, parkedBy: undefined, correction: undefined });
  if (input.dropped && versionOf(before.actor) < versionOf(state.actor))
    Object.assign(state, withDropped(before, input.dropped));
  if (input.kinds > 1 || before.kinds) state.kinds = input.kinds;
  if (input.runs || before.runs) state.runs = input.runs;
  const isChange = effects.hasChanged || effects.causes[0]?.outcome?.taken === true;
  stampTimes(state, origin, now, isChange && !effects.isRestore, row.host.context, row.id);
  if (cause?.imported && !before.actor) markImport(row, state, cause.imported, effects.isRestore, now);
  // The step of a refused event also stores what a restore or a migration has changed.
  const isSame = !isChange && !effects.isRestore && createPatch(before.actor, state.actor, true) === undefined;
  if (isSame) state.sameRevisions = sameRevisionsAt(state.revision, before);
  else if (before.sameRevisions) state.sameRevisions = undefined;
  const failures = failuresAfter(row, effects.causes);
  if (failures) state.failures = failures;
  const loops = loopsAfter(row, effects, failures);
  if (loops || before.loops) state.loops = loops;
  const request = isFirst ? cause?.request : undefined;
  const code =
    request?.operation.mustBeTaken && before.actor
      ? rejectionOf(row.host.context.machine, origin, effects, request.operation.key)
      : undefined;
  if (cause?.request) {
    const { key, sender, alias } = cause.request.operation;
    // An eventless transition may act on an event that no transition has taken, and a message may create its receiver.
    const hasActed = isChange || effects.hasEffects || effects.outputs.length > 0 || before.createdBy === key;
    const recorded = hasActed ? cause.request : withoutAppKey(cause.request);
    recordRequest(state, recorded, now, isFirst, cause.outcome, code, effects.causes[0]?.event.type);
    if (recorded !== cause.request && (alias || !sender) && Number.isFinite(row.host.context.keepDoneMs))
      state.reservation = reservationForRefusal(row.host.context, now);
  }
  if (!before.actor && cause?.operation?.sender && !cause.hasEmptyInput) state.createdBy = cause.operation.key;
  const sentAt = before.actor ? undefined : (cause?.request?.operation ?? cause?.operation)?.sentAt;
  if (sentAt !== undefined) state.createdAt = Math.floor(sentAt);
  const undelivered =
    isFirst && cause?.undelivered && cause.outcome === true
      ? messageRemovedByReport(state, effects, cause.undelivered)
      : undefined;
  const reason = row.isRecording ? reasonOf(before, input) : undefined;
  const step = stepTo(row, state, now, reason, effects);
  step.packed = row.packer.pack(state);
  checkSize(row, state, leastBytesOf(state, step.packed.length), messages);
  if (!before.actor || (isChange && !effects.isRestore)) checkFields(row.host.context, row.id, effects.record);
  step.messages = messages;
  if (isFirst) step.answers = answersAfter(row.answers, before, row.host, now);
  if (undelivered) step.removed = [undelivered];
  const sequence = (state.history?.next ?? 0) - 1;
  if (effects.hasEffects) step.undo = { before, request, undelivered, migrated, entry: reason?.entry, sequence };
  return step;
}

/** A change to the row's bookkeeping. */
export function noteStep(row: RowView, change: Partial<EntityState>, now: number, reason?: RecordedChange): RowStep {
  const state = draftOf(row.state, change);
  if (state.actor && !state.enteredAt) stampTimes(state, state, now, false);
  return stepTo(row, state, now, reason);
}

/** A change to the entity without its machine: it is parked, resumed, migrated or deleted. */
export function changeStep(
  row: RowView,
  change: Partial<EntityState>,
  now: number,
  entry: HistoryEntry | undefined,
  request?: NumberedRequest,
): RowStep {
  const state = draftOf(row.state, change);
  state.revision++;
  if (request) recordRequest(state, request, now, true);
  stampTimes(state, row.state, now, entry?.kind !== 'migrated', row.host.context, row.id);
  const answers = state.actor ? answersAfter(row.answers, row.state, row.host, now) : NO_ANSWERS;
  return { ...stepTo(row, state, now, entry && { entry }), answers };
}

/**
 * Takes back the row's last step. The record of the failure replaces that of the step.
 *
 * No later transition is lost, because the machine waits after a step with effects. Notes may have been added
 * meanwhile, so this restores only the step's own fields. Its messages can simply be removed, because they are sent
 * only after all its actions have run. Its receipt goes too, so that the caller may use the key again.
 */
export function undoStep(row: RowView, undo: StepUndo, now: number): RowStep {
  const { before, request, undelivered, entry, sequence, error } = undo;
  const { actor, isBusy, updatedAt, enteredAt, failures, runs } = before;
  // Clients that read the store may have seen the step, and notice a change only by its revision.
  const revision = row.state.revision + 1;
  const receipts = request && withoutReceipt(row.state, request);
  const sameRevisions = sameRevisionsAt(revision, before);
  const change = { actor, isBusy, updatedAt, enteredAt, failures, runs, revision, sameRevisions, ...receipts };
  if (before.error !== null)
    Object.assign(change, { error: before.error, errorCause: before.errorCause, parkedBy: before.parkedBy });
  if (before.loops !== row.state.loops) Object.assign(change, { loops: before.loops });
  if (before.dropped !== row.state.dropped) Object.assign(change, { dropped: before.dropped });
  if (before.importedAfter !== row.state.importedAfter) Object.assign(change, { importedAfter: before.importedAfter });
  return {
    ...noteStep(row, change, now, entry && { entry: asFailure(entry, error), replaces: sequence }),
    kind: 'undo',
    messages: undelivered ? [undelivered] : NONE,
    removed: row.outbox?.messages.filter((message) => message.revision === before.revision + 1) ?? NONE,
    undo,
  };
}
