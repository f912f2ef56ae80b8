import { address, isSynodError, type Message, SynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import {
  type ActorJournal,
  internalsOf,
  type JournalEntry,
  JournaledCell,
  type JournalFailure,
  type JournalStep,
  wallTime,
} from '@synod/runtime/internal/hosting';
import type { ActorRecord } from '@synod/statechart/internal/host';
import { entityParkedError } from '../../errors.ts';
import type { HistoryEntry } from '../../history/format.ts';
import { entityActorName, idOfRow } from '../../ids.ts';
import { createPatch } from '../../patch.ts';
import type { EntityOperation, NumberedRequest, StoredOutcome } from '../../requests.ts';
import { answersAfter, NO_ANSWERS } from '../../row/answers.ts';
import { stampTimes } from '../../row/details.ts';
import { type EntityState, firstTimerOf, type OutboxMessage, versionOf } from '../../row/state.ts';
import { ENTITY_OUTBOX } from '../../send-to-entity.ts';
import { unpackArgument } from '../../values.ts';
import { outboxMessagesOf } from '../activation/delivery.ts';
import type { CachedRow } from '../commit/row.ts';
import { undoStep } from '../commit/undo.ts';
import { errorTextOf, recordFailure, requestEntry, undoneEntry } from '../step/entries.ts';
import { failuresAfter, storePromiseFailure } from '../step/promise-failures.ts';
import { receiptExpiry } from '../step/receipts.ts';
import {
  addsWork,
  draftOfStep,
  nextDraft,
  reasonOfStep,
  recordRequest,
  StepEntry,
  storedOutcomeOf,
} from '../step/steps.ts';

/** The cause of a step, which is stored together with it. */
export interface StepCause {
  readonly request?: NumberedRequest | undefined;
  /** The message that the event `entity.undelivered` reports. */
  readonly undelivered?: OutboxMessage | undefined;
}

interface PendingStep extends StepCause {
  /** The state after its last step so far. Its effects may cause further steps. */
  state: EntityState | undefined;
  outcome?: StoredOutcome | undefined;
}

export interface StateListener {
  /** Receives each state that is stored and can no longer be undone, with the messages of its step. */
  publish(state: EntityState, messages: readonly OutboxMessage[]): void;
  /** Called when the last published state has been stored again, under a new revision. */
  undone(revision: number): void;
}

const NO_MESSAGES: readonly OutboxMessage[] = [];

/** Runs the machine of one entity in a cell of the runtime, and writes its steps to the entity's row. */
export class EntityMachine implements ActorJournal {
  readonly ownAddress = ENTITY_OUTBOX;
  /** The request for which the machine is being created or migrated. */
  origin: EntityOperation | undefined;
  readonly #row: CachedRow;
  readonly #listener: StateListener;
  #cell: JournaledCell | undefined;
  #starting: PendingStep | undefined;
  /** The migrated record, while the row still has the old one. */
  #unstored: ActorRecord | undefined;
  #restoredEffects: WeakSet<object> | undefined;
  #waiters: Set<() => void> | undefined;

  constructor(row: CachedRow, listener: StateListener) {
    this.#row = row;
    this.#listener = listener;
  }

  get isRunning(): boolean {
    return this.#cell?.hasEnded === false;
  }

  /** The actors of its running promises. */
  get promises(): readonly object[] {
    return this.#cell?.promises ?? [];
  }

  /** The actors of the promises and callbacks that have run since the restore. */
  get repeatedEffects(): readonly object[] {
    return this.#cell?.effects.filter((actor) => this.#restoredEffects?.has(actor)) ?? [];
  }

  /** Resolves when no promise that passes `test` runs any more. */
  settled(test: (promise: object) => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = () => void (this.promises.some(test) || resolve(void this.#waiters?.delete(check)));
      this.#waiters = (this.#waiters ?? new Set()).add(check);
      check();
    });
  }

  /** @throws SynodError `EVENT_REFUSED` if the machine throws on its input. */
  async create(input: unknown, request: NumberedRequest): Promise<EntityState> {
    const { revision } = this.#row.state;
    this.origin = request.operation;
    // The receipt of a message is stored with the step of its event.
    return this.#start(input, request.operation.sender ? undefined : request).catch((cause: unknown) => {
      if (isSynodError(cause, 'ENTITY_BUSY') && revision === this.#row.state.revision) throw cause;
      const text = `The entity ${this.#row.label} was not created: ${describeError(cause)}`;
      // If a step was stored and undone, some of its actions have run.
      throw new SynodError('EVENT_REFUSED', text, { cause, definite: revision === this.#row.state.revision });
    });
  }

  /** Restores the stored machine. If that fails, an active entity is parked. */
  async restore(): Promise<void> {
    const { system, clock } = this.#row.host.context;
    const isOverdue = firstTimerOf(this.#row.state) <= wallTime(clock);
    await this.#start(undefined, undefined).catch(async (error: unknown) => {
      if (this.#row.isClosed || isSynodError(error, 'NAME_TAKEN')) throw error;
      if (this.read()?.snapshot.status === 'active') await this.parked(error);
    });
    // A read must see the steps of overdue timers.
    if (isOverdue) await new Promise<void>((resolve) => internalsOf(system).host.later(resolve));
    if (this.#row.state.isBusy) this.#restoredEffects = new WeakSet(this.#cell?.effects);
  }

  /** Stores the result of a restore, if no step has done so. */
  async storeRestored(operation?: EntityOperation): Promise<void> {
    const actor = this.#unstored;
    this.#unstored = undefined;
    if (actor) await this.change({ actor }, requestEntry('migrated', operation));
  }

  /** Calls `resolve` with the state after the event, once that is stored. */
  dispatch(
    event: Message,
    { request, undelivered }: StepCause,
    resolve: (state: EntityState, outcome: StoredOutcome | undefined) => void,
    reject: (error: unknown) => void,
  ): void {
    const by = request?.operation.by && unpackArgument(request.operation.by);
    const stored = (): void => resolve(pending.state as never, pending.outcome);
    const pending = { request, undelivered, by, state: undefined, outcome: undefined, reject, resolve: stored };
    (this.#cell as JournaledCell).dispatch(event, pending);
  }

  /** Stores and publishes a change that is no step of the machine. */
  async change(
    change: Partial<EntityState>,
    entry: HistoryEntry | undefined,
    request?: NumberedRequest,
  ): Promise<EntityState> {
    const row = this.#row;
    const now = wallTime(row.host.context.clock);
    const state = Object.assign(nextDraft(row.state), change);
    if (request) recordRequest(state, request, now, true);
    row.answers = state.actor ? answersAfter(row.answers, row.state, row.host, now) : NO_ANSWERS;
    stampTimes(state, row.state, now, entry?.kind !== 'migrated');
    await row.update(state, entry && { entry });
    this.#listener.publish(state, NO_MESSAGES);
    return state;
  }

  delete(request?: NumberedRequest): Promise<EntityState> {
    const row = this.#row;
    this.kill();
    row.discardDamage();
    const [expiresAt, deletedAt] = [receiptExpiry(row.host.context), row.state.revision + 1];
    return this.change(
      { actor: null, isBusy: false, error: null, attempts: undefined, failures: undefined, expiresAt, deletedAt },
      undefined,
      request,
    );
  }

  /** Lets the stored steps run their effects first. */
  async stop(): Promise<void> {
    await this.#cell?.stop();
  }

  kill(): void {
    this.#cell?.remove();
    this.#cell = this.#unstored = undefined;
    this.promisesChanged();
  }

  read(): ActorRecord | undefined {
    return this.#row.state.actor ?? undefined;
  }

  /** A promise with a near deadline must start now. */
  get isLeaving(): boolean {
    const { host, location, state } = this.#row;
    return (
      host.isLeaving(location.shard) && firstTimerOf(state) > wallTime(host.context.clock) + 3 * host.context.handOverMs
    );
  }

  matches({ snapshot }: ActorRecord): boolean {
    return !createPatch((this.#unstored ?? this.read())?.snapshot, snapshot, true);
  }

  promisesChanged(): void {
    if (this.#waiters) for (const check of this.#waiters) check();
  }

  append(step: JournalStep): JournalEntry | undefined {
    const { record, outputs } = step;
    const row = this.#row;
    const before = row.state;
    if (step.isRestore && !addsWork(before, step)) {
      // A migration alone is not stored, so that a rollback stays possible.
      this.#unstored = record;
      return undefined;
    }
    const pending = (step.receipt as PendingStep | undefined) ?? this.#starting;
    const isFirst = !pending?.state;
    const now = wallTime(row.host.context.clock);
    const unstored = this.#unstored;
    const state = draftOfStep(before, step, unstored, now);
    const reason = row.isRecording
      ? reasonOfStep(before, step, unstored, pending?.request?.operation ?? this.origin)
      : undefined;
    const messages = outputs.length > 0 ? outboxMessagesOf(outputs, row.host, state.revision) : NO_MESSAGES;
    const failures = failuresAfter(row, step.causes);
    if (failures) state.failures = failures;
    if (pending && isFirst) pending.outcome = storedOutcomeOf(step);
    if (pending?.request) recordRequest(state, pending.request, now, isFirst, pending.outcome);
    const written = row.step(state, messages, reason);
    if (isFirst) row.answers = answersAfter(row.answers, before, row.host, now);
    if (pending?.undelivered) row.outbox?.remove(pending.undelivered);
    if (pending) pending.state = state;
    this.#unstored = undefined;
    const publish = () => {
      this.#listener.publish(state, messages);
      for (const output of outputs) if (output.kind === 'emit') row.host.context.emit(idOfRow(row.id), output.event);
      this.promisesChanged();
    };
    return new StepEntry(written, publish, () => {
      const { request, undelivered } = (isFirst && pending) || {};
      const failure = reason && { entry: undoneEntry(reason.entry), replaces: (state.history?.next ?? 0) - 1 };
      const undone = undoStep(row, { token: row.location.token, before, request, undelivered, reason: failure });
      const { revision } = row.state;
      this.#unstored = unstored;
      return undone.then(() => this.#listener.undone(revision));
    });
  }

  failed(failure: JournalFailure): void {
    recordFailure(this.#row, failure, (failure.receipt as PendingStep | undefined)?.request);
    storePromiseFailure(this.#row, failure);
  }

  async parked(cause: unknown): Promise<void> {
    const { warn, version } = this.#row.host.context;
    const [cell, error] = [this.#cell, errorTextOf(cause)];
    const { code, message } = entityParkedError(this.#row.label, error);
    warn(code, message, cause);
    const parkedBy = versionOf(this.#row.state.actor) < version ? version : undefined;
    await this.change({ error, parkedBy, attempts: undefined }, { kind: 'parked', error });
    if (this.#cell === cell) this.kill();
  }

  async #start(input: unknown, request: NumberedRequest | undefined): Promise<EntityState> {
    const row = this.#row;
    const { system, name, machine, version, migrate } = row.host.context;
    if (row.isClosed) throw new Error('the entity has left this instance');
    const at = address(entityActorName(name, idOfRow(row.id)), system.node);
    const pending: PendingStep = { request, state: undefined };
    this.kill();
    this.#starting = request && pending;
    this.#cell = new JournaledCell(internalsOf(system), at, machine, { input, version, migrate, journal: this });
    try {
      await this.#cell.add(row.state.actor !== null && row.state.isBusy);
    } catch (error) {
      this.kill();
      throw error;
    } finally {
      this.#starting = this.origin = undefined;
    }
    if (pending.state) await row.stored;
    return pending.state ?? row.state;
  }
}
