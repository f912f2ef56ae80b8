import { address, type CheckConfiguration, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { forgetAt, forgettingIsPossible, oneRoundAtATime } from '../../two-phase-commit/verify/app-requests.ts';
import type { ParticipantContext } from '../context.ts';
import {
  atomicCommitment,
  decidedOrNoQuorum,
  nonblocking,
  outcomeProperties,
  recordsKept,
  recovery,
  refusalStands,
  termination,
} from './properties.ts';
import { synchronousTimeouts, timeoutsWhenQuiet } from './timing.ts';

type Roles = readonly [coordinator: string, participant: string];

const CRASHES: Roles = ['coordinator', 'participant'];
const QUORUMS: Roles = ['quorumCoordinator', 'quorumParticipant'];

/** One transaction, which may fail at the last participants. */
const transaction = (count: number, [coordinatorRole, participantRole]: Roles, failing = 1) => {
  const coordinator = address('coordinator', 'c');
  const participants = upTo(count).map((number) => address('participant', `p${number}`));
  return {
    members: [
      { address: coordinator, role: coordinatorRole, input: { participants } },
      ...participants.map((self) => ({ address: self, role: participantRole, input: { participants, coordinator } })),
    ],
    requests: [
      { to: coordinator, event: { type: 'coordinator.commit' } },
      ...participants.slice(-failing).map((to) => ({ to, event: { type: 'participant.abort' } })),
    ],
  } satisfies Partial<CheckConfiguration>;
};

/** With quorums, the order of participants affects only their timeouts. */
const quorums = (count: number) => ({
  ...transaction(count, QUORUMS, count),
  timerMayFire: synchronousTimeouts,
  ...(count > 1 && {
    symmetry: {
      nodes: upTo(count).map((number) => `p${number}`),
      sets: ['participants', 'votes', 'acks'],
    },
  }),
});

const size = (fallback: number) => ({ default: fallback, min: 1, max: 5 });

/** The transaction starts only after the refusal, so the verdict does not depend on what the participant remembers. */
function refusal(count: number, roles: Roles): CheckConfiguration {
  const { members, requests } = transaction(count, roles);
  return {
    members,
    requests: [...requests, ...requests.slice(0, 1)],
    requestMayCome: ({ event }, nodes) =>
      event.type !== 'coordinator.commit' ||
      nodes.some(({ context }) => (context as ParticipantContext).willing === false),
    faults: { crashes: 1 },
    timerMayFire: synchronousTimeouts,
    properties: [...atomicCommitment, refusalStands, ...outcomeProperties.slice(1)],
  };
}

function forgetting(count: number, roles: Roles): CheckConfiguration {
  const { members, requests } = transaction(count, roles);
  return {
    members,
    requests: [...requests.slice(0, 1), forgetAt('coordinator@c'), forgetAt('participant@p1')],
    requestMayCome: oneRoundAtATime,
    network: { order: 'fifo' },
    faults: { crashes: 1 },
    timerMayFire: synchronousTimeouts,
    properties: [...atomicCommitment, recordsKept, forgettingIsPossible, ...outcomeProperties],
  };
}

export const commitModels: readonly Model[] = [
  {
    name: 'crashes',
    about:
      'Any two processes may crash permanently, possibly in the middle of a step. Messages are faster than timeouts. No process is blocked.',
    nodes: size(3),
    configure: (count) => ({
      ...transaction(count, CRASHES),
      faults: { crashes: 2, restarts: false },
      timerMayFire: synchronousTimeouts,
      properties: [...atomicCommitment, ...nonblocking, termination, ...outcomeProperties],
    }),
    expected: [
      { nodes: 3, distinct: 39_422, depth: 26 },
      { nodes: 2, distinct: 2_818, depth: 17 },
    ],
  },
  {
    name: 'recovery',
    about:
      'One process crashes twice, or two crash once. They recover from their logs, and all processes finally decide.',
    nodes: size(2),
    configure: (count) => ({
      ...transaction(count, CRASHES),
      faults: { crashes: 2 },
      timerMayFire: synchronousTimeouts,
      properties: [...atomicCommitment, ...nonblocking, recovery, ...outcomeProperties],
    }),
    expected: [{ nodes: 2, distinct: 56_919, depth: 25 }],
  },
  {
    name: 'partition',
    about:
      'A partition separates committable from uncertain processes. Each side decides by itself: it aborts if none of its processes has seen PreCommit, and commits otherwise.',
    nodes: size(3),
    configure: (count) => ({
      ...transaction(count, CRASHES),
      faults: { partitions: 1 },
      timerMayFire: synchronousTimeouts,
      properties: [...atomicCommitment, ...outcomeProperties],
    }),
    expected: [
      { nodes: 2, distinct: 5_370, depth: 21, violates: ['Agreement'] },
      { nodes: 3, distinct: 263_830, depth: 31, violates: ['Agreement'] },
    ],
  },
  {
    name: 'quorum-partition',
    about: 'With quorums, a partition and message loss. All processes that decide make the same decision.',
    nodes: size(2),
    configure: (count) => ({
      ...quorums(count),
      network: { order: 'unordered', lossy: true, capacity: 1 },
      faults: { partitions: 1 },
      timerMayFire: timeoutsWhenQuiet,
      properties: [...atomicCommitment, ...outcomeProperties],
    }),
    expected: [{ nodes: 2, distinct: 58_734, depth: 30 }],
  },
  {
    name: 'quorum-failures',
    about: 'With quorums, a partition and message loss. A process may also crash and recover from its log.',
    nodes: size(2),
    configure: (count) => ({
      ...quorums(count),
      network: { order: 'unordered', lossy: true, capacity: 1 },
      faults: { partitions: 1, crashes: 1 },
      timerMayFire: timeoutsWhenQuiet,
      properties: [...atomicCommitment, ...outcomeProperties],
    }),
    expected: [{ nodes: 2, distinct: 262_673, depth: 30 }],
  },
  {
    name: 'quorum-recovery',
    about: 'With quorums. A process crashes and recovers from its log, and all processes finally decide.',
    nodes: size(2),
    configure: (count) => ({
      ...quorums(count),
      faults: { crashes: 1 },
      properties: [...atomicCommitment, recovery, ...outcomeProperties],
    }),
    expected: [
      { nodes: 2, distinct: 9_927, depth: 21 },
      { nodes: 3, distinct: 611_228, depth: 32 },
    ],
  },
  {
    name: 'quorum-blocking',
    about: 'With quorums. Two processes crash permanently. The others stay consistent, but may wait forever.',
    nodes: size(3),
    configure: (count) => ({
      ...quorums(count),
      faults: { crashes: 2, restarts: false },
      properties: [...atomicCommitment, termination, decidedOrNoQuorum, ...outcomeProperties],
    }),
    expected: [
      { nodes: 2, distinct: 8_202, depth: 18, violates: ['Termination'] },
      { nodes: 3, distinct: 335_855, depth: 29, violates: ['Termination'] },
    ],
  },
  {
    name: 'refusal',
    about: 'The app refuses at a participant, and then asks twice to commit. A process may crash and recover.',
    nodes: size(2),
    configure: (count) => refusal(count, CRASHES),
    expected: [{ nodes: 2, distinct: 1_685, depth: 14 }],
  },
  {
    name: 'quorum-refusal',
    about:
      'With quorums. The app refuses at a participant, and then asks twice to commit. A process may crash and recover.',
    nodes: size(2),
    configure: (count) => refusal(count, QUORUMS),
    expected: [{ nodes: 2, distinct: 1_451, depth: 14 }],
  },
  {
    name: 'forgetting',
    about: 'The app asks the coordinator and a participant to forget the transaction. A process may crash and recover.',
    nodes: size(2),
    configure: (count) => forgetting(count, CRASHES),
    expected: [{ nodes: 2, distinct: 27_281, depth: 27 }],
  },
  {
    name: 'quorum-forgetting',
    about:
      'With quorums. The app asks the coordinator and a participant to forget the transaction. A process may crash and recover.',
    nodes: size(2),
    configure: (count) => forgetting(count, QUORUMS),
    expected: [{ nodes: 2, distinct: 31_270, depth: 29 }],
  },
  {
    name: 'quorum-lost-decision',
    about:
      'With quorums. A message is lost, and a process crashes permanently. A decision reaches all running processes.',
    nodes: size(2),
    configure: (count) => ({
      ...quorums(count),
      faults: { crashes: 1, restarts: false, drops: 1 },
      properties: [...atomicCommitment, decidedOrNoQuorum, ...outcomeProperties],
    }),
    expected: [{ nodes: 2, distinct: 8_674, depth: 20 }],
  },
];
