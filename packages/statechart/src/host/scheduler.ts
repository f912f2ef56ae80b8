// The timers of a hosted machine are data, so that they can be stored and undone. The host sets the real ones.
//
// If a step leaves a state with `after`, its timer leaves the list at once, so the saved record lacks it. The real
// timer is cancelled only when the step is kept, because an undo puts the timer back with its original time.

import type { AnyStateMachine, EventObject } from 'xstate';
import { withWallClock } from '../ambient/wall-clock.ts';
import { type DueAt, dueAtOf } from '../time/deadline.ts';
import { followDeadline, type WaitingDeadline, watchDeadline } from '../time/waiting-deadline.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import {
  delayLabelOf,
  implementationOf,
  isSchedule,
  LONG_AGO_MS,
  type Timing,
  timingAt,
  timingOf,
} from '../tree/delays.ts';
import type { ActorDelivery, TreeScheduler } from '../tree/system.ts';
import type { FiredTimes, TimerRecord } from '../values/record.ts';
import { SchedulePositions } from './schedule-positions.ts';
import type { StepTransaction } from './transaction.ts';

/** A delayed event. */
export interface HostedTimer extends ActorDelivery, Timing {
  readonly source: TreeActor;
  readonly id: string | undefined;
  /**
   * Whether another timer with the same id has since been set or fired. As in XState, this one then still fires but
   * cannot be cancelled.
   */
  isReplaced: boolean;
  /** Its form in the last record, which the next one may share. */
  record?: TimerRecord | undefined;
  /** The event of which `record` was made, if no step can change that. */
  recordedEvent?: EventObject | undefined;
  /** The places of actors for which the paths of `record` hold. */
  recordedIn?: object | undefined;
}

export interface TimerHost {
  /** Whether effects wait for `runEffects`. Otherwise they run during their step, as under `createActor`. */
  readonly defersEffects: boolean;
  /** Returns the time in milliseconds since 1970. */
  wallTime(): number;
  /** Passes the timer to `HostedActor.fire` after `ms` milliseconds, between two steps. */
  setTimer(timer: HostedTimer, ms: number): { cancel(): void };
  /** Logs a likely mistake in the machine. With `once`, it does so once for all actors of the machine. */
  warn?(code: string, text: string, options?: { readonly once: boolean }): void;
}

interface Armed {
  readonly timer: HostedTimer;
  readonly handle: { cancel(): void };
  readonly order: number;
}

const KEPT_DEADLINES = 16;

const keyOf = (source: TreeActor, id: string): string => `${source.sessionId}.${id}`;

const contextOf = (actor: TreeActor): unknown => Object(actor._snapshot).context;

/** As for `setTimeout`, a negative length and NaN count as 0. */
const timingOfLength = (ms: number): Timing => ({ delayMs: Math.max(0, ms || 0), dueAt: 0 });

const placeOf = (timer: HostedTimer): string | HostedTimer =>
  timer.id === undefined || timer.isReplaced ? timer : keyOf(timer.source, timer.id);

/** Has the rules of XState's scheduler, but it can list all timers, and undo the changes of a step. */
export class UndoableScheduler implements TreeScheduler<Timing> {
  fired: FiredTimes | undefined;
  /** Created when the first timer of a schedule ends. */
  positions: SchedulePositions | undefined;
  readonly #host: TimerHost;
  readonly #armed = new Map<string | HostedTimer, Armed>();
  /** The values of `#armed`, by their `order`. */
  readonly #ordered: Armed[] = [];
  #transaction: StepTransaction | undefined;
  #count = 0;
  /** The number of timers that have a `deadline`. */
  #deadlines = 0;
  /** The deadlines of the actors that the current step has reached, each with the context that it has seen. */
  #watched: Map<HostedTimer, readonly [WaitingDeadline, context: unknown]> | undefined;
  #sorted: readonly HostedTimer[] | undefined;

  constructor(host: TimerHost) {
    this.#host = host;
  }

  /** The step that is being taken. */
  get transaction(): StepTransaction | undefined {
    return this.#transaction;
  }

  set transaction(step: StepTransaction | undefined) {
    this.#transaction = step;
    this.#watched = undefined;
  }

  /** The timers, in the order in which they were set. */
  get timers(): readonly HostedTimer[] {
    this.#sorted ??= this.#ordered.map(({ timer }) => timer);
    return this.#sorted;
  }

  /** The timers in the form of `system.getSnapshot()`. */
  getSnapshot(): object {
    const offset = Date.now() - this.#host.wallTime();
    const entries = this.timers.map(({ source, target, event, id, delayMs: delay, dueAt, isReplaced }, at) => [
      keyOf(source, id === undefined || isReplaced ? `#${at}` : id),
      { source, target, event, id, delay, startedAt: Number.isFinite(delay) ? dueAt - delay + offset : 0 },
    ]);
    return { _scheduledEvents: Object.fromEntries(entries) };
  }

  /**
   * Computes a delay that starts now, if there is one. A tree that is stored refuses an invalid delay. Any other has
   * XState's rule for all but deadlines: an event whose delay is no number is not delayed.
   * @throws SynodError `DELAY_INVALID`.
   */
  timingOf(machine: AnyStateMachine, delay: unknown, args: readonly unknown[], isAfter: boolean): Timing | undefined {
    const given = implementationOf(machine, delay);
    const until = dueAtOf(given);
    if (!until && !this.#host.defersEffects) {
      const length: unknown = typeof given === 'function' ? given(...args) : given;
      return typeof length === 'number' ? timingOfLength(length) : undefined;
    }
    const now = this.#host.wallTime();
    const compute = () => timingOf(machine, delay, args, isAfter, now, this.fired?.schedule);
    // The cron library reads the clock without need, and `checkUpgrade` cannot compare a step that does.
    if (until?.isSchedule)
      return withWallClock(
        () => now,
        () => this.#nextRun(machine, until, args[0], compute() as Timing),
      );
    return compute();
  }

  /** With `catchUp`, returns the first run after the schedule's position. Otherwise logs if `next` skips that run. */
  #nextRun(machine: AnyStateMachine, until: DueAt<unknown>, args: unknown, next: Timing): Timing {
    const { self } = args as { self: TreeActor };
    const { schedule } = next;
    if (schedule === undefined) return next;
    // XState cancels the timers of the states that it leaves after it has computed the new delays.
    const running = this.#timersOf(self, schedule).map((timer) => this.#positionOf(timer));
    const position = Math.max(this.positions?.of(self)?.get(schedule) ?? -Infinity, ...running);
    if (position === -Infinity) return next;
    const dueAt = until(args, position);
    const now = next.dueAt - next.delayMs;
    if (until.catchUp) return { ...next, delayMs: Math.max(0, dueAt - now), dueAt };
    const text = `${delayLabelOf(machine, schedule)} skips a time that has passed during downtime or in another state; to make up for such times, give its cron catchUp: true.`;
    if (dueAt <= now) this.#host.warn?.('SCHEDULE_SKIPPED', text);
    return next;
  }

  #timersOf(source: TreeActor, schedule: string): HostedTimer[] {
    return this.timers.filter((timer) => timer.source === source && timer.schedule === schedule);
  }

  /** A timer that still waits has missed nothing before its own time. */
  #positionOf({ dueAt }: HostedTimer): number {
    return Math.min(dueAt - 1, Math.max(this.#host.wallTime(), this.fired?.schedule ?? -Infinity));
  }

  /** Records that the times of a schedule up to `time` are dealt with. */
  advance({ source, schedule }: Pick<HostedTimer, 'source' | 'schedule'>, time: number): void {
    if (schedule === undefined) return;
    this.positions ??= new SchedulePositions();
    this.positions.advance(source, schedule, time, this.transaction);
  }

  start({ source, target, event }: ActorDelivery, timing: Timing, id: string | undefined, context: unknown): void {
    const timer = this.#set(source as TreeActor, target, event, timing, id);
    // A deadline follows the later assignments of its step.
    if (context !== contextOf(timer.source)) this.#watch(timer, context);
  }

  schedule(source: TreeActor, target: TreeActor, event: EventObject, delay: number, id?: string): void {
    this.#set(source, target, event, timingOfLength(delay), id);
  }

  #set(source: TreeActor, target: TreeActor, event: EventObject, timing: Timing, id?: string): HostedTimer {
    const { delayMs, isDeadline, time, schedule, deadline, startedAt } = timing;
    if (time !== undefined && delayMs === 0) this.#checkDeadline(event, time);
    if (schedule !== undefined) this.#checkSingleUse(source, schedule);
    // A length counts from the end of the step, in which a delay may have read the clock.
    const dueAt = isDeadline ? timing.dueAt : this.#host.wallTime() + delayMs;
    this.#replace(source, id);
    const timer = {
      source,
      target,
      event,
      id,
      delayMs,
      dueAt,
      isDeadline,
      time,
      schedule,
      deadline,
      startedAt,
      isReplaced: false,
      record: undefined,
      recordedEvent: undefined,
      recordedIn: undefined,
    };
    this.arm(timer, delayMs);
    if (this.transaction) this.transaction.isDirty = true;
    return timer;
  }

  /** Notes the times that the waiting deadlines of an actor give. Call it before the actor gets an event. */
  watchDeadlines(actor: TreeActor): void {
    if (this.#deadlines === 0) return;
    for (const { timer } of this.#armed.values()) if (timer.source === actor) this.#watch(timer, contextOf(actor));
  }

  #watch(timer: HostedTimer, context: unknown): void {
    const { source: self, deadline, dueAt, delayMs } = timer;
    if (deadline === undefined || this.#watched?.has(timer)) return;
    const until = dueAtOf(implementationOf(self.logic as AnyStateMachine, deadline));
    // A later release of the app may have given the name to another kind of delay.
    if (!until || until.isSchedule) return;
    const startedAt = dueAt === Infinity ? (timer.startedAt ?? this.#host.wallTime()) : dueAt - delayMs;
    this.#watched ??= new Map();
    this.#watched.set(timer, [watchDeadline({ until, self, startedAt }, context), context]);
  }

  /** Moves the deadlines whose time a step has changed. @throws SynodError `DELAY_INVALID`. */
  moveDeadlines(step: StepTransaction): void {
    const watched = this.#watched;
    if (!watched || step.failure) return;
    // The custom actions of an actor that is not stored may change its context in place.
    const mayMutate = step.hasActed && !this.#host.defersEffects;
    for (const [timer, [before, seen]] of watched) {
      const armed = this.#armed.get(placeOf(timer));
      const context = contextOf(timer.source);
      if (armed?.timer !== timer || timer.isReplaced || (context === seen && !mayMutate)) continue;
      const [, time] = followDeadline(before, context);
      if (time === undefined) continue;
      const now = this.#host.wallTime();
      const timing = timingAt(timer.source.logic as AnyStateMachine, timer.deadline, time, before.startedAt, now);
      if (time <= now) this.#checkDeadline(timer.event, time);
      this.#remove(armed);
      this.arm({ ...timer, ...timing, record: undefined }, timing.dueAt - now);
    }
  }

  /** Sets a timer to fire in `leftMs` milliseconds. */
  arm(timer: HostedTimer, leftMs: number): void {
    const handle = this.#host.setTimer(timer, leftMs);
    this.#put({ timer, handle, order: this.#count++ });
    this.transaction?.onUndo(() => {
      handle.cancel();
      this.#delete(timer);
    });
  }

  cancel(source: TreeActor, id: string): void {
    const armed = this.#armed.get(keyOf(source, id));
    if (armed) this.#remove(armed);
  }

  cancelAll(source: TreeActor): void {
    for (const armed of this.#armed.values())
      if (armed.timer.source === source && !armed.timer.isReplaced) this.#remove(armed);
  }

  /** Removes a timer that is due. Returns false if it was cancelled meanwhile. */
  take(timer: HostedTimer): boolean {
    const armed = this.#armed.get(placeOf(timer));
    if (armed?.timer !== timer) return false;
    this.#remove(armed);
    this.#replace(timer.source, timer.id);
    if (!timer.isDeadline) return true;
    const { fired } = this;
    const { time, dueAt } = timer;
    this.advance(timer, dueAt);
    this.fired =
      time === undefined
        ? { ...fired, schedule: Math.max(fired?.schedule ?? dueAt, dueAt) }
        : {
            ...fired,
            deadlines: [...(fired?.deadlines ?? []), [timer.event.type, time] as const].slice(-KEPT_DEADLINES),
          };
    this.transaction?.onUndo(() => Object.assign(this, { fired }));
    return true;
  }

  clear(): void {
    for (const { handle } of this.#armed.values()) handle.cancel();
    this.#armed.clear();
    this.#ordered.length = this.#deadlines = 0;
    this.#sorted = undefined;
  }

  /** Starts the schedule of an `after` again, if its state has stayed active in the step of its `event`. */
  repeatSchedule(timer: HostedTimer, event: EventObject): void {
    const { source, id = '' } = timer;
    const snapshot = source._snapshot;
    if (!isMachineSnapshot(snapshot) || this.#armed.has(keyOf(source, id))) return;
    const own = snapshot._nodes.flatMap(({ after }) => after).find(({ eventType }) => eventType === id);
    if (!own || snapshot.status !== 'active' || !isSchedule(snapshot.machine, own.delay)) return;
    const args = { context: snapshot.context, event, self: source, system: source.system };
    this.#set(source, source, timer.event, this.timingOf(snapshot.machine, own.delay, [args], true) as Timing, id);
  }

  /** Reports a schedule with `catchUp` that has two timers at once, because they share one position. */
  #checkSingleUse(source: TreeActor, schedule: string): void {
    const machine = source.logic as AnyStateMachine;
    if (!dueAtOf(implementationOf(machine, schedule))?.catchUp || this.#timersOf(source, schedule).length === 0) return;
    const text = `${delayLabelOf(machine, schedule)} has catchUp and runs twice at once, so one use may skip times; give each its own name.`;
    this.#host.warn?.('DELAY_INVALID', text);
  }

  /** Reports a deadline that lies decades back, as `new Date(null)` does, or that keeps starting with a past time. */
  #checkDeadline({ type }: EventObject, time: number): void {
    if (time < this.#host.wallTime() - LONG_AGO_MS)
      this.#host.warn?.(
        'DELAY_INVALID',
        `The deadline of "${type}" lies over 30 years back, and fires at once; return a Date, or milliseconds since 1970.`,
      );
    if ((this.fired?.deadlines ?? []).filter((each) => each[0] === type && each[1] === time).length < 2) return;
    const text = `The deadline of "${type}" keeps starting with the same past time, and fires at once each time; advance that time before its state is entered again.`;
    this.#host.warn?.('DEADLINE_REPEATED', text);
  }

  #put(armed: Armed): void {
    this.#delete(armed.timer);
    this.#armed.set(placeOf(armed.timer), armed);
    this.#ordered.splice(this.#ordered.findLastIndex(({ order }) => order < armed.order) + 1, 0, armed);
    if (armed.timer.deadline !== undefined) this.#deadlines++;
    this.#sorted = undefined;
  }

  #delete(timer: HostedTimer): void {
    const place = placeOf(timer);
    const armed = this.#armed.get(place);
    if (!armed) return;
    this.#armed.delete(place);
    this.#ordered.splice(this.#ordered.indexOf(armed), 1);
    if (armed.timer.deadline !== undefined) this.#deadlines--;
    this.#sorted = undefined;
  }

  #remove(armed: Armed): void {
    const { transaction } = this;
    this.#delete(armed.timer);
    if (armed.timer.schedule !== undefined) this.advance(armed.timer, this.#positionOf(armed.timer));
    if (!transaction) return armed.handle.cancel();
    transaction.isDirty = true;
    transaction.onKeep(() => armed.handle.cancel());
    transaction.onUndo(() => this.#put(armed));
  }

  #replace(source: TreeActor, id: string | undefined): void {
    const armed = id === undefined ? undefined : this.#armed.get(keyOf(source, id));
    if (!armed) return;
    const move = (isReplaced: boolean) => {
      this.#delete(armed.timer);
      armed.timer.isReplaced = isReplaced;
      this.#put(armed);
    };
    move(true);
    this.transaction?.onUndo(() => move(false));
  }
}
