import { isDeepStrictEqual } from 'node:util';
import { isObject } from '@synod/protocol/internal/values';
import { isDate, isMap, isPlainDate, isSet, localPrototypeOf } from '@synod/statechart/internal';
import { isImmutable, isOrdered, Seq } from 'immutable';
import { canonicalText } from '../compare/items.ts';
import { describeKey } from './freezer.ts';

type Entry = readonly [key: unknown, item: unknown];

const OTHER_KEYS = ' gets other keys, or another order of keys';

/**
 * Compares a value with its restored copy, and describes the first difference that `apply` could notice. The
 * description begins with a path, and has no values. `copies` has the copy of each object that was visited.
 */
export function lossIn(saved: unknown, restored: unknown, copies = new Map<object, unknown>()): string | undefined {
  if (Object.is(saved, restored) || (typeof saved === 'function' && typeof restored === 'function')) return undefined;
  if (!isObject(saved) || !isObject(restored)) return Object.is(saved, -0) ? ' is -0, and becomes 0' : ' changes';
  if (copies.has(saved))
    return copies.get(saved) === restored ? undefined : ' is also in another place, and becomes a separate object';
  // Collections of Immutable.js are compared by value.
  if (!isImmutable(saved)) copies.set(saved, restored);
  if (isPlainDate(saved) && isDate(restored)) return lossIn(saved.getTime(), restored.getTime());
  const prototype: unknown = localPrototypeOf(saved);
  if (prototype !== localPrototypeOf(restored))
    return prototype ? ' gets another class' : ' has no prototype, and gets one';
  const isFlat = ArrayBuffer.isView(saved) || (Array.isArray(saved) && !saved.some(isObject));
  return isFlat && isDeepStrictEqual(saved, restored) ? undefined : lossInEntries(saved, restored, copies);
}

function lossInEntries(saved: object, restored: object, copies: Map<object, unknown>): string | undefined {
  const before = entriesOf(saved);
  const after = entriesOf(restored);
  if (before.length !== after.length) return OTHER_KEYS;
  for (const [at, [key, item]] of before.entries()) {
    const [newKey, newItem] = after[at] as Entry;
    const keyLoss = lossIn(key, newKey, copies);
    if (keyLoss) return isObject(key) ? `.keys()[${at}]${keyLoss}` : OTHER_KEYS;
    const loss = lossIn(item, newItem, copies);
    if (loss && (isMap(saved) || isImmutable(saved))) return `.get(${describeKey(key)})${loss}`;
    if (loss) return Array.isArray(saved) ? `[${String(key)}]${loss}` : `.${String(key)}${loss}`;
  }
  return undefined;
}

function entriesOf(value: object): Entry[] {
  if (isMap(value) || isSet(value)) return [...value.entries()];
  if (!isImmutable(value)) return Reflect.ownKeys(value).map((key) => [key, Reflect.get(value, key)]);
  const entries = Seq(value).toKeyedSeq();
  return [...(isOrdered(value) ? entries : entries.sortBy((_, key) => canonicalText(key)))];
}
