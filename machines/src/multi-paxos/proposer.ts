import { type Address, assert, type Received } from '@synod/protocol';
import { isQuorum, majority } from '@synod/quorum';
import { Map as immutableMap } from 'immutable';
import { sizeOf } from '../_shared/replicated/index.ts';
import { ballotAbove, isHigherBallot, sameBallot } from '../paxos/ballot.ts';
import { drawLeaderTimeout, emptyPreparingFields, initialQuorumCheck, type ReplicaContext } from './context.ts';
import { highestProposalPerSlot, lastSlot, proposalInSlot, proposalsAboveSlot, withProposals } from './log.ts';
import type { Accept, PromiseMessage, Proposal } from './messages.ts';
import { act, guard, withLeaderChanged } from './rules.ts';

// The proposer (*Paxos Made Simple* §2.2, §3): phase 1 once for a ballot, phase 2 for each slot.
// While a replica prepares or leads, `promised` is its own ballot: any higher one makes it step down.

/** Twice the time that a byte takes at 1 Mbit/s. */
const MS_PER_BYTE = 2 / 125;

export const isMajority = ({ self, peers }: ReplicaContext, members: readonly Address[]): boolean =>
  isQuorum(majority([self, ...peers]), members);

/** Adds a member to a sorted set. */
export const withMember = (members: readonly Address[], member: Address): readonly Address[] =>
  members.includes(member) ? members : [...members, member].sort();

/** Whether a majority has promised, and this replica has learned all slots that they know to be chosen. */
export const isPrepared = (replica: ReplicaContext): boolean =>
  isMajority(replica, replica.promisedBy) && replica.chosenThrough >= replica.mustLearnThrough;

export const countPromise = (replica: ReplicaContext, event: Received<PromiseMessage>) => ({
  promisedBy: withMember(replica.promisedBy, event.from),
  found: highestProposalPerSlot(replica.found, event.accepted),
  mustLearnThrough: Math.max(replica.mustLearnThrough, event.chosenThrough),
});

/** Builds the Accept for this leader's proposal in `slot`, addressed to the acceptors that have not acknowledged it. */
function acceptIn({ log, chosenThrough, promised, peers, acceptedBy }: ReplicaContext, slot: number) {
  const proposal = proposalInSlot(log, slot);
  assert(proposal !== null && sameBallot(proposal.ballot, promised), 'a leader proposes in its own ballot');
  const message: Accept = { type: 'Accept', slot, ...proposal, chosenThrough };
  return { to: peers.filter((peer) => !acceptedBy.get(slot)?.includes(peer)), message };
}

export const guards = {
  /** Whether the reply is for this replica's current ballot. */
  isOurs: guard(
    ['Promise', 'Accepted'],
    ({ promised, peers }, { ballot, from }) => sameBallot(ballot, promised) && peers.includes(from),
  ),
  isPrepared: guard(isPrepared),
  /** The ballot is lost: an acceptor has promised a higher one. */
  isPreempted: guard('Nack', (replica, { promised }) => isHigherBallot(promised, replica.promised)),
};

export const actions = {
  drawLeaderTimeout: act((replica) => ({ change: drawLeaderTimeout(replica) })),
  forgetBallot: act(() => ({ change: emptyPreparingFields })),
  /** The next ballot must exceed the ballot reported in the Nack. */
  adoptPromised: act('Nack', (replica, { promised }) => withLeaderChanged(replica, { promised, leader: null })),

  // Phase 1.
  /** Starts a ballot higher than any seen so far, and counts this replica's own promise and accepted proposals. */
  startBallot: act((replica) => {
    const { promised, self, log, chosenThrough } = replica;
    return withLeaderChanged(replica, {
      promised: ballotAbove(promised, self),
      leader: null,
      hasStood: replica.settings.checkQuorum,
      promisedBy: [self],
      found: proposalsAboveSlot(log, chosenThrough),
      mustLearnThrough: chosenThrough,
    });
  }),
  sendPrepare: act(({ promised: ballot, chosenThrough, peers }) => {
    assert(ballot !== null, 'a ballot is started before it is prepared');
    return { send: { to: peers, message: { type: 'Prepare', ballot, chosenThrough } } };
  }),
  countPromise: act('Promise', (replica, event) => ({ change: countPromise(replica, event) })),
  /**
   * P2c: for each slot, adopts the value with the highest ballot that the majority reported, and fills gaps with no-ops
   * (§3). Later slots are free for new commands.
   */
  takeOver: act((replica) => {
    const { self, log, chosenThrough, promised: ballot } = replica;
    assert(ballot !== null, 'a leader has a ballot');
    const found = new Map(replica.found.map(({ slot, entry }) => [slot, entry]));
    const proposals: Proposal[] = [];
    for (let slot = chosenThrough + 1; slot <= Math.max(chosenThrough, ...found.keys()); slot++) {
      proposals.push({ ballot, entry: found.get(slot) ?? { kind: 'noop' } });
    }
    return withLeaderChanged(replica, {
      ...emptyPreparingFields,
      ...initialQuorumCheck,
      leader: self,
      log: withProposals(log, chosenThrough + 1, proposals),
      acceptedBy: immutableMap(proposals.map((_, offset) => [chosenThrough + 1 + offset, [self]])),
    });
  }),

  // Phase 2.
  /** Proposes the adopted values again in this ballot. */
  sendAccepts: act((replica) => ({
    send: [...replica.acceptedBy.keySeq().sort()].map((slot) => acceptIn(replica, slot)),
  })),
  /**
   * Repeats only the Accept of the first unchosen slot, once it has had time to arrive.
   * More would fill a slow link with duplicates.
   */
  repeatAccept: act((replica) => {
    const slot = replica.chosenThrough + 1;
    const { acceptedBy, putOff, settings } = replica;
    if (!acceptedBy.has(slot)) return {};
    const send = acceptIn(replica, slot);
    const ms = (putOff?.slot === slot ? putOff.ms : 0) + settings.heartbeatIntervalMs;
    if (ms < sizeOf(send.message) * MS_PER_BYTE) return { change: { putOff: { slot, ms } } };
    return { send, ...(putOff && { change: { putOff: { slot, ms: 0 } } }) };
  }),
  sendHeartbeat: act(({ promised: ballot, chosenThrough, peers }) => {
    assert(ballot !== null, 'a leader has a ballot');
    return { send: { to: peers, message: { type: 'Heartbeat', ballot, chosenThrough } } };
  }),
  /**
   * §3: propose commands in the slots after the last one, without waiting for those before them,
   * up to α = `window` ahead.
   */
  propose: act((replica) => {
    const { log, queue, chosenThrough, settings, promised: ballot, self } = replica;
    assert(ballot !== null, 'a leader has a ballot');
    const first = lastSlot(log) + 1;
    const taken = queue.slice(0, Math.max(0, chosenThrough + settings.window - lastSlot(log)));
    if (taken.length === 0) return {};
    const slots = taken.map((_, offset) => first + offset);
    const change = {
      log: log.append(taken.map(({ entry }) => ({ ballot, entry }))),
      queue: queue.slice(taken.length),
      acceptedBy: replica.acceptedBy.merge(slots.map((slot) => [slot, [self]])),
      waiting: replica.waiting.merge(taken.map(({ from }, offset) => [first + offset, from])),
    };
    return { change, send: slots.map((slot) => acceptIn({ ...replica, ...change }, slot)) };
  }),
  /** Counts an acceptance, unless the slot is already known to be chosen. */
  countAccepted: act('Accepted', ({ acceptedBy }, { slot, from }) => {
    const members = acceptedBy.get(slot);
    return members ? { change: { acceptedBy: acceptedBy.set(slot, withMember(members, from)) } } : {};
  }),
  /**
   * A value is chosen when a majority has accepted it in one ballot. Later slots may reach a majority first, and then
   * wait for the earlier slots.
   */
  advanceChosen: act((replica) => {
    let { chosenThrough, acceptedBy } = replica;
    while (isMajority(replica, acceptedBy.get(chosenThrough + 1) ?? []))
      acceptedBy = acceptedBy.delete(++chosenThrough);
    return { change: { chosenThrough, acceptedBy } };
  }),
};
