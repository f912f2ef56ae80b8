import { canonical } from '@synod/protocol/internal/values';
import type { Expectation } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import type { FieldMismatch } from './compare.ts';

const FIELDS = ['state', 'context'] as const;
type Field = (typeof FIELDS)[number];

/** An accepted observation, with the model's state and whole context at that time. */
interface Sighting {
  readonly expected: Expectation;
  readonly shown: readonly Field[];
  readonly missing: readonly Field[];
  readonly contextKeys: readonly string[];
}

/**
 * Finds a state or context that the system has lost during a run. `context: undefined` alone proves nothing, because a
 * correct system has no record before its creation or after its deletion. It is a loss if the system has shown the
 * field in the same state of the model. The record may be gone, though, if since then a field of the model has become
 * empty or zero, a text or a flag has changed, or a field that `observe` omits has changed. It may also be gone if the
 * context is back at values for which the field was undefined before.
 */
export class Sightings {
  readonly #all: Sighting[] = [];

  add(expected: Expectation, observed: Expectation | undefined): void {
    const contextKeys = Object.keys(observed?.context ?? {});
    const shown = FIELDS.filter((field) => (field === 'state' ? observed?.state : contextKeys.length > 0));
    this.#all.push({ expected, shown, missing: missingIn(observed), contextKeys });
  }

  losses(expected: Expectation, observed: Expectation | undefined): readonly FieldMismatch[] {
    return missingIn(observed)
      .filter((field) => expected.state !== undefined && expected[field] && this.#mustShow(field, expected))
      .map((field) => ({ field, expected: expected[field], actual: observed?.[field] }));
  }

  #mustShow(field: Field, { state, context = {} }: Expectation): boolean {
    const inState = this.#all.filter(({ expected }) => canonical(expected.state) === canonical(state));
    const changedSince = ({ expected }: Sighting) =>
      Object.keys(context).filter((key) => canonical(context[key]) !== canonical(expected.context?.[key]));
    const isAlike = (earlier: Sighting) =>
      changedSince(earlier).every((key) => earlier.contextKeys.includes(key) && !mayMarkRemoval(context[key]));
    return (
      inState.some((each) => each.shown.includes(field) && isAlike(each)) &&
      !inState.some((each) => each.missing.includes(field) && changedSince(each).length === 0)
    );
  }
}

/** The fields that `observe` returns without a value. A field that it leaves out is not missing. */
const missingIn = (observed: Expectation | undefined): readonly Field[] =>
  observed ? FIELDS.filter((field) => field in asRecord(observed) && (observed[field] ?? null) === null) : FIELDS;

/** Whether a value is empty, or may be a flag or a status such as "deleted". */
const mayMarkRemoval = (value: unknown): boolean =>
  !value || (typeof value === 'object' ? Object.keys(value).length === 0 : typeof value !== 'number');
