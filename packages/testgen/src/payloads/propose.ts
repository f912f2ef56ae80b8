import fc from 'fast-check';
import { type ContextLookup, MAX_LENGTH } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { valueText } from '../values/cycles.ts';
import { structuralKey } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { composePayload, type FieldValues } from './compose.ts';
import { combineContextIds } from './context-ids.ts';
import { defaultFieldValues, matchesInferredType } from './defaults.ts';
import { USE_DEFAULT_VALUE } from './infer/candidate.ts';
import type { ConstraintSet } from './infer/constraints.ts';
import type { PayloadModel } from './infer/model.ts';

/** A proposed value, and the fields in which it overrides the defaults. */
export interface ProposedPayload {
  readonly value: unknown;
  readonly chosen: FieldValues;
}

/** Maximum values per field, and maximum combinations, for one set of constraints. */
const PER_FIELD = 8;
const PER_PLAN = 12;
/** The number of fully random proposals. */
const DRAWN = 40;

type FieldOf = PayloadModel['fields'][number];

/**
 * Proposes payloads, deterministically, in this order: the default, values that satisfy or fail one condition, values
 * for two conditions at once, the default with one field changed, and random values.
 */
export function proposePayloads(
  model: PayloadModel,
  look: ContextLookup,
  seed: number,
  most: number,
): readonly ProposedPayload[] {
  const { plain } = partsOf(model);
  const found = new Map<string, ProposedPayload>();
  let tries = 0;
  for (const chosen of candidates(model, look, seed)) {
    const value = composePayload(plain, chosen);
    entryOf(found, structuralKey(value), () => ({ value, chosen }));
    if (found.size >= most || ++tries >= 2 * most) break;
  }
  return [...found.values()];
}

function* candidates(model: PayloadModel, look: ContextLookup, seed: number): Generator<FieldValues> {
  const { leaves } = partsOf(model);
  yield new Map();
  const seen = new Set<string>();
  const isNew = (way: FieldValues): boolean => seen.size < seen.add(structuralKey(way)).size;
  // Many guards ask for the same values, whose combinations need to be built only once.
  const asked = new Set<string>();
  const ways = model.ways
    .map((solutions) => solutions.flatMap((solution) => assignments(solution, model, look, asked)).filter(isNew))
    .filter((way) => way.length > 0);
  // Yield one solution per condition first, because the list may be truncated.
  for (const way of ways) if (way[0]) yield way[0];
  yield* combineContextIds(model, look);
  for (const way of ways) yield* way.slice(1);
  for (const [index, one] of ways.entries())
    for (const other of ways.slice(index + 1))
      for (const a of one.slice(0, 3)) for (const b of other.slice(0, 3)) yield new Map([...a, ...b]);
  for (const field of leaves)
    for (const value of defaultFieldValues(field)) yield new Map([[encodeFieldPath(field.path), value]]);
  // A field may matter only together with another, such as `value` with `name` in a form event.
  for (const beside of ways.slice(0, 4).flatMap((way) => way.slice(0, 3)))
    for (const field of leaves) {
      const key = encodeFieldPath(field.path);
      if (!beside.has(key)) for (const value of defaultFieldValues(field)) yield new Map([...beside, [key, value]]);
    }
  yield* drawn(leaves, ways.flat(), seed);
}

/** Returns combinations of field values for a set of constraints, or none if the same values are in `asked`. */
function assignments(solution: ConstraintSet, model: PayloadModel, look: ContextLookup, asked: Set<string>) {
  const valuesByField = new Map<string, unknown[]>();
  for (const { path, draw } of solution)
    entryOf(valuesByField, encodeFieldPath(path), () => []).push(
      ...satisfyingValues(
        draw(look).filter((value) => typeof value !== 'string' || value.length <= MAX_LENGTH),
        fieldAt(model, path),
      ),
    );
  const question = valueText([...valuesByField]);
  if (asked.has(question)) return [];
  asked.add(question);
  let ways: readonly FieldValues[] = [new Map()];
  for (const [key, values] of valuesByField)
    ways = [...values, ...fused(values)]
      .slice(0, PER_FIELD)
      .flatMap((value) => ways.map((way) => new Map([...way, [key, value]])))
      .slice(0, PER_PLAN);
  return ways;
}

/** Combines a prefix or suffix with a required length: `80` and five characters give `80aaa`. */
function fused(values: readonly unknown[]): readonly unknown[] {
  const texts = values.filter((value): value is string => typeof value === 'string' && value !== '').slice(0, 4);
  return texts.flatMap((short) =>
    texts.flatMap((long) =>
      short.length < long.length
        ? [short + long.slice(short.length), long.slice(0, long.length - short.length) + short]
        : [],
    ),
  );
}

/** Returns the field that a constraint of the model concerns. A model has a field for each of its constraints. */
export const fieldAt = (model: PayloadModel, path: readonly string[]): FieldOf =>
  partsOf(model).fields.get(encodeFieldPath(path)) as FieldOf;

export const suitedValues = (values: readonly unknown[], field: FieldOf): readonly unknown[] =>
  values.filter((value) => matchesInferredType(value, field));

function satisfyingValues(values: readonly unknown[], field: FieldOf): readonly unknown[] {
  const suited = suitedValues(values, field);
  const [usual] = defaultFieldValues(field);
  return (suited.length > 0 ? suited : values).map((value) => (value === USE_DEFAULT_VALUE ? usual : value));
}

/** Caches the parts of a model that do not depend on the context. */
const partsOf = memoizeWeak((model: PayloadModel) => {
  const isInside = ({ path }: FieldOf, outer: readonly string[]) =>
    path.length > outer.length && outer.every((key, at) => key === path[at]);
  const leaves = model.fields.filter(({ path }) => !model.fields.some((other) => isInside(other, path)));
  return {
    fields: new Map(model.fields.map((field) => [encodeFieldPath(field.path), field])),
    leaves,
    plain: new Map(leaves.map((field) => [encodeFieldPath(field.path), defaultFieldValues(field)[0]])),
  };
});

/** Returns random combinations of the solved and the default values of each field. */
function drawn(leaves: readonly FieldOf[], solved: readonly FieldValues[], seed: number): readonly FieldValues[] {
  const values = new Map(leaves.map((field) => [encodeFieldPath(field.path), [...defaultFieldValues(field)]]));
  for (const [key, value] of solved.flatMap((way) => [...way])) entryOf(values, key, () => []).push(value);
  if (values.size < 2) return [];
  const arbitrary = fc.tuple(
    ...[...values].map(([key, each]) => fc.constantFrom(...each).map((value) => [key, value] as const)),
  );
  return fc.sample(arbitrary, { seed, numRuns: DRAWN }).map((entries) => new Map(entries));
}
