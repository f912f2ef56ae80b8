import { isObject } from '@synod/protocol/internal';
import { errorOfClass } from '../code/error-classes.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { addWorkOfValues } from '../world/work.ts';
import { type Ranking, rankPayloads } from './choose.ts';
import { atStart } from './contexts.ts';
import { withoutType } from './events.ts';
import { limitPayloads } from './first.ts';
import { proposePayloads } from './propose.ts';
import type { PayloadSlot } from './slot.ts';
import { hasGuessedPart } from './types/fits.ts';
import { payloadsFromType } from './types/values.ts';
import { type PayloadValidator, payloadsFromSchema } from './values.ts';

/** Maximum proposed values per payload. The lower limit applies if they must be recomputed for each context. */
export const MAX_PROPOSALS = 240;
const MAX_IN_CONTEXT = 48;

/** Returns the values for tests in a context: all cases, and samples up to the limit. */
export function samplesForTests(slot: PayloadSlot, context: unknown, limit: number): readonly unknown[] {
  return limitPayloads(rankingOf(slot, context).values, Math.max(limit, slot.cases?.length ?? 0), slot.named);
}

/** Returns the values for a check in a context. The limit does not cut off a value that a guard needs, or a declared one that throws. */
export function samplesForCheck(slot: PayloadSlot, context: unknown, limit: number): readonly unknown[] {
  const { values, needed, throwing } = rankingOf(slot, context, slot.model.contextFields, addWorkOfValues);
  const samples = limitPayloads(values, Math.max(limit, needed), slot.named);
  const further = throwing?.length ? [...throwingSamplesOf(slot)(throwing), ...slot.found] : slot.found;
  if (slot.errorClasses && !slot.cases && !slot.drawn) notePlainError(slot, values[0], context);
  return further.length === 0 ? samples : distinctByValue([...samples, ...further]);
}

/** Guessed errors have every field that the code reads. Records a plain error as left out if the code throws without these fields. */
function notePlainError({ model, leftOut, eventOf, evaluators }: PayloadSlot, sample: unknown, context: unknown): void {
  if (leftOut.size > 0 || model.fields.every(({ path: [field = 'message'] }) => field === 'message')) return;
  const plain = new Error('a');
  const { values } = atStart(() => rankPayloads([sample, plain], eventOf, { ...evaluators, later: [] }, context));
  if (!values.includes(plain)) leftOut.add(structuralKey(plain));
}

/** Picks a declared value from each group of throwing ones. Records the groups that have only guesses. */
const throwingSamplesOf = memoizeWeak((slot: PayloadSlot) =>
  memoizeWeak((groups: readonly (readonly unknown[])[]) =>
    groups.flatMap((group) => {
      const declared = group.filter((value) => isDeclared(slot, value));
      if (declared.length === 0) for (const value of group) slot.leftOut.add(structuralKey(value));
      return limitPayloads(declared, 1, slot.named);
    }),
  ),
);

const isDeclared = ({ typed, drawn, isEvent }: PayloadSlot, value: unknown): boolean =>
  typed ? !hasGuessedPart(isEvent ? withoutType(value) : value, typed.shape) : drawn !== undefined;

function rankingOf(
  slot: PayloadSlot,
  context: unknown,
  fields?: readonly string[],
  charge?: typeof addWorkOfValues,
): Ranking {
  const { cases, model, cached } = slot;
  if (cases && !slot.drawn) return { values: cases, needed: cases.length };
  return cached.of(model.usesContext ? context : undefined, fields, () => {
    const ranking = atStart(() => {
      const proposals = proposalsOf(slot, context);
      charge?.(proposals.length, context);
      return rankPayloads(proposals, slot.eventOf, slot.evaluators, context);
    });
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
export function proposalsOf(slot: PayloadSlot, context: unknown): readonly unknown[] {
  const { model, drawn, validate, what, seed, shape, typed, errorClasses = [] } = slot;
  const most = model.usesContext && !model.names ? MAX_IN_CONTEXT : MAX_PROPOSALS;
  if (drawn && !validate) return drawn;
  return slot.cached.ofParts(context, (look) => {
    if (drawn && validate) {
      const validateShaped: PayloadValidator = (value) =>
        isObject(value) || !slot.isEvent ? validate(shape(value)) : 'no event';
      return payloadsFromSchema(drawn, model, look, validateShaped, { seed, most, what }).map(shape);
    }
    if (typed)
      return payloadsFromType(typed, model, look, { seed, most }).map((value) =>
        isObject(value) ? shaperOf(slot)(value) : shape(value),
      );
    return proposePayloads(model, look, seed, most).flatMap(({ value }) => [
      shape(value),
      ...errorClasses.map((name) => errorOfClass(name, value)),
    ]);
  });
}
