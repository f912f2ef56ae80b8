/** How long to pause before a read of the store is repeated: `factor` times its duration, within bounds. */
interface Pace {
  readonly factor: number;
  readonly minMs: number;
  readonly maxMs?: number;
}

export const pauseAfter = (tookMs: number, { factor, minMs, maxMs = Infinity }: Pace): number =>
  Math.min(maxMs, Math.max(minMs, factor * tookMs));
