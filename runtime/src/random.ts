import { nextRandom } from '@synod/protocol';

export { randomKey } from '@synod/protocol/internal/define';

/** Creates a seeded generator of uniform numbers in [0, 1). */
export function createSeededRandom(seed: number): () => number {
  let state = seed;
  return () => {
    const [value, next] = nextRandom(state);
    state = next;
    return value;
  };
}

/** Returns an unpredictable seed. */
export const randomSeed = (): number => crypto.getRandomValues(new Uint32Array(1))[0] ?? 0;
