import { type Address, actorOf, assert, type Message, type Protocol, type SynodError } from '@synod/protocol';
import type { DurableState, MessageValidation } from '@synod/protocol/internal/host';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import type { Observable } from 'rxjs';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { isAskAddress } from './asks.ts';
import { type Obstacle, Pause } from './cells/pause.ts';
import type { RecordedActor } from './cells/recorded-actor.ts';
import { StepWriter } from './cells/step-writer.ts';
import type { CellPhase, CellRecord, CellStep, LeasedCellOptions } from './cells/types.ts';
import { checkNotHalted, halt, isAssertionError } from './halt.ts';
import type { CellHost } from './host.ts';
import { type ArrivedMessage, Mailbox, type MailboxEntry, type MailboxTask } from './mailbox.ts';
import { creditOf } from './session/backlogs.ts';
import { ActorStreams } from './snapshots.ts';
import { type Directive, type Supervision, Supervisor } from './supervision.ts';
import {
  actorCrashedError,
  actorEndedError,
  actorParkedError,
  actorStartingError,
  eventRefusedError,
  eventsDroppedText,
  notStoredError,
} from './system-errors.ts';

/** Steps an actor may take before others get their turn. */
const TURN = 64;

/** Maximum number of steps that wait for the disk. At this limit, the actor pauses. */
const MAX_UNSYNCED = 1_024;

/** Hosts one actor: its mailbox, durable state and supervision. Subclasses run the machine. */
export abstract class Cell {
  readonly address: Address;
  readonly protocol: Protocol;
  readonly isDurable: boolean;
  /**
   * False for an app's machine. A protocol's failure is like a crash: unsent messages are lost, and callers are not
   * notified.
   */
  readonly isProtocol: boolean = true;
  readonly snapshots = new ActorStreams();
  readonly mailbox: Mailbox;
  /** Set once a failure has ended or parked the actor. */
  failure: { readonly error: unknown } | undefined;
  /** Set for an actor of the system itself. */
  service: { readonly owner: Address; readonly restarted: (() => void) | undefined } | undefined;

  protected readonly host: CellHost;
  protected readonly writer: StepWriter;
  protected phase: CellPhase = 'starting';
  protected recovered = false;
  /** While true, the actor takes nothing from its mailbox. */
  protected isHeld = false;
  /** Whether the actor takes its last messages. */
  protected isStopping = false;
  /** Created at the first failure. */
  protected supervisor: Supervisor | undefined;
  protected readonly hasExpired: LeasedCellOptions['hasExpired'];
  readonly #supervision: Supervision | undefined;
  #scheduled = false;
  #starts = 0;
  #pause: Pause | undefined;
  /** The actor as it was when it failed, for snapshots of the system. */
  #lastCopy: RecordedActor | undefined;

  constructor(host: CellHost, address: Address, protocol: Protocol, isDurable: boolean, options: LeasedCellOptions) {
    this.host = host;
    this.address = address;
    this.protocol = protocol;
    this.isDurable = isDurable;
    this.mailbox = new Mailbox(options.mailbox);
    this.hasExpired = options.hasExpired;
    this.#supervision = options.supervision;
    this.writer = new StepWriter(host, address, this.snapshots, (error) => {
      if (this.hasEnded) return;
      this.writer.abandon(error);
      if (!this.isParked) this.fail(error);
    });
  }

  /** The names of the fields that the trace hides. */
  get secrets(): readonly string[] | undefined {
    return this.protocol.secrets;
  }

  get emitted$(): Observable<EventObject> {
    return this.snapshots.emitted$;
  }

  get isRunning(): boolean {
    return this.phase === 'running';
  }

  get isParked(): boolean {
    return this.phase === 'parked';
  }

  get hasEnded(): boolean {
    return this.phase === 'ended';
  }

  /** Whether actors and other nodes must wait before they send more. */
  get isFull(): boolean {
    return this.mailbox.isFull;
  }

  /** Its credit toward other nodes. An actor of this node that waits for it makes it the first to go on in a cycle. */
  get credit(): number {
    return this.mailbox.isAwaited ? Number.NEGATIVE_INFINITY : creditOf(this.mailbox.chargedBytes, this.isFull);
  }

  /** Whether it takes no step, because a receiver lacks room. */
  protected get isPaused(): boolean {
    return this.#pause !== undefined && !this.isStopping;
  }

  /** Whether the actor refuses an event on which its machine throws. Otherwise its supervisor decides. */
  protected get containsFailures(): boolean {
    return !this.isProtocol && this.#supervision === undefined;
  }

  /** Describes the actor and its children to a late subscriber of the trace. */
  abstract present(): Iterable<TraceEvent>;

  /** Checks a message from another node. */
  abstract validate(message: Message, from: Address): MessageValidation;

  /**
   * Starts the machine from its stored state, if any, and passes its first step to `conclude`. Rethrows the machine's
   * errors.
   */
  protected abstract begin(seed: number, stored: DurableState | undefined): unknown;

  /** Starts the machine from its state in a system snapshot. */
  protected abstract resume(seed: number, recorded: RecordedActor): unknown;

  /** Copies the state of the machine. Throws `NOT_SERIALISABLE`. */
  protected abstract copy(): RecordedActor;

  /** Handles one mailbox entry, and passes the step to `conclude`. */
  protected abstract take(entry: MailboxEntry): void;

  /** Releases the machine's resources after it has stopped or failed. */
  protected abstract release(): void;

  /**
   * Recovers the durable state and starts the machine.
   * Rejects when the storage cannot be trusted or the machine throws.
   */
  async start(): Promise<void> {
    const actor = actorOf(this.address);
    const stored = this.isDurable ? await this.host.storage.recover(actor) : undefined;
    if (this.hasEnded && !this.isProtocol) throw actorEndedError(this.address);
    if (this.hasEnded) return;
    checkNotHalted(this.address, stored);
    const recorded = stored ? undefined : this.host.recorded(actor);
    this.recovered = stored !== undefined || recorded !== undefined;
    const seed = this.host.seed(actor, this.#starts++);
    const begun = recorded ? this.resume(seed, recorded) : this.begin(seed, stored);
    this.host.started(actor);
    this.service?.restarted?.();
    this.schedule();
    if (begun) await begun;
    this.host.spawned(actor);
  }

  /** Adds an entry to the mailbox. Returns the message that was dropped if the mailbox was full. */
  post(entry: MailboxEntry | MailboxTask): ArrivedMessage | undefined {
    const dropped = this.mailbox.push(entry);
    this.schedule();
    return dropped;
  }

  /** The actors for which this one waits, directly or through others. */
  awaits(): readonly Address[] {
    return this.#pause?.awaited ?? [];
  }

  /** Pauses this actor until a receiver has room. A protocol goes on, because its peers would take it for dead. */
  waitFor(obstacle: Obstacle): void {
    if (this.isProtocol) return;
    this.#pause ??= new Pause(() => {
      this.#pause = undefined;
      this.schedule();
    });
    this.#pause.add(obstacle);
  }

  /**
   * Captures the actor for a system snapshot.
   * @throws SynodError `SNAPSHOT_REFUSED` while it starts, `NOT_SERIALISABLE`.
   */
  record(): CellRecord {
    const actor = this.phase === 'running' ? this.copy() : this.isParked && this.#lastCopy;
    if (!actor) throw actorStartingError(this.address);
    return { actor, waiting: this.mailbox.messages, unsent: this.writer.unsent };
  }

  /** Restarts a parked actor. */
  async unpark(): Promise<void> {
    if (!this.isParked) return;
    this.phase = 'backingOff';
    this.failure = this.supervisor = undefined;
    await this.#restart(1);
  }

  /** Stops gracefully. An app's machine first takes its waiting messages, and runs its waiting effects. */
  stop(): Promise<void> {
    const hasQueue = this.phase === 'running' && this.mailbox.length > 0 && !this.hasExpired?.();
    if (this.isProtocol || !(hasQueue || this.isHeld)) return this.stopNow();
    this.isStopping = true;
    this.post({ kind: 'task', run: () => void this.stopNow() });
    return this.snapshots.ended();
  }

  /** Stops without another step or effect, once the outputs of the completed steps are sent. */
  stopNow(): Promise<void> {
    if (this.hasEnded) return this.writer.outbox.length > 0 ? this.snapshots.ended() : Promise.resolve();
    this.#halt('ended');
    this.writer.outbox.whenEmpty(() => {
      this.host.tracer.record({ type: 'stop', actor: this.address });
      this.#end('stopped');
    });
    return this.snapshots.ended();
  }

  /** Ends the actor at once, as a crash of the node does. */
  kill(): void {
    const isAwaited = !this.isProtocol && (this.isStopping || this.hasEnded);
    this.#halt('ended', false);
    if (this.writer.outbox.length > 0) this.writer.abandon(notStoredError());
    if (isAwaited) this.snapshots.complete();
  }

  /** Stores a step and sends its outputs. Stops the actor if its machine has finished. */
  protected conclude(step: CellStep): void {
    this.writer.write(step);
    if (!step.isActive) void this.stopNow();
  }

  /** Refuses an event on which the machine threw. The result notifies the caller, or else logs a warning. */
  protected refuse(type: string, error: unknown, entry: ArrivedMessage | undefined, hasActed: boolean): () => void {
    const refusal = eventRefusedError(this.address, type, error, hasActed);
    const { code, message: text } = refusal;
    this.writer.endSpan(error);
    this.host.tracer.record({ type: 'note', actor: this.address, code, text });
    const logged = this.loggedError(error);
    const warn = () => this.host.warn(code, eventRefusedError(this.address, type, logged, hasActed).message, logged);
    return () => void ((entry && this.reject(entry, refusal)) || warn());
  }

  /** Resolves a `dispatch`, or rejects an `ask` whose event was not taken. Call it once the step is stored. */
  protected answer(entry: ArrivedMessage, snapshot: AnyMachineSnapshot): void {
    if (entry.notTaken) this.reject(entry, entry.notTaken);
    else entry.receipt?.resolve(snapshot);
  }

  /** Rejects the `ask` or `dispatch` that waits for a message. Returns whether a caller was waiting. */
  protected reject({ from, receipt }: ArrivedMessage, error: SynodError, rejectsAsks = !this.isProtocol): boolean {
    receipt?.reject(error);
    return receipt !== undefined || (rejectsAsks && this.host.failRequest(from, error));
  }

  /**
   * Handles a failure of the machine or its storage. The actor restarts, parks or stops; a restart or stop waits for
   * pending outputs. If a restart `wouldRepeat` an effect, the actor is parked, unless the app has asked for restarts.
   */
  protected fail(cause: unknown, entry?: ArrivedMessage, wouldRepeat = false): void {
    assert(!this.hasEnded, 'an ended actor cannot fail');
    const { host, writer, address } = this;
    const halts = this.isProtocol && this.isDurable && isAssertionError(cause);
    const error = halts ? halt(host.storage, address, cause) : cause;
    writer.endSpan(error);
    if (this.isProtocol) writer.abandon(error);
    if (entry) this.reject(entry, actorCrashedError(address, error));
    host.tracer.record({ type: 'crash', actor: address, reason: describeError(error) });
    if (host.takesSnapshots && this.phase === 'running') this.#keepCopy();
    // Without the app's own limit, only a protocol ends its node, unless its lease can move to another one.
    const parks = (!this.isProtocol || !!this.hasExpired) && this.#supervision?.maxRestarts === undefined;
    this.supervisor ??= new Supervisor(this.#supervision ?? {}, host.random, parks);
    const asksForRestarts = (this.#supervision?.onFailure ?? this.#supervision?.maxRestarts) !== undefined;
    const verdict = this.supervisor.decide(cause, host.clock.now(), halts || (wouldRepeat && !asksForRestarts));
    if (verdict.directive === 'restart') {
      this.phase = 'backingOff';
      this.release();
      this.whenStored(() => host.clock.setTimer(() => void this.#restart(verdict.attempt), verdict.delayMs));
    } else if (verdict.directive === 'park') {
      this.failure = { error };
      this.#halt('parked');
    } else this.#halt('ended');
    this.reportCrash(error, verdict.directive);
    if (verdict.directive === 'park') {
      this.snapshots.parked(error);
      if (this.isParked) host.parked(actorOf(address));
    }
    if (verdict.directive === 'park' || verdict.directive === 'restart')
      return void (this.isStopping && this.stopNow());
    writer.outbox.whenEmpty(() => {
      this.failure = { error };
      this.#end(describeError(error));
      if (verdict.directive === 'escalate') host.escalate(error);
    });
  }

  /** Calls `callback` once the steps so far are stored. */
  protected whenStored(callback: () => void): void {
    this.writer.outbox.whenEmpty(callback);
  }

  protected reportCrash(error: unknown, directive: Directive): void {
    this.host.crashed(this.address, this.loggedError(error), directive);
  }

  /** Returns an error of the machine without the secrets that only this cell knows, for the log. */
  protected loggedError(error: unknown): unknown {
    return error;
  }

  protected schedule(): void {
    if (this.#scheduled || this.phase !== 'running' || this.isHeld || this.mailbox.length === 0) return;
    this.#scheduled = true;
    this.host.soon(() => this.#takeTurn());
  }

  #keepCopy(): void {
    try {
      this.#lastCopy = this.copy();
    } catch {
      // `record` then refuses the snapshot.
      this.#lastCopy = undefined;
    }
  }

  async #restart(attempt: number): Promise<void> {
    if (this.phase !== 'backingOff') return;
    if (this.hasExpired?.()) return this.stopNow();
    this.host.tracer.record({ type: 'restart', actor: this.address, attempt });
    await this.start().catch((cause: unknown) => this.hasEnded || this.fail(cause));
  }

  /** With `reports`, each waiting message fails its request, or is logged. */
  #halt(phase: 'parked' | 'ended', reports = !this.isProtocol): void {
    this.phase = phase;
    this.release();
    const { tracer } = this.host;
    const waiting = this.mailbox.drain();
    for (const entry of waiting) {
      const { id, from, to, message } = entry;
      tracer.record({ type: 'drop', reason: 'stopped', id: tracer.idOf(id), from, to, message: message.type });
      this.reject(entry, this.isParked ? actorParkedError(to, this.failure?.error) : actorEndedError(to), reports);
    }
    const lost = reports ? waiting.filter(({ receipt, from }) => !receipt && !isAskAddress(from)) : [];
    if (lost[0]) this.host.warn('EVENTS_DROPPED', eventsDroppedText(this.address, phase, lost.length, lost[0].message));
    this.mailbox.wake();
  }

  #takeTurn(): void {
    this.#scheduled = false;
    this.#takeSteps();
    this.mailbox.wake();
  }

  #takeSteps(): void {
    for (let steps = 0; steps < TURN; steps++) {
      if (this.phase !== 'running' || this.isHeld) return;
      if (this.hasExpired?.()) return void this.stopNow();
      if (this.isPaused) return;
      const { outbox } = this.writer;
      if (outbox.length >= MAX_UNSYNCED) return outbox.whenEmpty(() => this.schedule());
      const entry = this.mailbox.shift();
      if (!entry) return;
      if (entry.kind === 'message' && entry.traceparent !== undefined) this.writer.beginSpan(entry.traceparent, entry);
      if (entry.kind === 'task') entry.run();
      else if (entry.kind === 'message' || entry.isCurrent()) this.take(entry);
    }
    if (this.mailbox.length === 0 || this.phase !== 'running') return;
    // A machine that XState interprets does not pause. So a pause must not fill the mailbox of a compiled one.
    if (!this.isProtocol && !this.mailbox.carryOver()) return this.schedule();
    this.#scheduled = true;
    const turn = () => this.#takeTurn();
    if (this.isProtocol) this.host.clock.defer(turn);
    else this.host.later(turn);
  }

  #end(reason: string): void {
    if (!this.isProtocol) this.snapshots.conclude(this.failure);
    this.snapshots.complete();
    this.host.terminated(actorOf(this.address), reason);
  }
}
