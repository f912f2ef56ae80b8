import type { EventObject, MachineContext } from 'xstate';
import { isDate } from './dates.ts';
import { SynodError } from './errors.ts';
import { warnOnce } from './option-names.ts';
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

const SIMULATED_CLOCK =
  "cron and deadline read Date.now(), which XState's SimulatedClock does not move, so they fire at wrong times. Use the fake timers of your test runner without that clock, or a system with createVirtualClock.";

/** Creates a delay that ends at a point in time. A host stores that time, and XState gets the time that is left. */
export function delayUntil<TArguments>(dueAt: DueAt<TArguments>): (args: TArguments) => number {
  const timeLeft = (args: TArguments) => {
    const now = Date.now();
    return Math.max(0, dueAt(args, now) - now);
  };
  const delay = (args: TArguments) => {
    // Of XState's clocks, only `SimulatedClock` has this method.
    if (Object(args).self?.clock?.increment) warnOnce('CLOCK_UNSUPPORTED', SIMULATED_CLOCK);
    correctTimers(Object(args).system?.scheduler);
    return timeLeft(args);
  };
  return Object.assign(delay, { [DUE_AT]: dueAt, [TIME_LEFT]: timeLeft });
}

/** Returns the part of a delay that computes its length, for code that analyses a machine. */
export const pureDelayOf = (delay: unknown): unknown => Object(delay)[TIME_LEFT] ?? delay;

/** Returns undefined for a delay that is no deadline. */
export const dueAtOf = (delay: unknown): DueAt<unknown> | undefined => Object(delay)[DUE_AT];

/** Names the kind of a value that is no time. The value itself may be secret. */
export const kindOfNonNumber = (value: unknown): string =>
  value == null || typeof value === 'number' ? String(value) : `a value of the type ${typeof value}`;

/**
 * A delay that ends at a point in time: `delays: { periodEnd: deadline(({ context }) => context.periodEnd) }`.
 * `time` returns a `Date` or milliseconds since 1970. It runs when the timer starts. A past time is due at once.
 * An entity or a persisted actor stores the time, so no restart moves it, and no migration unless it says so.
 */
export function deadline<TContext extends MachineContext, TEvent extends EventObject>(
  time: (args: DelayArguments<TContext, TEvent>) => Date | number,
): (args: DelayArguments<TContext, TEvent>) => number {
  if (typeof time !== 'function')
    throw new SynodError('DELAY_INVALID', 'deadline needs a function; write deadline(({ context }) => context.dueAt).');
  return delayUntil((args) => {
    const given: unknown = time(args);
    const dueAt = isDate(given) ? given.getTime() : given;
    if (typeof dueAt === 'number' && !Number.isNaN(dueAt)) return dueAt;
    const text = `A deadline is ${kindOfNonNumber(dueAt)}; return a valid Date, or milliseconds since 1970.`;
    throw new SynodError('DELAY_INVALID', text);
  });
}
