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

type Described = Pick<PayloadSlot, 'typed' | 'drawn' | 'validate' | 'isEvent' | 'shape'>;

export const sampleSpaceOf = (
  { typed, drawn, validate, isEvent, shape }: Described,
  proposals: SampleSpace['proposals'],
): SampleSpace => ({
  all: typed && allValuesOf(typed.shape)?.map(shape),
  isOpaque: drawn !== undefined,
  proposals,
  allows: (value) => {
    if (typed) return matchesType(isEvent ? withoutType(value) : value, typed.shape);
    return validate ? validate(value) === undefined : !drawn;
  },
});
