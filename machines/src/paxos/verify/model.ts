import { address, type CheckConfiguration, inRole, type Message, type NodeView, nodeOf, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { type Ballot, isHigherBallot, sameBallot } from '../ballot.ts';
import type { ProposerContext } from '../context.ts';
import { outcomeProperties, paxosProperties, progress } from './properties.ts';

const VALUES = ['x', 'y'] as const;

/** A cluster of two proposers with different values, `count` acceptors and a learner. */
const ensemble = (count: number) => {
  const proposers = VALUES.map((_, index) => address('proposer', `p${index + 1}`));
  const acceptors = upTo(count).map((number) => address('acceptor', `a${number}`));
  const learners = [address('learner', 'l1')];
  return {
    members: [
      ...proposers.map((self) => ({ address: self, role: 'proposer', input: { acceptors }, stable: true })),
      ...acceptors.map((self) => ({ address: self, role: 'acceptor', input: { learners } })),
      ...learners.map((self) => ({
        address: self,
        role: 'learner',
        input: { acceptors, proposers, learners },
        stable: true,
      })),
    ],
    requests: proposers.map((to, index) => ({ to, event: { type: 'proposer.propose', value: VALUES[index] } })),
    stale,
    // Random numbers affect only the length of waits.
    ignored: ['random', 'backoffMs', 'failures'],
    ...(count > 1 && {
      symmetry: {
        nodes: acceptors.map(nodeOf),
        sets: ['acceptors', 'members', 'promisedBy'],
      },
    }),
  } satisfies Partial<CheckConfiguration>;
};

/** Messages without effect: Promises for another ballot, and Nacks that are outdated or already caused a back-off. */
const stale = ({ role, value, context }: NodeView, message: Message): boolean => {
  if (role !== 'proposer') return false;
  const { round, self } = context as ProposerContext;
  const { type, ballot, promised } = message as Message & { readonly ballot?: Ballot; readonly promised?: Ballot };
  const own = { round, proposer: self };
  if (value === 'decided') return type === 'Promise' || type === 'Nack';
  if (type === 'Promise' && ballot)
    return isHigherBallot(own, ballot) || (sameBallot(own, ballot) && value !== 'preparing');
  return type === 'Nack' && promised !== undefined && !isHigherBallot(promised, own) && promised.round <= round;
};

const proposers = (nodes: readonly NodeView[]) => inRole<ProposerContext>(nodes, 'proposer');
const isTimer = (id: string, delay: string): boolean => id.startsWith(`xstate.after.${delay}.`);

const acceptorsOf = (fallback: number, max: number) => ({ default: fallback, min: 1, max });

export const paxosModels: readonly Model[] = [
  {
    name: 'agreement',
    about: 'Two proposers with one ballot each. Messages may be reordered or lost.',
    nodes: acceptorsOf(3, 5),
    configure: (count) => ({
      ...ensemble(count),
      timerMayFire: () => false,
      properties: [...paxosProperties, ...outcomeProperties(VALUES)],
    }),
    expected: [
      { nodes: 3, distinct: 54_083, depth: 28 },
      { nodes: 2, distinct: 471, depth: 22 },
    ],
  },
  {
    name: 'crashes',
    about:
      'Two proposers with one ballot each. An acceptor may crash, possibly in the middle of a step, and restarts with its promise and accepted proposal.',
    nodes: acceptorsOf(3, 5),
    configure: (count) => ({
      ...ensemble(count),
      network: { order: 'unordered', lossy: true, capacity: 1 },
      faults: { crashes: 1 },
      timerMayFire: () => false,
      properties: [...paxosProperties, ...outcomeProperties(VALUES)],
    }),
    expected: [
      { nodes: 3, distinct: 146_646, depth: 26 },
      { nodes: 2, distinct: 4_634, depth: 22 },
    ],
  },
  {
    name: 'duel',
    about:
      'Two proposers with random waiting times may outbid each other forever, even without message loss and crashes, and with a single acceptor.',
    nodes: acceptorsOf(1, 3),
    configure: (count) => ({
      ...ensemble(count),
      ordered: ['round'],
      timerMayFire: ({ id }) => isTimer(id, 'backoff'),
      properties: [...paxosProperties, progress],
    }),
    expected: [{ nodes: 1, distinct: 214, depth: 22, violates: ['Progress'] }],
  },
  {
    name: 'backoff',
    about: 'Two proposers compete, but each waits long enough for the other to finish. A value is finally chosen.',
    nodes: acceptorsOf(3, 3),
    configure: (count) => ({
      ...ensemble(count),
      network: { order: 'fifo' },
      timerMayFire: ({ id }, nodes) =>
        isTimer(id, 'backoff') && !proposers(nodes).some(({ value }) => value === 'preparing' || value === 'proposing'),
      properties: [...paxosProperties, progress, ...outcomeProperties(VALUES)],
    }),
    expected: [
      { nodes: 3, distinct: 147_813, depth: 42 },
      { nodes: 2, distinct: 850, depth: 32 },
    ],
  },
];
