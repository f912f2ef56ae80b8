// Turns the ids that XState and the charts generate into words. A name that the user has written stays as it is.
import { SynodError } from '../base/errors.ts';

/** Formats an event type, shortening XState's built-in types. */
export function eventTitle(type: string): string {
  const after = /^xstate\.after\.(.+?)\.[^.]*/.exec(type);
  if (after) return `after ${after[1]}`;
  const actor = /^xstate\.(done|error|snapshot)\.actor\.(.+)$/.exec(type);
  if (actor) return `${actorTitle(actor[2] ?? '')} ${actor[1] === 'error' ? 'failed' : actor[1]}`;
  const state = /^xstate\.done\.state\.(.+)$/.exec(type);
  if (state) return `${state[1]?.split('.').slice(1).join('.') || state[1]} done`;
  const snapshot = /^xstate\.snapshot\.(.+)$/.exec(type);
  if (snapshot) return `${actorTitle(snapshot[1] ?? '')} snapshot`;
  return type === '*' ? 'any event' : type;
}

/** Formats an actor id. The generated id `0.checkout.paying` becomes `the actor of paying`. */
export function actorTitle(id: string): string {
  const unnamed = /^(\d+)\.(?:.*\.)?([^.]+)$/.exec(id);
  return unnamed ? `the actor of ${unnamed[2]}` : id;
}

export const pathTitle = (path: string): string => path.split('/').map(actorTitle).join('/');

/** Formats the id of a state or a machine. XState calls a machine without an id `(machine)`. */
export const stateTitle = (id: string): string =>
  id === '(machine)' ? 'the machine' : id.replace(/^\(machine\)\./, '');

/** How a message names the parts of a chart. */
const TITLES = {
  state: stateTitle,
  event: (type: string) => (type.startsWith('xstate.') ? eventTitle(type) : type),
  actor: (path: string) => (pathTitle(path) === path ? `actor "${path}"` : pathTitle(path)),
  transition(ref: string): string {
    const [, state, event = ''] = /^(.+?)#(.*)\[\d+\]$/s.exec(ref) ?? [];
    return state === undefined ? ref : `the transition "${TITLES.event(event)}" of ${stateTitle(state)}`;
  },
};

export type PartNames = typeof TITLES;

export const actorLabel = TITLES.actor;

const same = (id: string) => id;
export const IDS: PartNames = { state: same, event: same, actor: (path) => `actor "${path}"`, transition: same };

const titles = new WeakMap<SynodError, string>();

/** Creates an error whose message has the ids of a chart, and that has a second text with their titles. */
export function chartError(
  code: string,
  describe: (names: PartNames) => string,
  options?: ConstructorParameters<typeof SynodError>[2],
): SynodError {
  const error = new SynodError(code, describe(IDS), options);
  titles.set(error, describe(TITLES));
  return error;
}

/** Returns the text of an error for a report. */
export const titleOfError = (error: SynodError): string => titles.get(error) ?? error.message;
