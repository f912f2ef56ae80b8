import { isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';

/** Counts the nested values, and stops beyond `most`. Digits and bytes count as characters. */
export function sizeOf(roots: readonly unknown[], most = Infinity) {
  const size = { values: 0, characters: 0 };
  let seen: Set<object> | undefined;
  const add = (value: unknown) => {
    if (typeof value === 'string') size.characters += value.length;
    else if (typeof value === 'bigint') size.characters += value.toString(16).length;
    else if (ArrayBuffer.isView(value)) size.characters += value.byteLength;
    else if (typeof value === 'object' && value !== null) seen = (seen ?? new Set()).add(value);
  };
  roots.forEach(add);
  // Iterating a Set also visits the items added during the loop, each once.
  for (const value of seen ?? []) {
    const parts = partsOf(value);
    size.values += parts.length;
    if (size.values > most) break;
    parts.forEach(add);
  }
  return size;
}

/** The contents of actors and other class instances do not count. */
function partsOf(value: object): readonly unknown[] {
  if (isMap(value) || isSet(value)) return [...value.values()];
  if (Array.isArray(value)) return value;
  return isPlain(value) ? Object.values(value) : [];
}

const treeSizes = new WeakMap<object, number>();

/** Counts the nested values as code that walks them would: an object counts once for each path to it. */
export function treeSizeOf(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 1;
  const known = treeSizes.get(value);
  if (known !== undefined) return known;
  // A cycle ends here.
  treeSizes.set(value, 1);
  const size = partsOf(value).reduce((sum: number, part) => sum + treeSizeOf(part), 1);
  treeSizes.set(value, size);
  return size;
}
