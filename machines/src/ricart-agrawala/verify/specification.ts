import { compareLamport } from '@synod/clocks';
import { defineSpecification, inRole, type NodeView, type Property, replacing } from '@synod/protocol';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import { describeFirstPair, describeHolders, namesOf } from '../../_shared/evidence.ts';
import {
  isAccurateSuspicion,
  isMutexRequestAllowed,
  memberDownEvents,
  mutexAddresses,
  mutexMembers,
  mutexRequests,
  roundsSimulation,
} from '../../_shared/mutual-exclusion/turns.ts';
import { act, guard, type MutexContext, mutex } from '../machine.ts';
import { lesson } from './lesson.ts';

const processesOf = (nodes: readonly NodeView[]) => inRole<MutexContext>(nodes, 'process').filter(({ up }) => up);

const properties: readonly Property[] = [
  {
    name: 'Mutual Exclusion',
    about: 'At most one process is in the critical section at a time.',
    source: 'at most one process is in its critical section',
    kind: 'always',
    holds: (nodes) => processesOf(nodes).filter(({ value }) => value === 'critical').length <= 1,
    evidence: (nodes) => describeHolders(processesOf(nodes).filter(({ value }) => value === 'critical')),
  },
  {
    name: 'Order',
    about: 'A process enters the critical section only if no earlier request is waiting.',
    source: 'the earlier request is served first, by sequence number and then by name',
    kind: 'always',
    holds: (nodes) => {
      const requests = processesOf(nodes)
        .filter(({ value }) => value !== 'idle')
        .map(({ value, actor, context }) => ({ value, process: actor, timestamp: context.sequenceNumber }));
      const [first] = requests.sort(compareLamport);
      return requests.every((request) => request.value !== 'critical' || request === first);
    },
    evidence: (nodes) =>
      describeFirstPair(processesOf(nodes), (one, other) => {
        const requestOf = ({ actor, context }: typeof one) => ({ process: actor, timestamp: context.sequenceNumber });
        return (
          one.value === 'critical' &&
          other.value !== 'idle' &&
          compareLamport(requestOf(other), requestOf(one)) < 0 &&
          `${one.actor} is in the critical section, although the request of ${other.actor} comes first.`
        );
      }),
  },
];

/** Together with the property Order, this progress property rules out starvation. */
const progress: Property = {
  name: 'Progress',
  about: 'If processes ask for the critical section, one of them gets it in the end.',
  source: 'there is no deadlock, and nobody starves',
  kind: 'eventually',
  holds: (nodes) => processesOf(nodes).some(({ value }) => value === 'critical'),
  evidence: (nodes) => {
    const waiting = processesOf(nodes).filter(({ value }) => value === 'requesting');
    const waits = waiting.flatMap(({ actor, context: { peers, replied } }) =>
      peers
        .filter((peer) => !replied.includes(peer))
        .map((on) => ({
          actor,
          on,
          reason: processesOf(nodes).some((each) => each.actor === on)
            ? 'it has not replied'
            : 'it is down, and cannot reply',
        })),
    );
    return { summary: `No request of ${namesOf(waiting)} is ever granted.`, waits };
  },
};

const isReleased = (asked: ExternalRequest, nodes: readonly NodeView[]) =>
  isMutexRequestAllowed(
    asked,
    processesOf(nodes).filter(({ value }) => value === 'critical'),
  );

/** Processes that want the resource, and release it when they have it. */
const modelConfiguration = (count: number, times: ExternalRequest['times']) => ({
  members: mutexMembers(count, 'process'),
  requests: mutexRequests(mutexAddresses(count), times),
  requestMayCome: isReleased,
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'ricart-agrawala',
  title: "Ricart and Agrawala's mutual exclusion",
  roles: { process: mutex },
  lesson: { ...lesson, properties },
  models: [
    {
      name: 'again',
      about: 'Processes request and release the resource repeatedly, until a sequence number reaches 4.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => ({
        ...modelConfiguration(count, 'always'),
        properties,
        within: (nodes) => processesOf(nodes).every(({ context }) => context.highest <= 4),
      }),
      expected: [
        { nodes: 3, distinct: 13_133, depth: 37 },
        { nodes: 2, distinct: 166, depth: 21 },
      ],
    },
    {
      name: 'once',
      about: 'Each process requests the resource once. One of them gets it, regardless of the order of messages.',
      nodes: { default: 3, min: 1, max: 3 },
      configure: (count) => ({ ...modelConfiguration(count, 'once'), properties: [...properties, progress] }),
      expected: [{ nodes: 3, distinct: 3_293, depth: 19 }],
    },
    {
      name: 'crash',
      about:
        'Each process requests the resource once. One may crash for good, and a perfect failure detector tells the others.',
      nodes: { default: 3, min: 2, max: 3 },
      configure: (count) => ({
        members: mutexMembers(count, 'process', false),
        requests: [...mutexRequests(mutexAddresses(count)), ...memberDownEvents(count)],
        requestMayCome: (asked, nodes) => isReleased(asked, nodes) && isAccurateSuspicion(asked, nodes),
        faults: { crashes: 1, restarts: false },
        properties: [...properties, progress],
      }),
      expected: [
        { nodes: 2, distinct: 270, depth: 11 },
        { nodes: 3, distinct: 88_706, depth: 22 },
      ],
    },
  ],
  simulations: [
    roundsSimulation({
      role: 'process',
      properties,
      isQuiet: (nodes) => nodes.every(({ value }) => value === 'idle'),
      survives: ['reorder', 'crash'],
    }),
  ],
  mutants: [
    {
      name: 'ignores-ties',
      mistake: 'Of two requests with the same sequence number, neither waits for the other.',
      source: 'ties are broken by the process number',
      role: 'process',
      mutate: replacing({
        isBehind: guard('Request', (process, { sequenceNumber }) => process.sequenceNumber >= sequenceNumber),
      }),
      violates: ['Mutual Exclusion', 'Order'],
      check: { model: 'again', nodes: 2 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
    {
      name: 'forgets-highest',
      mistake: 'A process does not learn from the requests of others, and its next one goes before theirs.',
      source: 'Highest_Sequence_Number',
      role: 'process',
      mutate: replacing({ reply: act('Request', () => ({ reply: { type: 'Reply' } })) }),
      violates: ['Mutual Exclusion', 'Order'],
      check: { model: 'again', nodes: 2 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 100, seconds: 15 },
    },
    {
      name: 'waits-for-the-dead',
      mistake: 'A process waits for the reply of one that is down.',
      source: 'node failures',
      role: 'process',
      mutate: replacing({ forget: act(() => ({})) }),
      violates: ['Progress', 'every request was granted'],
      check: { model: 'crash', nodes: 2 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
  ],
});
