import type { StandardJSONSchemaV1, StandardSchemaV1 } from '@standard-schema/spec';
import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { isPlain } from '@synod/protocol/internal/values';
import { describeError, isPromise, unlessThrown } from '@synod/statechart/internal';
import { toJsonSchema } from '@valibot/to-json-schema';
import type fc from 'fast-check';
import { CUSTOM_TYPE_KEYWORD, type JsonSchema, jsonSchemaArbitrary } from './json-schema.ts';

/** A schema of any library that has the Standard Schema interface: zod, valibot, arktype and others. */
export type PayloadSchema = StandardSchemaV1;

/** Whether a value implements Standard Schema. In some libraries, schemas are functions. */
export const isStandardSchema = (value: unknown): value is PayloadSchema =>
  typeof (value as Partial<PayloadSchema> | null | undefined)?.['~standard']?.validate === 'function';

/** Returns why a value is invalid, or undefined if it is valid. */
export type PayloadValidator = (value: unknown) => string | undefined;

export const payloadValidatorOf = (schema: PayloadSchema | undefined, what: string): PayloadValidator | undefined =>
  schema && ((value) => validationIssues(schema, value, what));

/** @throws SynodError `SCHEMA_ASYNC`, `SCHEMA_FAILED`. */
function validationIssues(schema: PayloadSchema, value: unknown, what: string): string | undefined {
  let result: ReturnType<PayloadSchema['~standard']['validate']>;
  try {
    result = schema['~standard'].validate(value);
  } catch (cause) {
    throw new SynodError(
      'SCHEMA_FAILED',
      `The schema of ${what} threw "${describeError(cause)}" instead of returning issues; correct it, or give cases instead.`,
      { cause },
    );
  }
  if (isPromise(result)) {
    result.catch(() => {});
    throw new SynodError(
      'SCHEMA_ASYNC',
      `The schema of ${what} validates asynchronously, which is not supported; give a synchronous schema, or cases instead.`,
    );
  }
  return result.issues ? describeIssues(result.issues) : undefined;
}

/** Returns an arbitrary built from the schema's JSON Schema, if it has one. Some of its values may fail validation. */
export function schemaArbitrary(schema: PayloadSchema): fc.Arbitrary<unknown> | undefined {
  const json = jsonSchemaOf(schema);
  return json === undefined ? undefined : jsonSchemaArbitrary(json);
}

/** Returns the values that a schema lists as constants or in enumerations. */
export function literalsOfSchema(schema: PayloadSchema): readonly unknown[] {
  const within = (part: unknown): readonly unknown[] =>
    Object.entries(isPlain(part) ? part : {}).flatMap(([key, each]) =>
      /^(enum|const)$/.test(key) ? each : within(each),
    );
  return within(jsonSchemaOf(schema));
}

/** Returns the JSON Schema of a schema's input, or undefined if the library cannot provide it. */
export function jsonSchemaOf(schema: PayloadSchema): JsonSchema | undefined {
  const standard = schema['~standard'];
  const { jsonSchema } = standard as Partial<StandardJSONSchemaV1.Props>;
  const options = { target: 'draft-2020-12', ...(standard.vendor === 'zod' && { libraryOptions: ZOD }) };
  if (jsonSchema) return unlessThrown(() => jsonSchema.input(options));
  return standard.vendor === 'valibot' ? unlessThrown(() => valibotSchema(schema)) : undefined;
}

/** Types that JSON lacks. Zod and valibot use the same names for them. */
const OWN = new Set(['date', 'bigint', 'map', 'set', 'undefined']);

const ZOD = {
  unrepresentable: 'any',
  override: ({ zodSchema, jsonSchema }: { zodSchema: { _zod: { def: { type: string } } }; jsonSchema: object }) => {
    const { type } = zodSchema._zod.def;
    if (OWN.has(type)) Object.assign(jsonSchema, { [CUSTOM_TYPE_KEYWORD]: type });
  },
};

function valibotSchema(schema: PayloadSchema): JsonSchema {
  return toJsonSchema(schema as unknown as Parameters<typeof toJsonSchema>[0], {
    errorMode: 'ignore',
    typeMode: 'input',
    overrideSchema: ({ valibotSchema }) =>
      OWN.has(valibotSchema.type) ? ({ [CUSTOM_TYPE_KEYWORD]: valibotSchema.type } as object) : undefined,
  }) as JsonSchema;
}
