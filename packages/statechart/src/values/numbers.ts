// A step or a migration that reads a field which does not exist computes NaN.

import { isDate } from '../base/dates.ts';
import { isMap } from '../base/realms.ts';
import { isActor } from './storable.ts';

type Numbers = ReadonlyMap<string, number>;

/** The numbers and dates at any depth of a context, by path. */
export function numbersIn(context: object): Numbers {
  const numbers = new Map<string, number>();
  const seen = new Set<unknown>();
  const visit = (owner: object, prefix: string): void => {
    if (seen.has(owner) || ArrayBuffer.isView(owner) || isActor(owner)) return;
    seen.add(owner);
    for (const [key, value] of isMap(owner) ? owner : Object.entries(owner)) {
      const path = prefix + (typeof key === 'string' || typeof key === 'number' ? key : '*');
      if (typeof value === 'number' || isDate(value)) numbers.set(path, +value);
      else if (value && typeof value === 'object') visit(value, `${path}.`);
    }
  };
  visit(context, '');
  return numbers;
}

/** The paths of the NaNs that `after` has gained. One that has only moved within a list is not among them. */
export function newNaNs(before: Numbers, after: Numbers): string[] {
  const notNumbersOf = (numbers: Numbers) => [...numbers.keys()].filter((path) => Number.isNaN(numbers.get(path)));
  const old = new Set(notNumbersOf(before));
  const all = notNumbersOf(after);
  return all.length > old.size ? all.filter((path) => !old.has(path)) : [];
}

const countOf = (numbers: Numbers): number => [...numbers.values()].filter((each) => !Number.isNaN(each)).length;

/** `place` is a path in the stored record. */
export const describeStoredNaN = (machine: string, place: string): string =>
  `A step of the machine "${machine}" stores NaN or an invalid date in ${place.slice(0, 200)}. If it has computed with a field that stored actors lack, add that field in "context" of a migration.`;

export const describeNaN = (path: string): string =>
  `"context" of a migration gives NaN for ${path}; check the fields that it reads`;

/**
 * Returns the path of a NaN that migrations have added. It may be harmless, as when they use an optional field.
 * Throws if a stored number is lost too: NaN has replaced it, or the context has fewer numbers.
 */
export function addedNaN(before: Numbers, after: Numbers): string | undefined {
  const added = newNaNs(before, after);
  // A number in place of a list's item is no fault of the migration. `checkUpgrade` generates such items.
  const hadNoItem = added.some((path) => before.has(path.replace(/(\.\d+)\..*/, '$1')));
  const hasFewer = !hadNoItem && countOf(after) < countOf(before);
  const lost = added.find((path) => hasFewer || before.has(path));
  if (lost) throw new Error(describeNaN(lost));
  return added[0];
}
