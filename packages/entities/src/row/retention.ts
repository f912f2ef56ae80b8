import { expiryDelayOf } from '../history/expire.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { droppedExpiryOf } from './dropped.ts';
import { type EntityState, entityStatusOf, wakeTimeOf } from './state.ts';

// The deadlines of the options `historyMs` and `keepDoneMs`, as times of day. Infinity stands for none.

/** The least time between two scans for due rows, in milliseconds. */
export const WAKE_SCAN_MS = 1_000;

/** An entity is loaded this long before its timer is due, so that the timer fires on time. In milliseconds. */
export const WAKE_AHEAD_MS = 2 * WAKE_SCAN_MS;

type Retention = Pick<EntitySettings, 'historyMs' | 'keepDoneMs'>;

/** While history is off, the existing records keep their last period. */
export const historyMsOf = ({ historyMs }: Retention, { history }: EntityState): number =>
  historyMs || (history?.historyMs ?? Infinity);

export const historyExpiryOf = (settings: Retention, state: EntityState): number =>
  (state.history?.oldestAt ?? Infinity) + expiryDelayOf(historyMsOf(settings, state));

export const deletionTimeOf = ({ keepDoneMs }: Retention, state: EntityState): number =>
  entityStatusOf(state) === 'done' ? (state.updatedAt ?? Infinity) + keepDoneMs : Infinity;

export function cleanUpTimeOf(settings: Retention, state: EntityState): number {
  if (state.history?.hasRemains) return 0;
  return state.actor
    ? Math.min(historyExpiryOf(settings, state), deletionTimeOf(settings, state), droppedExpiryOf(state))
    : Infinity;
}

/** The column `wakeAt`. Rows are loaded ahead of it, which a clean-up does not need. */
export function wakeColumnOf(settings: Retention, state: EntityState, unsent: number): number | null {
  const work = wakeTimeOf(state, unsent);
  const cleanUp = Math.ceil(cleanUpTimeOf(settings, state)) + WAKE_AHEAD_MS;
  return cleanUp < (work ?? Number.MAX_SAFE_INTEGER) ? cleanUp : work;
}
