// Finds one value in the versions of a context. An item of a list keeps its identity when its index changes.
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { alignItems } from '../values/align.ts';
import { isOmitted, shapeOf } from '../values/shape.ts';
import { childValuesOf, isJsonEqual, sizeOf } from '../values/tree.ts';

export type ValuePath = readonly string[];

export const isUnreadable = (value: unknown): boolean => value === SECRET_PLACEHOLDER || isOmitted(value);

function childOf(value: unknown, name: string): unknown {
  if (isUnreadable(value)) return value;
  const children = childValuesOf(value);
  if (children.has(name)) return children.get(name);
  // A guard may read these, which no record has as fields.
  if (name === 'length' && typeof value === 'string') return value.length;
  if (/^(length|size)$/.test(name) && Array.isArray(shapeOf(value).content)) return sizeOf(value);
  return children.get('…');
}

/** The part of a value at a path, or the marker that stands in its place. Undefined without a path. */
export const valueAt = (whole: unknown, path: ValuePath | undefined): unknown => path?.reduce(childOf, whole);

type Item = readonly [name: string, value: unknown];

const itemsOf = (list: unknown): readonly Item[] => [...childValuesOf(list)].filter(([name]) => name !== '…');
const fieldsOf = (item: unknown): Record<string, unknown> => Object(shapeOf(item).content);
const idOf = (item: unknown): unknown => fieldsOf(item).id ?? fieldsOf(item).key;
const firstTextOf = (item: unknown): unknown => Object.values(fieldsOf(item)).find((each) => typeof each === 'string');

/** Returns the index that an item of the list `from` has in the list `to`, or undefined if that lacks it. */
function indexIn(to: unknown, from: unknown, index: string): string | undefined {
  const own = itemsOf(from);
  const others = itemsOf(to);
  const item = childValuesOf(from).get(index);
  const there = childValuesOf(to).get(index);
  const isObject = shapeOf(item).content !== undefined;
  if (item === undefined || (own.length === others.length && isJsonEqual(item, there))) return index;
  // An item that moved into the omitted rest is not gone.
  const otherwise = childValuesOf(to).has('…') ? '…' : undefined;
  for (const keyOf of isObject ? [idOf, (each: unknown) => each, firstTextOf] : []) {
    const key = keyOf(item);
    const sameIn = (items: readonly Item[]) => items.filter(([, each]) => isJsonEqual(keyOf(each), key));
    if (key === undefined || isUnreadable(key) || sameIn(own).length > 1) continue;
    const [same, another] = sameIn(others);
    if (same && !another) return same[0];
    if (!same && keyOf === idOf) return otherwise;
  }
  return alignItems(own, others).find(([each]) => each?.[0] === index)?.[1]?.[0] ?? otherwise;
}

/** Returns the path that a part of the value `from` has in another version of it. Undefined if its item is absent. */
export function pathIn(to: unknown, from: unknown, path: ValuePath): ValuePath | undefined {
  const [name, ...rest] = path;
  if (name === undefined) return path;
  const isItem = /^\d+$/.test(name) && Array.isArray(shapeOf(from).content) && !isUnreadable(to);
  const other = isItem ? indexIn(to, from, name) : name;
  const inner = other === undefined ? undefined : pathIn(childOf(to, other), childOf(from, name), rest);
  return inner && [other as string, ...inner];
}
