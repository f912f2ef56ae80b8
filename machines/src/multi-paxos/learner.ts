import type { StateMachine } from '../_shared/replicated/index.ts';
import { sameBallot } from '../paxos/ballot.ts';
import { acceptedIn, fitting, record } from './log.ts';
import type { Proposal } from './messages.ts';
import { act, guard } from './rules.ts';

// The learner (*Paxos Made Simple* §2.3): the leader counts, and tells the others up to which slot all is chosen.

export const guards = {
  moreIsChosen: guard(({ chosenThrough, lastApplied }) => chosenThrough > lastApplied),
  /** Goes on from where this replica is, and further. */
  bringsNews: guard(
    'CatchUp',
    ({ chosenThrough }, { first, chosen }) => first <= chosenThrough + 1 && chosenThrough + 1 < first + chosen.length,
  ),
};

export const actions = (stateMachine: StateMachine) => ({
  /**
   * What was accepted in the leader's own ballot is what the leader says is chosen, since it proposes one value for a slot. Of what
   * was accepted in an earlier ballot that is not known; it must be fetched.
   */
  learnThrough: act(['Accept', 'Heartbeat'], ({ log, chosenThrough }, event) => {
    let slot = chosenThrough;
    while (slot < event.chosenThrough && sameBallot(acceptedIn(log, slot + 1)?.ballot ?? null, event.ballot)) slot++;
    return { change: { chosenThrough: slot } };
  }),
  /** An acceptor that promises knows of more chosen slots: who prepares must know them too. */
  learnOfSender: act('Promise', ({ chosenThrough }, event) =>
    chosenThrough < event.chosenThrough ? { reply: { type: 'CatchUpRequest', chosenThrough } } : {},
  ),
  /** What is said to be chosen and is not known here is asked for; but an earlier question gets its time. */
  askIfBehind: act(['Heartbeat', 'CatchUp'], ({ chosenThrough, patience, settings }, event) => {
    if (chosenThrough >= event.chosenThrough) return { change: { patience: 0 } };
    if (event.type === 'Heartbeat' && patience > 0) return { change: { patience: patience - 1 } };
    return { change: { patience: settings.catchUpPatience }, reply: { type: 'CatchUpRequest', chosenThrough } };
  }),
  /** What the asker lacks, a bounded part of it. */
  replyChosen: act('CatchUpRequest', ({ log, chosenThrough, settings }, { chosenThrough: after }) => {
    if (chosenThrough <= after) return {};
    const bytes = ({ entry }: Proposal) => (entry.kind === 'command' ? stateMachine.bytes(entry.command) : 0);
    const known = log.slice(after, Math.min(chosenThrough, after + settings.maxEntries)) as Proposal[];
    const chosen = [...fitting(known, settings.maxBytes, bytes)];
    return { reply: { type: 'CatchUp', first: after + 1, chosen, chosenThrough } };
  }),
  /**
   * Keeps what was chosen, each with the ballot that the sender has it from. That is no lower than the one in which it was chosen,
   * in which and above which nothing else is ever proposed: so a later proposer that finds it here is not misled.
   */
  learnChosen: act('CatchUp', ({ log, chosenThrough }, { first, chosen }) => {
    const news = chosen.slice(chosenThrough + 1 - first);
    return { change: { log: record(log, chosenThrough + 1, news), chosenThrough: chosenThrough + news.length } };
  }),
});
