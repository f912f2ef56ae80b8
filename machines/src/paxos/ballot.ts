import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';

/**
 * A ballot number. *Paxos Made Simple* §2.2 requires that they are totally ordered and that proposers never share one.
 * *Paxos Made Moderately Complex* achieves this with pairs of a round and a proposer.
 */
export const ballot = v.strictObject({
  round: v.pipe(v.number(), v.safeInteger(), v.minValue(1)),
  proposer: v.custom<Address>(isAddress, 'not an address'),
});
export type Ballot = v.InferOutput<typeof ballot>;

/**
 * Compares two ballots: negative if `a` is lower, zero if they are equal, positive if `a` is higher.
 * Null, no ballot, is the lowest.
 */
export function compareBallots(a: Ballot | null, b: Ballot | null): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null);
  if (a.round !== b.round) return a.round - b.round;
  return a.proposer === b.proposer ? 0 : a.proposer < b.proposer ? -1 : 1;
}

export const isHigherBallot = (a: Ballot | null, b: Ballot | null): boolean => compareBallots(a, b) > 0;

export const sameBallot = (a: Ballot | null, b: Ballot | null): boolean => compareBallots(a, b) === 0;

/** Returns a ballot of `proposer` that is higher than `ballot`. */
export const ballotAbove = (ballot: Ballot | null, proposer: Address): Ballot => ({
  round: (ballot?.round ?? 0) + 1,
  proposer,
});
