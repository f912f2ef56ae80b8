import { wallTime } from '@synod/runtime/internal/hosting';
import { entityParkedError, entityStrandedError } from '../../errors.ts';
import { idOfRow } from '../../ids.ts';
import type { EntityOperation } from '../../requests.ts';
import { isStale } from '../../row/details.ts';
import { newSecretNames } from '../../row/recording.ts';
import { entityStatusOf, firstTimerOf, versionOf } from '../../row/state.ts';
import { type EntityView, viewOf } from '../../row/view.ts';
import type { CachedRow } from '../commit/row.ts';
import { EntityMachine, type StateListener } from '../driver/machine.ts';
import { WAKE_AHEAD_MS } from '../shards/waker.ts';
import { requestEntry } from '../step/entries.ts';
import { Attempt } from './attempt.ts';

interface EntityListener extends StateListener {
  /** Called when the entity may leave quarantine. The listener calls `start` in a turn. */
  admitted(): void;
}

/** The row and the machine of an entity in memory. It decides when the machine starts; a read alone does not need it. */
export class LoadedEntity {
  readonly row: CachedRow;
  readonly machine: EntityMachine;
  attempt: Attempt | undefined;
  /** How often in a row the machine has thrown on `entity.undelivered`. */
  refusedReports = 0;
  readonly #listener: EntityListener;

  constructor(row: CachedRow, listener: EntityListener) {
    this.row = row;
    this.machine = new EntityMachine(row, listener);
    this.#listener = listener;
  }

  /** Whether a newer version of the machine has stored it. Its row is left as it is, for the return of that version. */
  get isStranded(): boolean {
    return versionOf(this.row.state.actor) > this.row.host.context.version;
  }

  get canRun(): boolean {
    return entityStatusOf(this.row.state) === 'active' && !this.isStranded;
  }

  /** Whether an instance that can run a stranded entity is listed. It may be cut off for now. */
  get awaitsNewerOwner(): boolean {
    if (!this.isStranded) return false;
    const stored = versionOf(this.row.state.actor);
    return this.row.host.context.ownership().members.some(({ version }) => version >= stored);
  }

  /** Why an event must wait. */
  get obstacle(): string | undefined {
    return this.attempt?.isWaiting ? 'processes have died while it ran, so it waits for its turn to start.' : undefined;
  }

  /** @throws SynodError `ENTITY_UNREADABLE`, `ENTITY_PARKED`. */
  checkUsable(): void {
    const { row } = this;
    if (row.damage) throw row.damage;
    if (this.isStranded) throw entityStrandedError(row.label, versionOf(row.state.actor), row.host.context.version);
  }

  /** Resumes an entity that a newer version has parked without migrating it. */
  async resumeAfterRollback(): Promise<void> {
    const { error, parkedBy = 0 } = this.row.state;
    if (error !== null && parkedBy > this.row.host.context.version) await this.#unpark();
  }

  /** Starts the machine, unless it cannot run or has an `obstacle`. `isForMessage`: a repeated message is about to arrive. */
  async start(isForMessage = false): Promise<void> {
    const { row, machine } = this;
    const { isBusy, attempts } = row.state;
    const isUnfinished = isBusy || !!attempts?.deaths || firstTimerOf(row.state) < this.#now;
    if (this.canRun && (isForMessage || (isUnfinished && !machine.isRunning))) {
      if (!this.attempt || this.attempt.isOver)
        this.attempt = new Attempt(row, machine, () => this.#listener.admitted());
      if (this.attempt.isWaiting) return;
      await this.attempt.count(isForMessage);
    }
    if (this.canRun && !machine.isRunning) await machine.restore();
  }

  /** Starts the machine if its row has work in progress, or a timer that is due soon. */
  async startIfDue(): Promise<void> {
    const isDue = () => this.canRun && firstTimerOf(this.row.state) <= this.#now + WAKE_AHEAD_MS;
    // While a row has unsent messages, its `wakeAt` does not show its timers.
    const hasHiddenTimer = this.canRun && this.row.unsent > 0 && firstTimerOf(this.row.state) < Infinity;
    if (isDue() || hasHiddenTimer || this.row.state.isBusy) await this.start();
    // A migration may have moved the timer, and the row must not stay due.
    if (isDue()) await this.machine.storeRestored();
  }

  /** Parks an entity that does not fit the machine, so that lists show it. A watcher needs migrated timers and invokes to run. */
  async prepareRead(isWatch: boolean): Promise<void> {
    if (!this.canRun || this.machine.isRunning) return;
    const view = this.#view as EntityView;
    if (view.mismatch !== undefined) await this.machine.parked(view.mismatch);
    else if (isWatch && view.actor !== this.row.state.actor) await this.start();
  }

  /** Stores the migrated record, and renews the columns and deadlines that depend on the options. */
  async migrate(operation: EntityOperation): Promise<undefined> {
    const { row } = this;
    await this.#storeMigrated(operation);
    const { context } = row.host;
    if (isStale(context, context.table, row))
      await row.update(newSecretNames(row.state, context.redact) ?? {}, { entry: { kind: 'start' } });
  }

  /** The timers of a migrated entity start later, as for any sleeping one. */
  async #storeMigrated(operation: EntityOperation): Promise<unknown> {
    const { row, machine } = this;
    const view = this.#view;
    if (!view || view.actor === row.state.actor) return;
    // The migration that parked it has been repaired.
    if (row.state.error?.startsWith('SNAPSHOT_MISMATCH')) await this.#unpark(operation);
    if (row.state.error !== null) return;
    if (!machine.isRunning && !view.hasEffects && !row.state.isBusy)
      return machine.change({ actor: view.actor }, requestEntry('migrated', operation));
    machine.origin = operation;
    await this.start();
    machine.origin = undefined;
    return machine.storeRestored(operation);
  }

  async resume(operation: EntityOperation): Promise<undefined> {
    const { row, machine } = this;
    if (row.state.error === null) return;
    await this.#unpark(operation);
    await machine.restore();
    await machine.storeRestored(operation);
    if (row.state.error !== null) throw entityParkedError(row.label, row.state.error);
  }

  #unpark(operation?: EntityOperation): Promise<unknown> {
    return this.machine.change({ error: null, parkedBy: undefined }, requestEntry('resumed', operation));
  }

  get #view(): EntityView | null {
    const { host, id, state } = this.row;
    return state.actor && viewOf(host.context, idOfRow(id), state.actor);
  }

  get #now(): number {
    return wallTime(this.row.host.context.clock);
  }
}
