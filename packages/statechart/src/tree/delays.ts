import type { AnyStateMachine } from 'xstate';
import { SynodError } from '../base/errors.ts';
import { actionsAndInvokesOf } from '../chart/supported.ts';
import { dueAtOf, kindOfNonNumber } from '../time/deadline.ts';

/** The prefix of the ids and event types of `after` timers. The delay and the state's id follow it. */
export const AFTER_TIMER_PREFIX = 'xstate.after.';

export interface Timing {
  readonly delayMs: number;
  /** The due time in milliseconds since 1970. */
  readonly dueAt: number;
  /** Set if the timer follows the time of day. */
  readonly isDeadline?: true | undefined;
  /** The time that a `deadline` has returned, which may lie before `dueAt`. A schedule has none. */
  readonly time?: number | undefined;
  /** The name of the delay, if it is a schedule. */
  readonly schedule?: string | undefined;
  /** The name of the delay, if it is a `deadline`. Only with it can a restored timer move. */
  readonly deadline?: string | undefined;
  /** When a `deadline` started, if it is never due. For other timers, that is `dueAt - delayMs`. */
  readonly startedAt?: number | undefined;
}

/** A key of `after`, or the option `delay` of `raise` or `sendTo`, as a number or a function. */
export const implementationOf = ({ implementations }: AnyStateMachine, delay: unknown): unknown =>
  typeof delay === 'string' ? implementations.delays[delay] : delay;

export const isSchedule = (machine: AnyStateMachine, delay: unknown): boolean =>
  !!dueAtOf(implementationOf(machine, delay))?.isSchedule;

export const delayLabelOf = ({ id }: AnyStateMachine, delay: unknown): string =>
  `${typeof delay === 'string' ? `The delay "${delay}"` : 'A delay'} of the machine "${id}"`;

/** A time in 1970 is overdue by more than these 30 years, unless the clock is a test's. */
export const LONG_AGO_MS = 30 * 365 * 86_400_000;

/** In seconds, these times are the years 2001 to 2286. In milliseconds, they are early in 1970. */
export const isInSeconds = (time: number, now: number): boolean =>
  time >= 1e9 && time < 1e10 && time < now - LONG_AGO_MS;

const delayInvalid = (machine: AnyStateMachine, delay: unknown, fault: string): SynodError =>
  new SynodError('DELAY_INVALID', `${delayLabelOf(machine, delay)} ${fault}.`);

/** The timer of a `deadline` that has started at `start`, and gives `time` now. @throws SynodError `DELAY_INVALID`. */
export function timingAt(machine: AnyStateMachine, delay: unknown, time: number, start: number, now: number): Timing {
  if (isInSeconds(time, now))
    throw delayInvalid(machine, delay, 'is a deadline in seconds since 1970; multiply it by 1000');
  const dueAt = Math.max(start, now, time);
  const deadline = typeof delay === 'string' ? delay : undefined;
  const startedAt = dueAt === Infinity ? start : undefined;
  return { delayMs: dueAt - start, dueAt, isDeadline: true, time, deadline, startedAt };
}

/**
 * Computes the timer of a delay that starts at `now`. A schedule skips the times up to `firedAt`.
 * Returns undefined if the function gives no delay, which only an `after` must.
 * @throws SynodError `DELAY_INVALID`.
 */
export function timingOf(
  machine: AnyStateMachine,
  delay: unknown,
  args: readonly unknown[],
  isAfter: boolean,
  now: number,
  firedAt = now,
): Timing | undefined {
  const refusal = (fault: string) => delayInvalid(machine, delay, fault);
  const given = implementationOf(machine, delay);
  const until = dueAtOf(given);
  if (until) {
    const time = until(args[0], Math.max(now, firedAt));
    if (!until.isSchedule) return timingAt(machine, delay, time, now, now);
    const dueAt = Math.max(now, time);
    if (until.catchUp && typeof delay !== 'string')
      throw refusal('has catchUp, which needs a name; add it to setup({ delays })');
    return { delayMs: dueAt - now, dueAt, isDeadline: true, schedule: typeof delay === 'string' ? delay : undefined };
  }
  const length: unknown = typeof given === 'function' ? given(...args) : given;
  if (typeof length === 'number' && !Number.isNaN(length))
    return { delayMs: Math.max(0, length), dueAt: now + Math.max(0, length) };
  if (typeof delay === 'string' && !(delay in machine.implementations.delays))
    throw refusal('is unknown; add it to setup({ delays })');
  if (length != null && length !== false)
    throw refusal(`is ${kindOfNonNumber(length)}; return milliseconds, or use deadline() for a date`);
  if (isAfter) throw refusal(`is ${kindOfNonNumber(length)}; return milliseconds, or 0 to fire at once`);
  return undefined;
}

/** The types of the events that a machine delays by a deadline or a schedule. */
export const deadlineEventsOf = (machine: AnyStateMachine): readonly unknown[] =>
  actionsAndInvokesOf(machine).flatMap((action) =>
    dueAtOf(implementationOf(machine, Object(action).delay)) ? Object(action).event.type : [],
  );
