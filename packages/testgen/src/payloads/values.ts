import { SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import fc from 'fast-check';
import { hiddenPartsOf } from '../code/captured.ts';
import { distinctByValue, simplestFirst, structuralKey } from '../values/identity.ts';
import { ValueInterner } from '../values/interner.ts';
import { ValueKeys } from '../values/value-keys.ts';
import { withFieldValues } from './compose.ts';
import type { SuppliedValues } from './options.ts';
import type { ProposedPayload } from './propose.ts';
import { type PayloadValidator, schemaArbitrary } from './schema/standard.ts';

/** How many values are drawn from a schema, and how many valid ones are kept. */
const DRAWS = 300;
const KEPT = 40;
/** The number of drawn values that serve as base values for the solver's field overrides. */
const BASES = 3;

/**
 * Validates the user's cases and removes duplicates.
 * @throws SynodError `PAYLOAD_REFUSED` if a case fails its schema.
 */
export function validateCases(
  cases: readonly unknown[],
  validate: PayloadValidator | undefined,
  what: string,
): readonly unknown[] {
  for (const [index, value] of cases.entries()) {
    const why = validate?.(value);
    if (why === undefined) continue;
    throw new SynodError(
      'PAYLOAD_REFUSED',
      `Case ${index + 1} of ${what} does not match its schema: ${why}. Correct the case or the schema.`,
    );
  }
  const keys = new ValueKeys(new ValueInterner(), [], hiddenPartsOf);
  return distinctByValue(cases, (each) => `${structuralKey(each)} ${keys.of(each)}${keys.referencesIn([each])}`);
}

/** Draws values from a schema or an arbitrary, simplest first. */
export function drawValues(
  { schema, arbitrary }: SuppliedValues,
  seed: number,
  validate: PayloadValidator | undefined,
  most = KEPT,
): readonly unknown[] {
  const source = arbitrary ?? (schema && schemaArbitrary(schema));
  if (!source) return [];
  const values = simplestFirst(distinctByValue(fc.sample(source, { seed, numRuns: DRAWS })));
  return (validate ? values.filter((value) => validate(value) === undefined) : values).slice(0, most);
}

/**
 * Returns the values drawn from a schema, plus valid variations that satisfy or fail the machine's conditions.
 * @throws SynodError `SCHEMA_OPAQUE` if no valid value is found.
 */
export function payloadsFromSchema(
  drawn: readonly unknown[],
  proposals: readonly ProposedPayload[],
  accepts: (value: unknown) => boolean,
  what: string,
): readonly unknown[] {
  const bases = drawn.length > 0 ? drawn : [proposals[0]?.value, undefined, 'a', 1, true, {}].filter(accepts);
  const sought = proposals.flatMap(({ chosen, value }) => {
    if (chosen.size === 0) return [];
    const changed = bases.slice(0, BASES).map((base) => (isObject(base) ? withFieldValues(base, chosen) : value));
    return [...changed, value].filter(accepts);
  });
  const values = distinctByValue([...bases.slice(0, 1), ...sought, ...bases.slice(1)]);
  if (values.length > 0) return values;
  throw new SynodError(
    'SCHEMA_OPAQUE',
    `Cannot generate values for ${what}, because its schema has no JSON Schema; give cases or a fast-check arbitrary.`,
  );
}
