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
