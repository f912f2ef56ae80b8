import { isActorRef } from '../values/refs.ts';
import { writesOf } from './changed-fields.ts';
import { partsOf } from './reach.ts';
import { ANY_FIELD } from './source.ts';
import { tryReadProperty } from './term.ts';

/** An object that code would change, with the field that it writes or the method that it calls. */
export interface ObjectChange {
  readonly owner: object;
  readonly key: string;
}

const CHANGEABLE = /^\[object (\w*Array|(Weak)?(Map|Set)|Date|FormData|URLSearchParams|Headers|AbortController)\]$/;

const isData = (value: unknown): value is object => typeof value === 'object' && value !== null && !isActorRef(value);
const isChangeable = (value: object) => CHANGEABLE.test(Object.prototype.toString.call(value));
const itemsOf = (value: object) => (value instanceof Map ? [...value.values()] : partsOf(value));

/** A method of a collection stands for the items that it returns or visits. */
function partsAt(value: object, key: string): readonly unknown[] {
  if (key === ANY_FIELD) return partsOf(value);
  const part = tryReadProperty(value, key);
  if (typeof part !== 'function' || !isChangeable(value)) return [part];
  return key === 'filter' || key === 'values' ? [itemsOf(value)] : itemsOf(value);
}

/** Lists the objects within its first argument that a function would change. It is not run. */
export const objectsChangedBy = (fn: (...args: never[]) => unknown, argument: object): readonly ObjectChange[] =>
  writesOf(fn).flatMap(({ path, isCall }) =>
    path
      .slice(0, -1)
      .reduce((owners, key) => owners.flatMap((each) => partsAt(each, key)).filter(isData), [argument])
      .filter((owner) => !isCall || isChangeable(owner))
      .map((owner) => ({ owner, key: path.at(-1) as string })),
  );

/** Returns the fields of a context that the changes reach. */
export function fieldsReachedBy(changes: readonly ObjectChange[], context: unknown): readonly string[] {
  if (changes.length === 0 || !isData(context)) return [];
  const holders = Object.keys(context).filter((field) => {
    const parts = new Set([tryReadProperty(context, field)]);
    for (const part of parts) if (isData(part)) for (const inner of partsOf(part)) parts.add(inner);
    return changes.some(({ owner }) => parts.has(owner));
  });
  return [...holders, ...changes.flatMap(({ owner, key }) => (owner === context ? key : []))];
}
