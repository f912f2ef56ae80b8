import type { EventObject, StateValue } from 'xstate';
import { AssertionError } from '../base/assert.ts';
import { describeError, isSynodError, SynodError } from '../base/errors.ts';
import { packageOfStandInText } from '../base/package-stand-in.ts';
import type { TransitionRef } from '../chart/chart.ts';
import { chartError, IDS, type PartNames, pathTitle } from '../chart/titles.ts';
import { MissingImplementation } from '../guards/missing.ts';
import { MAX_MICROSTEPS } from '../step/step.ts';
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

type Taken = readonly { readonly transition: TransitionRef }[];
type MachinePlace = Pick<ErrorCircumstances, 'machine' | 'path'>;

/** Lists the most recent distinct transitions, earliest first. */
const recentTransitions = (taken: Taken, names: PartNames): string =>
  [...new Set(taken.slice(-6).map(({ transition }) => names.transition(transition)))].join(', ') ||
  'none, only ignored events';

export const microstepLoopError = (who: MachinePlace, taken: Taken): SynodError =>
  chartError(
    'MACHINE_LOOPS',
    (names) =>
      `${machineLabel(who, names)} took ${MAX_MICROSTEPS} microsteps for one event without settling; last transitions: ${recentTransitions(taken, names)}. Look for "always" transitions or raised events that form a loop.`,
  );

export const eventLoopError = (who: MachinePlace, taken: Taken): SynodError =>
  chartError(
    'MACHINE_LOOPS',
    (names) =>
      `${machineLabel(who, names)} and its actors processed ${MAX_EVENTS_PER_INSTANT} events without any time passing; last transitions: ${recentTransitions(taken, names)}. Look for actors that reply to each other endlessly, or for a loop with a delay of 0.`,
  );

export const systemIdTakenError = (id: string, holder: string, other: string): SynodError =>
  chartError(
    'SYSTEM_ID_TAKEN',
    (names) =>
      `The actors ${(names === IDS ? [holder, other] : [holder, other].map(pathTitle)).join(' and ')} both use the system id "${id}"; give each its own.`,
  );

export const notAnActorError = (who: string, type: string): SynodError =>
  chartError(
    'ACTION_THREW',
    (names) =>
      `${names.state(who)} sends "${type}" to a value that is not an actor; give sendTo an actor or the id of a child.`,
  );

export const delayInvalidError = (who: string, id: string, delay: number): SynodError =>
  chartError(
    'DELAY_INVALID',
    (names) =>
      `${names.state(who)} sets the timer "${names.event(id)}" to an invalid delay of ${delay}; return a finite number of milliseconds for every event and context.`,
  );

/** Whether the machine's own code threw the error, in which case XState would pass it to the parent. */
export const isUserCodeError = ({ code }: SynodError): boolean =>
  code === 'GUARD_THREW' || code === 'ACTION_THREW' || code === 'CONTEXT_THREW';

/** Converts a machine's error to a coded error that names its place in the chart. */
export function toLocatedError(error: unknown, at: ErrorCircumstances): SynodError {
  if (error instanceof AssertionError) throw error;
  // A deadline throws within the action that sets its timer, as under `createActor`.
  if (isSynodError(error) && error.code !== 'DELAY_INVALID') return error;
  const { guard, place } = at;
  const message = describeError(error);
  if (guard) return guardFailure(guard, at);
  if (error instanceof MissingImplementation) return missing(error, at, place?.of);
  const options = { cause: error };
  if (message.startsWith('Infinite loop detected'))
    return chartError(
      'MACHINE_LOOPS',
      (names) => `${machineLabel(at, names)} ${timeOf(at, names)}: ${firstSentence(message)}.`,
      options,
    );
  const target = /^Unable to send event to actor '([^']*)'/.exec(message)?.[1];
  if (target !== undefined) return noActor(target, at, error);
  const isContext = place?.what === 'context';
  return chartError(
    isContext ? 'CONTEXT_THREW' : 'ACTION_THREW',
    (names) =>
      `${placeOf(at, names)} threw ${timeOf(at, names)}: ${message}; it must not throw for any possible ${isContext ? 'input' : 'event and context'}.`,
    { ...options, details: { place: placeOf(at, IDS) } },
  );
}

function guardFailure({ transition, condition, error }: ThrownGuardError, at: ErrorCircumstances): SynodError {
  if (error instanceof MissingImplementation) return missing(error, at, (names) => names.transition(transition));
  // An inline function is named after its property, `guard`.
  const guard = condition === '' || condition === 'guard' ? 'The guard' : `The guard "${condition}"`;
  const describe = (names: PartNames) =>
    `${guard} of ${names.transition(transition)} threw ${timeOf(at, names)}: ${describeError(error)}; it must return true or false for every possible event and context.`;
  return chartError('GUARD_THREW', describe, { cause: error, details: { place: `${guard} of ${transition}` } });
}

function missing({ what, part }: MissingImplementation, at: ErrorCircumstances, of?: ChartLocation['of']): SynodError {
  const name = packageOfStandInText(part);
  return chartError('IMPLEMENTATION_MISSING', (names) => {
    const on = `${of ? `for ${of(names)} ` : ''}${timeOf(at, names)}`;
    const text = name
      ? `takes a ${what} from the package ${name}, which Node cannot load. It is needed ${on}; give the tests a mock of the package, with an alias.`
      : `has no implementation of the ${what} "${part}", needed ${on}; pass it to setup() or machine.provide().`;
    return `${machineLabel(at, names)} ${text}`;
  });
}

const noActor = (target: string, at: ErrorCircumstances, cause: unknown): SynodError =>
  chartError(
    'ACTOR_MISSING',
    (names) =>
      `${placeOf(at, names)} sends an event to the actor "${target}" ${timeOf(at, names)}, but no actor with that id is running; start it first, or send only in states in which it runs.`,
    { cause },
  );

/** Formats a machine's id, plus its path if it is a child. */
export const machineLabel = ({ machine, path }: MachinePlace, names: PartNames): string =>
  `${names.state(machine)}${path && ` (${names.actor(path)})`}`;

/** A report leaves out the value of a machine that has no states. */
function timeOf({ event, state }: ErrorCircumstances, names: PartNames): string {
  const where = names !== IDS && stateOf(state) === '{}' ? '' : ` in ${stateOf(state)}`;
  return event === undefined ? 'at the start' : `on "${names.event(event.type)}"${where}`;
}

function placeOf(at: ErrorCircumstances, names: PartNames): string {
  const { place } = at;
  switch (place?.what) {
    case undefined:
      return machineLabel(at, names);
    case 'context':
      return `The context of ${machineLabel(at, names)}`;
    case 'actors':
      return `An actor that ${place.of(names)} invokes, or its input,`;
    case 'output':
      return `The output of ${place.of(names)}`;
    case 'action':
      return `The action "${place.action}" of ${place.of(names)}`;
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
