import type { Address } from '@synod/protocol';
import { type FilterResult, rms } from './filter.ts';
import { MAXDIST, NMIN } from './parameters.ts';

// §11.2: selecting servers and combining their offsets.

/** A server that can be followed. */
export interface CandidateServer extends FilterResult {
  readonly address: Address;
  readonly stratum: number;
  /** The round-trip time to the primary server. */
  readonly rootDelay: number;
  /** λ: the most by which the offset can be wrong. */
  readonly distance: number;
}

/**
 * The intersection algorithm (§11.2.1): the true offset is in the interval offset ± distance of each truechimer.
 * It looks for an interval that is common to more than half of the servers, and returns those whose offsets are in it.
 */
export function truechimers(candidates: readonly CandidateServer[]): readonly CandidateServer[] {
  const lows = candidates.map(({ offset, distance }) => offset - distance);
  const highs = candidates.map(({ offset, distance }) => offset + distance);
  const covers = (edge: number) => lows.filter((low, index) => low <= edge && edge <= (highs[index] as number)).length;
  for (let falsetickers = 0; 2 * falsetickers < candidates.length; falsetickers++) {
    const isCommon = (edge: number) => covers(edge) >= candidates.length - falsetickers;
    const low = Math.min(...lows.filter(isCommon));
    const high = Math.max(...highs.filter(isCommon));
    const within = candidates.filter(({ offset }) => low <= offset && offset <= high);
    if (candidates.length - within.length <= falsetickers) return within;
  }
  return [];
}

/**
 * The cluster algorithm (§11.2.2): drops the farthest outlier for as long as that reduces the jitter.
 * Returns the best server first.
 */
export function dropOutliers(truechimers: readonly CandidateServer[]): readonly CandidateServer[] {
  const metric = ({ stratum, distance }: CandidateServer) => MAXDIST * stratum + distance;
  let survivors = [...truechimers].sort((a, b) => metric(a) - metric(b));
  while (survivors.length > NMIN) {
    const jitters = survivors.map(({ offset }) => rms(survivors.map((other) => other.offset - offset)));
    const most = Math.max(...jitters);
    if (most <= Math.min(...survivors.map(({ jitter }) => jitter))) break;
    survivors = survivors.filter((_, index) => index !== jitters.indexOf(most));
  }
  return survivors;
}

/** The combine algorithm (§11.2.3): the average offset, weighted by 1/λ. */
export function combineOffsets(survivors: readonly CandidateServer[]): number {
  const weights = survivors.map(({ distance }) => 1 / distance);
  const sum = weights.reduce((total, weight) => total + weight, 0);
  return survivors.reduce((total, { offset }, index) => total + (offset * (weights[index] as number)) / sum, 0);
}
