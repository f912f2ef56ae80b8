import { defineSpecification, inRole, type NodeView, type Property, replacing } from '@synod/protocol';
import type { ExternalRequest } from '@synod/protocol/internal/verify';
import { describeHolders, namesOf } from '../../_shared/evidence.ts';
import {
  isMutexRequestAllowed,
  mutexAddresses,
  mutexMembers,
  mutexRequests,
  roundsSimulation,
} from '../../_shared/mutual-exclusion/turns.ts';
import { act, guard, type MutexContext } from '../context.ts';
import { mutex } from '../machine.ts';
import { requestOf, withQueuedRequest } from '../member.ts';
import { lesson } from './lesson.ts';

interface States {
  readonly process: 'idle' | 'requesting' | 'critical';
}

const processesOf = (nodes: readonly NodeView[]) =>
  inRole<MutexContext>(nodes, 'process').map(({ actor, value, context }) => ({
    ...{ actor, context },
    state: (value as unknown as States).process,
  }));

const mutualExclusion: Property = {
  name: 'Mutual Exclusion',
  about: 'At most one process is in the critical section at a time.',
  source: 'any two request sets have a member in common, which is locked for one process',
  kind: 'always',
  holds: (nodes) => processesOf(nodes).filter(({ state }) => state === 'critical').length <= 1,
  evidence: (nodes) => describeHolders(processesOf(nodes).filter(({ state }) => state === 'critical')),
};

const noStarvation: Property = {
  name: 'No Starvation',
  about: 'Every process that asks for the critical section gets it in the end.',
  source: 'every request is eventually granted, so there is no deadlock either',
  kind: 'eventually',
  holds: (nodes) => processesOf(nodes).every(({ state, context }) => state === 'idle' && context.timestamp > 0),
  evidence: (nodes) => {
    const all = processesOf(nodes);
    const waiting = all.filter(({ state }) => state === 'requesting');
    return {
      summary: `No request of ${namesOf(waiting)} ever gets all the locks that it needs.`,
      facts: waiting.map(({ actor, context: { locked, requestSet } }) => ({
        actor,
        label: 'locks',
        value: `${locked.length} of ${requestSet.length}`,
        isWrong: true,
      })),
      waits: waiting.flatMap(({ actor, context: { locked, requestSet } }) =>
        all
          .filter((member) => requestSet.includes(member.actor) && !locked.includes(member.actor))
          .map(({ actor: member, context: { holder } }) => ({
            actor,
            on: holder?.process ?? member,
            reason: `${member} has given its lock to ${holder?.process === member ? 'itself' : (holder?.process ?? 'nobody')}`,
          })),
      ),
    };
  },
};

/** Processes that want the resource, and release it when they have it. */
const modelConfiguration = (count: number, times: ExternalRequest['times']) => ({
  members: mutexMembers(count, 'process'),
  requests: mutexRequests(mutexAddresses(count), times),
  network: { order: 'fifo' as const },
  requestMayCome: (asked: ExternalRequest, nodes: readonly NodeView[]) =>
    isMutexRequestAllowed(
      asked,
      processesOf(nodes).filter(({ state }) => state === 'critical'),
    ),
  properties: [mutualExclusion],
});

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'maekawa',
  title: "Maekawa's mutual exclusion",
  roles: { process: mutex },
  lesson: { ...lesson, properties: [mutualExclusion] },
  models: [
    {
      name: 'once',
      about: 'Each process requests the resource once, and should get it.',
      nodes: { default: 3, min: 1, max: 4 },
      configure: (count) => ({ ...modelConfiguration(count, 'once'), properties: [mutualExclusion, noStarvation] }),
      expected: [{ nodes: 3, distinct: 19_641, depth: 25 }],
    },
    {
      name: 'again',
      about: 'Processes request the resource repeatedly, until a timestamp reaches 3.',
      nodes: { default: 2, min: 1, max: 3 },
      configure: (count) => ({
        ...modelConfiguration(count, 'always'),
        within: (nodes) => processesOf(nodes).every(({ context }) => context.clock <= 3),
      }),
      expected: [{ nodes: 2, distinct: 3_666, depth: 34 }],
    },
  ],
  simulations: [
    roundsSimulation({
      role: 'process',
      properties: [mutualExclusion],
      isQuiet: (nodes) => processesOf(nodes).every(({ state }) => state === 'idle'),
      nodes: { default: 7, min: 1, max: 13 },
    }),
  ],
  mutants: [
    {
      name: 'never-inquires',
      mistake: 'A member that is locked for a later request does not ask it to yield.',
      source: 'deadlock of three processes with the request sets {1, 2}, {2, 3} and {1, 3}',
      role: 'process',
      mutate: replacing({ isFirst: guard(() => false) }),
      violates: ['No Starvation', 'every request was granted'],
      check: { model: 'once', nodes: 3 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
    {
      name: 'never-fails',
      mistake: 'A process does not learn that others go first, and never yields.',
      source: 'FAILED',
      role: 'process',
      mutate: replacing({ yieldAll: act(() => ({})) }),
      violates: ['No Starvation', 'every request was granted'],
      check: { model: 'once', nodes: 3 },
      simulate: { simulation: 'rounds', faults: ['all:high'], seeds: 10, seconds: 15 },
    },
    {
      name: 'forgets-the-overtaken',
      mistake: 'A request that was the first to wait is not told when an earlier one comes.',
      source: 'Sanders 1987',
      role: 'process',
      mutate: replacing({
        overtake: act('Request', (member, event) => ({ change: withQueuedRequest(member, requestOf(event)) })),
      }),
      violates: ['every request was granted'],
      simulate: { simulation: 'rounds', nodes: 7, faults: ['delay:high'], seeds: 5, seconds: 5 },
    },
  ],
});
