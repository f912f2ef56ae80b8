import { isObject, isPlainObject } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import { membersUsedBy } from '../../summary/used.ts';
import { distinctByValue, structuralKey } from '../../values/identity.ts';
import { entryOf } from '../../values/memoize.ts';
import { BoundedMap } from '../cache.ts';
import { withFilledFields } from '../compose.ts';
import { pathStartsWith } from '../infer/facts.ts';
import type { PayloadModel } from '../infer/model.ts';
import { type ProposedPayload, proposePayloads } from '../propose.ts';
import { coerceToType } from './coerce.ts';
import { matchesType } from './fits.ts';
import { type FieldUsageLookup, fillUnknownParts, MAX_SAMPLES, samplesOfType } from './samples.ts';
import { type TypeShape, withoutOptionalFields } from './shape.ts';

/** The number of samples that serve as base values for the solver's field overrides. */
const BASES = 3;
/** Maximum literals that are always tried. */
const NAMED = 16;
/** The number of literals that are combined in pairs. */
const PAIRED = 6;

/** Samples of one payload, derived from its type. */
export interface PayloadSamples {
  readonly shape: TypeShape;
  readonly plain: unknown;
  /** Values that the type lists, such as the members of `'up' | 'down'`. All of them are tried. */
  readonly named: readonly unknown[];
  readonly others: readonly unknown[];
  /** Returns values that together have each member of each union. */
  members(): readonly unknown[];
  /** Caches the well-typed values for each set of field overrides. */
  readonly overridden: Map<string, readonly unknown[]>;
}

/**
 * Returns samples of a type.
 * Parts of unknown type are inferred from the machine's functions. Optional fields that none of them names come last.
 */
export function payloadSamplesOfType(
  shape: TypeShape,
  model: PayloadModel,
  machine: AnyStateMachine,
): PayloadSamples | undefined {
  const usage: FieldUsageLookup = (path) => {
    const near = model.fields.filter((field) => pathStartsWith(field.path, path) || pathStartsWith(path, field.path));
    return near.find((field) => field.path.length === path.length) ?? (near.length > 0 ? {} : undefined);
  };
  const used = new Set([...membersUsedBy(machine), ...model.fields.flatMap(({ path }) => path)]);
  const [samples, whole] = [withoutOptionalFields(shape, used), shape].map((each) => samplesOfType(each, usage));
  if (!samples || !whole) return undefined;
  // A machine can read a field without naming it, as a schema or `Object.keys` does.
  const full =
    structuralKey(whole.plain) === structuralKey(samples.plain)
      ? []
      : [whole.plain, ...whole.named.slice(0, MAX_SAMPLES), ...whole.others];
  const [read] = proposePayloads(model, () => [], 0, 1);
  const filled = (value: unknown): unknown => fillUnknownParts(value, read?.value);
  const plain = filled(samples.plain);
  const named = [...samples.named.slice(0, NAMED), ...full.slice(0, 1)].map(filled);
  const others = [...samples.named.slice(NAMED, MAX_SAMPLES), ...samples.others, ...full.slice(1)].map(filled);
  return {
    shape,
    plain,
    named,
    members: () => [samples, whole].flatMap((each) => [each.plain, ...each.named]).map(filled),
    overridden: new BoundedMap(),
    others: [...pairsOf(plain, named).filter((value) => matchesType(value, shape)), ...others],
  };
}

/** Returns the samples of a type, plus well-typed variations that satisfy or fail the machine's conditions. */
export function payloadsFromType(samples: PayloadSamples, proposals: readonly ProposedPayload[]): readonly unknown[] {
  const { shape, plain, named, others, overridden } = samples;
  const bases = [plain, ...named, ...others].slice(0, BASES);
  const wellTyped = ({ chosen, value }: ProposedPayload) =>
    bases
      .map((base) => coerceToType(isObject(base) ? withFilledFields(base, chosen) : value, shape))
      .filter((each) => matchesType(each, shape));
  const sought = proposals.flatMap((each) =>
    each.chosen.size === 0 ? [] : entryOf(overridden, structuralKey([...each.chosen]), () => wellTyped(each)),
  );
  return distinctByValue([plain, ...named, ...sought, ...others]);
}

/**
 * Combines single-field variations in pairs: `{ mine: false }` and `{ seen: false }` give
 * `{ mine: false, seen: false }`.
 */
function pairsOf(plain: unknown, values: readonly unknown[]): readonly unknown[] {
  if (!isPlainObject(plain)) return [];
  const changes = values
    .slice(0, PAIRED)
    .map((value) => (isPlainObject(value) ? Object.entries(value).filter(([key, part]) => part !== plain[key]) : []));
  return changes.flatMap((one, index) =>
    changes.slice(index + 1).map((other) => ({ ...plain, ...Object.fromEntries([...other, ...one]) })),
  );
}
