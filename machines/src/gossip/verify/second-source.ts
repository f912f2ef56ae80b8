import type { NodeView } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { ReplicaContext } from '../context.ts';
import { ownFacts } from '../outcome.ts';
import { at, put, ring } from './model.ts';
import { refetchesAllFacts, replicaProperties } from './properties.ts';

/** Two deletions can give n1 and n2 different floors, and n2 may miss the third. */
const WRITES = [...[...'abcd'].map((key) => put(1, key, 'v')), ...[...'cda'].map((key) => put(1, key, null))];

const turn = (node: number, peer: number) => ({ to: at(node), event: { type: 'gossip.peers', peers: [at(peer)] } });

const writesOf = ([owner]: readonly NodeView[]): number => ownFacts(owner?.context as ReplicaContext).version;

/** The search stays small: writes are ordered, exchanges never overlap, and n3 is away for most writes. */
export const secondSource: Model = {
  name: 'second-source',
  about: 'A full fetch starts over at another peer, which has missed a deletion. No removed fact returns.',
  nodes: { default: 3, min: 3, max: 3 },
  configure: (count) => ({
    members: ring(count, 'replica', { exchange: 'pull', retentionRounds: 1, fanout: 0, maxEntries: 1 }),
    requests: [...WRITES, turn(2, 1), turn(3, 2)],
    requestMayCome: (request, nodes, { inFlight }) =>
      inFlight.length === 0 && WRITES.indexOf(request) <= writesOf(nodes),
    timerMayFire: ({ actor }, nodes, { inFlight }) =>
      inFlight.length === 0 && (actor !== at(3) || [1, WRITES.length].includes(writesOf(nodes))),
    properties: [...replicaProperties, refetchesAllFacts],
  }),
  expected: [{ nodes: 3, distinct: 47_750, depth: 56 }],
};
