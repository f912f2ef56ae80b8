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

/** The name of the action that the app has made last, such as `sendToEntity`. */
let madeName: string | undefined;

/** Call it with the name of an action that is being made, and without one when a machine puts such actions to use. */
export function noteMadeAction(name?: string): void {
  madeName = name;
}

/** Runs a custom action. Tells `onIdle` if it has made an action, as in `() => { sendToEntity(…); }`. */
export function watchMadeActions<T>(action: () => T, onIdle: (name: string) => void): T {
  noteMadeAction();
  const result = action();
  if (madeName && !isReturnedAction(result)) onIdle(madeName);
  return result;
}

export const describeIdleCall = (action: string, machine: string, name: string): string =>
  `The action "${action}" of the machine "${machine}" calls ${name}(), whose result never runs; use that result as the action, or pass it to enqueue() in enqueueActions. Build other machines outside of actions.`;
