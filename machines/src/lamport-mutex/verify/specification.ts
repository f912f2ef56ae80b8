import { compareLamport } from '@synod/clocks';
import { address, defineSpecification, inRole, type Member, type Property, replacing, upTo } from '@synod/protocol';
import { describeFirstPair, describeHolders } from '../../_shared/evidence.ts';
import { roundsSimulation } from '../../_shared/mutual-exclusion/turns.ts';
import { guard, type MutexContext, mutex } from '../machine.ts';
import { lesson } from './lesson.ts';

const properties: readonly Property[] = [
  {
    name: 'Mutual Exclusion',
    about: 'At most one process is in the critical section at a time.',
    source: 'condition I: a process releases the resource before another is granted it',
    kind: 'always',
    holds: (nodes) => nodes.filter(({ value }) => value === 'critical').length <= 1,
    evidence: (nodes) => describeHolders(nodes.filter(({ value }) => value === 'critical')),
  },
  {
    name: 'Order',
    about: 'A process enters the critical section only if no earlier request is waiting.',
    source: 'condition II: requests are granted in the order in which they are made',
    kind: 'always',
    holds: (nodes) => {
      if (!nodes.some(({ value }) => value === 'critical')) return true;
      const own = inRole<MutexContext>(nodes, 'process').flatMap(({ actor, context }) =>
        context.queue.filter(({ process }) => process === actor),
      );
      const [first] = own.sort(compareLamport);
      return nodes.every(({ actor, value }) => value !== 'critical' || actor === first?.process);
    },
    evidence: (nodes) =>
      describeFirstPair(inRole<MutexContext>(nodes, 'process'), (one, other) => {
        const [own, earlier] = [one, other].map(({ actor, context }) =>
          context.queue.find(({ process }) => process === actor),
        );
        return (
          one.value === 'critical' &&
          own &&
          earlier &&
          compareLamport(earlier, own) < 0 &&
          `${one.actor} is in the critical section, although the request of ${other.actor} comes first.`
        );
      }),
  },
];

/**
 * Progress within the bounds of a search. Given the property Order, every process gets the resource if the first in
 * line does.
 */
const progress: Property = {
  name: 'Progress',
  about: 'If processes ask for the critical section, one of them gets it in the end.',
  source: 'condition III: every request is eventually granted',
  kind: 'eventually',
  holds: (nodes) => nodes.some(({ value }) => value === 'critical'),
};

/** The paper assumes that no process fails and no message is lost: `stable`. */
function processes(count: number): readonly Member[] {
  const all = upTo(count).map((node) => address('mutex', `n${node}`));
  const peersOf = (self: string) => all.filter((peer) => peer !== self);
  return all.map((self) => ({ address: self, role: 'process', stable: true, input: { peers: peersOf(self) } }));
}

const request = { type: 'mutex.request' };
const release = { type: 'mutex.release' };

/** Each process may request the resource, and whoever has it may release it at any time. */
const modelConfiguration = (count: number, times: 'once' | 'always') => ({
  members: processes(count),
  requests: processes(count).flatMap(({ address: to }) => [
    { to, event: request, times },
    { to, event: release, times: 'always' as const },
  ]),
  network: { order: 'fifo' as const },
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'lamport-mutex',
  title: "Lamport's mutual exclusion",
  roles: { process: mutex },
  lesson: { ...lesson, properties },
  models: [
    {
      name: 'again',
      about: 'Processes request and release the resource repeatedly, until a clock reaches 8.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => ({
        ...modelConfiguration(count, 'always'),
        properties,
        within: (nodes) => inRole<MutexContext>(nodes, 'process').every(({ context }) => context.clock <= 8),
      }),
      expected: [
        { nodes: 2, distinct: 520, depth: 16 },
        { nodes: 3, distinct: 256_466, depth: 25 },
      ],
    },
    {
      name: 'once',
      about: 'Each process requests the resource once. One of them gets it, regardless of the order of messages.',
      nodes: { default: 2, min: 1, max: 3 },
      configure: (count) => ({ ...modelConfiguration(count, 'once'), properties: [...properties, progress] }),
      expected: [
        { nodes: 2, distinct: 69, depth: 11 },
        { nodes: 3, distinct: 706_662, depth: 25 },
      ],
    },
  ],
  simulations: [
    roundsSimulation({
      role: 'process',
      properties,
      isQuiet: (nodes) => nodes.every(({ value }) => value === 'idle'),
    }),
  ],
  mutants: [
    {
      name: 'enters-unheard',
      mistake:
        'A process enters the critical section as soon as its request is the earliest that it knows, without waiting for the others.',
      source: 'rule 5 (ii)',
      role: 'process',
      mutate: replacing({ isGranted: guard(({ self, queue: [first] }) => first?.process === self) }),
      violates: ['Mutual Exclusion', 'Order'],
      check: { model: 'again', nodes: 2 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
  ],
});
