import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { dueAtOf, kindOfNonNumber } from '../deadline.ts';
import { SynodError } from '../errors.ts';
import { actionsAndInvokesOf } from '../supported.ts';
import type { InternalActor } from './internals.ts';

// XState passes a host only the length of a delay. It raises the event at once if that length is no number, and the
// host cannot tell this from a `raise` without a delay. So a host computes delays itself, inside XState's actions.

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
}

/** The part of a host's scheduler that the actions use. */
interface Scheduler {
  timingOf(machine: AnyStateMachine, delay: unknown, args: readonly unknown[]): Timing | undefined;
  set(source: InternalActor, target: InternalActor, event: EventObject, timing: Timing, id?: string): void;
}

/** A key of `after`, or the option `delay` of `raise` or `sendTo`, as a number or a function. */
export const implementationOf = ({ implementations }: AnyStateMachine, delay: unknown): unknown =>
  typeof delay === 'string' ? implementations.delays[delay] : delay;

export const delayLabelOf = ({ id }: AnyStateMachine, delay: unknown): string =>
  `${typeof delay === 'string' ? `The delay "${delay}"` : 'A delay'} of the machine "${id}"`;

export const ABSENT_DELAY = 'is undefined or null, and fires at once; if that is intended, return 0';

/**
 * Computes the timer of a delay that starts at `now`. A schedule skips the times up to `firedAt`.
 * Returns undefined if the delay is `undefined` or `null`.
 * @throws SynodError `DELAY_INVALID`.
 */
export function timingOf(
  machine: AnyStateMachine,
  delay: unknown,
  args: readonly unknown[],
  now: number,
  firedAt = now,
): Timing | undefined {
  const given = implementationOf(machine, delay);
  const until = dueAtOf(given);
  if (until) {
    const time = until(args[0], Math.max(now, firedAt));
    const dueAt = Math.max(now, time);
    if (!until.isSchedule) return { delayMs: dueAt - now, dueAt, isDeadline: true, time };
    if (until.catchUp && typeof delay !== 'string')
      throw new SynodError(
        'DELAY_INVALID',
        `${delayLabelOf(machine, delay)} has catchUp, which needs a name; add it to setup({ delays }).`,
      );
    return { delayMs: dueAt - now, dueAt, isDeadline: true, schedule: typeof delay === 'string' ? delay : undefined };
  }
  const length: unknown = typeof given === 'function' ? given(...args) : given;
  if (typeof length === 'number' && !Number.isNaN(length))
    return { delayMs: Math.max(0, length), dueAt: now + Math.max(0, length) };
  const isUnknown = typeof delay === 'string' && !(delay in machine.implementations.delays);
  if (length == null && !isUnknown) return undefined;
  const fault = isUnknown
    ? 'is unknown; add it to setup({ delays })'
    : `is ${kindOfNonNumber(length)}; return milliseconds, or use deadline() for a date`;
  throw new SynodError('DELAY_INVALID', `${delayLabelOf(machine, delay)} ${fault}.`);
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
const timings = new WeakMap<Sending, Timing>();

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
  action.resolve = (scope, snapshot, args, params, options, extra) => {
    const scheduler = schedulerOf(scope);
    const timing = collect ? undefined : scheduler?.timingOf(snapshot.machine, delay, [args, params]);
    const result = resolve(
      scope,
      snapshot,
      args,
      params,
      timing ? { ...options, delay: timing.delayMs } : options,
      extra,
    );
    if (timing) timings.set(result[1], timing);
    if (scheduler) result[2]?.forEach(hookAction);
    return result;
  };
  if (collect) return;
  action.execute = (scope, sending) => {
    const timing = timings.get(sending);
    if (!timing) return execute(scope, sending);
    const source = scope.self as unknown as InternalActor;
    scope.defer(() => schedulerOf(scope)?.set(source, sending.to ?? source, sending.event, timing, sending.id));
  };
}
