import { isObject } from '@synod/protocol/internal/values';
import { stateText } from './entity-status.ts';

/**
 * Names each part of a state value that differs between two values, such as `open.slot: held → confirmed`.
 * A region that has kept its state is left out.
 */
export function movesBetween(before: unknown, after: unknown, path: readonly string[] = []): string[] {
  if (isObject(before) && isObject(after) && haveSameKeys(before, after))
    return Object.keys(after).flatMap((key) => movesBetween(before[key], after[key], [...path, key]));
  if (before === after) return [];
  return [`${path.length > 0 ? `${path.join('.')}: ` : ''}${stateText(before)} → ${stateText(after)}`];
}

const haveSameKeys = (a: object, b: object): boolean =>
  Object.keys(a).length === Object.keys(b).length && Object.keys(a).every((key) => Object.hasOwn(b, key));
