import type { EventObject, StateValue } from 'xstate';
import { AssertionError } from '../assert.ts';
import type { TransitionRef } from '../chart.ts';
import { describeError, isSynodError, SynodError } from '../errors.ts';
import { packageOfStandInText } from '../package-stand-in.ts';
import { MAX_MICROSTEPS } from '../step.ts';
import { MissingImplementation } from './missing.ts';
import type { PureActorState } from './open-world.ts';
import type { ChartLocation } from './places.ts';

/** If actors process more events than this without time passing, they are assumed to loop forever. */
export const MAX_EVENTS_PER_INSTANT = 2_000;

/** A guard's original error and location, which XState's wrapped error loses. */
export interface ThrownGuardError {
  readonly transition: TransitionRef;
  readonly condition: string;
  readonly error: unknown;
}

/** The circumstances in which a machine threw. */
export interface ErrorCircumstances {
  /** The machine's id. `path` is empty for the root machine. */
  readonly machine: string;
  readonly path: string;
  /** Undefined while the machine starts. */
  readonly event: EventObject | undefined;
  readonly state: StateValue | undefined;
  readonly guard: ThrownGuardError | undefined;
  readonly place: ChartLocation | undefined;
}

/** Lists the most recent distinct transitions, earliest first. */
const recentTransitions = (taken: readonly { readonly transition: TransitionRef }[]): string =>
  [...new Set(taken.slice(-6).map(({ transition }) => transition))].join(', ') || 'none, only ignored events';

export const microstepLoopError = (who: string, taken: readonly { readonly transition: TransitionRef }[]): SynodError =>
  new SynodError(
    'MACHINE_LOOPS',
    `${who} took ${MAX_MICROSTEPS} microsteps for one event without settling; last transitions: ${recentTransitions(taken)}. Look for "always" transitions or raised events that form a loop.`,
  );

export const eventLoopError = (who: string, taken: readonly { readonly transition: TransitionRef }[]): SynodError =>
  new SynodError(
    'MACHINE_LOOPS',
    `${who} and its actors processed ${MAX_EVENTS_PER_INSTANT} events without any time passing; last transitions: ${recentTransitions(taken)}. Look for actors that reply to each other endlessly, or for a loop with a delay of 0.`,
  );

export const systemIdTakenError = (id: string, holder: string, other: string): SynodError =>
  new SynodError(
    'SYSTEM_ID_TAKEN',
    `The actors ${holder} and ${other} both use the system id "${id}"; give each its own.`,
  );

export const notAnActorError = (who: string, type: string): SynodError =>
  new SynodError(
    'ACTION_THREW',
    `${who} sends "${type}" to a value that is not an actor; give sendTo an actor or the id of a child.`,
  );

export const delayInvalidError = (who: string, id: string, delay: number): SynodError =>
  new SynodError(
    'DELAY_INVALID',
    `${who} sets the timer "${id}" to an invalid delay of ${delay}; return a finite number of milliseconds for every event and context.`,
  );

/** Whether the machine's own code threw the error, in which case XState would pass it to the parent. */
export const isUserCodeError = ({ code }: SynodError): boolean =>
  code === 'GUARD_THREW' || code === 'ACTION_THREW' || code === 'CONTEXT_THREW';

/** Converts a machine's error to a coded error that names its place in the chart. */
export function toLocatedError(error: unknown, circumstances: ErrorCircumstances): SynodError {
  if (error instanceof AssertionError) throw error;
  // A deadline throws within the action that sets its timer, as under `createActor`.
  if (isSynodError(error) && error.code !== 'DELAY_INVALID') return error;
  const { guard, event, state } = circumstances;
  const on = event === undefined ? 'at the start' : `on "${event.type}" in ${stateOf(state)}`;
  const message = describeError(error);
  if (guard) return guardFailure(guard, circumstances, on);
  if (error instanceof MissingImplementation) {
    const { place } = circumstances;
    return missing(error.what, error.part, circumstances, place ? `for ${place.of} ${on}` : on);
  }
  if (message.startsWith('Infinite loop detected'))
    return new SynodError('MACHINE_LOOPS', `${machineLabel(circumstances)} ${on}: ${firstSentence(message)}.`, {
      cause: error,
    });
  const where = placeOf(circumstances);
  const target = /^Unable to send event to actor '([^']*)'/.exec(message)?.[1];
  if (target !== undefined) return noActor(target, where, on, error);
  const isContext = circumstances.place?.what === 'context';
  return new SynodError(
    isContext ? 'CONTEXT_THREW' : 'ACTION_THREW',
    `${where} threw ${on}: ${message}; it must not throw for any possible ${isContext ? 'input' : 'event and context'}.`,
    { cause: error, details: { place: where } },
  );
}

function guardFailure(
  { transition, condition, error }: ThrownGuardError,
  circumstances: ErrorCircumstances,
  on: string,
): SynodError {
  if (error instanceof MissingImplementation)
    return missing(error.what, error.part, circumstances, `for ${transition} ${on}`);
  // An inline function is named after its property, `guard`.
  const guard = condition === '' || condition === 'guard' ? 'The guard' : `The guard "${condition}"`;
  const place = `${guard} of ${transition}`;
  const text = `${place} threw ${on}: ${describeError(error)}; it must return true or false for every possible event and context.`;
  return new SynodError('GUARD_THREW', text, { cause: error, details: { place } });
}

function missing(what: string, part: string, circumstances: ErrorCircumstances, on: string): SynodError {
  const name = packageOfStandInText(part);
  const text = name
    ? `takes a ${what} from the package ${name}, which Node cannot load. It is needed ${on}; give the tests a mock of the package, with an alias.`
    : `has no implementation of the ${what} "${part}", needed ${on}; pass it to setup() or machine.provide().`;
  return new SynodError('IMPLEMENTATION_MISSING', `${machineLabel(circumstances)} ${text}`);
}

const noActor = (target: string, where: string, on: string, cause: unknown): SynodError =>
  new SynodError(
    'ACTOR_MISSING',
    `${where} sends an event to the actor "${target}" ${on}, but no actor with that id is running; start it first, or send only in states in which it runs.`,
    { cause },
  );

const machineLabel = ({ machine, path }: ErrorCircumstances): string =>
  path === '' ? machine : `${machine} (actor "${path}")`;

function placeOf(circumstances: ErrorCircumstances): string {
  const { place } = circumstances;
  switch (place?.what) {
    case undefined:
      return machineLabel(circumstances);
    case 'context':
      return `The context of ${machineLabel(circumstances)}`;
    case 'actors':
      return `An actor that ${place.of} invokes, or its input,`;
    case 'output':
      return `The output of ${place.of}`;
    case 'action':
      return `The action "${place.action}" of ${place.of}`;
  }
}

const firstSentence = (text: string): string => text.split('. ')[0] ?? text;
const stateOf = (state: StateValue | undefined): string => (typeof state === 'string' ? state : JSON.stringify(state));

export const wildcardError = (): SynodError =>
  new SynodError('EVENT_INVALID', '"*" is a wildcard and not the type of an event; send an event of a specific type.');

/** Whether an active state of `parent` has a transition for the error of its child `id`. */
export function handlesErrorOf(parent: PureActorState | undefined, id: string): boolean {
  const type = `xstate.error.actor.${id}`;
  return (parent?.snapshot._nodes ?? []).some(({ transitions }) =>
    [...transitions.keys()].some(
      (key) => key === type || key === '*' || (key.endsWith('.*') && type.startsWith(key.slice(0, -1))),
    ),
  );
}
