import type { NodeView } from '@synod/protocol';
import { is } from 'immutable';
import type { ReplicatedState, SessionRecord } from './sessions.ts';

interface Replica {
  readonly lastApplied: number;
  readonly replicated: ReplicatedState;
}

const sameSession = (a: SessionRecord, b: SessionRecord | undefined): boolean =>
  a.answeredBelow === b?.answeredBelow && a.owner === b.owner && is(a.responses, b.responses);

/** The order of the sessions counts too: it decides which one expires next. */
const sameState = (a: ReplicatedState, b: ReplicatedState): boolean =>
  is(a.state, b.state) &&
  is(a.sessions.keySeq(), b.sessions.keySeq()) &&
  a.sessions.every((session, clientId) => sameSession(session, b.sessions.get(clientId)));

/**
 * Whether running replicas that have applied equally many entries have the same state.
 * For states and responses that Immutable.js compares by value.
 */
export function sameStateAtSameIndex(replicas: readonly NodeView<Replica>[]): boolean {
  const byIndex = new Map<number, ReplicatedState>();
  return replicas.every(({ up, context: { lastApplied, replicated } }) => {
    if (!up) return true;
    const other = byIndex.get(lastApplied);
    byIndex.set(lastApplied, replicated);
    return other === undefined || sameState(other, replicated);
  });
}
