import { createHash, type Hash } from 'node:crypto';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { isMap, isSet } from '@synod/statechart/internal';

interface JsonSchemaSource {
  readonly jsonSchema?: { input(options: object): unknown; output(options: object): unknown };
}

/**
 * Identifies the definition of a schema, without running it. A schema of valibot is data, and some libraries describe
 * theirs as JSON Schema. Any other may hide its rules in closures, so the source of `apply` counts too.
 */
export function fingerprintOf(schema: StandardSchemaV1, apply: unknown): string {
  const hash = createHash('sha256');
  const definition = schema['~standard'].vendor === 'valibot' ? schema : (jsonSchemaOf(schema) ?? [schema, apply]);
  describe(definition, hash, new Map());
  return hash.digest('base64url').slice(0, 12);
}

/** Leaves out defaults, because a function may draw them anew for each call. */
function jsonSchemaOf(schema: StandardSchemaV1): string | undefined {
  const options = { target: 'draft-2020-12', libraryOptions: { unrepresentable: 'any' } };
  try {
    const { jsonSchema } = schema['~standard'] as JsonSchemaSource;
    const described = jsonSchema && [jsonSchema.input(options), jsonSchema.output(options)];
    return JSON.stringify(described, (key, value) => (key === 'default' ? undefined : value));
  } catch {
    // JSON Schema cannot express this schema.
    return undefined;
  }
}

/** Adds a value and its fields to the hash. It calls no getter. */
function describe(value: unknown, hash: Hash, seen: Map<unknown, number>): void {
  if (typeof value !== 'object' || value === null || value instanceof RegExp) hash.update(`${String(value)},`);
  else if (seen.has(value)) hash.update(`#${seen.get(value)},`);
  else {
    seen.set(value, seen.size);
    const fields = Object.getOwnPropertyDescriptors(isMap(value) || isSet(value) ? [...value] : value);
    for (const [key, field] of Object.entries(fields)) describe(field.value, hash.update(`${key}:`), seen);
    hash.update(';');
  }
}
