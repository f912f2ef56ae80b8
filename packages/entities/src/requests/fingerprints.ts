import { fingerprintOf, isOtherRequest } from '@synod/statechart/internal';
import type { Versions } from '@synod/statechart/internal/host';

// Tells the repetition of a request from another request with the same idempotency key. Receipts store these values.

/** The hash of a request, and the version of the machine for which it was written, or 0. */
export type RequestFingerprint = readonly [hash: string, version: number];

/** `argument` is the event, the input or the snapshot of a method. Undefined if that is no plain data. */
export function requestFingerprintOf(
  method: string,
  argument: unknown,
  version: number,
): RequestFingerprint | undefined {
  const hash = fingerprintOf(method === 'send' ? argument : [method === 'getOrCreate' ? 'create' : method, argument]);
  return hash === undefined ? undefined : [hash, version];
}

/**
 * Whether a request differs from the first one with its key. If a migration between their versions converts events or
 * inputs, the app may have built the same request in two forms, so they count as equal.
 */
export function isOtherUse(
  first: RequestFingerprint | undefined,
  again: RequestFingerprint | undefined,
  { migrate = {} }: Versions,
): boolean {
  if (!first || !again || !isOtherRequest(first[0], again[0])) return false;
  const isBetween = (from: number) => Math.min(first[1], again[1]) <= from && from < Math.max(first[1], again[1]);
  return !Object.entries(migrate).some(([from, { events, input }]) => isBetween(Number(from)) && (events || input));
}
