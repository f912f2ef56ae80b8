import { address, type CheckConfiguration, defineSpecification, type NodeView, replacing, upTo } from '@synod/protocol';
import { act, guard, type SafraContext, safra } from '../machine.ts';
import { lesson } from './lesson.ts';
import { properties } from './properties.ts';

function ring(count: number) {
  const nodes = upTo(count).map((number) => `n${number}`);
  return nodes.map((node) => ({
    address: address('safra', node),
    role: 'node',
    input: { peers: nodes.filter((peer) => peer !== node) },
  }));
}

/** Each node may send work to each other one, and become passive. */
const requestsOf = (count: number) =>
  ring(count).flatMap(({ address: to, input }) => [
    ...input.peers.map((node) => ({ to, event: { type: 'work.send', node } })),
    { to, event: { type: 'work.done' } },
  ]);

const boundedRing = (count: number, maxCounter: number): CheckConfiguration => ({
  members: ring(count),
  properties,
  requests: requestsOf(count).map((request) => ({ ...request, times: 'always' })),
  requestMayCome: ({ to, event }, nodes) =>
    event.type === 'work.done' ||
    (nodes as readonly NodeView<SafraContext>[]).some(
      ({ actor, context }) => actor === to && context.counter < maxCounter,
    ),
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'ewd998',
  title: 'Termination detection (EWD998)',
  roles: { node: safra },
  lesson: { ...lesson, properties },
  properties,
  models: [
    {
      name: 'ring',
      about: 'Active nodes send work or become passive at any time. No counter exceeds 1.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => boundedRing(count, 1),
      expected: [
        { nodes: 2, distinct: 514, depth: 16 },
        { nodes: 3, distinct: 65_484, depth: 30 },
      ],
    },
    {
      name: 'pluscal',
      about:
        'Active nodes send work or become passive at any time. As in EWD998PCal of the TLA+ Examples, no counter exceeds 2.',
      nodes: { default: 3, min: 1, max: 3 },
      configure: (count) => boundedRing(count, 2),
      // test/tla-examples.test.ts checks three nodes.
      expected: [{ nodes: 2, distinct: 2_650, depth: 24 }],
    },
  ],
  simulations: [
    {
      name: 'rounds',
      about: 'The nodes send work to each other for a second, and then finish whatever reaches them.',
      // A single node would send the token to itself once a microsecond while its probes fail.
      nodes: { default: 3, min: 2, max: 9 },
      configure: ({ nodes, seconds = 10 }) => ({
        members: ring(nodes),
        properties,
        faults: ['delay', 'reorder', 'pause'],
        requests: upTo(Math.ceil(seconds * 4)).flatMap((round) =>
          requestsOf(nodes)
            .map((request, at) => ({ ...request, atMs: 250 * (round - 1) + at }))
            .filter(({ event }) => round <= 4 || event.type === 'work.done'),
        ),
      }),
    },
  ],
  mutants: [
    {
      name: 'stays-white',
      mistake: 'A node that receives work does not turn black, so work that overtakes the token goes unnoticed.',
      source: 'rule 3',
      role: 'node',
      mutate: replacing({ blacken: act(() => ({})) }),
      violates: ['Termination Detection', 'Counting'],
    },
    {
      name: 'stays-black',
      mistake: 'A node that sends the token does not turn white, so every probe fails.',
      source: 'rules 6 and 7',
      role: 'node',
      mutate: replacing({ whiten: act(() => ({})) }),
      violates: ['Liveness'],
      check: { model: 'ring', nodes: 2 },
      simulate: { simulation: 'rounds', faults: ['delay'], seeds: 3, seconds: 5 },
    },
    {
      name: 'keeps-token',
      mistake:
        'A passive node keeps the token until its own counter is 0, although only the sum of all counters (q) must be.',
      source: 'rule 2',
      role: 'node',
      mutate: replacing({ hasToken: guard(({ token, counter }) => token !== null && counter === 0) }),
      violates: ['No Deadlock', 'Liveness'],
      check: { model: 'ring', nodes: 2 },
    },
  ],
});
