import { isObject } from '@synod/protocol/internal/values';
import type { SubjectState } from '../steps/subject.ts';
import { sizeOf } from '../values/size.ts';
import type { LazySubjectState } from '../world/world.ts';

/** A step that adds more values or characters than this to the contexts is too large for a test. */
const MAX_VALUES = 100_000;
/** Adding more values, characters or actors than this slows down all later steps. */
const MANY_VALUES = 2_000;
const MANY_CHARACTERS = 10_000;
const MANY_ACTORS = 50;

/**
 * Classifies how much a step grew the state, for example by using a generated number as an array length.
 * The text in `stimulus` is no flood, because the user may have given a long one.
 */
export function classifyStateGrowth(
  before: SubjectState | undefined,
  after: SubjectState,
  stimulus?: object,
): 'little' | 'much' | 'flood' {
  const { were, are } = changedFields(before, after);
  const { values, characters } = sizeOf(are, MAX_VALUES);
  const added = before && characters > MANY_CHARACTERS ? characters - sizeOf(were, MAX_VALUES).characters : 0;
  if (values > MAX_VALUES || (added > MAX_VALUES && added - sizeOf([stimulus]).characters > MAX_VALUES)) return 'flood';
  const actors = (actorsIn(after)?.size ?? 0) - (actorsIn(before)?.size ?? 0);
  return values > MANY_VALUES || added > MANY_CHARACTERS || actors > MANY_ACTORS ? 'much' : 'little';
}

/**
 * Counts the values that a step has added to the contexts, such as the items of lists.
 * Removed values count as negative.
 */
export function countAddedValues(before: SubjectState, after: SubjectState): number {
  const { were, are } = changedFields(before, after);
  return sizeOf(are, MAX_VALUES).values - sizeOf(were, MAX_VALUES).values;
}

const actorsIn = (world: SubjectState | undefined) => (world as LazySubjectState | undefined)?.open.actors;

/** Returns the old and new values of the changed context fields, in the machine and the children it already had. */
function changedFields(before: SubjectState | undefined, after: SubjectState) {
  const were: unknown[] = [];
  const are: unknown[] = [];
  const compare = (old: unknown, context: unknown) => {
    if (old === context || !isObject(context)) return;
    for (const field in context) {
      const was = isObject(old) ? old[field] : undefined;
      const is = context[field];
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
