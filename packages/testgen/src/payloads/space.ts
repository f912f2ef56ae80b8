import { structuralKey } from '../values/identity.ts';
import { type FieldValues, withFieldValues } from './compose.ts';
import { withoutType } from './events.ts';
import type { PayloadSlot } from './slot.ts';
import { allValuesOf } from './types/enumerate.ts';
import { matchesType } from './types/fits.ts';

/** The possible values of a payload that has no cases. */
export interface SampleSpace {
  /** All values, if the type has only a few. */
  readonly all: readonly unknown[] | undefined;
  /** Whether a schema or an arbitrary decides which values are possible. */
  readonly isOpaque: boolean;
  /** Returns the values from which the samples for a context are chosen. */
  proposals(context: unknown): readonly unknown[];
  allows(value: unknown): boolean;
}

export function allowsValue({ typed, drawn, validate, isEvent }: PayloadSlot, value: unknown): boolean {
  if (typed) return matchesType(isEvent ? withoutType(value) : value, typed.shape);
  return validate ? validate(value) === undefined : !drawn;
}

export const sampleSpaceOf = (payload: PayloadSlot, proposals: SampleSpace['proposals']): SampleSpace => ({
  all: payload.typed && allValuesOf(payload.typed.shape)?.map(payload.shape),
  isOpaque: payload.drawn !== undefined,
  proposals,
  allows: (value) => allowsValue(payload, value),
});

/** Keeps only the values that have one of these sets of fields. */
export function narrowSpace(
  space: SampleSpace | undefined,
  sets: readonly FieldValues[] | undefined,
): SampleSpace | undefined {
  if (!space || !sets) return space;
  const fits = (value: unknown) =>
    sets.some((each) => structuralKey(withFieldValues(value, each)) === structuralKey(value));
  return {
    ...space,
    all: space.all?.filter(fits),
    proposals: (context) => space.proposals(context).filter(fits),
    allows: (value) => fits(value) && space.allows(value),
  };
}
