import { isDate } from './dates.ts';
import { SynodError, unlessThrown } from './errors.ts';
import { isBytes, isError, isMap, isPlainObject, isSet } from './realms.ts';

// Tells a repeated request from another one with the same idempotency key.
// Fingerprints are stored, so neither the text of a value nor the hash may ever change.

/** A deeper value cannot be stored. The limit also ends the walk of a value that contains itself. */
const MAX_DEPTH = 400;

const NOTHING = 'undefined';

/**
 * Returns 13 letters and digits that identify an event or a payload, or undefined if it holds itself or is no data.
 * An instance of a class counts as the result of its `toJSON`. Without one it counts as undefined, as do functions and
 * symbols. These do not count: the order of fields and of the entries of Maps and Sets, fields that are undefined or
 * hidden, and all of an error but its name and message.
 */
export function fingerprintOf(value: unknown): string | undefined {
  const text = unlessThrown(() => textOf(value, 0));
  return text === undefined || (text === NOTHING && value !== undefined) ? undefined : hashOfText(text);
}

/**
 * Whether a request differs from the first one with its key. Without both fingerprints, it counts as a repetition.
 * A row stores only the end of the first.
 */
export const isOtherRequest = (first: string | null | undefined, again: string | null | undefined): boolean =>
  !!first && !!again && !again.endsWith(first);

/**
 * Refuses a request that differs from the first one with its key. `subject` begins the message, and `outcome` is that
 * of the first request. The error is not definite, because the caller may mean that request, which has had its effect.
 */
export const keyReusedError = (subject: string, outcome: unknown): SynodError =>
  new SynodError(
    'KEY_REUSED',
    `${subject} has refused a request, because its key was used for a different one, which stays in effect. Give each request its own key. To repeat a request, send it unchanged, without a new time or id.`,
    { definite: false, details: { outcome } },
  );

function textOf(value: unknown, depth: number): string {
  if (typeof value === 'string') return `${value.length}"${value}`;
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'function' || typeof value === 'symbol') return NOTHING;
  if (depth > MAX_DEPTH) throw new TypeError('Too deep');
  return typeof value === 'object' && value !== null ? textOfObject(value, depth + 1) : String(value);
}

function textOfObject(value: object, depth: number): string {
  const textsOf = (items: Iterable<unknown>) => Array.from(items, (item) => textOf(item, depth));
  if (Array.isArray(value)) return `[${textsOf(value)}]`;
  const { toJSON } = value as { toJSON?: unknown };
  // Some libraries make their values as plain objects with methods.
  if (isPlainObject(value) && !(typeof toJSON === 'function' && Object.keys(value).includes('toJSON'))) {
    let text = '';
    for (const key of Object.keys(value).sort()) {
      const field = textOf(value[key], depth);
      if (field !== NOTHING) text += `${textOf(key, depth)}:${field},`;
    }
    return `{${text}}`;
  }
  if (isDate(value)) return `Date(${value.getTime()})`;
  if (isMap(value)) return `Map(${textsOf(value).sort()})`;
  if (isSet(value)) return `Set(${textsOf(value).sort()})`;
  if (isBytes(value)) return `Bytes(${value.join()})`;
  if (isError(value)) return `Error(${textsOf([value.name, value.message])})`;
  return typeof toJSON === 'function' ? textOf(toJSON.call(value), depth) : NOTHING;
}

/**
 * A hash of 64 bits, as 13 letters and digits. It guards against accidents, and hides nothing.
 * The Web Crypto API has no synchronous hash, and `node:crypto` would not run in browsers and workers.
 */
export function hashOfText(text: string): string {
  let low = 0x243f6a88;
  let high = text.length;
  // Each round is a bijection of the state. The two rounds after the text spread its last characters over both halves.
  for (let at = 0; at < text.length + 2; at++) {
    const mixed = high ^ scrambled(low + (at < text.length ? text.charCodeAt(at) : 0) + 0x9e3779b9);
    high = low;
    low = mixed;
  }
  return ((BigInt(high >>> 0) << 32n) | BigInt(low >>> 0)).toString(36).padStart(13, '0');
}

/** The finaliser of MurmurHash3, in which each bit of the input changes about half the bits of the result. */
function scrambled(word: number): number {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
