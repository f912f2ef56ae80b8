import { canonical } from '@synod/protocol/internal';
import fc from 'fast-check';
import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { structuralKey } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { composePayload, type FieldValues } from './compose.ts';
import { combineContextIds } from './context-ids.ts';
import { defaultFieldValues, matchesInferredType } from './defaults.ts';
import { USE_DEFAULT_VALUE } from './infer/candidate.ts';
import type { ConstraintSet, FieldConstraint } from './infer/constraints.ts';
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
 * Proposes payloads, deterministically, in this order: the default, values that satisfy or fail one condition, values for two conditions at
 * once, the default with one field changed, and random values.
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
  const { fields, leaves } = partsOf(model);
  yield new Map();
  const seen = new Set<string>();
  const isNew = (way: FieldValues): boolean => seen.size < seen.add(structuralKey(way)).size;
  // Many guards ask for the same values, whose combinations need to be built only once.
  const asked = new Set<string>();
  const ways = model.ways
    .map((solutions) => solutions.flatMap((solution) => assignments(solution, fields, look, asked)).filter(isNew))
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
  yield* drawn(leaves, ways, seed);
}

/** Returns combinations of field values for a set of constraints, or none if the same values are in `asked`. */
function assignments(
  solution: ConstraintSet,
  fields: ReadonlyMap<string, FieldOf>,
  look: ContextLookup,
  asked: Set<string>,
): readonly FieldValues[] {
  const valuesByField = new Map<string, unknown[]>();
  for (const constraint of solution) {
    const key = encodeFieldPath(constraint.path);
    valuesByField.set(key, [...(valuesByField.get(key) ?? []), ...satisfyingValues(constraint, fields.get(key), look)]);
  }
  const question = canonical([...valuesByField]);
  if (asked.has(question)) return [];
  asked.add(question);
  let ways: readonly FieldValues[] = [new Map()];
  for (const [key, values] of valuesByField)
    ways = [...values, ...fused(values)]
      .slice(0, PER_FIELD)
      .flatMap((value) =>
        ways.map((way) =>
          value === USE_DEFAULT_VALUE && !isLeaf(key, fields) ? way : new Map([...way, [key, value]]),
        ),
      )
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

const isLeaf = (key: string, fields: ReadonlyMap<string, FieldOf>): boolean =>
  ![...fields.keys()].some((other) => other.startsWith(`${key}\u0000`));

function satisfyingValues(
  constraint: FieldConstraint,
  field: FieldOf | undefined,
  look: ContextLookup,
): readonly unknown[] {
  const values = constraint.draw(look);
  const suited = field
    ? values.filter((value) => value === USE_DEFAULT_VALUE || matchesInferredType(value, field))
    : values;
  const chosen = suited.length > 0 ? suited : values;
  return chosen.map((value) => (value === USE_DEFAULT_VALUE && field ? (defaultFieldValues(field)[0] ?? 'a') : value));
}

const leavesOf = (model: PayloadModel): readonly FieldOf[] => {
  const keys = model.fields.map(({ path }) => encodeFieldPath(path));
  return model.fields.filter(
    ({ path }) =>
      !keys.some((key) => (path.length === 0 ? key !== '' : key.startsWith(`${encodeFieldPath(path)}\u0000`))),
  );
};

/** Caches the parts of a model that do not depend on the context. */
const partsOf = memoizeWeak((model: PayloadModel) => {
  const leaves = leavesOf(model);
  return {
    fields: new Map(model.fields.map((field) => [encodeFieldPath(field.path), field])),
    leaves,
    plain: new Map(leaves.map((field) => [encodeFieldPath(field.path), defaultFieldValues(field)[0]])),
  };
});

/** Returns random combinations of the solved and the default values of each field. */
function drawn(
  leaves: readonly FieldOf[],
  ways: readonly (readonly FieldValues[])[],
  seed: number,
): readonly FieldValues[] {
  const values = new Map<string, unknown[]>(
    leaves.map((field) => [encodeFieldPath(field.path), [...defaultFieldValues(field)]]),
  );
  for (const [key, value] of ways.flat().flatMap((way) => [...way]))
    values.set(key, [...(values.get(key) ?? []), value]);
  if (values.size < 2) return [];
  const arbitrary = fc.tuple(
    ...[...values].map(([key, each]) => fc.constantFrom(...each).map((value) => [key, value] as const)),
  );
  return fc.sample(arbitrary, { seed, numRuns: DRAWN }).map((entries) => new Map(entries));
}
