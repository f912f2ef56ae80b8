import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import * as acceptor from '../acceptor.ts';
import { compareBallots, isHigherBallot } from '../ballot.ts';
import type { LearnerContext } from '../context.ts';
import * as learner from '../learner.ts';
import type { Value } from '../messages.ts';
import * as proposer from '../proposer.ts';

// Mutants for mistakes that the papers warn about, each in one guard, one action or one list of fields.

const SAFETY = ['Agreement', 'Majority Overlap', 'One Value', 'Promise Kept', 'Chosen Stays', 'Validity'];
const troubled = {
  simulation: 'decrees',
  nodes: 3,
  faults: ['drop:high', 'delay:high', 'reorder:high', 'duplicate', 'crash:high', 'partition:high'],
  seeds: 200,
  seconds: 20,
};

/** The first value reported by a quorum of acceptors, ignoring ballots. */
function valueOfAny({ accepted, quorums }: LearnerContext): Value | null {
  const members = quorums.write.kind === 'majority' ? quorums.write.members.length : Number.POSITIVE_INFINITY;
  const told = Object.values(accepted);
  return told.length * 2 > members
    ? ([...told].sort((a, b) => compareBallots(a.ballot, b.ballot))[0]?.value ?? null)
    : null;
}

export const paxosMutants: readonly Mutant[] = [
  {
    name: 'forgets-promise',
    mistake: 'An acceptor loses its promise in a crash, and then accepts lower-numbered proposals.',
    source: 'Paxos Made Simple §2.2, §2.5: an acceptor must remember even if it fails and restarts',
    role: 'acceptor',
    mutate: forgetting('promised'),
    violates: SAFETY,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'forgets-accepted',
    mistake: 'An acceptor loses its accepted proposal in a crash, so its next promise does not contain it.',
    source: 'Paxos Made Simple §2.2, §2.5',
    role: 'acceptor',
    mutate: forgetting('accepted'),
    violates: SAFETY,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'accepts-below-promise',
    mistake: 'An acceptor accepts every proposal, even one with a lower number than it has promised.',
    source: 'Paxos Made Simple §2.2, P1a',
    role: 'acceptor',
    mutate: replacing({
      isCurrent: acceptor.guard(
        (context, event) => event.type === 'Accept' || acceptor.isCurrentBallot(context, event),
      ),
    }),
    violates: SAFETY,
    check: { model: 'agreement', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'ignores-accepted',
    mistake: 'A proposer always proposes its own value, and ignores proposals that acceptors report.',
    source: 'Paxos Made Simple §2.2, P2c',
    role: 'proposer',
    mutate: replacing({ propose: proposer.act((context) => proposer.propose(context, context.value)) }),
    violates: SAFETY,
    check: { model: 'agreement', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'takes-lowest-proposal',
    mistake: 'A proposer uses the lowest-numbered proposal that acceptors report, instead of the highest-numbered one.',
    source: 'Paxos Made Simple §2.2, P2c: the highest-numbered one',
    role: 'proposer',
    mutate: replacing({
      countPromise: proposer.act('Promise', ({ promisedBy, found }, { from, accepted }) => ({
        change: {
          promisedBy: [...new Set([...promisedBy, from])].sort(),
          found: found && (!accepted || isHigherBallot(accepted.ballot, found.ballot)) ? found : accepted,
        },
      })),
    }),
    violates: SAFETY,
    simulate: { ...troubled, nodes: 5 },
  },
  {
    name: 'prepares-with-a-minority',
    mistake: 'A proposer starts phase 2 after the first promise.',
    source: 'Paxos Made Simple §2.2: a majority of acceptors',
    role: 'proposer',
    mutate: replacing({ isPrepared: proposer.guard(({ promisedBy }) => promisedBy.length > 0) }),
    violates: SAFETY,
    check: { model: 'agreement', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'learns-from-any-ballot',
    mistake:
      'A learner considers a value chosen as soon as a majority has accepted any proposals, even in different ballots.',
    source: 'Paxos Made Simple §2.3: a proposal has been accepted by a majority',
    role: 'learner',
    mutate: replacing({
      isChosen: learner.guard((context) => valueOfAny(context) !== null),
      learn: learner.act((context) => learner.learnChosenValue(context, valueOfAny(context) as Value)),
    }),
    violates: SAFETY,
    check: { model: 'agreement', nodes: 3 },
    simulate: troubled,
  },
];
