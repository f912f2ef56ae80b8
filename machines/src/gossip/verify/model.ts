import { address, type CheckConfiguration, upTo } from '@synod/protocol';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import type { ReplicaInput } from '../context.ts';
import { HALF_EPOCH_RANGE } from '../epochs.ts';
import type { Delta } from '../messages.ts';
import type { RumorInput } from '../rumor-context.ts';
import {
  convergence,
  everybodyHears,
  everybodyMayHear,
  membersOnly,
  quiescence,
  refetchesAllFacts,
  replicaProperties,
  rumorMayMissSites,
  rumorStageOrder,
  rumorValidity,
  versionsNeverDecrease,
} from './properties.ts';

// The checker cannot explore random choices of peers, so in these models each site contacts only the next one in a
// ring. The schedule decides when, and which messages arrive.

/** `count` sites in a ring. */
export function ring(count: number, role: string, input: object) {
  const addresses = upTo(count).map(at);
  return addresses.map((self, index) => ({
    address: self,
    role,
    input: { peers: [addresses[(index + 1) % count] as typeof self], jitter: 0, fanout: 1, epoch: 1, ...input },
  }));
}

export const at = (node: number) => address('gossip', `n${node}`);

export const put = (node: number, key: string, value: string | null): ExternalRequest => ({
  to: at(node),
  event: { type: 'gossip.put', key, value } as ExternalRequest['event'],
});

/**
 * A site starts a new exchange only when no message between it and its successor is in flight. In a ring of three or
 * more, only one of two neighbours starts exchanges, so no site can starve another. The liveness checks depend on this.
 */
const inTurns = (count: number): NonNullable<CheckConfiguration['timerMayFire']> => {
  const next = new Map(ring(count, '', {}).map(({ address: self, input }) => [self, input.peers[0]]));
  return ({ actor }, _, { inFlight }) =>
    inFlight.every(({ from, to }) => {
      const peer = next.get(actor);
      return !((from === actor && to === peer) || (from === peer && to === actor));
    });
};

const WRITES = [put(1, 'k', 'a'), put(1, 'k', null), put(1, 'j', 'b')];

/** A ring of replicas. By default, the first one gets two writes and a deletion, in any order. */
const replicas = (count: number, input: Partial<ReplicaInput>, requests = WRITES) => ({
  members: ring(count, 'replica', input),
  requests,
});

const lossy = { order: 'unordered', lossy: true, capacity: 1 } as const;

const rumor = (count: number, input: Partial<RumorInput>): Pick<CheckConfiguration, 'members' | 'requests'> => ({
  members: ring(count, 'rumor', input),
  requests: [{ to: at(1), event: { type: 'rumor.start', update: 'x' } as ExternalRequest['event'] }],
});

const rumorProperties = [rumorValidity('x'), rumorStageOrder];

const size = (fallback: number) => ({ default: fallback, min: fallback, max: 5 });

/** Forged facts of the first owner, sent to that owner and to its neighbour. */
function forged(epoch: number): readonly ExternalRequest[] {
  const entries = [{ key: 'k', value: 'x', version: 9 }];
  const delta: Delta = { owner: 'n1', epoch, from: 0, to: 9, floor: 0, entries };
  const event = { type: 'Delta', deltas: [delta] } as ExternalRequest['event'];
  return [
    { to: at(1), from: at(2), event },
    { to: at(2), from: at(1), event },
  ];
}

const forgery = (count: number, epoch: number): CheckConfiguration => ({
  ...replicas(count, { fanout: 0 }, [put(1, 'k', 'a'), ...forged(epoch)]),
  timerMayFire: inTurns(count),
  properties: [versionsNeverDecrease, convergence(2)],
});

export const gossipModels: readonly Model[] = [
  {
    name: 'anti-entropy',
    about:
      'Replicas compare version vectors. Messages may be reordered or lost, and one replica may crash. Replicas hold only written facts, and their versions are correct.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { retentionRounds: 2 }),
      network: lossy,
      faults: { crashes: 1 },
      properties: replicaProperties,
    }),
    expected: [
      { nodes: 2, distinct: 14_138, depth: 17 },
      { nodes: 3, distinct: 1_978_631, depth: 37 },
    ],
  },
  {
    name: 'merkle',
    about:
      'Replicas compare hash trees and push their facts. Messages may be reordered or lost, and one replica may crash.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { digest: 'merkle', exchange: 'push', leafOwners: 1, retentionRounds: 2 }),
      network: lossy,
      faults: { crashes: 1 },
      properties: replicaProperties,
    }),
    expected: [
      { nodes: 2, distinct: 12_345, depth: 17 },
      { nodes: 3, distinct: 382_932, depth: 31 },
    ],
  },
  {
    name: 'retention',
    about:
      'Replicas keep death certificates for one round only. A replica that missed them should start over, so that no deleted fact reappears.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { exchange: 'pull', retentionRounds: 1, fanout: 0 }, [
        put(1, 'k', 'a'),
        put(1, 'k', null),
        put(1, 'j', 'b'),
        put(1, 'j', null),
      ]),
      network: lossy,
      properties: [...replicaProperties, refetchesAllFacts],
    }),
    expected: [
      { nodes: 2, distinct: 6_026, depth: 19 },
      { nodes: 3, distinct: 158_860, depth: 34 },
    ],
  },
  {
    name: 'convergence',
    about: 'No messages are lost, and one replica may crash. After the last write, all replicas become equal.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { retentionRounds: 2 }, [...WRITES, put(2, 'k', 'c')]),
      faults: { crashes: 1 },
      timerMayFire: inTurns(count),
      properties: [...replicaProperties, convergence(3)],
    }),
    expected: [{ nodes: 2, distinct: 45_039, depth: 22 }],
  },
  {
    name: 'merkle-convergence',
    about:
      'Replicas compare hash trees and do not spread new facts immediately. After the last write, all become equal.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { digest: 'merkle', leafOwners: 1, retentionRounds: 2, fanout: 0 }, [
        ...WRITES,
        put(2, 'k', 'c'),
      ]),
      faults: { crashes: 1 },
      timerMayFire: inTurns(count),
      properties: [...replicaProperties, convergence(3)],
    }),
    expected: [{ nodes: 2, distinct: 13_301, depth: 26 }],
  },
  {
    name: 'membership',
    about: 'A replica forgets an owner at any time. The owner may become a peer again, and may restart.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { retentionRounds: 2, fanout: 0 }, [
        put(1, 'k', 'a'),
        put(1, 'k', null),
        { to: at(2), event: { type: 'gossip.forget', node: 'n1' } as ExternalRequest['event'] },
        { to: at(2), event: { type: 'gossip.peers', peers: [at(1)] } as ExternalRequest['event'] },
      ]),
      network: lossy,
      faults: { crashes: 1 },
      properties: replicaProperties,
    }),
    expected: [
      { nodes: 2, distinct: 13_177, depth: 22 },
      { nodes: 3, distinct: 1_236_342, depth: 39 },
    ],
  },
  {
    name: 'former-member',
    about: 'An owner leaves the complete list of peers of a replica, and may return. Its facts keep arriving.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { retentionRounds: 1, fanout: 0 }, [
        put(1, 'k', 'a'),
        put(1, 'k', null),
        ...[[], [at(1)]].map((peers) => ({ to: at(2), event: { type: 'gossip.peers', peers, complete: true } })),
      ]),
      network: lossy,
      properties: [...replicaProperties, membersOnly],
    }),
    expected: [{ nodes: 2, distinct: 839, depth: 18 }],
  },
  {
    name: 'refetch',
    about: 'A full fetch takes several messages, and an outdated one may arrive between them. No deleted fact stays.',
    nodes: size(2),
    configure: (count) => ({
      ...replicas(count, { exchange: 'pull', retentionRounds: 1, fanout: 0, maxEntries: 1 }, [
        ...WRITES,
        put(1, 'i', 'c'),
      ]),
      network: { ...lossy, capacity: 2 },
      properties: [...replicaProperties, refetchesAllFacts],
    }),
    expected: [{ nodes: 2, distinct: 151_671, depth: 28 }],
  },
  {
    name: 'forgery',
    about:
      'An owner receives facts in its own name that it never wrote. It refutes them, and all replicas accept its version.',
    nodes: size(2),
    configure: (count) => forgery(count, 1),
    expected: [
      { nodes: 2, distinct: 169, depth: 10 },
      { nodes: 3, distinct: 8_905, depth: 26 },
    ],
  },
  {
    name: 'far-epoch',
    about: 'A forged epoch is almost half of all epochs ahead. The owner is still not locked out.',
    nodes: size(2),
    configure: (count) => forgery(count, HALF_EPOCH_RANGE),
    expected: [
      { nodes: 2, distinct: 166, depth: 10 },
      { nodes: 3, distinct: 8_638, depth: 26 },
    ],
  },
  {
    name: 'rumor',
    about: 'A rumour with feedback and counter, without message loss. All sites hear it, and it dies out.',
    nodes: size(3),
    configure: (count) => ({
      ...rumor(count, { k: 2 }),
      timerMayFire: inTurns(count),
      properties: [...rumorProperties, everybodyHears, quiescence],
    }),
    expected: [
      { nodes: 3, distinct: 872, depth: 32 },
      { nodes: 4, distinct: 8_644, depth: 43 },
    ],
  },
  {
    name: 'rumor-pull',
    about: 'Sites pull a rumour from each other.',
    nodes: size(3),
    configure: (count) => ({
      ...rumor(count, { exchange: 'pull', k: 1 }),
      timerMayFire: inTurns(count),
      properties: [...rumorProperties, everybodyHears, quiescence],
    }),
    expected: [
      { nodes: 3, distinct: 5_017, depth: 36 },
      { nodes: 4, distinct: 88_753, depth: 48 },
    ],
  },
  {
    name: 'rumor-loss',
    about: 'A blind rumour with lost and reordered messages. It may die out before all sites have heard it.',
    nodes: size(3),
    configure: (count) => ({
      ...rumor(count, { response: 'blind', exchange: 'pushPull', k: 2 }),
      network: lossy,
      properties: [...rumorProperties, rumorMayMissSites, everybodyMayHear],
    }),
    expected: [
      { nodes: 3, distinct: 2_751, depth: 17 },
      { nodes: 4, distinct: 42_720, depth: 24 },
    ],
  },
];
