import type { CallFailure, EntityDetails, EntityWrite } from '../contract/store.ts';
import { storableText } from '../values/values.ts';
import { type EntityState, entityStatusOf, stateIfReadable } from './state.ts';
import { firstTimerOf, retryingOf } from './unfinished.ts';

// The marks by which a store finds the entities in trouble. They follow from the data of a row.

export type Marks = Pick<EntityDetails, 'failure' | 'timerAt'>;

/** Only a row whose data has the name of this field can have a failure. */
export const FAILURES_FIELD = 'failures' satisfies keyof EntityState;

/** The failure that an active entity is retrying, or else the one that nothing has followed. */
export function callFailureOf(state: EntityState): CallFailure | undefined {
  if (!state.actor || !state.failures?.length || entityStatusOf(state) !== 'active') return undefined;
  const [retried] = retryingOf(state.actor, state).sort((a, b) => (a.since ?? 0) - (b.since ?? 0));
  const last = state.failures.at(-1);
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
  if (status !== 'active' || !data) return {};
  // The search is much faster than decoding.
  if (wakeAt !== 0 && !Buffer.from(data.buffer, data.byteOffset, data.length).includes(FAILURES_FIELD)) return {};
  const state = stateIfReadable({ data });
  return state ? marksOf(state, wakeAt) : {};
}
