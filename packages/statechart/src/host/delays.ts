import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { dueAtOf, kindOfNonNumber } from '../deadline.ts';
import { SynodError } from '../errors.ts';
import { actionsAndInvokesOf } from '../supported.ts';
import type { InternalActor } from './internals.ts';
import { AFTER_TIMER_PREFIX } from './record.ts';

// XState passes a host only the length of a delay. It raises the event at once if that length is no number, even for
// an `after`, and the host cannot tell this from a `raise` without a delay.
// So a host computes delays itself, inside XState's actions.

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

/** The part of a host's scheduler that the actions use. */
interface Scheduler {
  /** Whether the host computes this delay. It leaves the others to XState. */
  computes(machine: AnyStateMachine, delay: unknown): boolean;
  timingOf(machine: AnyStateMachine, delay: unknown, args: readonly unknown[], isAfter: boolean): Timing | undefined;
  set(source: InternalActor, target: InternalActor, event: EventObject, timing: Timing, id?: string): Timing;
  watchStarted(timer: Timing, context: unknown): void;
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

/** The resolved parameters of `raise` and `sendTo`. */
interface Sending {
  readonly to?: InternalActor;
  readonly event: EventObject;
  readonly id: string | undefined;
}

/** The private parts of XState's built-in actions (5.19 to 5.33). */
interface BuiltIn {
  readonly event?: unknown;
  readonly delay?: unknown;
  /** Set for `enqueueActions`, whose `resolve` returns further actions. */
  readonly collect?: unknown;
  resolve(
    scope: AnyActorScope,
    snapshot: AnyMachineSnapshot,
    args: object,
    params: unknown,
    options: object,
    extra: object,
  ): [AnyMachineSnapshot, Sending, (readonly unknown[])?];
  execute(scope: AnyActorScope, sending: Sending): void;
}

const hooked = new WeakSet<object>();
const timings = new WeakMap<Sending, readonly [Timing, context: unknown]>();

/** Undefined for an actor that runs outside a host. */
function schedulerOf({ system }: AnyActorScope): Scheduler | undefined {
  const scheduler: unknown = system?.scheduler;
  return 'timingOf' in Object(scheduler) ? (scheduler as Scheduler) : undefined;
}

export const isHosted = (scope: AnyActorScope): boolean => schedulerOf(scope) !== undefined;

export const isHookedAction = (action: object): boolean => hooked.has(action);

/** Lets hosts compute the delays of a machine. Under `createActor`, its actions behave as before. */
export function hookDelays(machine: AnyStateMachine): void {
  if (hooked.has(machine)) return;
  hooked.add(machine);
  actionsAndInvokesOf(machine).forEach(hookAction);
}

function hookAction(given: unknown): void {
  const action: BuiltIn = Object(given);
  const { resolve, execute, delay, collect } = action;
  if (!resolve || (delay === undefined && !collect) || hooked.has(action) || Object.isFrozen(action)) return;
  hooked.add(action);
  const isAfter = String(Object(action.event).type).startsWith(AFTER_TIMER_PREFIX);
  action.resolve = (scope, snapshot, args, params, options, extra) => {
    const scheduler = schedulerOf(scope);
    const isComputed = !collect && scheduler?.computes(snapshot.machine, delay);
    const timing = isComputed ? scheduler?.timingOf(snapshot.machine, delay, [args, params], isAfter) : undefined;
    const result = resolve(
      scope,
      snapshot,
      args,
      params,
      isComputed ? { ...options, delay: timing?.delayMs } : options,
      extra,
    );
    if (timing) timings.set(result[1], [timing, snapshot.context]);
    if (scheduler) result[2]?.forEach(hookAction);
    return result;
  };
  if (collect) return;
  action.execute = (scope, sending) => {
    const [timing, context] = timings.get(sending) ?? [];
    if (!timing) return execute(scope, sending);
    const source = scope.self as unknown as InternalActor;
    scope.defer(() => {
      const scheduler = schedulerOf(scope) as Scheduler;
      scheduler.watchStarted(scheduler.set(source, sending.to ?? source, sending.event, timing, sending.id), context);
    });
  };
}
