import {
  type Address,
  address,
  inRole,
  type Message,
  type NodeView,
  nodeOf,
  type Property,
  Sequence,
} from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { RaftContext } from '../context.ts';
import {
  type ActorTimerId,
  boundedElections,
  isStaleReply,
  modelCluster,
  preVoteElections,
  rivalCandidates,
} from './model-clusters.ts';
import { serverProperties } from './properties.ts';
import { type ReaderContext, readerRequest } from './reader.ts';

/** The log index of the write that a client reads. */
const WRITTEN = 3;

/** No read returns an older value than an earlier read. */
const readsAreCurrent: Property = {
  name: 'Reads Are Current',
  about: 'A read never returns an older value than an earlier read did.',
  source: 'dissertation §6.4',
  kind: 'always',
  holds: (nodes: readonly NodeView[]) =>
    inRole<ReaderContext>(nodes, 'reader').every(({ context: { seen, asksIndex } }) => {
      const [first, second] = seen;
      return first !== 1 || second === undefined || (asksIndex ? Number(second) >= WRITTEN : second === 1);
    }),
};

/** The second leader commits a write from an earlier term. A client reads it from that leader, and then from `next`. */
const readTwice = (count: number, next: 'first leader' | 'follower') => {
  const { members, ...rest } = rivalCandidates(count, 3);
  const [second, follower, first] = members.map(({ address }) => address) as [Address, Address, Address];
  const command = { kind: 'command', term: 1, clientId: 2, sequenceNum: 1, answeredBelow: 0 };
  const log = [
    { kind: 'noop', term: 1 },
    { kind: 'session', term: 1 },
    { ...command, command: { type: 'write', key: 'x', value: 1 } },
  ];
  const recovered = (server: Address) => ({
    currentTerm: 1,
    log: Sequence.from(server === second ? log : log.slice(0, WRITTEN - 1)),
  });
  const input = next === 'follower' ? { next: follower, asksIndex: true } : { next: first };
  return {
    ...rest,
    members: [
      ...members.map((member) => ({ ...member, input: { ...member.input, recovered: recovered(member.address) } })),
      { address: address('reader', 'r1'), role: 'reader', stable: true, input },
    ],
    properties: [...serverProperties, readsAreCurrent],
    requests: [{ to: second, from: address('reader', 'r1'), event: readerRequest(1) }],
  };
};

/** Two clients register at the first server, which changes the log and nothing else. */
const registrations = <Configuration>(configuration: Configuration) => ({
  ...configuration,
  requests: ['c1', 'c2'].map((node) => ({
    to: address('raft', 'n1'),
    from: address('client', node),
    event: { type: 'RegisterClient' },
  })),
});

/** Every server may be told, again and again, that any other is suspected. */
const suspicions = (count: number) =>
  modelCluster(count).members.flatMap(({ address: to, input: { peers } }) =>
    peers.map((peer) => ({ to, event: { type: 'detector.suspected', node: nodeOf(peer) }, times: 'always' as const })),
  );

/** The models in which Raft is checked: all schedules of a few servers within small bounds. */
export const raftModels: readonly Model[] = [
  {
    name: 'election',
    about: 'Elections up to term 2. Votes and the first entries of leaders may be reordered or lost.',
    nodes: { default: 3, min: 2, max: 5 },
    configure: boundedElections,
    expected: [
      { nodes: 3, distinct: 8_707, depth: 17 },
      { nodes: 2, distinct: 62, depth: 11 },
    ],
  },
  {
    name: 'crashes',
    about:
      'Servers hold elections. One may crash, possibly in the middle of a step, and restarts with its durable state.',
    nodes: { default: 3, min: 2, max: 5 },
    configure: (count) => ({ ...boundedElections(count), faults: { crashes: 1 } }),
    expected: [
      { nodes: 3, distinct: 58_941, depth: 19 },
      { nodes: 2, distinct: 379, depth: 13 },
    ],
  },
  {
    name: 'three-terms',
    about: 'Elections up to term 3, so that each server can lead once.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => boundedElections(count, false, 3),
    expected: [{ nodes: 3, distinct: 174_766, depth: 24 }],
  },
  {
    name: 'suspicion',
    about: 'Elections up to term 2. Failure detectors may suspect any leader at any time, rightly or wrongly.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => ({ ...boundedElections(count), requests: suspicions(count) }),
    expected: [
      { nodes: 3, distinct: 35_025, depth: 20 },
      { nodes: 2, distinct: 88, depth: 13 },
    ],
  },
  {
    name: 'pre-vote',
    about: 'Elections up to term 2 in which servers ask first. A leader may lose touch with its followers at any time.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => preVoteElections(count),
    expected: [
      { nodes: 2, distinct: 673, depth: 26 },
      { nodes: 3, distinct: 1_162_817, depth: 42 },
    ],
  },
  {
    name: 'transfer',
    about: 'Servers hold elections. The first may be asked once to let another one take over.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => {
      // The leader chooses the first of equally up-to-date servers.
      const { timerMayFire, symmetry: _, ...rest } = boundedElections(count);
      return {
        ...rest,
        timerMayFire: (timer: ActorTimerId, nodes: readonly NodeView[]) =>
          timer.id === 'transfer' || timerMayFire(timer, nodes),
        requests: [{ to: address('raft', 'n1'), event: { type: 'leadership.transfer' } }],
      };
    },
    expected: [
      { nodes: 2, distinct: 295, depth: 16 },
      { nodes: 3, distinct: 184_759, depth: 24 },
    ],
  },
  {
    name: 'replication',
    about:
      'Two successive leaders replicate client commands with one entry per message. Messages may be reordered or lost.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => registrations(rivalCandidates(count, 2)),
    expected: [
      { nodes: 2, distinct: 983, depth: 15 },
      { nodes: 3, distinct: 569_687, depth: 30 },
    ],
  },
  {
    name: 'reads',
    about: 'The second of two leaders commits a write. A client reads from it, and then from the first one.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => readTwice(count, 'first leader'),
    expected: [{ nodes: 3, distinct: 41_321, depth: 27 }],
  },
  {
    name: 'follower-reads',
    about: 'The second of two leaders commits a write. A client reads from it, and then from a follower.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => readTwice(count, 'follower'),
    expected: [{ nodes: 3, distinct: 43_867, depth: 29 }],
  },
  {
    name: 'compaction',
    about:
      'Two successive leaders replicate commands. Each applied entry leads to a snapshot, so a follower that lacks one is sent the snapshot.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => registrations(rivalCandidates(count, 2, { snapshotBytes: 1 })),
    expected: [{ nodes: 3, distinct: 826_039, depth: 37 }],
  },
  {
    name: 'parallel-writes',
    about:
      'The first of two leaders sends entries while it writes them to its own disk, and may crash before they are written.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => {
      const { members, ...rest } = rivalCandidates(count, 2);
      const leader = address('raft', 'n1');
      return {
        ...rest,
        members: members.map((member) =>
          member.address === leader
            ? { ...member, input: { ...member.input, writesInParallel: true } }
            : { ...member, stable: true },
        ),
        // A crash may undo a term that the leader has adopted, so no message to it counts as stale.
        stale: (actor: NodeView, message: Message) => actor.actor !== leader && isStaleReply(actor, message),
        requests: [{ to: leader, from: address('client', 'c1'), event: { type: 'RegisterClient' } }],
        faults: { crashes: 1, slowDisks: true },
      };
    },
    expected: [
      { nodes: 2, distinct: 2_723, depth: 20 },
      { nodes: 3, distinct: 556_260, depth: 31 },
    ],
  },
  {
    name: 'lost-disk',
    about:
      'A server loses its disk at any time, and comes back with an empty one. Another leader may follow the first.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => {
      // A server that loses its disk loses its term, so no message to it can be pruned as stale.
      const { members, stale: _, ...rest } = rivalCandidates(count, 2, { identities: true });
      return {
        ...rest,
        members: members.map((member) => ({ ...member, inputOnNewDisk: { ...member.input, join: true } })),
        faults: { lostDisks: 1 },
      };
    },
    expected: [{ nodes: 3, distinct: 14_847, depth: 56 }],
  },
  {
    name: 'membership',
    about: 'The leader removes all other servers at once. One of them may become the next leader.',
    nodes: { default: 3, min: 2, max: 3 },
    configure: (count) => {
      const { members, ...rest } = rivalCandidates(count, 2);
      const [leader, ...others] = members.map((member) => member.address);
      const event = { type: 'ChangeMembers', add: [], remove: others };
      return {
        ...rest,
        members,
        requests: [{ to: leader as Address, from: address('client', 'c1'), event }],
      };
    },
    expected: [
      { nodes: 2, distinct: 171, depth: 15 },
      { nodes: 3, distinct: 34_130, depth: 26 },
    ],
  },
  {
    name: 'figure-8',
    about:
      'Two servers become candidates in turn, over four terms, and send one entry per message. This includes the schedule of figure 8.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => rivalCandidates(count, 4),
    expected: [{ nodes: 3, distinct: 169_801, depth: 32 }],
  },
];

const clientEntryIsApplied: Property = {
  name: "Every server applies a client's entry",
  about: 'In some run, every server applies an entry of a client.',
  source: '§5.3',
  kind: 'sometimes',
  holds: (nodes: readonly NodeView[]) =>
    inRole<RaftContext>(nodes, 'figure2').every(({ context: { log, lastApplied } }) =>
      log.slice(0, lastApplied).some(({ kind }) => kind === 'session'),
    ),
};

/** The model of figure2.ts. All other models run the server with its extensions. */
export const figure2Model: Model = {
  name: 'figure-2',
  about: "Figure 2 without extensions. Two successive leaders replicate a client's request, and one server may crash.",
  nodes: { default: 3, min: 2, max: 3 },
  configure: (count) => {
    const { members, properties, requests, ...rest } = registrations(rivalCandidates(count, 2));
    return {
      ...rest,
      members: members.map((member) => ({ ...member, role: 'figure2' })),
      properties: [...properties, clientEntryIsApplied],
      requests: requests.slice(0, 1),
      faults: { crashes: 1 },
    };
  },
  expected: [
    { nodes: 2, distinct: 916, depth: 15 },
    { nodes: 3, distinct: 208_710, depth: 26 },
  ],
};
