/**
 * A hybrid logical clock: the greatest physical time that is known, in milliseconds, and a count of events within it.
 * It is close to physical time, and never behind a cause.
 * Kulkarni and others, *Logical Physical Clocks and Consistent Snapshots in Globally Distributed Databases* (2014).
 */
export type HybridTimestamp = readonly [time: number, count: number];

/** The clock after a local event or a send at the physical time `now`. */
export const hybridTick = ([time, count]: HybridTimestamp, now: number): HybridTimestamp =>
  now > time ? [now, 0] : [time, count + 1];

/**
 * The clock after the receipt of a message stamped `received`. One fast physical clock drags all others forward, so
 * callers should refuse a timestamp that exceeds `now` by more than the maximum clock skew.
 */
export function hybridReceive(clock: HybridTimestamp, received: HybridTimestamp, now: number): HybridTimestamp {
  const latest = compareHybrid(clock, received) < 0 ? received : clock;
  return hybridTick(latest, now);
}

/** Orders timestamps: negative when `a` comes first. If a → b, then `a` comes first. */
export const compareHybrid = (a: HybridTimestamp, b: HybridTimestamp): number => a[0] - b[0] || a[1] - b[1];
