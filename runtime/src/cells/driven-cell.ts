import { type Address, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import { isSentBeforeDurable } from '@synod/protocol/internal/host';
import { durableRecord } from '@synod/protocol/internal/trace';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  dropFinishedChildren,
  type HostedActor,
  type HostedTimer,
  hasEffects,
  type PromiseStart,
  type RestoreResult,
  StepTransaction,
  type Versions,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { Timer } from '../clock.ts';
import type { SystemInternals } from '../create-host.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import type { Directive } from '../supervision.ts';
import { actorEndedError, nameTakenError, notStoredError } from '../system-errors.ts';
import { SYSTEM_ACTOR } from '../watches.ts';
import { ActorCell } from './actor-cell.ts';
import { actorFieldChanges } from './actor-field.ts';
import { ActorStep, isPromise } from './actor-step.ts';
import type { CellDriver, RestoredPromises } from './cell-driver.ts';
import { CellHold } from './cell-hold.ts';
import type { JournalReceipt } from './journal.ts';
import { SentEvents } from './sent-events.ts';
import { refuseUnsendable } from './step-outputs.ts';
import type { CellOptions, StepCause } from './types.ts';

/** Gives a machine an address, a trace and a supervisor, and hands its steps to a driver. System snapshots omit it. */
export class DrivenCell extends ActorCell {
  readonly defersEffects = true;
  /** Unloading and restoring the actor must be invisible to its machine. */
  readonly restoresSilently = true;
  protected readonly dropsFinishedChildren: boolean = false;
  /** The starts of the promises that are left to the actor's next host, unless `startPromises` is called. */
  unstarted: StepTransaction['effects'] | undefined;
  readonly #driver: CellDriver;
  readonly #cells: SystemInternals['cells'];
  readonly #sender = address(SYSTEM_ACTOR, nodeOf(this.address));
  #sent = new SentEvents();
  #restarting: SynodError | undefined;
  #isKilled = false;

  constructor(
    { host, cells }: Pick<SystemInternals, 'host' | 'cells'>,
    at: Address,
    machine: AnyStateMachine,
    { driver, ...options }: Versions & { readonly input: unknown; readonly driver: CellDriver },
  ) {
    super(host, at, machine, options as CellOptions);
    this.#driver = driver;
    this.#cells = cells;
  }

  /** The actors of its promises, callbacks and observables. */
  get effects(): object[] {
    return [...(this.live?.living ?? [])].filter(hasEffects);
  }

  override get promises(): object[] {
    const isLeft = (actor: object) => this.unstarted?.some((each) => each.actor === actor);
    return super.promises.filter((actor) => !isLeft(actor));
  }

  endStep(tree: HostedActor, step: StepTransaction): void {
    if (this.dropsFinishedChildren) dropFinishedChildren(tree, step);
  }

  startPromises(): void {
    const run = () => {
      const { live } = this;
      const starts = this.unstarted?.filter(({ actor }) => live?.living.has(actor)) ?? [];
      this.unstarted = undefined;
      if (live) this.run(() => live.transact((step) => step.effects.push(...starts)), {});
    };
    if (this.unstarted) this.post({ kind: 'task', run });
  }

  hold(): CellHold {
    const { live } = this;
    const hold = new CellHold((work) => live && this.live === live && this.run(() => live.transact(work), {}));
    const run = () => {
      this.isHeld = this.live === live && hold.begin();
    };
    this.post({ kind: 'task', run });
    return hold;
  }

  register(): void {
    if (this.#cells.has(this.name)) throw nameTakenError(this.name, nodeOf(this.address));
    this.#cells.set(this.name, this).services.add(this.name);
    this.host.started(this.name);
  }

  /** If this throws or `spawn` is rejected, call `remove`. Without `spawn`, a failed step leads to restarts. */
  takeFirst(spawn?: StepCause['spawn']): ActorStep {
    if (this.hasEnded) throw actorEndedError(this.address);
    const record = this.#driver.read();
    this.recovered = record !== undefined;
    const first = this.instantiate(undefined, record, this.#driver.readDropped?.(), this.#driver.isNew);
    return new ActorStep(first(), { start: { record }, spawn });
  }

  /** With `isAlone`, the event skips the mailbox if nothing waits. */
  dispatch(message: Message, receipt: JournalReceipt, isAlone = false): void {
    // Restarts may keep failing for half a minute.
    if (this.phase === 'backingOff' && this.#restarting) return receipt.reject(this.#restarting);
    this.startPromises();
    const { host, address: to } = this;
    const from = this.#sender;
    // The router's lookups are slow with many actors. It is needed only to trace the event or to refuse it.
    if (host.tracer.watched || host.instruments.spans || this.phase !== 'running' || this.mailbox.length > 0)
      return host.send(from, to, message, undefined, receipt);
    const entry: ArrivedMessage = { kind: 'message', id: host.tracer.tick(), from, to, message, receipt };
    if (isAlone && !this.isHeld && !this.isPaused) this.take(entry);
    else this.post(entry);
  }

  runEffects(step: ActorStep): ActorStep {
    if (step.isWritten) this.#traceWrite();
    // Once the effects of an event have run, it can no longer be refused.
    const cause = step.previous ? { entry: step.cause.entry } : step.cause;
    const next = this.live?.runEffects(step.transaction) ?? new StepTransaction();
    this.#sent.started(next);
    return new ActorStep(next, cause, step);
  }

  /**
   * Passes the saved step to `store` if it must be stored, and shows it to the actor's subscribers.
   * It may make the step fail.
   */
  prepare<T>(step: ActorStep, store: (step: ActorStep) => T | undefined): T | undefined {
    const { transaction } = step;
    const { entry } = step.cause;
    const { live } = this;
    this.#isKilled ||= this.hasEnded;
    if (live) refuseUnsendable(this.host, transaction, step.outputs, step.cause);
    if (!live || transaction.failure) return undefined;
    for (const actor of live.living) step.isBusy ||= hasEffects(actor) && !transaction.stopped.includes(actor);
    if (step.isBusy)
      step.promises = [...live.living].filter((actor) => isPromise(actor) && !transaction.stopped.includes(actor));
    const saved = (record: ActorStep['record']) => {
      step.record = record;
      return store(step);
    };
    transaction.isDirty = step.mustBeSaved;
    const stored = step.mustBeSaved ? this.saveStep(transaction, saved) : undefined;
    if (transaction.failure) return undefined;
    step.isWritten = stored !== undefined;
    // A waiting input could stop the promises.
    if (step.isBusy && step.mustBeSaved && this.#driver.isLeaving && this.mailbox.length === 0)
      this.unstarted = step.withdrawPromises(live.living) ?? this.unstarted;
    const { snapshot } = live;
    this.phase = 'running';
    this.waiting = step.hasEffects ? transaction : undefined;
    step.isLast = !step.hasEffects && snapshot.status !== 'active';
    if (!step.hasEffects) this.settle(transaction, step.isStart);
    if (!step.hasEffects && entry) step.answer = () => this.answer(entry, snapshot);
    for (const each of transaction.snapshots) this.snapshots.next(each);
    for (const output of step.outputs) if (isSentBeforeDurable(output)) this.writer.output(output, step.span);
    this.isHeld = step.hasEffects || step.isLast;
    this.schedule();
    return stored;
  }

  /** Answers the caller, and sends the outputs if the step has succeeded. Call it after the commit. */
  finish(step: ActorStep): void {
    if (this.#isKilled) return (step.receipt ?? step.cause.spawn)?.reject(notStoredError());
    step.transaction.isStored = true;
    if (step.hasEffects) this.settle(step.transaction, step.isStart);
    else if (step.isWritten || (step.undone?.isWritten && !step.cause.start)) this.#traceWrite();
    if (step.transaction.failure) return step.answer?.();
    for (const output of step.outputs) {
      const isOwn = output.kind === 'send' && output.to === this.#driver.ownAddress;
      if (!isOwn && !isSentBeforeDurable(output)) this.writer.output(output, step.span);
    }
    step.span?.end();
    step.cause.spawn?.resolve();
    step.answer?.();
    if (step.isLast) void this.stopNow();
  }

  /**
   * Takes a failed step back, and refuses its event, restarts or parks.
   * Returns the step that gets the machine going again.
   */
  undo(step: ActorStep): ActorStep | undefined {
    const { transaction, undone, previous } = step;
    const { type, entry, start, spawn } = step.cause;
    const { live } = this;
    const error = transaction.failure?.error;
    const isRefusable = !previous || !transaction.hasStarted;
    const wouldRepeat = this.wouldRepeat(transaction, undone?.transaction, step.cause);
    (undone ?? step).span?.end(error);
    if (this.hasEnded) return undefined;
    if (live) this.trace?.observer.abandon(live.root as never);
    if (!live || (start && isRefusable)) {
      transaction.keep();
      if (!spawn) return void this.fail(error, undefined, wouldRepeat);
      step.answer = () => spawn.reject(error);
      return void super.kill();
    }
    this.waiting = undefined;
    const restart = undone ? live.undo(transaction, undone.transaction) : live.undo(transaction);
    if (live.snapshot !== this.snapshots.latest) this.snapshots.next(live.snapshot);
    // A restarted callback may send the same event again, so its restarts are delayed and counted.
    if (type === undefined || !isRefusable || (restart && !entry)) return void this.fail(error, entry, wouldRepeat);
    step.answer = this.refuse(type, error, entry, transaction.hasActed);
    // An undo cannot take back each change in place, such as one within an error. The actor is restored then.
    if (!this.#matchesStored()) return entry ? this.#restart() : void this.fail(error);
    this.retrace(transaction, undone !== undefined);
    this.isHeld = restart !== undefined;
    this.schedule();
    return restart && new ActorStep(restart(), {});
  }

  /** Ends the actor at once, and frees its name. */
  remove(): void {
    this.kill();
    if (this.#cells.get(this.name) !== this) return;
    this.host.tracer.record({ type: 'stop', actor: this.address });
    this.snapshots.complete();
    this.host.terminated(this.name, 'stopped');
  }

  override kill(): void {
    this.#isKilled = true;
    super.kill();
  }

  /** An overdue timer comes before the event that has restored the actor, also under a virtual clock. */
  override setTimer(timer: HostedTimer, ms: number): Timer {
    if (ms > 0 || this.phase === 'running' || !this.recovered) return super.setTimer(timer, ms);
    this.postTimer(timer);
    return { cancel() {} };
  }

  override request(step: () => StepTransaction, event: EventObject): void {
    super.request(this.#sent.request(step, event), event);
  }

  override runPromise(start: PromiseStart): PromiseLike<unknown> {
    const driven = { ...start, lastEvent: () => this.#sent.last };
    return this.#driver.runPromise?.(driven, this.dueTimers.bind(this), this.recovered) ?? super.runPromise(start);
  }

  /** The driver has applied the schemas to the input and to its own events, but not to the messages of actors. */
  protected override parsedMessage(entry: ArrivedMessage): Message {
    const receipt = entry.receipt as JournalReceipt | undefined;
    return receipt && !receipt.from ? entry.message : super.parsedMessage(entry);
  }

  protected override parsedInput(input: unknown): unknown {
    return input;
  }

  protected override restored(result: RestoreResult): void {
    const promiseAt: RestoredPromises = (path) => [result.actorAt(path)].find((actor) => actor && isPromise(actor));
    this.#driver.restored?.(promiseAt, result.contexts?.kept, result.migrationsAt);
  }

  protected run(take: () => StepTransaction, cause: StepCause): void {
    this.isHeld = true;
    const step = new ActorStep(take(), cause);
    step.span = this.writer.takeSpan();
    this.drive(step);
  }

  protected drive(step: ActorStep): void {
    this.#driver.take?.(step);
  }

  protected begin(): void {
    this.drive(this.#restart());
  }

  protected resume(): void {
    this.begin();
  }

  protected override fail(cause: unknown, entry?: ArrivedMessage, wouldRepeat?: boolean): void {
    super.fail(cause, entry, wouldRepeat);
    const text = `${this.address} is restarting; try again later. It failed with: ${describeError(cause)}`;
    this.#restarting = new SynodError('ACTOR_CRASHED', text, { cause });
    for (const waiting of this.mailbox.drain()) {
      if (waiting.receipt) waiting.receipt.reject(this.#restarting);
      else this.post(waiting);
    }
  }

  protected override whenStored(callback: () => void): void {
    if (this.#driver.whenStored) this.#driver.whenStored(callback);
    else super.whenStored(callback);
  }

  protected override loggedError(error: unknown): unknown {
    return this.#driver.loggedError?.(error) ?? error;
  }

  /** The driver reports that the actor is parked. */
  protected override reportCrash(error: unknown, directive: Directive): void {
    if (directive !== 'park') super.reportCrash(error, directive);
  }

  #restart(): ActorStep {
    this.phase = 'backingOff';
    this.release();
    this.#sent = new SentEvents();
    try {
      return this.takeFirst();
    } catch (error) {
      return new ActorStep(Object.assign(new StepTransaction(), { failure: { error } }), {});
    }
  }

  #matchesStored(): boolean {
    return unlessThrown(() => this.#driver.matches?.(this.save()) ?? true) ?? false;
  }

  #traceWrite(): void {
    if (this.host.tracer.watched) this.host.tracer.record(durableRecord(this.address, actorFieldChanges(undefined)));
  }
}
