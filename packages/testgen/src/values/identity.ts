import { builtInStateOf, isPlain } from '@synod/protocol/internal/values';
import { isError, isMap, isSet } from '@synod/statechart/internal';
import { valueText } from './cycles.ts';
import { memoizeWeak } from './memoize.ts';

/** Returns a key that is equal for structurally equal values. It includes an error's own fields. */
export const structuralKey = (value: unknown): string =>
  typeof value === 'object' && value !== null ? identityOfObject(value) : valueText(value);

const identityOfObject = memoizeWeak((value: object): string =>
  isError(value) ? `${valueText(value)}${contentKey({ ...value })}` : contentKey(value),
);

/** Extends `valueText` with the state of built-in objects, such as the size of a `Blob`. */
function contentKey(value: object): string {
  let key = valueText(value);
  const hasInstance = /\w\{/.test(key);
  if (!hasInstance) return key;
  const objects = new Set([value]);
  for (const each of objects) {
    const state = builtInStateOf(each);
    if (state.length > 0) key += valueText(state);
    const parts = isMap(each) || isSet(each) ? each : isPlain(each) ? Object.values(each) : state;
    for (const part of parts) if (typeof part === 'object' && part !== null) objects.add(part);
  }
  return key;
}

/** Like `structuralKey`, but includes the order of keys, Maps and Sets, and the fields of nested errors. */
export const orderedKey = (value: unknown): string =>
  typeof value === 'object' && value !== null ? orderedKeyOfObject(value) : valueText(value);

const orderedKeyOfObject = memoizeWeak((value: object): string => {
  let key = contentKey(value);
  const objects = new Set([value]);
  for (const each of objects) {
    const hasFields = isPlain(each) || isError(each);
    const entries = isMap(each) || isSet(each) ? each.entries() : hasFields ? Object.entries(each) : [];
    for (const entry of entries)
      for (const part of entry)
        if (typeof part === 'object' && part !== null) objects.add(part);
        else key += `,${valueText(part)}`;
  }
  return key;
});

/** Removes duplicates by value, keeping the first of each. */
export function distinctByValue<T>(values: readonly T[], keyOf: (value: T) => string = structuralKey): readonly T[] {
  const seen = new Set<string>();
  return values.filter((value) => seen.size < seen.add(keyOf(value)).size);
}

/** Sorts short, printable values first. The sort is stable. */
export const simplestFirst = (values: readonly unknown[]): readonly unknown[] =>
  [...values].sort((a, b) => effort(a) - effort(b));

function effort(value: unknown): number {
  const text = valueText(value);
  return text.length + 20 * (text.match(/[^\x20-\x7e]|\\/g)?.length ?? 0);
}
