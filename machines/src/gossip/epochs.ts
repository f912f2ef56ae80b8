import { MAX_COUNT } from './limits.ts';

// The order of epochs: serial numbers as in RFC 1982. Epochs form a ring in which 1 follows `MAX_COUNT`.
// Epochs wrap around. Epoch A is later than B if counting up from B to A takes fewer steps than from A to B.
// So there is no last epoch: a node can always choose a later one than any that others claim.

/** A placeholder epoch that is earlier than all real ones. */
export const UNKNOWN_EPOCH = 0;

/** Half of the cyclic epoch range. The range has an odd length, so any two different epochs are ordered. */
export const HALF_EPOCH_RANGE = (MAX_COUNT - 1) / 2;

export const isLaterEpoch = (a: number, b: number): boolean =>
  a !== b && a !== UNKNOWN_EPOCH && (b === UNKNOWN_EPOCH || (a - b + MAX_COUNT) % MAX_COUNT <= HALF_EPOCH_RANGE);

export const nextEpoch = (epoch: number): number => (epoch % MAX_COUNT) + 1;
