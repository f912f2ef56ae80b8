import { isPlain, isPlainObject } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import { mapFields } from '../values/map-fields.ts';
import { errorClassesUsedBy } from './used.ts';

// A module need not export the classes that its guards name.
// So a test has a plain `Error` whose field `instanceOf` names the class.

/** Creates the error that stands for an instance of a class in tests, with the fields of `value`. */
export function errorOfClass(className: string, value?: unknown): Error {
  const { message, ...fields } = isPlainObject(value) ? value : ({} as Record<string, unknown>);
  const marks = className === 'Error' ? {} : { name: className, instanceOf: className };
  return Object.assign(new Error(typeof message === 'string' ? message : 'failed'), marks, fields);
}

/** Errors are looked for down to this depth of a payload. */
const MAX_DEPTH = 6;

/**
 * Replaces the errors from `errorOfClass` in a payload with instances of the machine's classes.
 * No constructor is called.
 */
export function withErrorClasses<T>(machine: AnyStateMachine, value: T, depth = MAX_DEPTH): T {
  if (typeof value !== 'object' || (depth === MAX_DEPTH && errorClassesUsedBy(machine).size === 0)) return value;
  if (value instanceof Error && 'instanceOf' in value) {
    const { instanceOf, ...fields } = value;
    const known = errorClassesUsedBy(machine).get(String(instanceOf));
    return known ? Object.setPrototypeOf(Object.assign(new Error(value.message), fields), known.prototype) : value;
  }
  if (depth === 0 || !isPlain(value)) return value;
  return mapFields(value, (part) => withErrorClasses(machine, part, depth - 1)) as T;
}
