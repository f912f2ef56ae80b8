import {
  type Address,
  type CheckConfiguration,
  inRole,
  type Member,
  type NodeView,
  type Property,
  Sequence,
  upTo,
} from '@synod/protocol';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import type { MultiPaxosDurableState, ReplicaContext } from '../context.ts';
import { multiPaxosProperties } from './properties.ts';

// Bounded models. Their network may deliver each message any number of times, at any time, or never.

const at = (node: number): Address => `replica@n${node}`;

/** The initial state of each replica, the nodes that may crash, and the replicas with `checkQuorum`. */
interface Start {
  readonly recovered?: Readonly<Record<number, Partial<MultiPaxosDurableState>>>;
  readonly crashes?: readonly number[];
  readonly checkQuorum?: readonly number[];
}

const members = (nodes: number, { recovered = {}, crashes = [], checkQuorum = [] }: Start): readonly Member[] => {
  const numbers = upTo(nodes);
  return numbers.map((node) => ({
    address: at(node),
    role: 'replica',
    stable: !crashes.includes(node),
    input: {
      peers: numbers.filter((peer) => peer !== node).map(at),
      window: 2,
      maxEntries: 2,
      catchUpPatience: 0,
      checkQuorum: checkQuorum.includes(node),
      // A leader steps down after its second heartbeat without an answer.
      ...(checkQuorum.includes(node) && { heartbeatIntervalMs: 50, leaderTimeoutMs: [51, 51] as const }),
      ...(recovered[node] && { recovered: recovered[node] }),
    },
  }));
};

/**
 * A client request without a session. It is chosen, and then refused when applied, which is enough to check
 * consensus.
 */
const ask = (node: number, value: string, sequenceNum = 1): ExternalRequest => {
  const { kind: _, ...command } = { ...entryOf(value), sequenceNum };
  return { to: at(node), from: 'client@c1', event: { type: 'ClientRequest', ...command } };
};

function entryOf(value: string) {
  const command = { type: 'put', key: 'k', value };
  return { kind: 'command', clientId: 1, sequenceNum: 1, answeredBelow: 0, command } as const;
}

interface Bounds {
  /** How many ballots each replica may begin, by node. */
  readonly ballots: readonly number[];
  readonly rounds: number;
  readonly slots: number;
  /** A round in which n1 does not become leader, and whose messages do not reach n2. */
  readonly idle?: number;
}

/** Bounds the search by the number of ballots and slots. */
const within =
  ({ rounds, slots, ballots, idle }: Bounds) =>
  (nodes: readonly NodeView[]): boolean =>
    inRole<ReplicaContext>(nodes, 'replica').every(({ actor, context: { promised, log, leader } }) => {
      if (promised?.round === idle && promised?.proposer === at(1) && (leader !== null || actor === at(2)))
        return false;
      const most = promised?.proposer === actor ? (ballots[Number(actor.split('@n')[1]) - 1] ?? 0) : rounds;
      return log.length <= slots && (promised?.round ?? 0) <= most;
    });

const modelConfiguration = (
  nodes: number,
  bounds: Bounds,
  requests: readonly ExternalRequest[],
  start: Start = {},
): CheckConfiguration => ({
  members: members(nodes, start),
  properties: multiPaxosProperties,
  requests,
  network: { order: 'duplicating' },
  faults: start.crashes ? { crashes: 1 } : {},
  within: within(bounds),
  ignored: ['random', 'leaderTimeoutMs'],
});

/** A replica whose log holds these values, each accepted in the first ballot of the given proposer. */
const accepted = (
  values: readonly (readonly [proposer: number, value: string])[],
  chosenThrough = 0,
): MultiPaxosDurableState => {
  const log = values.map(([node, value]) => ({
    ballot: { round: 1, proposer: at(node) },
    entry: entryOf(value),
  }));
  return { promised: log.at(-1)?.ballot ?? null, log: Sequence.from(log), chosenThrough };
};

const hasLeader = (nodes: readonly NodeView[]): boolean =>
  inRole<ReplicaContext>(nodes, 'replica').some(({ up, actor, context }) => up && context.leader === actor);

const leaderElected: Property = {
  name: 'Leader Elected',
  about: 'Some replica becomes the leader in the end.',
  source: 'Paxos Made Simple §2.4',
  kind: 'eventually',
  holds: hasLeader,
};

/** Progress needs timeouts that are longer than the delays (§2.4): a timer fires only when no message is in flight. */
const election = (nodes: number): CheckConfiguration => ({
  members: members(nodes, { crashes: upTo(nodes), checkQuorum: upTo(nodes) }),
  properties: [...multiPaxosProperties.filter(({ kind }) => kind !== 'sometimes'), leaderElected],
  network: { order: 'fifo' },
  faults: { crashes: 1, drops: 2 },
  timerMayFire: (_, all, { inFlight }) => inFlight.length === 0 && !hasLeader(all),
  ignored: ['random', 'leaderTimeoutMs'],
});

export const models: readonly Model[] = [
  {
    name: 'recovery',
    about:
      'Two proposers with one ballot and one command each. The second one finds the value that may have been chosen by the first.',
    nodes: { default: 3, min: 3, max: 5 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 1, ballots: [1, 1], slots: 1 }, [ask(1, 'x'), ask(2, 'y')]),
    expected: [{ nodes: 3, distinct: 158_895, depth: 27 }],
  },
  {
    name: 'replication',
    about: 'One leader proposes two commands, which replicas accept in any order.',
    nodes: { default: 3, min: 2, max: 5 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 1, ballots: [1], slots: 2 }, [ask(1, 'x'), ask(1, 'y', 2)]),
    expected: [
      { nodes: 2, distinct: 1_030, depth: 19 },
      { nodes: 3, distinct: 4_544_284, depth: 32 },
    ],
  },
  {
    name: 'catch-up',
    about:
      'The values a and z are chosen. n2 knows both; n1 knows a, but has accepted b in the second slot; n3 knows neither and becomes the leader.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 2, ballots: [1, 1, 2], slots: 2 }, [], {
        recovered: {
          1: accepted(
            [
              [1, 'a'],
              [1, 'b'],
            ],
            1,
          ),
          2: accepted(
            [
              [2, 'a'],
              [2, 'z'],
            ],
            2,
          ),
          3: accepted([
            [2, 'a'],
            [2, 'z'],
          ]),
        },
      }),
    expected: [{ nodes: 3, distinct: 793, depth: 19 }],
  },
  {
    name: 'crash',
    about:
      'Only n1 has accepted x, and only n2 has accepted y. Each leads one ballot, while n3 may crash once and restart.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 2, ballots: [2, 2], slots: 1 }, [], {
        recovered: { 1: accepted([[1, 'x']]), 2: accepted([[2, 'y']]) },
        crashes: [3],
      }),
    expected: [{ nodes: 3, distinct: 317_017, depth: 27 }],
  },
  {
    name: 'late-leader',
    about:
      'At the start, n1 holds an old x. A majority has since accepted y, which only n2 knows to be chosen. As leader, n1 must learn of y and propose it instead of x.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 2, ballots: [2, 1], slots: 1 }, [], {
        recovered: { 1: accepted([[1, 'x']]), 2: accepted([[2, 'y']], 1), 3: accepted([[2, 'y']]) },
      }),
    expected: [{ nodes: 3, distinct: 405, depth: 15 }],
  },
  {
    name: 'disconnected',
    about:
      'Only n1 has accepted x, and only n2 has accepted y. Each leads one ballot, and n1 steps down whenever it hears no majority.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 2, ballots: [2, 2], slots: 1 }, [], {
        recovered: { 1: accepted([[1, 'x']]), 2: accepted([[2, 'y']]) },
        checkQuorum: [1],
      }),
    expected: [
      { nodes: 2, distinct: 490, depth: 16 },
      { nodes: 3, distinct: 1_073_584, depth: 32 },
    ],
  },
  {
    // Too large to explore fully in a test. It exists for a mutant that fails early.
    name: 'second-try',
    about:
      'Only n1 has accepted x, and only n2 has accepted y. n1 starts a ballot without becoming the leader, then starts another; n2 leads in between.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) =>
      modelConfiguration(nodes, { rounds: 3, ballots: [3, 2], slots: 1, idle: 2 }, [], {
        recovered: { 1: accepted([[1, 'x']]), 2: accepted([[2, 'y']]) },
      }),
    expected: [],
  },
  {
    name: 'election',
    about:
      'Two messages may be lost and one replica may restart, with checkQuorum on all replicas. One of them becomes the leader.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: election,
    expected: [
      { nodes: 2, distinct: 3_791, depth: 30 },
      { nodes: 3, distinct: 124_731, depth: 52 },
    ],
  },
];
