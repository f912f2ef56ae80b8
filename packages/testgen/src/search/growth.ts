import { isObject, isPlain } from '@synod/protocol/internal';
import type { SubjectState } from '../steps/subject.ts';
import type { LazySubjectState } from '../world/world.ts';

/** A step that adds more values or characters than this to the contexts is too large for a test. */
const MAX_VALUES = 100_000;
/** Adding more values, characters or actors than this slows down all later steps. */
const MANY_VALUES = 2_000;
const MANY_CHARACTERS = 10_000;
const MANY_ACTORS = 50;

/**
 * Classifies how much a step grew the state, for example by using a generated number as an array length. The text in `stimulus` is no
 * flood, because the user may have given a long one.
 */
export function classifyStateGrowth(
  before: SubjectState | undefined,
  after: SubjectState,
  stimulus?: object,
): 'little' | 'much' | 'flood' {
  const { were, are } = changedFields(before, after);
  const { values, characters } = sizeOf(are);
  const added = before && characters > MANY_CHARACTERS ? characters - sizeOf(were).characters : 0;
  if (values > MAX_VALUES || (added > MAX_VALUES && added - sizeOf([stimulus]).characters > MAX_VALUES)) return 'flood';
  const actors = (actorsIn(after)?.size ?? 0) - (actorsIn(before)?.size ?? 0);
  return values > MANY_VALUES || added > MANY_CHARACTERS || actors > MANY_ACTORS ? 'much' : 'little';
}

/** Counts the values that a step has added to the contexts, such as the items of lists. Removed values count as negative. */
export function countAddedValues(before: SubjectState, after: SubjectState): number {
  const { were, are } = changedFields(before, after);
  return sizeOf(are).values - sizeOf(were).values;
}

const actorsIn = (world: SubjectState | undefined) => (world as LazySubjectState | undefined)?.open.actors;

/** Returns the old and new values of the changed context fields, in the machine and in the children that it already had. */
function changedFields(before: SubjectState | undefined, after: SubjectState) {
  const [were, are]: [unknown[], unknown[]] = [[], []];
  const compare = (old: unknown, context: unknown) => {
    if (old === context || !isObject(context)) return;
    for (const field in context) {
      const [was, is] = [isObject(old) ? old[field] : undefined, context[field]];
      if (was === is) continue;
      were.push(was);
      are.push(is);
    }
  };
  compare(before?.context, after.context);
  for (const { ref, path, snapshot } of actorsIn(before)?.values() ?? [])
    if (path !== '') compare(snapshot.context, actorsIn(after)?.get(ref)?.snapshot.context);
  return { were, are };
}

/** Counts the nested values. Digits and bytes count as characters. */
function sizeOf(roots: readonly unknown[]) {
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
    if (size.values > MAX_VALUES) break;
    parts.forEach(add);
  }
  return size;
}

/** The contents of actors and other class instances do not count. */
function partsOf(value: object): readonly unknown[] {
  if (value instanceof Map || value instanceof Set) return [...value.values()];
  if (Array.isArray(value)) return value;
  return isPlain(value) ? Object.values(value) : [];
}
