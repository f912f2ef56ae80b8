import {
  type Address,
  actorOf,
  assert,
  type DurableChange,
  type DurableState,
  describeError,
  isEarly,
  type Message,
  madeDurable,
  type Output,
  type Protocol,
  type TraceEvent,
  type Validated,
} from '@synod/protocol';
import { Subject } from 'rxjs';
import type { EventObject } from 'xstate';
import type { RecordedActor } from './cells/recorded-actor.ts';
import type { Host } from './host.ts';
import type { SpanOfStep } from './instruments.ts';
import { type Arrived, type Letter, Mailbox, type MailboxOptions } from './mailbox.ts';
import { Outbox } from './outbox.ts';
import { Snapshots } from './snapshots.ts';
import { type Supervision, Supervisor } from './supervision.ts';
import { actorCrashed, actorEnded, starting } from './system-errors.ts';
import { Timers } from './timers.ts';

/** Steps an actor may take before others get their turn. */
const TURN = 64;

/** Steps that may wait for the disk before the actor takes no more. */
const MAX_UNSYNCED = 1_024;

export interface CellOptions {
  readonly input?: Readonly<Record<string, unknown>> | undefined;
  readonly mailbox?: MailboxOptions | undefined;
  readonly supervision?: Supervision | undefined;
  /**
   * Whether a machine goes on after a restart of its process where it was: its snapshot, its children and its timers are in the system's
   * storage before its messages leave. Not for protocols, which declare durable fields. Default false.
   */
  readonly persist?: boolean | undefined;
}

type Phase = 'starting' | 'running' | 'backingOff' | 'ended';

/** The result of a step: what leaves the actor, and what must be stored before. */
export interface CellStep {
  readonly outputs: readonly Output[];
  readonly changes: readonly DurableChange[] | undefined;
  readonly isActive: boolean;
}

/** An actor at one moment, for a snapshot of its system. */
export interface CellRecord {
  readonly actor: RecordedActor;
  /** The messages that it has not taken. */
  readonly waiting: readonly Arrived[];
  /** The messages that wait for the disk. */
  readonly unsent: readonly Extract<Output, { readonly kind: 'send' }>[];
}

/** One actor of the system: mailbox, timers, durable state and supervision, around a machine that subclasses run. */
export abstract class Cell {
  readonly address: Address;
  readonly protocol: Protocol;
  readonly emitted$ = new Subject<EventObject>();
  readonly snapshots = new Snapshots();
  /** Set once a failure has ended the actor. */
  failure: { readonly error: unknown } | undefined;

  /** A protocol treats a failure as a crash: its waiting messages are lost, and its callers learn nothing. An app's machine does not. */
  protected readonly isProtocol: boolean = true;
  protected readonly host: Host;
  protected readonly timers: Timers;
  protected phase: Phase = 'starting';
  protected recovered = false;
  readonly #isDurable: boolean;
  readonly #mailbox: Mailbox;
  readonly #supervisor: Supervisor;
  readonly #turn = () => this.#takeTurn();
  #outbox: Outbox;
  #scheduled = false;
  #lives = 0;
  /** Of the step that is being taken. */
  #span: SpanOfStep | undefined;
  /** The sender of the message that is being taken. */
  #sender: Address | undefined;

  constructor(host: Host, address: Address, protocol: Protocol, isDurable: boolean, options: CellOptions) {
    this.host = host;
    this.address = address;
    this.protocol = protocol;
    this.#isDurable = isDurable;
    this.#mailbox = new Mailbox(options.mailbox);
    this.#supervisor = new Supervisor(options.supervision ?? {}, host.random);
    this.timers = new Timers(host.clock);
    this.#outbox = this.#newOutbox();
  }

  /** The names of the fields that the trace hides. */
  get secrets(): readonly string[] | undefined {
    return this.protocol.secrets;
  }

  /** The actor, and those below it, as a late subscriber of the trace should learn of them. */
  abstract present(): Iterable<TraceEvent>;

  /** Checks a message from another node. */
  abstract validate(message: Message): Validated;

  /** Starts the machine, from what an earlier life stored if there is any, and concludes its first step. Throws what the machine throws. */
  protected abstract begin(seed: number, stored: DurableState | undefined): void;

  /** Starts the machine where a snapshot of the system has it. */
  protected abstract resume(seed: number, recorded: RecordedActor): void;

  /** Copies the state of the machine. Throws `NOT_SERIALISABLE`. */
  protected abstract copy(): RecordedActor;

  /** Takes a letter from the mailbox, and concludes the step. */
  protected abstract take(letter: Letter): void;

  /** The machine's life has ended. */
  protected release(): void {}

  /** Recovers the durable state and starts the machine. Rejects when the storage cannot be trusted or the machine throws. */
  async start(): Promise<void> {
    const actor = actorOf(this.address);
    const stored = this.#isDurable ? await this.host.storage.recover(actor) : undefined;
    if (this.phase === 'ended') return;
    const recorded = stored ? undefined : this.host.recorded(actor);
    this.recovered = stored !== undefined || recorded !== undefined;
    const seed = this.host.seed(actor, this.#lives++);
    if (recorded) this.resume(seed, recorded);
    else this.begin(seed, stored);
    this.host.started(actor);
    this.#schedule();
  }

  /** Puts a letter into the mailbox. Returns the message that did not fit. */
  post(letter: Letter): Arrived | undefined {
    const dropped = this.#mailbox.push(letter);
    this.#schedule();
    return dropped;
  }

  /**
   * The actor at this moment.
   * @throws SynodError `SNAPSHOT_REFUSED` while it starts, `NOT_SERIALISABLE`.
   */
  record(): CellRecord {
    if (this.phase !== 'running') throw starting(this.address);
    const unsent = this.#outbox.outputs.filter((output) => output.kind === 'send' && !output.early);
    return { actor: this.copy(), waiting: this.#mailbox.messages, unsent } as CellRecord;
  }

  /** Ends the actor after the outputs of the steps it has taken. */
  stop(): Promise<void> {
    if (this.phase === 'ended')
      return new Promise((complete) => (this.#outbox.length > 0 ? this.emitted$.subscribe({ complete }) : complete()));
    this.#halt();
    return new Promise((resolve) => {
      this.#outbox.whenEmpty(() => {
        this.host.tracer.record({ type: 'stop', actor: this.address });
        this.#end('stopped');
        resolve();
      });
    });
  }

  /** Ends the actor at once, as a crash of the node does. */
  kill(): void {
    this.#halt({ tellsCallers: false });
    this.#outbox.close();
  }

  /** Lets the early messages of a step out, makes it durable, and lets its other outputs out after that. */
  protected conclude({ outputs, changes, isActive }: CellStep): void {
    const span = this.#span;
    this.#span = undefined;
    for (const output of outputs) if (isEarly(output)) this.#output(output, span);
    if (changes) {
      const written = this.host.storage.write(actorOf(this.address), changes);
      this.host.instruments.writing?.(written);
      this.#outbox.push(
        () => {
          const { tracer } = this.host;
          if (tracer.watched) tracer.record(madeDurable(this.address, changes));
          this.#release(outputs, span);
        },
        written,
        outputs,
      );
    } else this.#outbox.push(() => this.#release(outputs, span), undefined, outputs);
    if (!isActive) void this.stop();
  }

  /** Writes what the actor begins with, and holds its messages back until that is durable. */
  protected found(changes: readonly DurableChange[]): void {
    this.#outbox.push(() => {}, this.host.storage.write(actorOf(this.address), changes));
  }

  /** The machine threw, or its storage failed: the actor restarts or ends, after the outputs of the steps that are still stored. */
  protected fail(error: unknown): void {
    assert(this.phase !== 'ended', 'an ended actor cannot fail');
    this.#span?.end(error);
    this.#span = undefined;
    if (this.isProtocol) this.#replaceOutbox();
    else if (this.#sender) this.host.failRequest(this.#sender, actorCrashed(this.address, error));
    this.timers.clear();
    this.host.tracer.record({ type: 'crash', actor: this.address, reason: describeError(error) });
    const verdict = this.#supervisor.decide(error, this.host.clock.now());
    this.host.crashed(this.address, error, verdict.directive);
    if (verdict.directive !== 'restart') {
      this.#halt();
      return this.#outbox.whenEmpty(() => {
        this.failure = { error };
        this.#end(describeError(error));
        if (verdict.directive === 'escalate') this.host.escalate(error);
      });
    }
    this.phase = 'backingOff';
    this.release();
    this.#outbox.whenEmpty(() => this.host.clock.setTimer(() => this.#restart(verdict.attempt), verdict.delayMs));
  }

  #restart(attempt: number): void {
    if (this.phase !== 'backingOff') return;
    this.host.tracer.record({ type: 'restart', actor: this.address, attempt });
    this.start().catch((cause: unknown) => {
      if (this.phase !== 'ended') this.fail(cause);
    });
  }

  #halt({ tellsCallers = !this.isProtocol } = {}): void {
    this.phase = 'ended';
    this.timers.clear();
    this.release();
    const { tracer } = this.host;
    for (const { id, from, to, message } of this.#mailbox.drain()) {
      tracer.record({ type: 'drop', reason: 'stopped', id: tracer.idOf(id), from, to, message: message.type });
      if (tellsCallers) this.host.failRequest(from, actorEnded(to));
    }
  }

  #schedule(): void {
    if (this.#scheduled || this.phase !== 'running' || this.#mailbox.length === 0) return;
    this.#scheduled = true;
    this.host.soon(this.#turn);
  }

  #takeTurn(): void {
    this.#scheduled = false;
    for (let steps = 0; steps < TURN && this.phase === 'running'; steps++) {
      if (this.#outbox.length >= MAX_UNSYNCED) return this.#outbox.whenEmpty(() => this.#schedule());
      const letter = this.#mailbox.shift();
      if (!letter) return;
      if (letter.kind === 'message') this.#takeMessage(letter);
      else if (letter.isCurrent()) this.take(letter);
    }
    if (this.#mailbox.length === 0 || this.phase !== 'running') return;
    this.#scheduled = true;
    this.host.clock.defer(this.#turn);
  }

  #takeMessage(letter: Arrived): void {
    const { traceparent, from, to, message } = letter;
    if (traceparent !== undefined) this.#span = this.host.instruments.spans?.taking(traceparent, from, to, message);
    this.#sender = from;
    this.take(letter);
    this.#sender = undefined;
  }

  #release(outputs: readonly Output[], span: SpanOfStep | undefined): void {
    for (const output of outputs) if (!isEarly(output)) this.#output(output, span);
    span?.end();
  }

  #output(output: Output, span: SpanOfStep | undefined): void {
    if (output.kind === 'send') return this.host.send(this.address, output.to, output.message, span);
    this.host.tracer.record({ type: 'emit', actor: this.address, event: output.event });
    this.emitted$.next(output.event);
  }

  #newOutbox(): Outbox {
    return new Outbox((error) => {
      if (this.phase === 'ended') return;
      this.#replaceOutbox();
      this.fail(error);
    });
  }

  #replaceOutbox(): void {
    this.#outbox.close();
    this.#outbox = this.#newOutbox();
  }

  #end(reason: string): void {
    this.snapshots.complete();
    this.emitted$.complete();
    this.host.terminated(actorOf(this.address), reason);
  }
}
