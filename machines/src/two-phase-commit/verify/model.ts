import { type Address, address, type CheckConfiguration, type Member, type Property, upTo } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { Operations } from '../messages.ts';
import { forgetAt, forgettingIsPossible, oneRoundAtATime, withdrawal } from './app-requests.ts';
import { grayLamportModel } from './gray-lamport-model.ts';
import {
  balancesConserved,
  blocked,
  blockedOrDecided,
  commitProperties,
  outcomeProperties,
  recordsKept,
  recovery,
  termination,
} from './properties.ts';

const resourceAt = (node: number): Address => address('resource', `n${node}`);

/** The actors of a transaction on the nodes 1 to `count`. The coordinator runs on a separate node. */
function transaction(name: string, count: number, operations: Operations): readonly Member[] {
  const coordinator = address('coordinator', name);
  const nodes = upTo(count);
  const participants = nodes.map((node) => address(`participant-${name}`, `n${node}`));
  return [
    { address: coordinator, role: 'coordinator', input: { participants } },
    ...nodes.map((node, index) => ({
      address: participants[index] as Address,
      role: 'participant',
      input: { participants, coordinator, resource: resourceAt(node), operations },
    })),
  ];
}

const resources = (count: number): readonly Member[] =>
  upTo(count).map((node) => ({ address: resourceAt(node), role: 'resource', input: { balances: { a: 1 } } }));

const start = (name: string) => ({ to: address('coordinator', name), event: { type: 'coordinator.commit' } });

/** Messages are faster than timeouts: one expires only when nothing can arrive any more. */
const quiet: CheckConfiguration['timerMayFire'] = (_, __, { inFlight }) => inFlight.length === 0;

/** Like `quiet`, but a vote may be slower than its timeout. */
const lateVotes: CheckConfiguration['timerMayFire'] = ({ id }, _, { inFlight }) =>
  inFlight.length === 0 || id.includes('.voteTimeout.');

const single = (count: number, properties: readonly Property[]): CheckConfiguration => ({
  members: [...transaction('c', count, { a: -1 }), ...resources(count)],
  requests: [start('c')],
  network: { order: 'fifo' },
  timerMayFire: quiet,
  properties: [...commitProperties, ...properties, ...outcomeProperties],
});

const size = { default: 2, min: 1, max: 4 };

export const commitModels: readonly Model[] = [
  grayLamportModel,
  {
    name: 'blocking',
    about:
      'The coordinator may crash permanently at any time. A crash between Prepare and the sending of its decision blocks the participants.',
    nodes: { ...size, min: 2 },
    configure: (count) => {
      const { members, ...rest } = single(count, [blocked, blockedOrDecided, termination]);
      const stable = members.map((member) => (member.role === 'coordinator' ? member : { ...member, stable: true }));
      return { ...rest, members: stable, faults: { crashes: 1, restarts: false } };
    },
    expected: [
      { nodes: 2, distinct: 984, depth: 19, violates: ['Termination'] },
      { nodes: 3, distinct: 20_494, depth: 35, violates: ['Termination'] },
    ],
  },
  {
    name: 'recovery',
    about:
      'Any two nodes may crash, possibly in the middle of a step, and recover from their logs. All processes decide and release their locks.',
    nodes: size,
    // Under `quiet`, the participants' questions could postpone the timeout for votes for ever.
    configure: (count) => ({ ...single(count, [recovery]), timerMayFire: lateVotes, faults: { crashes: 2 } }),
    expected: [{ nodes: 2, distinct: 165_836, depth: 30 }],
  },
  {
    name: 'loss',
    about: 'Any two messages may be lost, and timeouts may fire at any time.',
    nodes: size,
    configure: (count) => {
      const { timerMayFire: _, ...rest } = single(count, []);
      return { ...rest, network: { order: 'fifo', lossy: true, capacity: 1 } };
    },
    expected: [{ nodes: 2, distinct: 48_570, depth: 26 }],
  },
  {
    name: 'locks',
    about:
      'Two concurrent transactions transfer money between the same two accounts. At least one of them is aborted, and no money is lost.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      members: [...transfer('c', count, -1), ...transfer('d', count, 1), ...resources(count)],
      requests: [start('c'), start('d')],
      network: { order: 'fifo' },
      timerMayFire: quiet,
      properties: [...commitProperties, balancesConserved(count), ...outcomeProperties.slice(1)],
    }),
    expected: [{ nodes: 2, distinct: 115_556, depth: 35 }],
  },
  {
    name: 'repeated-commit',
    about:
      'The app asks twice to commit, votes may be late, and any two nodes may crash and recover. An abort stays an abort.',
    nodes: { ...size, default: 1 },
    configure: (count) => ({
      ...single(count, [recovery]),
      requests: [start('c'), start('c')],
      timerMayFire: lateVotes,
      faults: { crashes: 2 },
    }),
    expected: [{ nodes: 1, distinct: 3_921, depth: 17 }],
  },
  {
    name: 'forgetting',
    about:
      'The app asks the coordinator and a participant to forget the transaction, and a node may crash and recover.',
    nodes: size,
    configure: (count) => ({
      ...single(count, [recordsKept, forgettingIsPossible]),
      requests: [start('c'), forgetAt('coordinator@c'), forgetAt('participant-c@n1')],
      requestMayCome: oneRoundAtATime,
      faults: { crashes: 1 },
    }),
    expected: [{ nodes: 2, distinct: 92_237, depth: 36 }],
  },
  {
    name: 'ordered',
    about:
      'The coordinator asks for one vote at a time. The first vote may be withdrawn, and a node may crash and recover.',
    nodes: size,
    configure: (count) => {
      const { members, ...rest } = single(count, [recovery]);
      return {
        ...rest,
        members: members.map((each) =>
          each.role === 'coordinator' ? { ...each, input: { ...each.input, ordered: true } } : each,
        ),
        requests: [start('c'), withdrawal('coordinator@c', 'participant-c@n1')],
        timerMayFire: lateVotes,
        faults: { crashes: 1 },
      };
    },
    expected: [{ nodes: 2, distinct: 17_784, depth: 25 }],
  },
];

/** A transfer between the accounts of two nodes. */
const transfer = (name: string, count: number, amount: number): readonly Member[] =>
  transaction(name, count, {}).map((member, index) =>
    member.role === 'participant'
      ? { ...member, input: { ...member.input, operations: { a: index === 1 ? amount : -amount } } }
      : member,
  );
