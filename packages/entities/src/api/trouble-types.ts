/**
 * - `parked`: it has failed, and takes no events until it is resumed.
 * - `stranded`: no host has a version of the machine that can run it. It counts for no other trouble.
 * - `retrying`: a call of its promise has failed, and a retry policy, a restart or a timer will try again.
 * - `overdue`: it is active, and its timer is more than a minute late.
 */
export type EntityTrouble = 'parked' | 'stranded' | 'retrying' | 'overdue';

/** The entities with one trouble. */
export interface TroubleCount {
  readonly count: number;
  /** When the oldest of these troubles began, in milliseconds since 1970. Missing if the store has no such time. */
  readonly since?: number;
}

/** The result of `summary`. */
export interface TroubleSummary extends Readonly<Record<EntityTrouble, TroubleCount>> {
  /** Set if it has stopped at 10,000 busy, late or pausing entities. `retrying` and `overdue` may be too low. */
  readonly incomplete?: true;
  /**
   * Set if it has stopped after the next 1,000 timers without trouble. `retrying` then lacks the entities whose
   * machine calls again after this time, in milliseconds since 1970. `list({ trouble: 'retrying' })` finds all.
   */
  readonly searchedUntil?: number;
}

/** A promise that has failed, and that will be tried again. */
export interface RetryingPromise {
  /** Its path, as in `waiting.promises`. */
  readonly id: string;
  /** The name of its actor. */
  readonly actor: string;
  /** The number of its failures from `since` on, and the last of their errors. */
  readonly failures: number;
  readonly error: string;
  /** When it first failed, in milliseconds since 1970. Missing if an early release has stored the failure. */
  readonly since?: number;
}
