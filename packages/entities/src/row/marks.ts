import type { RetryingPromise } from '../api/trouble-types.ts';
import type { CallFailure, EntityDetails, EntityWrite } from '../contract/store.ts';
import { storableText } from '../values/values.ts';
import { type EntityState, entityStatusOf, stateIfReadable } from './state.ts';
import { firstTimerOf, retryingOf } from './unfinished.ts';

// The marks by which a store finds the entities in trouble. They follow from the data of a row.

export type Marks = Pick<EntityDetails, 'failure' | 'timerAt'>;

/** Only a row whose data has this text can have a failure. The name of `failuresToSend` has it too. */
export const FAILURES_FIELD = 'failures' satisfies keyof EntityState;
export const UNSENT_FIELD = 'failuresToSend' satisfies keyof EntityState;

/** The promises that an active entity tries again, and the sending of a message, which a finished one does too. */
export function retriesOf(state: EntityState): RetryingPromise[] {
  const status = entityStatusOf(state);
  const promises = state.actor && status === 'active' ? retryingOf(state.actor, state) : [];
  if (!state.failuresToSend || status === 'parked') return promises;
  const { name, since } = state.failuresToSend;
  const error = `the entities "${name}" are not open, or lack a version or migration; the log has ENTITY_UNDELIVERED.`;
  return [...promises, { id: name, actor: 'sendToEntity', failures: 1, error, since }];
}

/** The failure that an entity is retrying, or else the one of an active entity that nothing has followed. */
export function callFailureOf(state: EntityState): CallFailure | undefined {
  if (!state.actor || !(state.failures?.length || state.failuresToSend)) return undefined;
  const [retried] = retriesOf(state).sort((a, b) => (a.since ?? 0) - (b.since ?? 0));
  const last = entityStatusOf(state) === 'active' ? state.failures?.at(-1) : undefined;
  const failed = retried ?? (last?.markedActor === undefined ? undefined : { ...last, actor: last.markedActor });
  if (!failed) return undefined;
  const { actor, error, since } = failed;
  return {
    actor: storableText(actor),
    error: storableText(error),
    ...(since !== undefined && { since }),
    isRetrying: !!retried,
  };
}

export function marksOf(state: EntityState, wakeAt: number | null): Marks {
  const failure = callFailureOf(state);
  const timerAt = wakeAt === 0 && entityStatusOf(state) === 'active' ? firstTimerOf(state) : Infinity;
  return {
    ...(failure && { failure }),
    ...(timerAt <= Number.MAX_SAFE_INTEGER && { timerAt: Math.max(0, Math.floor(timerAt)) }),
  };
}

type MarkedRow = Pick<EntityWrite, 'status' | 'data'> & Partial<Pick<EntityWrite, 'wakeAt'>>;

/** The marks of a stored row. Without `wakeAt`, it gives only the failure. */
export function marksOfRow({ status, data, wakeAt = null }: MarkedRow): Marks {
  if (!data || !status || status === 'parked') return {};
  // The search is much faster than decoding.
  if (wakeAt !== 0 && !Buffer.from(data.buffer, data.byteOffset, data.length).includes(FAILURES_FIELD)) return {};
  const state = stateIfReadable({ data });
  return state ? marksOf(state, wakeAt) : {};
}
