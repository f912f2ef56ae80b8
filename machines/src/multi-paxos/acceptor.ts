import type { Received } from '@synod/protocol';
import { compareBallots, isHigher, sameBallot } from '../paxos/ballot.ts';
import type { ReplicaContext } from './context.ts';
import { acceptedAbove, acceptedIn, record } from './log.ts';
import type { Accept, Heartbeat, Prepare } from './messages.ts';
import { act, changing, guard } from './rules.ts';

// The acceptor (*Paxos Made Simple* §2.2): for all slots one promise, for each slot what was accepted last.

/** P1a: nothing higher is promised. A proposer alone speaks for its ballot; a message that comes again is answered again. */
export const isCurrent = ({ promised }: ReplicaContext, event: Received<Prepare | Accept | Heartbeat>): boolean =>
  event.from === event.ballot.proposer && compareBallots(event.ballot, promised) >= 0;

export const guards = {
  isCurrent: guard(['Prepare', 'Accept', 'Heartbeat'], isCurrent),
};

export const actions = {
  /** Phase 1b: promise to accept nothing in a lower ballot any more. Who leads a new ballot is not known yet. */
  promise: act('Prepare', (replica, { ballot }) =>
    isHigher(ballot, replica.promised) ? changing(replica, { promised: ballot, leader: null }) : {},
  ),
  /**
   * Phase 1b, the answer for infinitely many slots in one message (§3): in all but a few of them nothing was accepted. Those known
   * to be chosen are left out; to send them, however many they are, is CatchUp's work.
   */
  replyPromise: act('Prepare', ({ log, chosenThrough }, { ballot, chosenThrough: known }) => ({
    reply: { type: 'Promise', ballot, chosenThrough, accepted: acceptedAbove(log, Math.max(known, chosenThrough)) },
  })),
  /** §2.2, its end: tell a proposer that its ballot is hopeless. */
  replyNack: act(({ promised }) => (promised === null ? {} : { reply: { type: 'Nack', promised } })),

  /** Takes the sender for the leader. To act in a ballot is to promise it. */
  follow: act(['Accept', 'Heartbeat'], (replica, { ballot, from }) =>
    changing(replica, { promised: ballot, leader: from, hasStood: false }),
  ),
  /**
   * Phase 2b: accept. In a slot known to be chosen there is nothing left to decide: the proposal can only be what was chosen.
   * A replica that lags by more than the window takes part again once it has caught up: its log then stays without long gaps.
   */
  accept: act('Accept', ({ log, chosenThrough, settings }, { ballot, slot, entry }) => {
    if (slot > chosenThrough + settings.window) return {};
    const isKnown = slot <= chosenThrough || sameBallot(acceptedIn(log, slot)?.ballot ?? null, ballot);
    return {
      change: isKnown ? {} : { log: record(log, slot, [{ ballot, entry }]) },
      reply: { type: 'Accepted', ballot, slot },
    };
  }),
};
