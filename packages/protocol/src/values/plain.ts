import { isPlainObject } from '@synod/statechart/internal';

type Fields = Readonly<Record<string, unknown>>;

/** Whether a value is an object of any kind, including arrays and class instances. */
export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

export { isPlainObject };

/** Whether a value is a plain object or an array, so its fields are its whole content. Maps, sets and dates are not. */
export const isPlain = (value: unknown): value is Fields => Array.isArray(value) || isPlainObject(value);
