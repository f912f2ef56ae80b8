import { type Address, nodeOf, receivedAt, withSender } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import type { ActorOutput, HostStep } from '@synod/protocol/internal/host';
import { describeError, type TransitionRef } from '@synod/statechart/internal';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { type MisfitCode, Mismatch, type MismatchFacts } from '../misfit.ts';
import { shortValueText } from '../same.ts';
import { compareEvent, compareStep, type RecordDifference, withRecordedHostValues } from './compare.ts';
import type { ReplayContext, ReplayRole } from './context.ts';
import { MailboxTracker } from './mailbox.ts';
import { describeOutput, OutboxTracker } from './outbox.ts';
import type { TraceRecordOf } from './records.ts';
import { replayStart } from './start.ts';
import { TimerTracker } from './timers.ts';

/** An event that an actor received, and the step that its machine computes for it. */
interface PendingStep {
  readonly event: EventObject;
  readonly next: HostStep | undefined;
  readonly transitions: readonly TransitionRef[];
  /** The error that the machine threw, if any. */
  readonly error: string | undefined;
}

/** A timer that has fired, and whose event the actor must receive next. */
interface FiredTimer {
  readonly id: string;
  readonly armed: ReturnType<TimerTracker['fire']>;
  readonly at: number;
}

/** Replays one actor: passes each recorded event to its machine, and compares the result with the trace. */
export class ActorReplay {
  readonly address: Address;
  readonly role: ReplayRole;
  readonly mailbox: MailboxTracker;
  readonly #context: ReplayContext;
  readonly #timers: TimerTracker;
  readonly #outbox: OutboxTracker;
  #phase: 'alive' | 'crashed' | 'ended' = 'ended';
  #snapshot: AnyMachineSnapshot | undefined;
  #taken: PendingStep | undefined;
  #fired: FiredTimer | undefined;

  constructor(address: Address, role: ReplayRole, context: ReplayContext) {
    this.address = address;
    this.role = role;
    this.#context = context;
    this.#timers = new TimerTracker(address);
    this.#outbox = new OutboxTracker(address);
    this.mailbox = new MailboxTracker(address, role.protocol);
  }

  spawn(record: TraceRecordOf<'spawn'>): void {
    if (this.#phase === 'alive')
      throw this.#misfit('SPAWN_OF_LIVING', `The trace starts ${this.address}, which is already running.`);
    const first = replayStart(record, this.role, this.#outbox);
    this.#phase = 'alive';
    this.#snapshot = first.step.snapshot;
    this.#taken = undefined;
    this.#fired = undefined;
    this.#timers.reset(first.isPartial);
    this.#outbox.begin(first.stable, first.isPartial);
    if (!first.isPartial) this.#queueEffects(first.step, undefined);
  }

  fired(record: TraceRecordOf<'timer.fired'>): void {
    this.#expectStepComplete();
    this.#fired = { id: record.id, armed: this.#timers.fire(record.id), at: record.at };
  }

  receive(record: TraceRecordOf<'receive'>, mayBeUnknown: boolean): void {
    let { event } = record;
    if (this.#fired) this.#receiveTimer(record);
    else {
      this.#expectStepComplete();
      if (record.id !== undefined) {
        const taken = this.mailbox.take(record, mayBeUnknown);
        this.#refuse(taken.differs);
        event = taken.event;
      } else if (event.type.startsWith('xstate.'))
        throw this.#misfit('TIMER_NOT_ARMED', `${this.address} receives ${event.type}, but no timer has fired.`);
      else if (Object.hasOwn(this.role.protocol.messages, event.type) && !mayBeUnknown)
        throw this.#misfit(
          'EVENT_UNEXPLAINED',
          `${this.address} receives ${event.type}, but the trace has no such message to it.`,
        );
    }
    this.#take(record.receivedAt === undefined ? event : withSender(event, record.from, record.receivedAt));
  }

  /** Handles an `EVENT_REFUSED` note. An app's machine may refuse an event only by throwing. */
  refused(): void {
    if (!this.#taken?.next) this.#taken = undefined;
  }

  transition(record: TraceRecordOf<'transition'>): void {
    const taken = this.#taken;
    if (!taken)
      throw this.#misfit(
        'STEP_UNPROVOKED',
        `${this.address} takes a step on ${record.event} without having received an event.`,
      );
    if (record.event !== taken.event.type)
      throw this.#misfit(
        'TRANSITION_NOT_ALLOWED',
        `${this.address} takes a step on ${record.event}, but it received ${taken.event.type}.`,
      );
    if (!taken.next)
      throw this.#misfit(
        'MACHINE_THREW',
        `The machine of ${this.address} throws an error on ${record.event}: ${taken.error}.`,
      );
    const before = this.#snapshot as AnyMachineSnapshot;
    const own = { transitions: taken.transitions, before, after: taken.next.snapshot };
    this.#refuse(compareStep(record, own, this.#context));
    this.#taken = undefined;
    this.#snapshot = taken.next.snapshot;
    this.#queueEffects(taken.next, receivedAt(taken.event) ?? (taken.event as { at?: number }).at);
  }

  timerSet({ id, delayMs, at }: TraceRecordOf<'timer.set'>): void {
    this.#expectAlive('timer.set');
    this.#timers.set(id, delayMs, at);
  }

  timerCancelled({ id }: TraceRecordOf<'timer.cancelled'>): void {
    this.#expectAlive('timer.cancelled');
    this.#timers.cancelled(id);
  }

  durable(record: TraceRecordOf<'durable'>): void {
    if (!this.#outbox.durable(record))
      throw new Mismatch(
        'DURABLE_DIFFERS',
        `${this.address} makes ${shortValueText(record.fields)} durable, but none of its steps changed them.`,
        { actor: this.address, told: shortValueText(record.fields) },
      );
  }

  /**
   * Matches a recorded output, and returns the machine's equal output. There may be none if the actor started before
   * the trace.
   */
  matchOutput(output: ActorOutput): ActorOutput | undefined {
    return this.#outbox.matchOutput(output, !this.#context.guarantees.prompt);
  }

  /** Handles a crash of the actor alone, or of its whole node. */
  crash(reason: string, alone: boolean): void {
    if (alone && this.#taken?.next && this.#phase === 'alive')
      throw this.#misfit(
        'CRASH_UNEXPLAINED',
        `${this.address} fails on ${this.#taken.event.type} (${reason}), but its machine does not throw an error there.`,
      );
    this.#phase = 'crashed';
    this.#taken = undefined;
    this.#fired = undefined;
    this.#timers.reset(false);
    if (!alone) this.mailbox.clear();
  }

  restart(): void {
    if (this.#phase !== 'crashed')
      throw this.#misfit('ACTOR_NOT_ALIVE', `${this.address} restarts, but it has not failed.`);
  }

  stop(): void {
    if (this.#phase === 'ended') throw this.#misfit('ACTOR_NOT_ALIVE', `${this.address} stops, but it is not running.`);
    if (this.#phase === 'alive') this.#expectStepComplete();
    this.#phase = 'ended';
    this.#timers.reset(false);
    this.mailbox.clear();
  }

  /** Checks that the received event belongs to the timer that fired, and that the timer was due. */
  #receiveTimer({ event, receivedAt: time }: TraceRecordOf<'receive'>): void {
    const { id, armed, at } = this.#fired as FiredTimer;
    this.#fired = undefined;
    if (!armed) return;
    const now = time ?? (event as { at?: number }).at ?? at;
    const expected =
      time === undefined
        ? withRecordedHostValues(event, toTimedEvent(armed.event, now), this.role.protocol)
        : armed.event;
    this.#refuse(compareEvent(this.address, event, expected, `the event of timer ${id}`));
    const isOneClock = this.#context.guarantees.prompt && !this.#context.skewed.has(nodeOf(this.address));
    this.#timers.checkDue(id, armed, now, isOneClock ? at : undefined);
  }

  #take(event: EventObject): void {
    const transitions: TransitionRef[] = [];
    let next: HostStep | undefined;
    let error: string | undefined;
    try {
      next = this.role.stepper.take(this.#snapshot as AnyMachineSnapshot, event, (_, refs) =>
        transitions.push(...refs),
      );
    } catch (thrown) {
      error = describeError(thrown);
    }
    this.#taken = { event, next, transitions, error };
  }

  /** Queues a step's timers, durable writes and outputs, which the trace must show next. */
  #queueEffects({ timers, outputs, changes }: HostStep, at: number | undefined): void {
    this.#timers.take(timers, at);
    this.#outbox.push(changes, outputs);
  }

  /** Checks that the trace has shown all effects of the previous step. */
  #expectStepComplete(): void {
    this.#expectAlive('a step');
    if (this.#taken)
      throw this.#misfit(
        'STEP_MISSING',
        `${this.address} received ${this.#taken.event.type}, but the trace has no step for it.`,
      );
    if (this.#fired)
      throw this.#misfit(
        'STEP_MISSING',
        `Timer ${this.#fired.id} of ${this.address} fired, but the actor received no event from it.`,
      );
    this.#timers.skipUnknown();
    const timer = this.#timers.next;
    if (timer)
      throw this.#misfit(
        'TIMER_DIFFERS',
        `The last step of ${this.address} ${timer.kind === 'setTimer' ? 'sets' : 'cancels'} timer ${timer.id}, but the trace does not.`,
      );
    const output = this.#context.guarantees.prompt ? this.#outbox.missing() : undefined;
    if (output)
      throw this.#misfit(
        'SEND_MISSING',
        `${this.address} ${describeOutput(output)} in a step whose writes are durable, but the trace does not show it.`,
      );
  }

  #refuse(differs: RecordDifference | undefined): void {
    if (!differs) return;
    const { code, message, told, machine } = differs;
    throw this.#misfit(code, message, { told, machine });
  }

  #expectAlive(what: string): void {
    if (this.#phase !== 'alive')
      throw this.#misfit('ACTOR_NOT_ALIVE', `The trace has ${what} of ${this.address}, which is not running.`);
  }

  #misfit(code: MisfitCode, message: string, differs: Pick<MismatchFacts, 'told' | 'machine'> = {}): Mismatch {
    const snapshot = this.#snapshot;
    const allowed = snapshot && this.role.chart.allowed(snapshot.value, this.#timers.ids);
    return new Mismatch(code, message, { actor: this.address, ...differs, ...(allowed && { allowed }) });
  }
}
