import { isMachine, isPlainObject } from '@synod/protocol/internal';
import { memoizeWeak } from '../values/memoize.ts';

/** Returns the code and data that define an actor logic. A factory can make a new but equal logic for each actor. */
export const definitionOf = memoizeWeak((logic: object): unknown => expand(logic, []));

function expand(value: unknown, outer: readonly unknown[]): unknown {
  if (outer.includes(value)) return outer.indexOf(value);
  const expandPart = (part: unknown) => expand(part, [...outer, value]);
  if (isMachine(value)) return [value.config, value.implementations].map(expandPart);
  if (Array.isArray(value)) return value.map(expandPart);
  // XState's built-in actions and guards are functions that keep their arguments as properties.
  const isBuiltIn = typeof value === 'function' && ('resolve' in value || 'check' in value);
  return isBuiltIn || isPlainObject(value) ? Object.entries(value).map(expandPart) : value;
}
