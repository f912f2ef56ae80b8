import { fingerprintOf, unlessThrown } from '@synod/statechart/internal';

// The id of a row is the app's own value. It may be an object, as for a key of several columns.
// The ids of runs, writers and writes are Synod's.

const withBigints = (_: string, value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);

/** The name of a row in errors and in the inspector. */
export function nameOf(id: unknown): string {
  if (typeof id !== 'object') return String(id);
  const text = unlessThrown(() => String(id));
  const isUseless = text === undefined || text.includes('[object Object]');
  return isUseless ? (unlessThrown(() => JSON.stringify(id, withBigints)) ?? 'a row') : text;
}

/** Equal ids have the same key, whatever the order of their fields. */
export const keyOf = (id: unknown): string => (typeof id === 'object' && fingerprintOf(id)) || nameOf(id);

/** 64 random bits, as letters and digits. */
export function randomId(): string {
  const [high = 0, low = 0] = crypto.getRandomValues(new Uint32Array(2));
  return high.toString(36) + low.toString(36);
}

let writes = 0;

/**
 * Differs for each write of a process, at a fraction of the cost of `randomId`.
 * The time tells apart the processes that were resumed from one image of their memory.
 */
export const writeId = (): string => `${(++writes).toString(36)}.${Math.floor(performance.now() * 1_000).toString(36)}`;
