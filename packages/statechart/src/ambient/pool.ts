import { ambientState } from './current.ts';

/** The minimum size of a pool in bytes. Keys and tokens are smaller. */
const MIN_POOL_BYTES = 256;

/**
 * `nanoid` and `uuid` prefetch random bytes into a pool.
 * This makes the pool appear empty in all other steps, so that an id does not depend on how many were generated before.
 */
export function expirePoolAfterStep(pool: ArrayBufferView): void {
  const { byteLength } = pool;
  // Only byte arrays are treated as pools.
  if (byteLength < MIN_POOL_BYTES || (pool as Uint8Array).BYTES_PER_ELEMENT !== 1) return;
  const filledIn = ambientState.environment;
  const length = (): number => (!ambientState.environment || ambientState.environment === filledIn ? byteLength : 0);
  Object.defineProperty(pool, 'length', { configurable: true, get: length });
}
