import { type Address, address, type Message, type NodeView, nodeOf, upTo } from '@synod/protocol';
import type { RaftContext } from '../context.ts';
import type { RaftSettings } from '../settings.ts';
import { raftProperties } from './properties.ts';

// The clusters, networks and bounds from which the models are built.

const servers = (nodes: readonly NodeView[]) =>
  nodes.filter(({ role }) => role === 'server' || role === 'figure2') as readonly NodeView<RaftContext>[];

/**
 * Fields that do not distinguish the states of a model. Most only set the lengths of timers, and the checker may fire
 * any timer at any time. The logs of models are too small for flow control to hold anything back.
 */
export const TIMING_FIELDS = ['random', 'electionTimeoutMs', 'campaigns', 'flows'];

export const modelCluster = (count: number, preVote = false) => {
  const all = upTo(count).map((node) => address('raft', `n${node}`));
  return {
    members: all.map((self) => ({
      address: self,
      role: 'server',
      input: { peers: all.filter((peer) => peer !== self), preVote, identities: false },
    })),
    properties: [
      ...raftProperties,
      {
        name: 'A leader is elected',
        about: 'In some run, a server becomes the leader.',
        source: '§5.2',
        kind: 'sometimes' as const,
        holds: (nodes: readonly NodeView[]) => servers(nodes).some(({ value }) => typeof value === 'object'),
      },
    ],
    symmetry: {
      nodes: all.map(nodeOf),
      sets: ['peers', 'votesGranted', 'heardFrom', 'voters', 'nextIndex', 'matchIndex', 'progress'],
    },
    stale: isStaleReply,
    ignored: TIMING_FIELDS,
  };
};

/**
 * Replies without effect: those of an earlier term, and votes for a server that is no longer a candidate.
 * Terms are durable, so a server is a candidate at most once per term.
 */
export const isStaleReply = (actor: NodeView, message: Message): boolean => {
  const { type, term = 0, nextTerm = 0 } = message as Message & { readonly term?: number; readonly nextTerm?: number };
  const { currentTerm } = actor.context as RaftContext;
  if (type === 'AppendEntriesReply' || type === 'InstallSnapshotReply') return term < currentTerm;
  if (type === 'PreVoteReply') return Math.max(term, nextTerm) <= currentTerm;
  return type === 'RequestVoteReply' && (term < currentTerm || (term === currentTerm && actor.value !== 'candidate'));
};

const lossy = { order: 'unordered', lossy: true, capacity: 1, lazyLoss: true } as const;

export type ActorTimerId = { readonly actor: Address; readonly id: string };

const isElection = ({ id }: ActorTimerId): boolean => id.startsWith('xstate.after.electionTimeout.');

const termOf = (actor: Address, nodes: readonly NodeView[]): number =>
  (nodes as readonly NodeView<RaftContext>[]).find((server) => server.actor === actor)?.context.currentTerm ?? 0;

/**
 * A cluster that holds elections up to a last term. Heartbeat timers never fire, because they would only repeat earlier
 * messages.
 */
export const boundedElections = (count: number, preVote = false, lastTerm = 2) => ({
  ...modelCluster(count, preVote),
  network: lossy,
  timerMayFire: (timer: ActorTimerId, nodes: readonly NodeView[]) =>
    (isElection(timer) || timer.id === 'haste') && termOf(timer.actor, nodes) < lastTerm,
});

/** Elections with pre-votes. A repeated PreVote would only duplicate messages that the network may lose. */
export const preVoteElections = (count: number) => ({
  ...boundedElections(count, true),
  timerMayFire: (timer: ActorTimerId, nodes: readonly NodeView[]) =>
    timer.id === 'silence' || timer.id === 'quorum' || (isElection(timer) && termOf(timer.actor, nodes) < 2),
});

/** A cluster in which the first server campaigns in odd terms and the last one in even ones, up to a last term. */
export const rivalCandidates = (count: number, lastTerm: number, settings: Partial<RaftSettings> = {}) => {
  const { members, symmetry: _, ...rest } = modelCluster(count);
  const first = members[0]?.address;
  const last = members.at(-1)?.address;
  return {
    ...rest,
    members: members.map((member) => ({ ...member, input: { ...member.input, maxEntries: 1, ...settings } })),
    network: lossy,
    timerMayFire: (timer: ActorTimerId, nodes: readonly NodeView[]) => {
      const next = 1 + termOf(timer.actor, nodes);
      return isElection(timer) && next <= lastTerm && timer.actor === (next % 2 === 1 ? first : last);
    },
  };
};
