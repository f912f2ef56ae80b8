import { type Address, address, type CheckConfiguration, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { withdrawal } from '../../two-phase-commit/verify/app-requests.ts';
import { atomicCommitment, outcomeProperties, recovery, survivorsDecide } from './properties.ts';
import { synchronousTimeouts, timeoutsWhenQuiet } from './timing.ts';

// The models of quorums with `votesByNode`.

/** The node of each participant. The coordinator runs on the node `c`. */
type Placement = readonly string[];

const coordinator = address('coordinator', 'c');
const participantsOn = (placement: Placement) =>
  placement.map((node, index) => address(`participant-${index + 1}`, node));

function transaction(placement: Placement, ordered = false) {
  const participants = participantsOn(placement);
  const input = { participants, votesByNode: true };
  return {
    members: [
      { address: coordinator, role: 'quorumCoordinator', input: { ...input, ordered } },
      ...participants.map((self) => ({ address: self, role: 'quorumParticipant', input: { ...input, coordinator } })),
    ],
    requests: [{ to: coordinator, event: { type: 'coordinator.commit' } }],
    timerMayFire: synchronousTimeouts,
  } satisfies Partial<CheckConfiguration>;
}

export const nodeLoss = (placement: Placement, ordered = false): CheckConfiguration => ({
  ...transaction(placement, ordered),
  network: { order: 'fifo' },
  faults: { crashes: 1, restarts: false },
  properties: [...atomicCommitment, survivorsDecide, ...outcomeProperties],
});

export const nodePartition = (placement: Placement): CheckConfiguration => ({
  ...transaction(placement),
  network: { order: 'unordered', lossy: true, capacity: 1, lazyLoss: true },
  faults: { partitions: 1 },
  timerMayFire: timeoutsWhenQuiet,
  properties: [...atomicCommitment, ...outcomeProperties],
});

export function nodeRecovery(placement: Placement): CheckConfiguration {
  const { requests, ...rest } = transaction(placement, true);
  return {
    ...rest,
    requests: [...requests, withdrawal(coordinator, participantsOn(placement)[0] as Address)],
    faults: { crashes: 1 },
    properties: [...atomicCommitment, recovery, ...outcomeProperties],
  };
}

const apart = (count: number): Placement => upTo(count).map((number) => `p${number}`);
const nodes = { default: 2, min: 1, max: 5 };

export const nodeModels: readonly Model[] = [
  {
    name: 'node-loss',
    about:
      'With a vote for each node. Any one node crashes permanently. The others decide wherever two-phase commit does.',
    nodes,
    configure: (count) => nodeLoss(apart(count)),
    expected: [{ nodes: 2, distinct: 632, depth: 17 }],
  },
  {
    name: 'node-partition',
    about: 'With a vote for each node, a partition and message loss. All processes that decide make the same decision.',
    nodes,
    configure: (count) => nodePartition(apart(count)),
    expected: [{ nodes: 2, distinct: 110_179, depth: 40 }],
  },
  {
    name: 'node-recovery',
    about:
      'With a vote for each node, and ordered votes. A vote may be withdrawn, and a node may crash and recover. All processes finally decide.',
    nodes,
    configure: (count) => nodeRecovery(apart(count)),
    expected: [{ nodes: 2, distinct: 8_741, depth: 23 }],
  },
];
