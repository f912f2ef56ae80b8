import { MAXFREQ, PHI, UNTUNED_TOLERANCE } from './parameters.ts';

// The disciplined clock is a function of the host's clock, which is never changed.

export interface ClockState {
  /** The node's time at the last adjustment. */
  readonly at: number;
  /** This clock's time at the last adjustment. */
  readonly time: number;
  /** The frequency correction relative to the node's clock, as a fraction. */
  readonly frequency: number;
  /** The maximum error of the frequency. */
  readonly tolerance: number;
  /** The offset that remained to be slewed at the last adjustment. */
  readonly left: number;
  /** The time constant of slewing: the remaining offset shrinks to 1/e in this time. */
  readonly constantMs: number;
}

/** The offset that remains to be slewed at host time `at`. */
export const remainingSlew = ({ at: since, left, constantMs }: ClockState, at: number): number =>
  left * Math.exp((since - at) / constantMs);

/** Reads the clock at the local time `at`. */
export const read = (clock: ClockState, at: number): number =>
  clock.time + (at - clock.at) * (1 + clock.frequency) + clock.left - remainingSlew(clock, at);

/** Moves the clock's reference point to host time `at`, without changing its readings. */
const since = (clock: ClockState, at: number): ClockState => ({
  ...clock,
  ...{ at, time: read(clock, at), left: remainingSlew(clock, at) },
});

export const stepClock = (clock: ClockState, at: number, offset: number): ClockState => ({
  ...since(clock, at),
  ...{ time: read(clock, at) + offset, left: 0 },
});

/**
 * Corrects the clock gradually. Its rate changes by at most 25 %, so it never runs backwards.
 * `offset` replaces any remaining offset.
 */
export const slewClock = (clock: ClockState, at: number, offset: number, constantMs: number): ClockState => ({
  ...since(clock, at),
  ...{ left: offset, constantMs: Math.max(constantMs, 4 * Math.abs(offset)) },
});

/** Sets the frequency correction from `at` on. */
export const withFrequency = (clock: ClockState, at: number, frequency: number): ClockState => ({
  ...since(clock, at),
  frequency: Math.max(-MAXFREQ, Math.min(MAXFREQ, frequency)),
  tolerance: PHI,
});

/** A clock that shows `time` when the host's clock shows 0. */
export const startClock = (time: number, frequency?: number): ClockState => ({
  ...{ at: 0, time, frequency: frequency ?? 0, tolerance: frequency === undefined ? UNTUNED_TOLERANCE : PHI },
  ...{ left: 0, constantMs: 1 },
});
