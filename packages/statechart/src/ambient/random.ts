import { ambientState } from './current.ts';
import type { VirtualEnvironment } from './environment.ts';
import { expirePoolAfterStep } from './pool.ts';
import type { GlobalPatch } from './replacement.ts';

/** Fills a typed array with seeded random bytes. */
function fill<T extends ArrayBufferView>(array: T, environment: VirtualEnvironment): T {
  const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
  for (let at = 0; at < bytes.length; at++) bytes[at] = environment.random() * 256;
  return array;
}

/** Returns a seeded version 4 UUID. */
export function seededUuid(environment: VirtualEnvironment): string {
  const bytes = fill(new Uint8Array(16), environment);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}

/** Fills an array with seeded bytes. If no virtual environment is active, calls `truly` to get real random bytes. */
export function fillRandomBytes<T extends ArrayBufferView>(array: T, truly: () => void): T {
  if (ambientState.environment) fill(array, ambientState.environment);
  else truly();
  if (globalThis.Buffer?.isBuffer(array)) expirePoolAfterStep(array);
  return array;
}

const trueRandom = Math.random;
const { crypto } = globalThis;
const trueUuid = crypto?.randomUUID;
const trueValues = crypto?.getRandomValues;

export const randomnessPatches: readonly GlobalPatch[] = [
  { of: Math, key: 'random', by: () => ambientState.environment?.random() ?? trueRandom() },
  {
    of: crypto,
    key: 'randomUUID',
    by: () => (ambientState.environment ? seededUuid(ambientState.environment) : trueUuid.call(crypto)),
  },
  {
    of: crypto,
    key: 'getRandomValues',
    by: <T extends ArrayBufferView>(array: T): T =>
      fillRandomBytes(array, () => void trueValues.call(crypto, array as never)),
  },
];
