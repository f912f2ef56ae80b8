import type { Sequence } from '@synod/protocol';
import { isHigherBallot } from '../paxos/ballot.ts';
import type { Proposal, SlotProposal } from './messages.ts';

/**
 * The last accepted proposal of each slot, or null; slots count from 1.
 * New slots are appended, so the cost of persisting an Accept does not grow with the log.
 */
export type Log = Sequence<Proposal | null>;

/** The highest slot in which something is accepted, 0 when there is none. */
export const lastSlot = (log: Log): number => log.length;

/** The proposal accepted in `slot`, if any. */
export const proposalInSlot = (log: Log, slot: number): Proposal | null => log.at(slot - 1) ?? null;

/** Returns the log with `proposals` overwriting the slots from `first` on. */
export function withProposals(log: Log, first: number, proposals: readonly Proposal[]): Log {
  const gap = Array.from({ length: Math.max(0, first - 1 - log.length) }, () => null);
  // Append the later slots again. There are at most `window` of them, since they are not yet known to be chosen.
  return log.take(first - 1).append([...gap, ...proposals, ...log.slice(first - 1 + proposals.length)]);
}

/** The proposals accepted in the slots above `slot`, in their order. */
export const proposalsAboveSlot = (log: Log, slot: number): SlotProposal[] =>
  log.slice(slot).flatMap((proposal, offset) => (proposal ? [{ slot: slot + 1 + offset, ...proposal }] : []));

/**
 * Merges two lists sorted by slot, keeping the higher ballot in each slot: `pmax` of *Paxos Made Moderately Complex*.
 */
export function highestProposalPerSlot(a: readonly SlotProposal[], b: readonly SlotProposal[]): SlotProposal[] {
  const highest = new Map<number, SlotProposal>();
  for (const each of [...a, ...b]) {
    const known = highest.get(each.slot);
    if (!known || isHigherBallot(each.ballot, known.ballot)) highest.set(each.slot, each);
  }
  return [...highest.values()].sort((one, other) => one.slot - other.slot);
}

/** The longest prefix of the items within `maxBytes`, but at least one item if there is any. */
export function prefixWithinBytes<T>(items: readonly T[], maxBytes: number, bytes: (item: T) => number): readonly T[] {
  let total = 0;
  const end = items.findIndex((item, at) => {
    total += bytes(item);
    return at > 0 && total > maxBytes;
  });
  return end < 0 ? items : items.slice(0, end);
}
