import { vectorMerge } from '@synod/clocks';
import { defineSpecification, forgetting, type Member, type Property, replacing } from '@synod/protocol';
import type { Model, Simulation } from '@synod/protocol/internal/verify';
import { client } from '../../_shared/store/client.ts';
import {
  addressesOnNodes,
  colocatedClients,
  invalidRequests,
  isNamedTimer,
  readStep,
  SIMULATION_SIZES,
  scriptedClients,
  scriptResults,
  writeStep,
} from '../../_shared/store/world.ts';
import type { CausalStoreContext } from '../context.ts';
import { causalStore } from '../machine.ts';
import { createApplyAction } from '../rules.ts';
import { lesson } from './lesson.ts';
import { appliedClockOf, causality, convergence, hasApplied, replicaContexts } from './properties.ts';

type Conflicts = CausalStoreContext['conflicts'];

export const replicaMembers = (nodes: number, conflicts: Conflicts): readonly Member[] =>
  addressesOnNodes('store', nodes).map((address, _, all) => ({
    ...{ address, role: 'replica' },
    input: { peers: all.filter((peer) => peer !== address), conflicts },
  }));

const questionFirst: Property = {
  name: 'Question Before Answer',
  about: 'A client that has read an answer can also read the question that it answers.',
  source: 'causal memory: a client that reads a value can read what its writer had read',
  kind: 'always',
  holds: (nodes) => {
    const [, answerer, listener] = scriptResults(nodes);
    return !(answerer?.[1] && listener?.[1] && listener[2] === null);
  },
  evidence: () => 'c3 has read the answer of c2, and then found no question.',
};

const answer: Model = {
  name: 'answer',
  about:
    'One client writes a question. A second reads it and writes an answer. A third reads the answer, then the question.',
  nodes: { default: 3, min: 3, max: 4 },
  configure: (nodes) => ({
    members: [
      ...replicaMembers(nodes, 'lastDelivered'),
      ...scriptedClients(
        [writeStep('store@n1', 'question', 'Lunch?')],
        [readStep('store@n2', 'question'), writeStep('store@n2', 'answer', 'Yes!')],
        [readStep('store@n3', 'answer'), readStep('store@n3', 'question')],
      ),
    ],
    timerMayFire: (timer) => isNamedTimer(timer, 'pause'),
    properties: [...causality, questionFirst],
  }),
  expected: [{ nodes: 3, distinct: 2_494, depth: 20 }],
};

const conflict = (name: string, about: string, conflicts: Conflicts, expected: Model['expected']): Model => ({
  ...{ name, about, expected },
  nodes: { default: 2, min: 2, max: 3 },
  configure: (nodes) => ({
    members: [
      ...replicaMembers(nodes, conflicts),
      ...scriptedClients([writeStep('store@n1', 'x', 1)], [writeStep('store@n2', 'x', 2)]),
    ],
    faults: { crashes: 1 },
    timerMayFire: (timer, _, { inFlight }) =>
      isNamedTimer(timer, 'pause') || (isNamedTimer(timer, 'probeInterval') && inFlight.length === 0),
    properties: [...causality, convergence],
  }),
});

const simulation = (name: string, about: string, conflicts: Conflicts): Simulation => ({
  ...{ name, about, ...SIMULATION_SIZES },
  configure: ({ nodes, clients }) => ({
    members: [...replicaMembers(nodes, conflicts), ...colocatedClients(addressesOnNodes('store', nodes), clients)],
    properties: conflicts === 'lastWriterWins' ? [...causality, convergence] : causality,
    progress: {
      about: 'clients are answered, and all replicas have applied what any had applied',
      withinMs: 20_000,
      holds: (now, healed, operations) => {
        const before = replicaContexts(healed).map(appliedClockOf).reduce(vectorMerge, {});
        return operations > 0 && replicaContexts(now).every((replica) => hasApplied(replica, before));
      },
    },
  }),
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'causal-store',
  title: 'Causal store',
  roles: { replica: causalStore, client },
  lesson,
  cases: { replica: { events: invalidRequests } },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: [
    answer,
    conflict(
      'last-writer-wins',
      'Two clients write one key at different replicas. One replica may crash.',
      'lastWriterWins',
      [{ nodes: 2, distinct: 2_639, depth: 25 }],
    ),
    conflict(
      'last-delivered',
      'Two clients write one key at different replicas. As in the paper, the replicas may end with different values.',
      'lastDelivered',
      [{ nodes: 2, distinct: 2_639, depth: 25, violates: ['Convergence'] }],
    ),
  ],
  simulations: [
    simulation('memory', 'Clients read and write two keys, each at the replica of its node.', 'lastDelivered'),
    simulation(
      'last-writer-wins',
      'Like memory, but all replicas keep the same of two concurrent writes.',
      'lastWriterWins',
    ),
  ],
  mutants: [
    {
      name: 'pipelined',
      mistake: 'A replica applies the writes of each other replica in their order, but does not wait for their causes.',
      source: 'Lipton and Sandberg: PRAM, which is weaker than causal memory',
      role: 'replica',
      mutate: replacing({
        apply: createApplyAction(({ sender, clock }, here) => clock[sender] === (here[sender] ?? 0) + 1),
      }),
      violates: ['Causes First', 'Question Before Answer'],
      check: { model: 'answer' },
      simulate: { simulation: 'memory', faults: ['drop'], seeds: 10, seconds: 20 },
    },
    {
      name: 'forgets-values',
      mistake: 'After a crash, a replica knows which writes it has applied, but not their values.',
      source: 'the vector clock and the copy change in one step',
      role: 'replica',
      mutate: forgetting('journal'),
      violates: ['No Overwritten Value', 'Convergence'],
      check: { model: 'last-writer-wins' },
    },
  ],
});
