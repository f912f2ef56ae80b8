import type { EntityFields } from './store.ts';
import { storableText } from './values.ts';

/** The most bytes of an entity's fields, with their names. */
const MAX_FIELDS_BYTES = 4_096;

/** The values that the option `fields` may return. */
export type FieldValues<TFields = EntityFields> = {
  readonly [Name in keyof TFields]: EntityFields[string] | Date | undefined;
};

/** Returns undefined for a value that no field can have. */
export function storedFieldOf(value: unknown): EntityFields[string] | undefined {
  if (typeof value === 'string') return storableText(value);
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (value instanceof Date) return value.toJSON();
  return typeof value === 'boolean' ? value : value == null ? null : undefined;
}

/** Converts the result of the option `fields`, or throws an error that says what is wrong with it. */
export function storedFieldsOf(values: unknown): EntityFields {
  if (values instanceof Promise) values.catch(() => {});
  if (typeof values !== 'object' || !values || Symbol.iterator in values || values instanceof Promise)
    throw new Error('it must return a plain object');
  const fields: Record<string, EntityFields[string]> = {};
  let bytes = 0;
  for (const name of Object.keys(values)) {
    const value = storedFieldOf(values[name as never]);
    if (value === undefined) throw new Error(`the field "${name}" is no text, number, boolean, Date or null`);
    fields[storableText(name)] = value;
    bytes += Buffer.byteLength(name) + 8 + (typeof value === 'string' ? Buffer.byteLength(value) : 0);
  }
  if (bytes > MAX_FIELDS_BYTES) throw new Error(`they have ${bytes} bytes, and ${MAX_FIELDS_BYTES} are allowed`);
  return fields;
}
