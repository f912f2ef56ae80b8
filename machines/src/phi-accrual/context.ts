import { type Address, assert, type HostInput } from '@synod/protocol';
import { deviationsUntil, estimateOf, type IntervalEstimate, phiOf, silenceOf, type TailDistribution } from './phi.ts';

/** The thresholds of the φ detector, and how it estimates the intervals of heartbeats. */
export interface PhiSettings {
  /**
   * The process is suspected when φ reaches this value.
   * Default 8: one false suspicion in 10⁸ intervals, if they are normally distributed.
   */
  readonly threshold: number;
  /** The process counts as failed when φ reaches this value. Default 16. */
  readonly failThreshold: number;
  /** Number of intervals in the sampling window. Default 200. */
  readonly windowSize: number;
  /**
   * Lower bound of the standard deviation in milliseconds, so that a very regular process is not suspected at its first
   * delay. Default 100.
   */
  readonly minDeviationMs: number;
  /** Length of an acceptable pause, for example for garbage collection, in milliseconds. Default 0. */
  readonly acceptablePauseMs: number;
  /**
   * Assumed interval before the second heartbeat in milliseconds, with a quarter of it as standard deviation.
   * Default 1,000.
   */
  readonly firstEstimateMs: number;
  /**
   * Longer intervals, in milliseconds, count as outages and are not sampled, because one would distort a whole window.
   * Default `acceptablePauseMs` + 10 · `firstEstimateMs`.
   */
  readonly maxIntervalMs: number;
  readonly tail: TailDistribution;
}

/** The two thresholds of φ that the chart uses. */
export type Threshold = 'threshold' | 'failThreshold';

export interface PhiContext {
  /** The monitored process. */
  readonly watched: Address;
  /** The latest known incarnation number of the monitored process; 0 before the first heartbeat. */
  readonly life: number;
  /** Intervals between heartbeats in milliseconds, latest last. */
  readonly intervals: readonly number[];
  readonly estimate: IntervalEstimate;
  /** The local time of the last heartbeat; null if unknown. */
  readonly lastAt: number | null;
  /** Intervals that began before this time are not sampled, because delayed heartbeats arrive in a burst. */
  readonly settledAt: number;
  /** The highest threshold that φ has reached since the last heartbeat. */
  readonly passed: Threshold | null;
  readonly settings: PhiSettings;
  /** The number of standard deviations above the mean at which φ reaches each threshold. Constant. */
  readonly deviations: Readonly<Record<Threshold, number>>;
}

export interface PhiInput extends HostInput, Partial<PhiSettings> {
  readonly watched: Address;
}

export function initialContext(input: PhiInput): PhiContext {
  const settings: PhiSettings = {
    threshold: input.threshold ?? 8,
    failThreshold: input.failThreshold ?? 16,
    windowSize: input.windowSize ?? 200,
    minDeviationMs: input.minDeviationMs ?? 100,
    acceptablePauseMs: input.acceptablePauseMs ?? 0,
    firstEstimateMs: input.firstEstimateMs ?? 1_000,
    maxIntervalMs: input.maxIntervalMs ?? (input.acceptablePauseMs ?? 0) + 10 * (input.firstEstimateMs ?? 1_000),
    tail: input.tail ?? 'normal',
  };
  const { threshold, failThreshold, windowSize, minDeviationMs, firstEstimateMs, acceptablePauseMs, tail } = settings;
  assert(0 < threshold && threshold < failThreshold && failThreshold <= 1_000, '0 < threshold < failThreshold ≤ 1,000');
  assert(windowSize >= 2 && minDeviationMs > 0, 'windowSize is from 2, minDeviationMs above 0');
  assert(firstEstimateMs > 0 && acceptablePauseMs >= 0, 'firstEstimateMs is above 0, acceptablePauseMs from 0');
  assert(settings.maxIntervalMs >= 2 * firstEstimateMs, 'maxIntervalMs is from 2 · firstEstimateMs');
  const intervals = firstIntervals(settings);
  return {
    watched: input.watched,
    life: 0,
    intervals,
    estimate: estimateOf(intervals, minDeviationMs),
    lastAt: null,
    settledAt: 0,
    passed: null,
    settings,
    deviations: { threshold: deviationsUntil(threshold, tail), failThreshold: deviationsUntil(failThreshold, tail) },
  };
}

/** Two intervals whose mean is the first estimate, and whose deviation is a quarter of it. */
export const firstIntervals = ({ firstEstimateMs }: PhiSettings): readonly number[] => [
  firstEstimateMs * 0.75,
  firstEstimateMs * 1.25,
];

/** The estimate used to judge a silence, with its mean shifted by the acceptable pause. */
const expected = ({ estimate: { meanMs, deviationMs }, settings }: PhiContext): IntervalEstimate => ({
  meanMs: meanMs + settings.acceptablePauseMs,
  deviationMs,
});

/** φ at a time on this node's clock: at least the threshold already reached, and 0 if nothing is known. */
export function phi(context: PhiContext, at: number): number {
  const { lastAt, passed, settings } = context;
  const least = passed === null ? 0 : settings[passed];
  return lastAt === null ? least : Math.max(least, phiOf(Math.max(0, at - lastAt), expected(context), settings.tail));
}

/** Time after the last heartbeat at which φ reaches a threshold, in milliseconds. */
export const silenceUntil = (context: PhiContext, which: Threshold): number =>
  silenceOf(context.deviations[which], expected(context));
