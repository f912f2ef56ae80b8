import { assert, Sequence } from '@synod/protocol';
import { Map as immutableMap } from 'immutable';
import {
  applyEntries,
  emptySessions,
  restoreReplicatedState,
  type StateMachine,
  saveReplicatedState,
} from '../_shared/replicated/index.ts';
import type { RaftDurableState } from './context.ts';
import { snapshotPlaceholder } from './log.ts';

/** No server led in this term, and none was voted for. */
const TERM = 1;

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
 * The state after all entries on one server's disk, from which a cluster that has lost its majority can be founded
 * again. The server cannot know which entries were committed, so all of them count.
 */
export function survivingState<State>(
  stateMachine: StateMachine<State>,
  { log, snapshot, lastIncludedIndex = 0 }: Partial<RaftDurableState>,
): State {
  const machine = stateMachine as StateMachine;
  const replicated = restoreReplicatedState(machine, snapshot ?? []);
  const server = {
    replicated,
    waiting: immutableMap<number, never>(),
    settings: { maxSessions: Number.POSITIVE_INFINITY },
  };
  const { change } = applyEntries(machine, server, log?.slice(lastIncludedIndex) ?? [], lastIncludedIndex + 1);
  return change.replicated.state as State;
}
