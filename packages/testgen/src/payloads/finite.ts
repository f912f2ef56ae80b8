import type { AnyStateMachine } from 'xstate';
import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { structuralKey } from '../values/identity.ts';
import type { ValueInterner } from '../values/interner.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { PayloadCache } from './cache.ts';
import { USE_DEFAULT_VALUE } from './infer/candidate.ts';
import type { FieldConstraint } from './infer/constraints.ts';
import { pathStartsWith } from './infer/facts.ts';
import { fieldsWithPayloads, type PayloadModel } from './infer/model.ts';
import { collectionKeys, collectionValues } from './lookup.ts';

/** The most values of one field that are derived from earlier payloads. */
const MAX_DERIVED = 4;

/**
 * Limits the values that a model derives from stored payloads. For `event.id !== context.id`, it would otherwise derive
 * a new id from each stored one. Values that the context already holds do not count.
 */
export function withFiniteValues(model: PayloadModel, machine: AnyStateMachine, ids: ValueInterner): PayloadModel {
  const fields = fieldsWithPayloads(machine);
  const pools = new Map<string, Map<string, unknown>>();
  const limit = (constraint: FieldConstraint): FieldConstraint => {
    const { path } = constraint;
    if (!model.stored.some((each) => pathStartsWith(path, each) || pathStartsWith(each, path))) return constraint;
    const pool = entryOf(pools, encodeFieldPath(path), () => new Map<string, unknown>());
    return { ...constraint, draw: (look) => drawFromPool(constraint, look, fields, pool) };
  };
  // Many solutions have the same constraint.
  const byPath = memoizeWeak((_: FieldConstraint['draw']) => new Map<string, FieldConstraint>());
  const cached = (constraint: FieldConstraint): FieldConstraint =>
    entryOf(byPath(constraint.draw), encodeFieldPath(constraint.path), () => {
      const cache = new PayloadCache(ids);
      const { draw } = limit(constraint);
      return { ...constraint, draw: (look) => cache.ofParts(look, draw) };
    });
  return { ...model, ways: model.ways.map((solutions) => solutions.map((solution) => solution.map(cached))) };
}

/**
 * Draws the values of a constraint. A derived value joins the pool. If the pool is full, its members replace the value.
 */
function drawFromPool(
  { draw }: FieldConstraint,
  look: ContextLookup,
  fields: ReadonlySet<string>,
  pool: Map<string, unknown>,
): readonly unknown[] {
  // A lookup returns the same array for each use of a path.
  const read = new Set<readonly unknown[]>();
  const values = draw((path) => {
    const found = look(path);
    if (fields.has('*') || fields.has(path[0] ?? '*')) read.add(found);
    return found;
  });
  const held = new Set([...read].flat().flatMap(withMembers));
  if (held.size === 0) return values;
  return values.flatMap((value) => {
    if (value === USE_DEFAULT_VALUE || held.has(value)) return [value];
    const key = structuralKey(value);
    if (pool.size < MAX_DERIVED) pool.set(key, value);
    return pool.has(key) ? [value] : [...pool.values()];
  });
}

const withMembers = (value: unknown): readonly unknown[] =>
  typeof value === 'object' && value !== null ? [value, ...collectionKeys(value), ...collectionValues(value)] : [value];
