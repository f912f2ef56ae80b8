import { Map as immutableMap, OrderedMap } from 'immutable';
import * as v from 'valibot';
import { countSchema, forwardedObject } from './messages.ts';
import { ownerField, type ReplicatedState, type SessionRecord } from './sessions.ts';
import { sizeOf } from './size.ts';
import type { StateMachine } from './state-machine.ts';

/** Sessions in one part of a snapshot. */
const SESSIONS = 64;

/**
 * Size of the responses in one part, in characters, so that it fits into a message.
 * A session with more continues in the next part.
 */
const RESPONSE_UNITS = 1_048_576;

const fields = [countSchema, countSchema, v.array(v.strictTuple([countSchema, v.unknown()]))] as const;

/** A session as plain data: client id, `answeredBelow`, responses by sequence number, and its owner if it has one. */
const savedSession = v.union([v.strictTuple([...fields]), v.strictTuple([...fields, v.string()])]);
type SavedSession = v.InferOutput<typeof savedSession>;

/** A part of the replicated state at some index of the log: some sessions, or a part of the application's state. */
export const snapshotPart = (state: v.GenericSchema) =>
  v.variant('kind', [
    forwardedObject({ kind: v.literal('sessions'), sessions: v.array(savedSession) }),
    forwardedObject({ kind: v.literal('state'), state }),
  ]);
export type ReplicatedStatePart = v.InferOutput<ReturnType<typeof snapshotPart>>;

/** Splits the sessions into snapshot parts. Returns at least one, because a snapshot without parts cannot be sent. */
function sessionParts(sessions: ReplicatedState['sessions']): ReplicatedStatePart[] {
  const parts: SavedSession[][] = [[]];
  let units = 0;
  const add = (clientId: number, { answeredBelow, owner }: SessionRecord, isFull: boolean) => {
    if (isFull) {
      parts.push([]);
      units = 0;
    }
    const saved: [number, unknown][] = [];
    parts
      .at(-1)
      ?.push(owner === undefined ? [clientId, answeredBelow, saved] : [clientId, answeredBelow, saved, owner]);
    return saved;
  };
  for (const [clientId, session] of sessions) {
    let saved = add(clientId, session, parts.at(-1)?.length === SESSIONS);
    for (const [sequenceNum, response] of session.responses) {
      const size = sizeOf(response);
      if (units > 0 && units + size > RESPONSE_UNITS) saved = add(clientId, session, true);
      saved.push([sequenceNum, response]);
      units += size;
    }
  }
  return parts.map((part) => ({ kind: 'sessions', sessions: part }));
}

/** Splits the replicated state into parts, or returns undefined if the state machine has no snapshots. */
export function saveReplicatedState(
  { snapshots }: StateMachine,
  { state, sessions }: ReplicatedState,
  maxBytes?: number,
): ReplicatedStatePart[] | undefined {
  if (!snapshots) return undefined;
  const parts = sessionParts(sessions);
  for (const part of snapshots.save(state, maxBytes)) parts.push({ kind: 'state', state: part });
  return parts;
}

/** The first part that the state machine has saved, or undefined if `parts` has none. */
export function firstStatePart(parts: Iterable<ReplicatedStatePart>): unknown {
  for (const part of parts) if (part.kind === 'state') return part.state;
  return undefined;
}

/** Rebuilds the replicated state from snapshot parts. An empty list means that no snapshot was saved yet. */
export function restoreReplicatedState(machine: StateMachine, parts: Iterable<ReplicatedStatePart>): ReplicatedState {
  const sessions = new Map<number, SessionRecord>();
  const states: unknown[] = [];
  let isSaved = false;
  for (const part of parts) {
    isSaved = true;
    if (part.kind === 'state') states.push(part.state);
    else
      for (const [clientId, answeredBelow, saved, owner] of part.sessions) {
        const responses = sessions.get(clientId)?.responses.merge(saved) ?? immutableMap(saved);
        sessions.set(clientId, { answeredBelow, responses, ...ownerField(owner) });
      }
  }
  const state = isSaved ? machine.snapshots?.restore(states) : undefined;
  return { state: state === undefined ? machine.initial : state, sessions: OrderedMap(sessions) };
}
