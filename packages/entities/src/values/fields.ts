import { isDate, isPromise, isTemporal, millisecondsOf, type TemporalValue } from '@synod/statechart/internal';
import type { EntityFields } from '../contract/store.ts';
import { storableText } from './values.ts';

/** The most bytes of an entity's fields, with their names. */
const MAX_FIELDS_BYTES = 4_096;

/** The values that the option `fields` may return. */
export type FieldValues<TFields = EntityFields> = {
  readonly [Name in keyof TFields]: EntityFields[string] | Date | TemporalValue | undefined;
};

/** Returns undefined for a value that no field can have. */
export function storedFieldOf(value: unknown): EntityFields[string] | undefined {
  if (typeof value === 'string') return storableText(value);
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (isDate(value) || isTemporal(value)) {
    // Points in time get one form, whose texts sort as their times do.
    const time = millisecondsOf(value);
    return typeof time === 'number' ? new Date(time).toJSON() : String(value);
  }
  return typeof value === 'boolean' ? value : value == null ? null : undefined;
}

const bytesOf = (name: string, value: unknown): number =>
  Buffer.byteLength(name) + 8 + (typeof value === 'string' ? Buffer.byteLength(value) : 0);

export type OnOmit = (name: string, why: string, value: unknown) => void;

/** Converts the result of the option `fields`, and reports each omitted field. Throws unless it is an object. */
export function storedFieldsOf(values: unknown, onOmit: OnOmit, maxBytes = MAX_FIELDS_BYTES): EntityFields {
  if (isPromise(values)) values.catch(() => {});
  if (typeof values !== 'object' || !values || Symbol.iterator in values || isPromise(values))
    throw new Error('it must return a plain object');
  const fields: Record<string, EntityFields[string]> = {};
  let bytes = 0;
  for (const name of Object.keys(values)) {
    const value = storedFieldOf(values[name as never]);
    if (value === undefined) onOmit(name, 'it is no text, number, boolean, Date or null', values[name as never]);
    else {
      const storedName = storableText(name);
      fields[storedName] = value;
      bytes += bytesOf(storedName, value);
    }
  }
  if (bytes <= maxBytes) return fields;
  for (const [name, value] of Object.entries(fields).sort((a, b) => bytesOf(...b) - bytesOf(...a))) {
    onOmit(name, `the fields have ${bytes} bytes with it, and ${maxBytes} are allowed`, value);
    delete fields[name];
    bytes -= bytesOf(name, value);
    if (bytes <= maxBytes) break;
  }
  return fields;
}
