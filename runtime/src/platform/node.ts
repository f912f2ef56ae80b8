/**
 * Primitives for which Node has faster APIs. `browser.ts` has the same exports; `#platform` in package.json selects
 * one.
 */

import { AsyncResource } from 'node:async_hooks';
import { isUtf8 } from 'node:buffer';
import { scheduler } from 'node:timers/promises';
import { redactThrown, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { plainJson } from '@synod/protocol/internal/trace';

/** Allocates uninitialised bytes. */
export const allocate = (length: number): Uint8Array => Buffer.allocUnsafeSlow(length);

/** `target` is a Buffer. Its `fill` is a plain memcpy, while `set` copies to and from shared memory byte by byte. */
export function copyInto(target: Uint8Array, at: number, bytes: Uint8Array): void {
  if (bytes.length < 128) target.set(bytes, at);
  else (target as Buffer).fill(bytes, at, at + bytes.length);
}

/** Decodes UTF-8, keeping a byte order mark. Returns undefined for invalid bytes. */
export function textOf(bytes: Uint8Array): string | undefined {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  return text.includes('\ufffd') && !isUtf8(bytes) ? undefined : text;
}

/** Copies bytes. Buffer allocates small copies from a pool, which is twice as fast as a new array. */
export const copyOf = (bytes: Uint8Array): Uint8Array => Buffer.from(bytes);

export const joined = (parts: readonly Uint8Array[]): Uint8Array => Buffer.concat(parts);

// A test runner's fake timers also replace these functions. Synod yields with them, and waits for no time, so it keeps
// the real ones.
const { setImmediate } = globalThis;
const { nextTick } = process;

/** Whether fake timers were on before Synod loaded. Those of Vitest and Jest have `clock`, and Node's are bound. */
const isFake = setImmediate?.name !== 'setImmediate' || 'clock' in setImmediate;

/** Calls back after pending I/O. */
export const nextTurn = (callback: () => void): void =>
  void (isFake ? scheduler.yield().then(callback) : setImmediate(callback));

/**
 * Resolves when no microtask is left. A tick that a microtask requests runs after all microtasks, and before any I/O.
 */
export const afterMicrotasks = (): Promise<void> =>
  new Promise((resolve) => void Promise.resolve().then(() => nextTick(resolve)));

/**
 * Node has no call that leaves every `AsyncLocalStorage`, and an app may import Synod within a request. So this
 * resource drops all that it has inherited. Its ids are its only numbers.
 */
const emptyContext = new AsyncResource('synod');
for (const key of Object.getOwnPropertySymbols(emptyContext))
  if (typeof Reflect.get(emptyContext, key) !== 'number') Reflect.deleteProperty(emptyContext, key);

/** Runs `work` without the value of any `AsyncLocalStorage`. */
export const withoutAsyncContext = <T>(work: () => T): T => emptyContext.runInAsyncScope(work);

const LOG_LIMITS = { depth: 5, items: 20, characters: 1_000, values: 200 };

/** The text of a logged value in the trace, within limits and without credentials. */
export const describeLogged = (value: unknown): string => JSON.stringify(plainJson(value, LOG_LIMITS));

/** Hides the secrets in the text and the error of a log entry. */
export function withoutLoggedSecrets<T extends { readonly text: string; readonly error?: unknown }>(entry: T): T {
  const policy = SecretPolicy.of();
  const copies = new SecretCopies();
  const error = 'error' in entry && { error: redactThrown(entry.error, policy, copies) };
  return { ...entry, ...error, text: copies.quotation(policy.text(entry.text)) };
}
