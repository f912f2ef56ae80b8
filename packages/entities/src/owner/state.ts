import { type ActorRecord, leafPathsOf, traitsByKey } from '@synod/statechart/host';
import { entityUnreadableError } from '../errors.ts';
import type { StoredSnapshot } from '../requests.ts';
import type { EntityRow, EntityStatus } from '../store.ts';
import { unpackBytes } from '../values.ts';

// The content of a row, which is stored as MessagePack.

const FORMAT = 1;

/** A message to another entity that has not been acknowledged. */
export interface OutboxMessage {
  readonly key: string;
  readonly name: string;
  readonly id: string;
  readonly event: Uint8Array;
  readonly input?: Uint8Array;
}

/** Records that the request or message with a key was handled. */
export interface KeyReceipt {
  readonly key: string;
  /** The name and id of an entity that may send the message again. */
  readonly sender?: readonly [string, string];
  /** The code of the error with which the message was rejected. */
  readonly code?: string;
}

/** The requests of one instance that it may still repeat. */
export interface CallerRecord {
  readonly caller: string;
  /** The caller has given up on all requests below this number. */
  readonly floor: number;
  readonly applied: readonly number[];
  /** The time of the caller's latest request, on the caller's wall clock. */
  readonly at: number;
}

export interface EntityState {
  readonly format: number;
  /** Counts the steps. Several steps may share one write of the row. */
  readonly revision: number;
  /** Null: the entity does not exist, and the row only has its receipts and last messages. */
  readonly actor: ActorRecord | null;
  /** Whether the machine has a running promise, callback or observable. */
  readonly isBusy: boolean;
  /** Why the entity is parked. */
  readonly error: string | null;
  readonly outbox: readonly OutboxMessage[];
  /** The latest receipts. With `hasSpilled`, older ones have rows of their own. */
  readonly receipts: readonly KeyReceipt[];
  readonly hasSpilled: boolean;
  readonly callers: readonly CallerRecord[];
  /** The highest `at` among the removed caller records. Requests up to this time count as expired. */
  readonly forgottenAt: number;
  /** When a row without an actor may be deleted. */
  readonly expiresAt: number;
}

export const ABSENT_ENTITY: EntityState = {
  format: FORMAT,
  revision: 0,
  actor: null,
  isBusy: false,
  error: null,
  outbox: [],
  receipts: [],
  hasSpilled: false,
  callers: [],
  forgottenAt: -1,
  expiresAt: 0,
};

/** @throws SynodError `ENTITY_UNREADABLE`. */
export function stateOfRow(row: EntityRow | undefined, label: string): EntityState {
  try {
    const state = row ? (unpackBytes(row.data) as EntityState) : ABSENT_ENTITY;
    if (state.format !== FORMAT) throw new Error(`its format is ${state.format}, and this release reads ${FORMAT}`);
    return state;
  } catch (error) {
    throw entityUnreadableError(label, error);
  }
}

export const entityStatusOf = ({ actor, error }: EntityState): EntityStatus | null =>
  actor && (error !== null ? 'parked' : actor.snapshot.status === 'active' ? 'active' : 'done');

export function storedSnapshotOf(state: EntityState): StoredSnapshot | null {
  if (!state.actor) return null;
  const { value, context, output } = state.actor.snapshot as ActorRecord['snapshot'] & { output: unknown };
  const status = entityStatusOf(state) as EntityStatus;
  const traits = traitsByKey(state.actor.traits)?.get('snapshot');
  return { value, context, output, traits, status, error: state.error ?? undefined, revision: state.revision };
}

export function wakeTimeOf(state: EntityState): number | null {
  const { actor, outbox, isBusy, expiresAt } = state;
  if (outbox.length > 0) return 0;
  if (actor && entityStatusOf(state) !== 'active') return null;
  if (actor && isBusy) return 0;
  const time = actor ? actor.timers.reduce((first, { dueAt }) => Math.min(first, dueAt || 0), Infinity) : expiresAt;
  return time > Number.MAX_SAFE_INTEGER ? null : Math.max(1, Math.ceil(time));
}

/** The columns by which the store finds a row. */
export function indexColumnsOf(state: EntityState): Pick<EntityRow, 'status' | 'states' | 'wakeAt'> {
  const states = new Set<string>();
  for (const path of leafPathsOf(state.actor?.snapshot.value ?? {})) {
    for (let end = path.indexOf('.'); end > 0; end = path.indexOf('.', end + 1)) states.add(path.slice(0, end));
    states.add(path);
  }
  return { status: entityStatusOf(state), states: [...states], wakeAt: wakeTimeOf(state) };
}
