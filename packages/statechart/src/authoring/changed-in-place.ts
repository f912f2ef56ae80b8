import type { AnyStateMachine } from 'xstate';

/** The name under which a machine implements an action, or `fallback` for an inline one. */
export const nameOfAction = ({ implementations: { actions } }: AnyStateMachine, action: unknown, fallback: string) =>
  Object.keys(actions).find((name) => actions[name] === action) ?? fallback;

const ADVICE = `Use assign(). If the action has no other effect, you can wrap it in asAssign() from "synod".`;

const MAX_NAMES = 10;

function subjectOf(kind: string, actions: readonly string[], machine: string): string {
  const names = actions.slice(0, MAX_NAMES).map((name) => `"${name}"`);
  const subject = actions.length > 1 ? `One of the ${kind}s` : `The ${kind}`;
  return `${subject} ${names.join(', ')}${actions.length > MAX_NAMES ? ', …' : ''} of the machine "${machine}"`;
}

const objectOf = (field: string | undefined): string =>
  field === undefined ? 'an object of the context' : `the context field "${field}"`;

export const describeChangeInPlace = (action: string, machine: string, field: string): string =>
  `${subjectOf('action', [action], machine)} changes ${objectOf(field)} in place. If the machine is stored, a custom action that does so fails its step. ${ADVICE}`;

export const describeRefusedChange = (actions: readonly string[], machine: string, field?: string): string =>
  `${subjectOf('action', actions, machine)} changes ${objectOf(field)} in place, but only an assignment can change a stored context. ${ADVICE}`;

export const describeLateChange = (actions: readonly string[], machine: string, field?: string): string =>
  `${subjectOf('async action', actions, machine)} has changed ${objectOf(field)} in place. It works on a copy, so that change is not stored. Invoke a promise, and assign() its output.`;

export const describeChangedInput = (promise: string, machine: string): string =>
  `The promise "${promise}" of the machine "${machine}" has changed its input in place. It works on a copy, so that change does not reach the context. Return the new value, and assign() it.`;
