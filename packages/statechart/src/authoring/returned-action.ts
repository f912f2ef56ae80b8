import { SynodError } from '../base/errors.ts';

// XState ignores the result of a custom action. In `() => assign(…)`, the inner action therefore never runs.

/** Whether the result of a custom action is a built-in action, or a list with one. */
export const isReturnedAction = (result: unknown): boolean =>
  Array.isArray(result) ? result.some(isBuiltIn) : isBuiltIn(result);

const isBuiltIn = (value: unknown): boolean => typeof value === 'function' && 'resolve' in value && 'type' in value;

export const describeReturnedAction = (
  action: string,
  machine: string,
  advice = 'use the inner action itself, or enqueueActions',
): string => `The action "${action}" of the machine "${machine}" returns an action, which never runs; ${advice}.`;

// `sendToEntity(…)` looks like a call that sends, but only makes an action. So a host watches for the ones that the
// app's code makes and never uses.

/** The messages that the watched code has made and not used. Null while no code is watched. */
let unused: Set<object> | undefined | null = null;

/** Call it with a `sendToEntity` that is being made. */
export function noteMadeMessage(action: object): void {
  if (unused !== null) unused = (unused ?? new Set()).add(action);
}

/** Call it when a step uses the action. Without one, all count as used, because a machine may have been built. */
export function noteUsedMessage(action?: object): void {
  if (action) unused?.delete(action);
  else unused?.clear();
}

/** Runs synchronous `work`. Calls `onUnused` if it has made a `sendToEntity` that no step has used. */
export function watchMessages<T>(work: () => T, onUnused: (result: T) => void): T {
  const outer = unused;
  unused = undefined;
  try {
    const result = work();
    if ((unused as Set<object> | undefined)?.size) onUnused(result);
    return result;
  } finally {
    unused = outer;
  }
}

/** `subject` is the code that has made it, such as `The action "pay" of the machine "order"`. */
export const unusedMessageError = (subject: string): SynodError =>
  new SynodError(
    'ACTION_RETURNED',
    `${subject} calls sendToEntity(), whose result never runs; use that result as an action of a transition, or pass it to enqueue() in enqueueActions. Build other machines outside of steps.`,
  );
