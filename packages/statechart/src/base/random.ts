// Libraries of random generators are not used: they keep their state in an object, which a pure step would have to
// copy.

/** The state of a seeded random generator: one unsigned 32-bit integer, which a machine can keep in its context. */
export type RandomState = number;

/**
 * Returns the next number in [0, 1) and the next state of the generator. The algorithm is Steele and Vigna's SplitMix
 * in its 32-bit form ("mulberry32"). The function is pure, so machines that use it stay deterministic. Not for
 * cryptography.
 */
export function nextRandom(state: RandomState): readonly [value: number, next: RandomState] {
  const next = (state + 0x6d2b79f5) >>> 0;
  let z = next;
  z = Math.imul(z ^ (z >>> 15), z | 1);
  z ^= z + Math.imul(z ^ (z >>> 7), z | 61);
  return [((z ^ (z >>> 14)) >>> 0) / 4294967296, next];
}

/** Derives a seed from a text (FNV-1a), so that every node of a seeded run has its own generator. */
export function seedFrom(text: string): RandomState {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
