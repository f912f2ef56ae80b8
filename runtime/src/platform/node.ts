/** What Node does better than what it shares with browsers. `browser.ts` has the same exports; package.json chooses (`#platform`). */
import { isUtf8 } from 'node:buffer';

/** Bytes with any content. */
export const allocate = (length: number): Uint8Array => Buffer.allocUnsafeSlow(length);

/** `target` is a Buffer. Its `fill` is a plain memcpy, while `set` copies to and from shared memory byte by byte. */
export function copyInto(target: Uint8Array, at: number, bytes: Uint8Array): void {
  if (bytes.length < 128) target.set(bytes, at);
  else (target as Buffer).fill(bytes, at, at + bytes.length);
}

/** The text of UTF-8, with its byte order mark; undefined if it is invalid. */
export function textOf(bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  return text.includes('\ufffd') && !isUtf8(bytes) ? undefined : text;
}

/** A copy. Buffer takes small ones from a pool, which is twice as fast as an array of its own. */
export const copyOf = (bytes: Uint8Array): Uint8Array => Buffer.from(bytes);

export const joined = (parts: readonly Uint8Array[]): Uint8Array => Buffer.concat(parts);

/** Calls back after pending I/O. */
export const nextTurn = (callback: () => void): unknown => setImmediate(callback);

export const cancelTurn = (turn: unknown): void => clearImmediate(turn as NodeJS.Immediate);

/** Resolves when no microtask is left. A tick that a microtask requests runs after all microtasks, and before any I/O. */
export const afterMicrotasks = (): Promise<void> =>
  new Promise((resolve) => void Promise.resolve().then(() => process.nextTick(resolve)));
