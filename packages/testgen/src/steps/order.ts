import { matches } from '../values/equality.ts';
import type { Fields } from '../values/filled.ts';
import { withActorPaths } from '../values/refs.ts';
import type { Expectation } from './test-case.ts';

/** A custom action, and the context that it gets. */
export interface ActionCall {
  readonly name: string;
  readonly context: Fields;
}

/**
 * Lists the custom actions of a step, and between them the fields that change.
 * A start has no context `before`, so its list begins with the first action.
 */
export function orderOf(before: Fields | undefined, calls: readonly ActionCall[], after: Fields) {
  const order: NonNullable<Expectation['order']>[number][] = [];
  let known = before;
  const advanceTo = (context: Fields) => {
    const sets = known ? changedFields(known, context) : [];
    if (sets.length > 0) order.push({ sets });
    known = context;
  };
  for (const { name, context } of calls) {
    advanceTo(context);
    order.push(name);
  }
  advanceTo(after);
  return order;
}

function changedFields(was: Fields, is: Fields): readonly string[] {
  if (was === is) return [];
  const differs = (field: string) =>
    !Object.is(was[field], is[field]) && !matches(withActorPaths(was[field]), withActorPaths(is[field]));
  return Object.keys({ ...was, ...is })
    .filter(differs)
    .sort();
}
