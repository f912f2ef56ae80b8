import type { AnyStateMachine } from 'xstate';

/** The name under which a machine implements an action, or `fallback` for an inline one. */
export const nameOfAction = ({ implementations: { actions } }: AnyStateMachine, action: unknown, fallback: string) =>
  Object.keys(actions).find((name) => actions[name] === action) ?? fallback;

const ADVICE = 'return a new value from assign() instead.';

const subjectOf = (action: string, machine: string, field: string): string =>
  `The action "${action}" of the machine "${machine}" changes the context field "${field}" in place`;

export const describeChangeInPlace = (action: string, machine: string, field: string): string =>
  `${subjectOf(action, machine, field)}. A stored machine can refuse such a change; ${ADVICE}`;

export const describeRefusedChange = (action: string, machine: string, field: string): string =>
  `${subjectOf(action, machine, field)}, but it runs after the rest of its step, which has used the old value; ${ADVICE}`;

/** Other code runs while an async action waits, so this text does not say which code has made the change. */
export const describeLateChange = (action: string, machine: string, field: string): string =>
  `The context field "${field}" was changed in place while the async action "${action}" of the machine "${machine}" ran. No step has stored that change, so it can be lost; ${ADVICE}`;
