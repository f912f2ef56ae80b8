import { type Address, assert, peerAddresses, Sequence } from '@synod/protocol';
import { Map as immutableMap } from 'immutable';
import {
  applyEntries,
  emptySessions,
  restoreReplicatedState,
  type StateMachine,
  saveReplicatedState,
} from '../_shared/replicated/index.ts';
import { otherServersIn } from './configuration.ts';
import type { RaftDurableState } from './context.ts';
import { schemasAtStart } from './extensions/safeguard-state.ts';
import { snapshotPlaceholder } from './log.ts';
import { type RaftSettings, resolveRaftSettings } from './settings.ts';

/** No server led in this term, and none was voted for. */
const TERM = 1;

/** An upper bound on a cluster's average append rate. */
const ENTRIES_PER_MS = 10;

/**
 * The initial durable state of a founding server.
 * It draws its identity itself, and the founders are the first configuration.
 */
export type FoundingState = Omit<RaftDurableState, 'configurations' | 'identity' | 'promisedMs'>;

/**
 * The initial durable state for all servers of a new cluster, with `state` as a snapshot at `index`. It has no client
 * sessions. If `index` exceeds every index of the source cluster, that cluster's clients see their sessions as
 * expired.
 */
export function foundingState<State>(stateMachine: StateMachine<State>, state: State, index: number): FoundingState {
  const parts = saveReplicatedState(stateMachine as StateMachine, { state, sessions: emptySessions() });
  assert(parts !== undefined, 'the state machine has snapshots');
  return {
    currentTerm: TERM,
    votedFor: null,
    log: Sequence.from([snapshotPlaceholder(TERM)], index - 1),
    lastIncludedIndex: index,
    snapshot: Sequence.from(parts),
  };
}

/**
 * A log index that no cluster has reached at a time of day, in milliseconds since 1970. A cluster that begins there
 * reuses no session id or revision of its predecessors, even if they began with the same data.
 */
export const unusedIndex = (time: number): number => ENTRIES_PER_MS * time;

/**
 * Applies all entries on one server's disk. The server cannot know which of them were committed, so all count.
 * `unapplied` is the entry before which `stateMachine` had to stop, if any. `save` gives the parts of a snapshot.
 */
export function replayLog<State>(
  stateMachine: StateMachine<State>,
  { log, snapshot, lastIncludedIndex = 0, schemas }: Partial<RaftDurableState>,
  settings: Partial<RaftSettings> = {},
) {
  const machine = stateMachine as StateMachine;
  const replicated = restoreReplicatedState(machine, snapshot ?? []);
  const server = {
    replicated,
    waiting: immutableMap<number, never>(),
    settings: resolveRaftSettings(settings),
    schemas: schemasAtStart(machine, schemas),
  };
  const { change } = applyEntries(machine, server, log?.slice(lastIncludedIndex) ?? [], lastIncludedIndex + 1);
  const save = () => saveReplicatedState(machine, change.replicated, server.settings.maxBytes) ?? [];
  return { state: change.replicated.state as State, unapplied: change.unapplied, save };
}

/** The state after all entries on one server's disk. */
export const survivingState = <State>(stateMachine: StateMachine<State>, stored: Partial<RaftDurableState>): State =>
  replayLog(stateMachine, stored).state;

interface Succession {
  readonly state: unknown;
  readonly self: Address;
  /** The nodes that begin as learners. */
  readonly peers: readonly string[];
  /** The lowest index at which the log may begin. */
  readonly minIndex: number;
  /** A random whole number. */
  readonly nonce: number;
}

/** The durable state with which a server leaves the group of `before`, and becomes the only voter of a new one. */
export function successorState(
  stateMachine: StateMachine,
  before: Partial<RaftDurableState>,
  { state, self, peers, minIndex, nonce }: Succession,
) {
  // Another disk id gives the group a new identity, so that former members cannot join with their logs.
  const id = ((before.identity?.id ?? 0) + 1 + (nonce % 2 ** 31)) % 2 ** 32;
  // With `joined`, this server does not yield to those that know its former disk.
  const identity = { id, starts: 1, nonce: id, joined: true } as const;
  // A leader sends its snapshot only if its log starts after index 1.
  const index = Math.max((before.log?.length ?? 0) + 2, minIndex);
  const learners = Object.fromEntries(peerAddresses(peers, self).map((peer) => [peer, null]));
  const last = before.configurations?.at(-1);
  const version = last?.version;
  const waits = peers.length > 0 && ({ awaitsPeers: true } as const);
  const configurations = [{ index, voters: { [self]: identity }, learners, ...(version && { version }), ...waits }];
  const former = new Set([...(before.recovery?.former ?? []), ...(last ? otherServersIn(last, self) : [])]);
  const recovery = { disk: id, former: peers.length > 0 ? [] : [...former], rivals: [] };
  return { ...foundingState(stateMachine, state, index), identity, configurations, rival: null, recovery };
}
