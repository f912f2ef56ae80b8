import { assert, rulesFor } from '@synod/protocol';
import { isQuorum } from '@synod/quorum';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { type Ballot, isHigherBallot, sameBallot } from './ballot.ts';
import {
  drawBackoff,
  emptyBallotFields,
  type ProposerContext,
  type ProposerInput,
  proposerContext,
} from './context.ts';
import type { Accept, ChosenKnown, PaxosMessage, ProposerEvent, Value } from './messages.ts';

export const { types, guard, act, delay } = rulesFor<{
  context: ProposerContext;
  event: ProposerEvent;
  input: ProposerInput;
  message: PaxosMessage;
  emitted: ChosenKnown;
}>();

/** The number of the ballot that a proposer is in. */
export const currentBallotOf = ({ round, self }: ProposerContext): Ballot => ({ round, proposer: self });

/** Phase 2a: a proposal of `value` in the current ballot. */
export function propose(proposer: ProposerContext, value: Value | null) {
  assert(value !== null, 'a ballot begins when there is a value to propose');
  const message: Accept = { type: 'Accept', ballot: currentBallotOf(proposer), value };
  return { change: { proposed: value, found: null }, send: { to: proposer.acceptors, message } };
}

const rules = setup({
  types,
  delays: {
    roundTimeout: delay(({ settings }) => settings.roundTimeoutMs),
    backoff: delay(({ backoffMs }) => backoffMs),
  },
  guards: {
    hasValue: guard(({ value }) => value !== null),
    /** Whether the Promise is for the proposer's current ballot. */
    isOurs: guard('Promise', (proposer, { ballot }) => sameBallot(ballot, currentBallotOf(proposer))),
    /** Enough acceptors have promised: a majority. */
    isPrepared: guard(({ quorums, promisedBy }) => isQuorum(quorums.read, promisedBy)),
    /** Whether an acceptor has promised a higher ballot, so the current one should be abandoned (end of §2.2). */
    isPreempted: guard('Nack', (proposer, { promised }) => isHigherBallot(promised, currentBallotOf(proposer))),
  },
  actions: {
    takeValue: act('proposer.propose', (_, { value }) => ({ change: { value } })),
    /** Phase 1a, with a number higher than any it has used or heard of (§2.5). */
    prepare: act(({ round, self, acceptors }) => ({
      change: { round: round + 1 },
      send: { to: acceptors, message: { type: 'Prepare', ballot: { round: round + 1, proposer: self } } },
    })),
    /** Counts an acceptor's promise, and keeps the highest-numbered accepted proposal reported so far. */
    countPromise: act('Promise', ({ promisedBy, found }, { from, accepted }) => ({
      change: {
        promisedBy: promisedBy.includes(from) ? promisedBy : [...promisedBy, from].sort(),
        found: isHigherBallot(accepted?.ballot ?? null, found?.ballot ?? null) ? accepted : found,
      },
    })),
    /**
     * P2c: the value of the highest-numbered proposal that the acceptors have accepted, or any value if there is
     * none.
     */
    propose: act((proposer) => propose(proposer, proposer.found?.value ?? proposer.value)),
    /** The next ballot must exceed the ballot reported in the Nack. */
    adoptPromised: act('Nack', ({ round }, { promised }) => ({ change: { round: Math.max(round, promised.round) } })),
    abandonBallot: act(() => ({ change: emptyBallotFields })),
    drawBackoff: act((proposer) => ({ change: drawBackoff(proposer) })),

    // Actions that record and announce the chosen value.
    learnChosen: act('Chosen', (_, { value }) => ({ change: { chosen: value } })),
    tellChosen: act(({ chosen }) => ({ emit: { type: 'chosen', value: chosen as Value } })),
    replyChosen: act('Inquire', ({ chosen }) => ({ reply: { type: 'Chosen', value: chosen as Value } })),
  },
});

/** The proposer of single-decree Paxos: Lamport, *Paxos Made Simple* (2001), §2.2; sections are of that paper. */
export const proposerMachine = rules.createMachine({
  id: 'proposer',
  context: ({ input }) => proposerContext(input),
  on: {
    Chosen: {
      target: '.decided',
      actions: 'learnChosen',
      description: 'A learner tells what was chosen (§2.3)',
      ...usual,
    },
  },
  initial: 'idle',
  states: {
    idle: {
      always: {
        guard: 'hasValue',
        target: 'preparing',
        description: 'After a crash: begin a ballot higher than all before (§2.5)',
      },
      on: {
        'proposer.propose': { target: 'preparing', actions: 'takeValue', ...usual },
      },
    },

    preparing: {
      entry: 'prepare',
      always: {
        guard: 'isPrepared',
        target: 'proposing',
        description: 'Phase 2a: a majority has promised (§2.2)',
        ...usual,
      },
      after: {
        roundTimeout: { target: 'backingOff', description: 'Something was lost: give the ballot up' },
      },
      on: {
        Promise: { guard: 'isOurs', actions: 'countPromise' },
        Nack: {
          guard: 'isPreempted',
          target: 'backingOff',
          actions: 'adoptPromised',
          description: 'Abandon a proposal that cannot be accepted any more (§2.2, its end)',
          ...usual,
        },
      },
    },

    proposing: {
      entry: 'propose',
      after: {
        roundTimeout: { target: 'backingOff' },
      },
      on: {
        Nack: { guard: 'isPreempted', target: 'backingOff', actions: 'adoptPromised', ...usual },
      },
    },

    backingOff: {
      entry: ['abandonBallot', 'drawBackoff'],
      after: {
        backoff: {
          target: 'preparing',
          description: 'Try again, after a wait in which others may finish (§2.4)',
          ...usual,
        },
      },
      on: {
        Nack: { guard: 'isPreempted', actions: 'adoptPromised' },
      },
    },

    decided: {
      entry: ['abandonBallot', 'tellChosen'],
      on: {
        Chosen: {},
        Inquire: { actions: 'replyChosen' },
        'proposer.propose': { actions: 'tellChosen', description: 'It is too late for another value' },
      },
    },
  },
});
