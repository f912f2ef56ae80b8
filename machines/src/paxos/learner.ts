import { type Address, rulesFor } from '@synod/protocol';
import { isQuorum } from '@synod/quorum';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { isHigherBallot, sameBallot } from './ballot.ts';
import { type LearnerContext, type LearnerInput, learnerContext } from './context.ts';
import type { Chosen, ChosenKnown, LearnerEvent, PaxosMessage, Proposal, Value } from './messages.ts';

export const { types, guard, act, delay } = rulesFor<{
  context: LearnerContext;
  event: LearnerEvent;
  input: LearnerInput;
  message: PaxosMessage;
  emitted: ChosenKnown;
}>();

/**
 * Returns the value that a write quorum (by default a majority) has accepted in one ballot, or null if none is known.
 */
function chosenAmong({ accepted, quorums }: LearnerContext): Value | null {
  const told = Object.entries(accepted) as [Address, Proposal][];
  for (const [, { ballot, value }] of told) {
    const acceptors = told.filter(([, proposal]) => sameBallot(proposal.ballot, ballot)).map(([acceptor]) => acceptor);
    if (isQuorum(quorums.write, acceptors)) return value;
  }
  return null;
}

/** Records that `value` is chosen, and informs the processes that may not know. */
export function learnChosenValue({ others }: LearnerContext, value: Value) {
  const message: Chosen = { type: 'Chosen', value };
  return { change: { chosen: value, accepted: {} }, send: { to: others, message } };
}

const rules = setup({
  types,
  delays: { inquireInterval: delay(({ inquireIntervalMs }) => inquireIntervalMs) },
  guards: {
    hasLearned: guard(({ chosen }) => chosen !== null),
    isChosen: guard((learner) => chosenAmong(learner) !== null),
  },
  actions: {
    /** Keeps each acceptor's highest-numbered proposal, in any order of arrival. */
    countAccepted: act('Accepted', ({ accepted }, { from, ballot, value }) =>
      isHigherBallot(ballot, accepted[from]?.ballot ?? null)
        ? { change: { accepted: { ...accepted, [from]: { ballot, value } } } }
        : {},
    ),
    learn: act((learner) => learnChosenValue(learner, chosenAmong(learner) as Value)),
    learnChosen: act('Chosen', (_, { value }) => ({ change: { chosen: value, accepted: {} } })),
    inquire: act(({ others }) => ({ send: { to: others, message: { type: 'Inquire' } } })),

    // Actions that announce the value once it is learned.
    tellChosen: act(({ chosen }) => ({ emit: { type: 'chosen', value: chosen as Value } })),
    tellProposer: act('Accepted', ({ chosen }, { ballot }) => ({
      send: { to: ballot.proposer, message: { type: 'Chosen', value: chosen as Value } },
    })),
    replyChosen: act('Inquire', ({ chosen }) => ({ reply: { type: 'Chosen', value: chosen as Value } })),
  },
});

/** The learner of single-decree Paxos: Lamport, *Paxos Made Simple* (2001), §2.3. */
export const learnerMachine = rules.createMachine({
  id: 'learner',
  context: ({ input }) => learnerContext(input),
  initial: 'learning',
  states: {
    learning: {
      always: [
        { guard: 'hasLearned', target: 'learned', description: 'After a crash: what was learned is written down' },
        {
          guard: 'isChosen',
          target: 'learned',
          actions: 'learn',
          description: 'A majority has accepted one proposal: its value is chosen (§2.3)',
          ...usual,
        },
      ],
      after: {
        inquireInterval: {
          target: 'learning',
          reenter: true,
          actions: 'inquire',
          description: 'A message may have been lost: ask those who may know (§2.3, its end)',
        },
      },
      on: {
        Accepted: { actions: 'countAccepted' },
        Chosen: { target: 'learned', actions: 'learnChosen' },
      },
    },

    learned: {
      entry: 'tellChosen',
      on: {
        Accepted: { actions: 'tellProposer', description: 'It still tries, and need not' },
        Inquire: { actions: 'replyChosen' },
      },
    },
  },
});
