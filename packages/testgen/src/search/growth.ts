import { isPlain } from '@synod/protocol/internal';
import type { SubjectState } from '../steps/subject.ts';
import type { LazySubjectState } from '../world/world.ts';

/** A step that adds more values than this to the context is too large for a test. */
const MAX_VALUES = 100_000;
/** Adding more values or actors than this slows down all later steps. */
const MANY_VALUES = 2_000;
const MANY_ACTORS = 50;

type Fields = Readonly<Record<string, unknown>>;

/** Classifies how much a step grew the state, for example by using a generated number as an array length. */
export function classifyStateGrowth(
  before: SubjectState | undefined,
  after: SubjectState,
): 'little' | 'much' | 'flood' {
  const values = newValues(before?.context, after.context);
  if (values > MAX_VALUES) return 'flood';
  return values > MANY_VALUES || actorsIn(after) - actorsIn(before) > MANY_ACTORS ? 'much' : 'little';
}

const actorsIn = (world: SubjectState | undefined): number =>
  (world as LazySubjectState | undefined)?.open.actors.size ?? 0;

/** Counts the values in the changed context fields. */
function newValues(before: unknown, after: unknown): number {
  if (before === after || typeof after !== 'object' || after === null) return 0;
  const were = (typeof before === 'object' ? before : null) as Fields | null;
  let seen: Set<unknown> | undefined;
  for (const field in after) {
    const value = (after as Fields)[field];
    if (typeof value === 'object' && value !== were?.[field]) seen = (seen ?? new Set()).add(value);
  }
  if (!seen) return 0;
  let count = 0;
  // Iterating a Set also visits the items added during the loop, each once.
  for (const value of seen) {
    // Do not count the contents of actors and other class instances.
    if (!isPlain(value)) continue;
    const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
    count += parts.length;
    if (count > MAX_VALUES) break;
    for (const part of parts) if (typeof part === 'object') seen.add(part);
  }
  return count;
}
