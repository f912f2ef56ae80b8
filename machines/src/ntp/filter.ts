import { type ClockState, read } from './clock.ts';
import { NSTAGE } from './parameters.ts';

// §8 and §10: the samples of one server, and the clock filter.

/**
 * One measurement: while the node's clock showed `at`, the server's showed `time`. This stays valid when the local
 * clock is corrected.
 */
export interface OffsetSample {
  readonly at: number;
  readonly time: number;
  /** δ: the round-trip time, without the server's processing time. */
  readonly delay: number;
}

/** θ and δ of §8. `at` is the moment of T4. */
export function sampleFromResponse(
  clock: ClockState,
  at: number,
  [t1, t2, t3]: readonly [number, number, number],
): OffsetSample {
  const t4 = read(clock, at);
  const offset = (t2 - t1 + (t3 - t4)) / 2;
  return { at, time: t4 + offset, delay: Math.max(0, t4 - t1 - (t3 - t2)) };
}

/** The filter's registers, newest first. */
export const shiftInSample = (samples: readonly OffsetSample[], newest: OffsetSample): readonly OffsetSample[] =>
  [newest, ...samples].slice(0, NSTAGE);

/** By how much the clock is behind, according to a sample. */
export const offsetFromSample = (clock: ClockState, at: number, { at: then, time }: OffsetSample): number =>
  time + (at - then) * (1 + clock.frequency) - read(clock, at);

/** The clock filter's result for one server. */
export interface FilterResult {
  /** When the best sample was taken. */
  readonly sampledAt: number;
  readonly offset: number;
  readonly delay: number;
  readonly dispersion: number;
  readonly jitter: number;
}

/** A sample's maximum error: half of its delay, plus the clock's possible drift since. */
export const maxSampleError = ({ tolerance }: ClockState, at: number, { at: then, delay }: OffsetSample): number =>
  delay / 2 + tolerance * (at - then);

/** The clock filter: picks the sample with the smallest maximum error, and the newest on a tie. */
export function filterClockSamples(
  clock: ClockState,
  at: number,
  samples: readonly OffsetSample[],
): FilterResult | undefined {
  const sorted = [...samples].sort((a, b) => maxSampleError(clock, at, a) - maxSampleError(clock, at, b));
  const [best] = sorted;
  if (!best) return undefined;
  const offset = offsetFromSample(clock, at, best);
  const age = (each: OffsetSample) => clock.tolerance * (at - each.at);
  const dispersion = sorted.reduce((sum, each, stage) => sum + age(each) / 2 ** (stage + 1), age(best));
  const jitter = rms(sorted.map((each) => offsetFromSample(clock, at, each) - offset));
  return { sampledAt: best.at, offset, delay: best.delay, dispersion, jitter };
}

/** The root mean square of differences from a reference value. The list includes the reference's own 0. */
export const rms = (differences: readonly number[]): number =>
  Math.sqrt(differences.reduce((sum, each) => sum + each * each, 0) / Math.max(1, differences.length - 1));
