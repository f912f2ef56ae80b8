import type { EventObject, Snapshot } from 'xstate';

/** A stored timer. Actors are identified by their path of ids from the root. */
export interface StoredTimer {
  readonly source: readonly string[];
  readonly target: readonly string[];
  readonly id: string;
  readonly event: EventObject;
  readonly delayMs: number;
  /** The due time in milliseconds since 1970. */
  readonly dueAt: number;
}

/** The data needed to resume an actor and its descendants in another process. */
export interface StoredActor {
  readonly snapshot: Snapshot<unknown>;
  readonly timers: readonly StoredTimer[];
  readonly unnamed: number;
}
