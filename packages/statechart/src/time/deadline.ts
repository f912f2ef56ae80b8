import type { EventObject, MachineContext } from 'xstate';
import { SynodError } from '../base/errors.ts';
import { warnOnce } from '../base/option-names.ts';
import { millisecondsOf, type PointInTime, temporalTypeOf } from '../base/temporal.ts';
import { followNextTimer } from './plain-deadlines.ts';
import { correctTimers } from './plain-timers.ts';

/** The context and the event from which a delay is computed. */
export interface DelayArguments<TContext, TEvent> {
  readonly context: TContext;
  readonly event: TEvent;
}

export interface DueAt<TArguments> {
  /** Returns a time in milliseconds since 1970. A schedule returns its first time after `now`. */
  (args: TArguments, now: number): number;
  readonly isSchedule?: true;
  /** Whether a schedule does not depend on the context. */
  readonly isFixed?: boolean;
  readonly catchUp?: boolean;
}

// The keys of a deadline's parts. All copies of Synod share them.
const DUE_AT = Symbol.for('synod.dueAt');
const TIME_LEFT = Symbol.for('synod.timeLeft');

/** The key of the function with which the system of a check takes the place of `followNextTimer`. */
export const FOLLOW_NEXT_TIMER = Symbol.for('synod.followNextTimer');

const SIMULATED_CLOCK =
  "cron and deadline read Date.now(), which XState's SimulatedClock does not move, so they fire at wrong times. Use the fake timers of your test runner without that clock, or a system with createVirtualClock.";

/** Creates a delay that ends at a point in time. A host stores that time, and XState gets the time that is left. */
export function delayUntil<TArguments>(dueAt: DueAt<TArguments>): (args: TArguments) => number {
  const timeLeft = (args: TArguments) => {
    const now = Date.now();
    return Math.max(0, dueAt(args, now) - now);
  };
  const delay = (args: TArguments) => {
    const { self, system, context } = Object(args);
    // Of XState's clocks, only `SimulatedClock` has this method.
    if (self?.clock?.increment) warnOnce('CLOCK_UNSUPPORTED', SIMULATED_CLOCK);
    // The scheduler of a tree computes its timers itself.
    const isPlain = !!system?.scheduler && !system.scheduler.timingOf;
    if (isPlain) correctTimers(system.scheduler);
    const delayMs = timeLeft(args);
    const follow = system?.[FOLLOW_NEXT_TIMER] ?? (isPlain && followNextTimer);
    if (follow && !dueAt.isSchedule) follow({ delay, until: dueAt, self, startedAt: Date.now() }, context, delayMs);
    return delayMs;
  };
  return Object.assign(delay, { [DUE_AT]: dueAt, [TIME_LEFT]: timeLeft });
}

/** Returns the part of a delay that computes its length, for code that analyses a machine. */
export const pureDelayOf = (delay: unknown): unknown => Object(delay)[TIME_LEFT] ?? delay;

/** Returns undefined for a delay that is no deadline. */
export const dueAtOf = (delay: unknown): DueAt<unknown> | undefined => Object(delay)[DUE_AT];

/** Names the kind of a value that is no time. The value itself may be secret. */
export function kindOfNonNumber(value: unknown): string {
  if (value == null || typeof value === 'number') return String(value);
  return `a value of the type ${temporalTypeOf(value)?.replace(/^/, 'Temporal.') ?? typeof value}`;
}

/**
 * A delay that ends at a point in time: `delays: { periodEnd: deadline(({ context }) => context.periodEnd) }`.
 * `time` returns a `Date`, a `Temporal.Instant` or `ZonedDateTime`, or milliseconds since 1970. A past time is due at
 * once. A waiting deadline of `delays` moves if a step changes the time that `time` gives for the context.
 * An entity or a persisted actor stores the time, so no restart moves it, and no migration unless it says so.
 */
export function deadline<TContext extends MachineContext, TEvent extends EventObject>(
  time: (args: DelayArguments<TContext, TEvent>) => PointInTime,
): (args: DelayArguments<TContext, TEvent>) => number {
  if (typeof time !== 'function')
    throw new SynodError('DELAY_INVALID', 'deadline needs a function; write deadline(({ context }) => context.dueAt).');
  return delayUntil((args) => {
    const dueAt = millisecondsOf(time(args));
    if (typeof dueAt === 'number' && !Number.isNaN(dueAt)) return dueAt;
    const text = `A deadline is ${kindOfNonNumber(dueAt)}; return a point in time: a valid Date, a Temporal.Instant or ZonedDateTime, or milliseconds since 1970.`;
    throw new SynodError('DELAY_INVALID', text);
  });
}
