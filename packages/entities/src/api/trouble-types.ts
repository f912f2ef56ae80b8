/**
 * - `parked`: it has failed, and takes no events until it is resumed.
 * - `stranded`: no host has a version of the machine that can run it. It counts for no other trouble.
 * - `failed`: its last call of a promise has failed, and nothing will try again. A promise's success ends that, and so
 *   does an event from outside that it takes.
 * - `retrying`: a call of its promise has failed, and a retry policy, a restart or a timer will try again. Or its
 *   message waits for a kind that is not open or needs a new release, or a message from SQL has waited for it for
 *   over a minute. Both also count for an id that has no entity.
 * - `overdue`: it is active, and its timer is more than a minute late.
 */
export type EntityTrouble = 'parked' | 'stranded' | 'failed' | 'retrying' | 'overdue';

/** The entities with one trouble. */
export interface TroubleCount {
  readonly count: number;
  /** When the oldest of these troubles began, in milliseconds since 1970. Missing if the store has no such time. */
  readonly since?: number;
}

/** The result of `summary`. */
export interface TroubleSummary extends Readonly<Record<EntityTrouble, TroubleCount>> {
  /** The messages that were not delivered, and that nobody has resent or dropped. `keptMessages` lists them. */
  readonly deadLetters: TroubleCount;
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
  /** Set if its result is stored. Then the step that handles the result has failed, and the call is not repeated. */
  readonly hasResult?: true;
}

/** The last call of an entity with the trouble `failed`. */
export interface FailedCall {
  /** The name of its actor. For a failure that an earlier release has stored, it may be the path of the promise. */
  readonly actor: string;
  readonly error: string;
  /** When it first failed, in milliseconds since 1970. Missing if an early release has stored the failure. */
  readonly since?: number;
}
