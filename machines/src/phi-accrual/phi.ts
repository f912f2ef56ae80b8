import { lnErfc } from './normal.ts';

// Computes the suspicion level φ of a silence: Hayashibara et al. (2004).

/** The distribution for φ: normal, or the logistic approximation used by Akka. */
export type TailDistribution = 'normal' | 'logistic';

export interface IntervalEstimate {
  /** The mean interval between heartbeats, in milliseconds. */
  readonly meanMs: number;
  readonly deviationMs: number;
}

/**
 * φ = −log₁₀ P_later(t) after a silence of `sinceMs`.
 * 0 or above, and never infinite for a silence that a clock can measure.
 */
export const phiOf = (
  sinceMs: number,
  { meanMs, deviationMs }: IntervalEstimate,
  tail: TailDistribution = 'normal',
): number => ofDeviations((sinceMs - meanMs) / deviationMs, tail);

/** φ as a function of the number of standard deviations by which the silence exceeds the mean. */
const ofDeviations = (y: number, tail: TailDistribution): number =>
  tail === 'normal' ? (Math.LN2 - lnErfc(y * Math.SQRT1_2)) / Math.LN10 : logistic(y);

/**
 * φ of the logistic curve 1 / (1 + exp(y · (1.5976 + 0.070566 · y²))), in logarithms:
 * ln(1 + exp(a)) is about a where a is large.
 */
function logistic(y: number): number {
  const a = y * (1.5976 + 0.070566 * y * y);
  return (a > 30 ? a : Math.log1p(Math.exp(a))) / Math.LN10;
}

/**
 * The number of standard deviations above the mean at which φ reaches `threshold` (above 0), found by bisection.
 * It is the same for every estimate, so compute it once.
 */
export function deviationsUntil(threshold: number, tail: TailDistribution = 'normal'): number {
  let low = -1;
  let high = 1;
  while (ofDeviations(low, tail) >= threshold) low *= 2;
  while (ofDeviations(high, tail) < threshold) high *= 2;
  for (let middle = (low + high) / 2; low < middle && middle < high; middle = (low + high) / 2) {
    if (ofDeviations(middle, tail) < threshold) low = middle;
    else high = middle;
  }
  return high;
}

/** The duration in milliseconds that lies `deviations` standard deviations above the mean interval. At least 0. */
export const silenceOf = (deviations: number, { meanMs, deviationMs }: IntervalEstimate): number =>
  Math.max(0, meanMs + deviations * deviationMs);

/**
 * Computes the mean and standard deviation of heartbeat intervals. Uses two passes to avoid floating-point
 * cancellation.
 */
export function estimateOf(intervals: readonly number[], minDeviationMs: number): IntervalEstimate {
  const meanMs = intervals.reduce((sum, each) => sum + each, 0) / intervals.length;
  const variance = intervals.reduce((sum, each) => sum + (each - meanMs) ** 2, 0) / intervals.length;
  return { meanMs, deviationMs: Math.max(minDeviationMs, Math.sqrt(variance)) };
}
