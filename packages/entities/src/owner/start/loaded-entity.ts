import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { unpackImport } from '../../requests/imports.ts';
import type { EntityOperation, NumberedRequest } from '../../requests/requests.ts';
import { WAKE_AHEAD_MS } from '../../row/retention.ts';
import { type EntityState, entityStatusOf, versionOf } from '../../row/state.ts';
import { firstTimerOf } from '../../row/unfinished.ts';
import { entityStrandedError } from '../../shared/errors.ts';
import { unpackArgument } from '../../values/values.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import type { WriteCarrier } from '../commit/row-writer.ts';
import { Driver, type DriverListener } from '../driver/driver.ts';
import type { MachineListener } from '../driver/listener.ts';
import { EntityMachine } from '../driver/machine.ts';
import { HeldTimers } from '../inbox/held-timers.ts';
import { deletionOf } from '../step/deletion.ts';
import type { RowStep, StepCause } from '../step/step.ts';
import { Attempt } from './attempt.ts';

/** `admitted` is called when the entity may leave quarantine. The listener then calls `start` in a turn. */
type EntityListener = Pick<MachineListener, 'publish'> & DriverListener & { admitted(): void };

/**
 * An entity in memory. It decides when the machine starts; a read alone does not need it. Call its methods in a turn.
 */
export class LoadedEntity implements MachineListener {
  readonly row: CachedRow;
  readonly machine: EntityMachine;
  readonly driver: Driver;
  /** How often in a row the machine has thrown on `entity.undelivered`. */
  refusedReports = 0;
  /** Whether the parked entity has been tried against this instance's machine. */
  isFitChecked = false;
  /** The actors of the promises and callbacks that the restore has started again. */
  repeatedEffects: WeakSet<object> | undefined;
  heldTimers: HeldTimers | undefined;
  readonly #listener: EntityListener;
  #attempt: Attempt | undefined;

  constructor(row: CachedRow, listener: EntityListener) {
    this.row = row;
    this.machine = new EntityMachine(row, this);
    this.driver = new Driver(row, this.machine, listener);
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
    const stored = versionOf(this.row.state.actor);
    return this.isStranded && this.row.host.context.ownership().members.some(({ version }) => version >= stored);
  }

  /** Why an event must wait. */
  get obstacle(): string | undefined {
    return this.#attempt?.isWaiting
      ? 'processes have died while it ran, so it waits for its turn to start.'
      : undefined;
  }

  /** Whether the process has yet to outlive a repetition of unfinished work; see `Attempt`. */
  get isOnTrial(): boolean {
    return this.#attempt?.isOver === false;
  }

  flush(): void {
    this.driver.flush();
  }

  commit(): Promise<void> {
    return this.driver.commit();
  }

  offerWrite(carrier: WriteCarrier | undefined): void {
    this.driver.offerWrite(carrier);
  }

  publish(step: Pick<RowStep, 'kind' | 'state' | 'messages'>): void {
    this.#listener.publish(step);
  }

  stepPublished(): void {
    if (this.isOnTrial) this.#attempt?.progressed();
  }

  /** Stops the machine after its last steps. */
  stop(): Promise<void> | undefined {
    return this.machine.stop()?.then(() => this.#attempt?.clear());
  }

  delete(request?: NumberedRequest): void {
    const { row, machine } = this;
    machine.kill('deleted');
    row.discardDamage();
    machine.change(deletionOf(row, row.now), undefined, request);
  }

  unloaded(): void {
    this.#attempt?.close();
  }

  /** @throws SynodError `ENTITY_UNREADABLE`, `ENTITY_PARKED`. */
  checkUsable(): void {
    const { row } = this;
    if (row.damage) throw row.damage;
    if (this.isStranded) throw entityStrandedError(row.label, versionOf(row.state.actor), row.host.context.version);
  }

  /** @throws SynodError `EVENT_REFUSED` if the machine throws on its input, and the errors of an imported snapshot. */
  async create(request: NumberedRequest, hasEmptyInput = false): Promise<EntityState> {
    const { operation } = request;
    const { revision } = this.row.state;
    const input = operation.input && unpackArgument(operation.input);
    const imported = operation.snapshot && unpackImport(this.row.host.context, this.row.label, operation.snapshot);
    const errors: unknown[] = [];
    const onActionFailed = (error: unknown) => errors.push(error);
    // The receipt of a message is stored with the step of its event.
    const origin = operation.type === 'send' ? { operation, hasEmptyInput } : { request, imported, onActionFailed };
    const state = await this.#startMachine(input, origin).catch((cause: unknown) => {
      // If a step was stored and undone, some of its actions have run.
      const definite = revision === this.row.state.revision;
      if (definite && isSynodError(cause, 'ENTITY_BUSY')) throw cause;
      if (definite && imported && isSynodError(cause, 'SNAPSHOT_MISMATCH')) throw cause;
      const text = `The entity ${this.row.label} was not created: ${describeError(cause)}`;
      throw new SynodError('EVENT_REFUSED', text, { cause, definite });
    });
    if (errors.length === 0) return state;
    const text = `The entity ${this.row.label} was created, but is parked: ${describeError(errors[0])}`;
    throw new SynodError('ENTITY_PARKED', text, { cause: errors[0], definite: false });
  }

  /**
   * Starts the machine, unless it cannot run or has an `obstacle`.
   * `isForMessage`: a repeated message is about to arrive.
   */
  async start(isForMessage = false, operation?: EntityOperation): Promise<void> {
    const { row, machine } = this;
    const { startUp, instance } = row.host.context;
    if (startUp.isOpening) await startUp.ended(instance);
    if (this.driver.isClosed) return;
    const { isBusy, attempts } = row.state;
    // A timer that fell due under this owner cannot have ended an earlier one.
    const isInherited = firstTimerOf(row.state) < Math.min(row.now, row.host.servedSince(row.location.shard));
    const isUnfinished = isBusy || !!attempts?.deaths || isInherited;
    if (this.canRun && (isForMessage || (isUnfinished && !machine.isRunning))) {
      if (!this.#attempt || this.#attempt.isOver) this.#attempt = new Attempt(this, () => this.#listener.admitted());
      if (this.#attempt.isWaiting) return;
      await this.#attempt.count(isForMessage);
    }
    if (this.canRun && !machine.isRunning) await this.restore(operation);
  }

  /** Starts the machine if its row has work in progress, or a timer that is due soon. */
  async startIfDue(): Promise<void> {
    const { row } = this;
    const isDue = () => this.canRun && firstTimerOf(row.state) <= row.now + WAKE_AHEAD_MS;
    // While a row has unsent messages, its `wakeAt` does not show its timers.
    const hasHiddenTimer = row.unsent > 0 && firstTimerOf(row.state) < Infinity;
    if (isDue() || hasHiddenTimer || row.state.isBusy) await this.start();
    // A migration may have moved the timer, and the row must not stay due.
    if (isDue()) this.machine.storeRestored();
    // After a rollback, the machine no longer has the gained timer.
    const { actor } = row.state;
    if (actor?.gained && isDue() && this.machine.isRunning) row.note({ actor: { ...actor, gained: undefined } });
  }

  /**
   * Restores the stored machine, and fires its overdue timers.
   * If the restore itself fails, it parks an active entity, and returns false.
   */
  async restore(operation?: EntityOperation): Promise<boolean> {
    const { row, machine } = this;
    const isOverdue = firstTimerOf(row.state) <= row.now;
    // After work in progress, a schedule may catch up.
    if (row.host.context.inbox && (isOverdue || row.state.isBusy)) {
      this.heldTimers ??= new HeldTimers({
        row,
        machine,
        close: (error) => this.driver.send({ type: 'Close' }, error),
      });
      await this.heldTimers.look();
    }
    const state = await this.#startMachine(undefined, { operation }).catch((error: unknown) => {
      if (this.driver.isClosed || isSynodError(error, 'NAME_TAKEN')) throw error;
      if (row.state.actor?.snapshot.status === 'active') machine.park(error);
    });
    if (isOverdue) await new Promise<void>(row.host.context.internals.host.later);
    if (row.state.isBusy) this.repeatedEffects = new WeakSet(machine.effects);
    return state !== undefined;
  }

  async #startMachine(
    input: unknown,
    origin: Pick<StepCause, 'request' | 'operation' | 'imported' | 'hasEmptyInput' | 'onActionFailed'>,
  ): Promise<EntityState> {
    const { row, machine, driver } = this;
    if (driver.isClosed) throw new Error('the entity has left this instance');
    // The start includes the result of a promise that settles at once.
    await new Promise<void>((resolve, reject) =>
      machine.start(input, { ...origin, resolve: () => resolve(), reject }),
    ).catch((error) => {
      machine.kill();
      throw error;
    });
    const state = machine.starting?.state ?? row.state;
    machine.starting = undefined;
    if (origin.request) await driver.commit();
    return state;
  }
}
