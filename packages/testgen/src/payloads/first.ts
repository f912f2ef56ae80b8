import { structuralKey } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';

const beginningsOf = memoizeWeak((_: readonly unknown[]) => new Map<number, readonly unknown[]>());

/** Returns the first `count` values plus those in `always`. Repeated calls return the same array. */
export function limitPayloads(
  values: readonly unknown[],
  count: number,
  always?: ReadonlySet<string>,
): readonly unknown[] {
  if (values.length <= count) return values;
  const known = beginningsOf(values);
  const found = known.get(count) ?? values.filter((value, index) => index < count || always?.has(structuralKey(value)));
  known.set(count, found);
  return found;
}
