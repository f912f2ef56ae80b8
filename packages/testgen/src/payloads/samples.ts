import { isObject } from '@synod/protocol/internal/values';
import type { ContextLookup } from '../code/lens.ts';
import { errorOfClass } from '../summary/error-classes.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { type Ranking, rankPayloads } from './choose.ts';
import { atStart } from './contexts.ts';
import { withoutType } from './events.ts';
import { contextLookup } from './lookup.ts';
import { proposePayloads } from './propose.ts';
import type { PayloadSlot } from './slot.ts';
import { matchesType } from './types/fits.ts';
import { payloadsFromType } from './types/values.ts';
import { payloadsFromSchema } from './values.ts';

/** Maximum proposed values per payload. The lower limit applies if they must be recomputed for each context. */
const MAX_PROPOSALS = 240;
const MAX_IN_CONTEXT = 48;

const beginningsOf = memoizeWeak((_: readonly unknown[]) => new Map<number, readonly unknown[]>());

/** Returns the first `count` values plus those in `always`. Repeated calls return the same array. */
export function limitPayloads(values: readonly unknown[], count: number, always?: ReadonlySet<string>) {
  if (values.length <= count) return values;
  const isKept = (value: unknown, index: number) => index < count || always?.has(structuralKey(value));
  return entryOf(beginningsOf(values), count, () => values.filter(isKept));
}

export const isDeclared = ({ typed, drawn, isEvent }: PayloadSlot, value: unknown): boolean =>
  typed ? matchesType(isEvent ? withoutType(value) : value, typed.shape, 'declared') : drawn !== undefined;

/** Returns samples that a type or schema allows, but on which a guard or assignment throws. */
function throwingSamplesOf(slot: PayloadSlot, { throwing = [] }: Ranking): readonly unknown[] {
  const declared = throwing.map((group) => group.filter((value) => isDeclared(slot, value)));
  return declared.flatMap((group) => limitPayloads(group, 1, slot.named));
}

/** Returns the values for tests in a context: all cases, and samples up to the limit. Records those that throw. */
export function samplesForTests(slot: PayloadSlot, context: unknown, limit: number): readonly unknown[] {
  const ranking = rankingOf(slot, context);
  if (slot.leftOut.size === 0)
    for (const value of throwingSamplesOf(slot, ranking)) slot.leftOut.add(structuralKey(value));
  return limitPayloads(ranking.values, Math.max(limit, slot.cases?.length ?? 0), slot.named);
}

/** Adds the throwing samples near the front, because random runs prefer early values. */
export function samplesWithThrowing(slot: PayloadSlot, context: unknown, limit: number): readonly unknown[] {
  const samples = samplesForTests(slot, context, limit);
  const throwing = throwingSamplesOf(slot, rankingOf(slot, context));
  return throwing.length > 0 ? samples.toSpliced(1, 0, ...throwing) : samples;
}

export function rankingOf(
  slot: PayloadSlot,
  context: unknown,
  fields?: readonly string[],
  propose = () => slot.cached.ofParts(contextLookup(context), (look) => proposalsOf(slot, look)),
): Ranking {
  const { cases, model, cached } = slot;
  if (cases && !slot.drawn) return { values: cases, needed: cases.length };
  return cached.of(model.usesContext ? context : undefined, fields, () => {
    const ranking = atStart(() => rankPayloads(propose(), slot.eventOf, slot.evaluators, context));
    return {
      ...ranking,
      values: distinctByValue([...(cases ?? []), ...ranking.values]),
      needed: cases?.length ?? ranking.needed,
    };
  });
}

/** Many contexts share a typed value, and so can share its event and that event's key. */
const shaperOf = memoizeWeak(({ shape }: PayloadSlot) => memoizeWeak(shape));

/** Returns the values from which the samples for a context are chosen. */
export function proposalsOf(slot: PayloadSlot, look: ContextLookup): readonly unknown[] {
  const { model, drawn, validate, what, seed, shape, typed, errorClasses = [] } = slot;
  const most = model.usesContext && !model.names ? MAX_IN_CONTEXT : MAX_PROPOSALS;
  if (drawn && !validate) return drawn;
  const proposals = proposePayloads(model, look, seed, most);
  const accepts = (value: unknown) => (isObject(value) || !slot.isEvent) && validate?.(shape(value)) === undefined;
  if (drawn) return payloadsFromSchema(drawn, proposals, accepts, what).map(shape);
  if (typed)
    return payloadsFromType(typed, proposals).map((each) => (isObject(each) ? shaperOf(slot)(each) : shape(each)));
  return proposals.flatMap(({ value }) => [shape(value), ...errorClasses.map((name) => errorOfClass(name, value))]);
}
