import type { StateMachine } from '../_shared/replicated/index.ts';
import { sameBallot } from '../paxos/ballot.ts';
import { prefixWithinBytes, proposalInSlot, withProposals } from './log.ts';
import type { Proposal } from './messages.ts';
import { act, guard } from './rules.ts';

// The learner (*Paxos Made Simple* §2.3): the leader counts acceptances, and announces up to which slot all values are
// chosen.

export const guards = {
  moreIsChosen: guard(({ chosenThrough, lastApplied }) => chosenThrough > lastApplied),
  /** Whether a CatchUp extends this replica's chosen slots without a gap. */
  bringsNews: guard(
    'CatchUp',
    ({ chosenThrough }, { first, chosen }) => first <= chosenThrough + 1 && chosenThrough + 1 < first + chosen.length,
  ),
};

export const actions = (stateMachine: StateMachine) => ({
  /**
   * A value accepted in the leader's ballot is the chosen one, because a leader proposes one value per slot.
   * A value from an earlier ballot may differ, so that slot must be fetched.
   */
  learnThrough: act(['Accept', 'Heartbeat'], ({ log, chosenThrough }, event) => {
    let slot = chosenThrough;
    while (slot < event.chosenThrough && sameBallot(proposalInSlot(log, slot + 1)?.ballot ?? null, event.ballot))
      slot++;
    return { change: { chosenThrough: slot } };
  }),
  /** If the promising acceptor knows more chosen slots, the preparing replica must learn them too. */
  learnOfSender: act('Promise', ({ chosenThrough }, event) =>
    chosenThrough < event.chosenThrough ? { reply: { type: 'CatchUpRequest', chosenThrough } } : {},
  ),
  /** Requests missing chosen slots, unless a recent request is still pending. */
  askIfBehind: act(['Heartbeat', 'CatchUp'], ({ chosenThrough, patience, settings }, event) => {
    if (chosenThrough >= event.chosenThrough) return { change: { patience: 0 } };
    if (event.type === 'Heartbeat' && patience > 0) return { change: { patience: patience - 1 } };
    return { change: { patience: settings.catchUpPatience }, reply: { type: 'CatchUpRequest', chosenThrough } };
  }),
  /** Replies with the chosen slots that the requester lacks, up to the size limit. */
  replyChosen: act('CatchUpRequest', ({ log, chosenThrough, settings }, { chosenThrough: after }) => {
    if (chosenThrough <= after) return {};
    const bytes = ({ entry }: Proposal) => (entry.kind === 'command' ? stateMachine.bytes(entry.command) : 0);
    const known = log.slice(after, Math.min(chosenThrough, after + settings.maxEntries)) as Proposal[];
    const chosen = [...prefixWithinBytes(known, settings.maxBytes, bytes)];
    return { reply: { type: 'CatchUp', first: after + 1, chosen, chosenThrough } };
  }),
  /**
   * Stores chosen values with the sender's ballots. Such a ballot is at least the one in which the value was chosen,
   * and no other value is proposed from that ballot on, so a later proposer finds the right value.
   */
  learnChosen: act('CatchUp', ({ log, chosenThrough }, { first, chosen }) => {
    const news = chosen.slice(chosenThrough + 1 - first);
    return { change: { log: withProposals(log, chosenThrough + 1, news), chosenThrough: chosenThrough + news.length } };
  }),
});
