import { isPlain } from '@synod/protocol';
import type { World } from '../subject.ts';
import type { InnerWorld } from '../world/world.ts';

/** More values than this that are new in a context, and no test should show them. */
const MOST_VALUES = 100_000;
/** More than this make each further step slow. */
const MANY_VALUES = 2_000;
const MANY_ACTORS = 50;

type Fields = Readonly<Record<string, unknown>>;

/** How much more a world holds than the one before: a list as long as a number says that was made up, for example. */
export function growthOf(before: World | undefined, after: World): 'little' | 'much' | 'flood' {
  const values = newValues(before?.context, after.context);
  if (values > MOST_VALUES) return 'flood';
  return values > MANY_VALUES || actorsIn(after) - actorsIn(before) > MANY_ACTORS ? 'much' : 'little';
}

const actorsIn = (world: World | undefined): number => (world as InnerWorld | undefined)?.open.actors.size ?? 0;

/** Looks only at fields that are others than before. */
function newValues(before: unknown, after: unknown): number {
  if (before === after || typeof after !== 'object' || after === null) return 0;
  const were = (typeof before === 'object' ? before : null) as Fields | null;
  const seen = new Set(Object.entries(after).flatMap(([field, value]) => (value === were?.[field] ? [] : [value])));
  let count = 0;
  // A set goes on to what is added on the way, and to nothing twice.
  for (const value of seen) {
    // An actor in a context, for example, is no part of it.
    if (!isPlain(value)) continue;
    const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
    count += parts.length;
    if (count > MOST_VALUES) break;
    for (const part of parts) if (typeof part === 'object') seen.add(part);
  }
  return count;
}
