import { keyInvalid, keyTooLong, valueInvalid, valueTooLarge } from './errors.ts';

/** Maximum length of a key in bytes of UTF-8. The minimum is 1. */
export const MAX_KEY_BYTES = 1_024;

/** Maximum length of a value in bytes of UTF-8. */
export const MAX_VALUE_BYTES = 1_048_576;

/** Maximum number of compares in a transaction, and of operations in each of its branches. */
export const MAX_OPERATIONS = 128;

/**
 * Maximum size in bytes of the keys and values in a transaction, and of the values that it reads.
 * Each must fit into a message between nodes.
 */
export const MAX_TRANSACTION_BYTES = 1_572_864;

/** The maximum and the default number of keys in a page. */
export const MAX_PAGE_KEYS = 10_000;
export const DEFAULT_PAGE_KEYS = 1_000;

/** A page ends once its keys and values have this many bytes. */
export const PAGE_BYTES = 1_048_576;

/** Maximum number of keys that one command deletes, and therefore of the keys of a lease. Its answer names them all. */
export const MAX_DELETED_KEYS = 1_000;

/** The shortest and the longest time to live, in milliseconds: a year. */
export const MIN_TTL_MS = 100;
export const MAX_TTL_MS = 31_536_000_000;

const encoder = new TextEncoder();

/** The length of `text` in bytes of UTF-8. */
export const utf8Length = (text: string): number => (/[^ -~]/.test(text) ? encoder.encode(text).length : text.length);

/** Whether `text` has at most `maxBytes` bytes of UTF-8: one to three for each UTF-16 unit. */
const fits = (text: string, maxBytes: number): boolean =>
  text.length <= maxBytes && (3 * text.length <= maxBytes || utf8Length(text) <= maxBytes);

/** Returns the error for an invalid key, or undefined for a valid one. */
export function keyProblem(key: string) {
  if (key === '') return keyInvalid('it is empty');
  if (!fits(key, MAX_KEY_BYTES)) return keyTooLong(MAX_KEY_BYTES);
  // An unpaired surrogate cannot be encoded as UTF-8. Other nodes would receive a different character.
  if (!key.isWellFormed()) return keyInvalid('it has half of a surrogate pair');
  // A URL cannot end in either: the WHATWG parser treats them as path segments to resolve, even percent-encoded.
  if (key === '.' || key === '..') return keyInvalid('"." and ".." have another meaning in a URL', 'use another key');
  return undefined;
}

/** Returns the error for an invalid key prefix, or undefined for a valid one. */
export const prefixProblem = (prefix: string) => (['', '.', '..'].includes(prefix) ? undefined : keyProblem(prefix));

/** Returns the error for an invalid value, or undefined for a valid one. */
export function valueProblem(value: string) {
  if (!fits(value, MAX_VALUE_BYTES)) return valueTooLarge(MAX_VALUE_BYTES);
  if (!value.isWellFormed()) return valueInvalid();
  return undefined;
}

/**
 * Checks a key: 1 to 1,024 bytes of UTF-8, but not `.` or `..`.
 * @throws SynodError `KV_KEY_INVALID`.
 */
export function checkKey(key: string): void {
  const problem = keyProblem(key);
  if (problem) throw problem;
}

/**
 * Checks a value: at most 1 MiB of UTF-8.
 * @throws SynodError `KV_VALUE_TOO_LARGE` or `KV_VALUE_INVALID`.
 */
export function checkValue(value: string): void {
  const problem = valueProblem(value);
  if (problem) throw problem;
}
