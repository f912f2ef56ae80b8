// Timestamps of 64 bits (RFC 5905, §6): 32 bits of seconds since 1900, and 32 of their fraction.
// The seconds wrap in 2036, which starts the next era.

/** From 1900 to 1970, in seconds. */
const UNIX_EPOCH = 2_208_988_800;
const FRACTIONS = 2 ** 32;

/** `time` is in milliseconds since 1970. */
export function toTimestamp(time: number): bigint {
  const seconds = Math.floor(time / 1_000);
  const fraction = Math.round(((time - seconds * 1_000) / 1_000) * FRACTIONS);
  return BigInt.asUintN(64, (BigInt(seconds + UNIX_EPOCH) << 32n) + BigInt(fraction));
}

/** Converts a timestamp to milliseconds since 1970, choosing the era closest to `near`. */
export const fromTimestamp = (timestamp: bigint, near: number): number =>
  near + (Number(BigInt.asIntN(64, timestamp - toTimestamp(near))) / FRACTIONS) * 1_000;
