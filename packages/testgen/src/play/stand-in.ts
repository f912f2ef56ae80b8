import {
  firstSnapshot,
  type StartingPoint,
  silenced,
  standInLogic,
  supplyActors,
  type WholeAppOptions,
  withExecutor,
  withRealEnvironment,
} from '@synod/statechart/internal';
import type { AnyActor, AnyActorLogic, AnyMachineSnapshot, AnyStateMachine, EventObject, MachineContext } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

/** Options for recording a machine's custom actions. */
export interface ActionRecorder {
  action(type: string, params: unknown, context: MachineContext): void;
  /** Whether a custom action is run as well. */
  runs(implementation: (...args: never[]) => unknown, args: readonly unknown[]): boolean;
  /** Whether the actions that run print nothing. */
  readonly isSilent?: boolean;
  /** Returns an event as the machine receives it. */
  prepare(event: EventObject): EventObject;
}

/**
 * Wraps a machine so that its custom actions are recorded.
 * Built-in actions (timers, emits, messages, children) run normally.
 */
export function withRecordedActions(machine: AnyStateMachine, calls: ActionRecorder): AnyActorLogic {
  const logic = withExecutor(machine, (action, proceed) => {
    const { type, params, exec, info } = action;
    const own = !type.startsWith('xstate.');
    if (own)
      calls.action(
        type === '(anonymous)' ? '(inline)' : type,
        params,
        (info as Pick<AnyMachineSnapshot, 'context'>).context,
      );
    if (own && exec && calls.isSilent) Object.assign(action, { exec: silenced(exec) });
    // XState gives an unnamed timer a random id. That must not consume the machine's seeded random numbers.
    if (!own && isDelayed(params)) withRealEnvironment(proceed);
    else if (!own || (exec && calls.runs(exec, [info, params]))) proceed();
  });
  return {
    ...logic,
    transition: (snapshot, event, scope) =>
      event.type === 'xstate.promise.reject'
        ? { ...snapshot, status: 'error', error: event.data }
        : logic.transition(snapshot, calls.prepare(event), scope),
  };
}

/** Returns a machine that starts at its part of the root's starting point. */
export function startingAt(from: StartingPoint | undefined, machine: AnyStateMachine): AnyStateMachine {
  if (!from) return machine;
  const getInitialSnapshot: AnyStateMachine['getInitialSnapshot'] = (scope, input) =>
    firstSnapshot(machine, scope, input, from);
  return Object.assign(Object.create(machine), { getInitialSnapshot });
}

const isDelayed = (params: unknown): boolean =>
  typeof params === 'object' && params !== null && 'delay' in params && params.delay !== undefined;

/** Provides stand-ins for actors that the chart names but that have no implementation. */
export const withPlaceholderActors = memoizeWeak((machine: AnyStateMachine): AnyStateMachine => {
  const copy = machine.provide({});
  supplyActors(copy, standInLogic());
  return copy;
});

/** Lets the system of a root actor find the actors that the rest of the app provides. */
export function supplyOuterActors({ system }: AnyActor, app: WholeAppOptions | undefined): void {
  const { get } = system;
  if (app) system.get = (id) => get(id) ?? app.outerActor?.(id as string);
}
