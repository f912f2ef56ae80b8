import type { Received } from '@synod/protocol';
import { compareBallots, isHigherBallot, sameBallot } from '../paxos/ballot.ts';
import type { ReplicaContext } from './context.ts';
import { proposalInSlot, proposalsAboveSlot, withProposals } from './log.ts';
import type { Accept, Heartbeat, Prepare } from './messages.ts';
import { act, guard, withLeaderChanged } from './rules.ts';

// The acceptor (*Paxos Made Simple* §2.2): keeps one promise for all slots, and the last accepted proposal of each
// slot.

/** P1a: no higher ballot is promised. Only a ballot's proposer may use it. A duplicate message is answered again. */
export const isCurrentBallot = ({ promised }: ReplicaContext, event: Received<Prepare | Accept | Heartbeat>): boolean =>
  event.from === event.ballot.proposer && compareBallots(event.ballot, promised) >= 0;

export const guards = {
  isCurrent: guard(['Prepare', 'Accept', 'Heartbeat'], isCurrentBallot),
};

export const actions = {
  /** Phase 1b: promise to accept nothing in a lower ballot any more. The new ballot's leader is not known yet. */
  promise: act('Prepare', (replica, { ballot }) =>
    isHigherBallot(ballot, replica.promised) ? withLeaderChanged(replica, { promised: ballot, leader: null }) : {},
  ),
  /**
   * Phase 1b: one reply covers all slots (§3), since only a few have an accepted value.
   * Slots known to be chosen are left to CatchUp.
   */
  replyPromise: act('Prepare', ({ log, chosenThrough }, { ballot, chosenThrough: known }) => ({
    reply: {
      type: 'Promise',
      ballot,
      chosenThrough,
      accepted: proposalsAboveSlot(log, Math.max(known, chosenThrough)),
    },
  })),
  /** End of §2.2: informs a proposer that a higher ballot was promised. */
  replyNack: act(({ promised }) => (promised === null ? {} : { reply: { type: 'Nack', promised } })),

  /** Accepts the sender as leader, which also promises its ballot. */
  follow: act(['Accept', 'Heartbeat'], (replica, { ballot, from }) =>
    withLeaderChanged(replica, { promised: ballot, leader: from, hasStood: false }),
  ),
  /**
   * Phase 2b: accepts a proposal. A slot known to be chosen stays unchanged, since the proposal can only repeat its
   * value. Slots more than `settings.window` above `chosenThrough` are ignored, so that a lagging replica's log has
   * no long gaps.
   */
  accept: act('Accept', ({ log, chosenThrough, settings }, { ballot, slot, entry }) => {
    if (slot > chosenThrough + settings.window) return {};
    const isKnown = slot <= chosenThrough || sameBallot(proposalInSlot(log, slot)?.ballot ?? null, ballot);
    return {
      change: isKnown ? {} : { log: withProposals(log, slot, [{ ballot, entry }]) },
      reply: { type: 'Accepted', ballot, slot },
    };
  }),
};
