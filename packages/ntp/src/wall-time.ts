import type { Clock } from '@synod/runtime';

/**
 * The computer's time in fractional milliseconds.
 * `performance` has the fraction, but misses clock corrections, so `Date.now()` bounds it.
 */
export function preciseWallTime(clock: Clock): number {
  if (clock.wall) return clock.wall();
  const whole = Date.now();
  return Math.min(whole + 1, Math.max(whole, performance.timeOrigin + performance.now()));
}
