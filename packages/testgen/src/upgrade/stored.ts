import type { ActorRecord, EventOutcome } from '@synod/statechart/internal/host';
import type { AnyEventObject } from 'xstate';

// The data that the result of `entities` supplies to `checkUpgrade`.

/** The key of a function that yields each `StoredEntity`. */
export const STORED_ENTITIES = Symbol.for('synod.storedEntities');

export interface StoredEntity {
  readonly id: string;
  /** Throws if the row is unreadable. Returns null if the entity was deleted meanwhile. */
  actor(): ActorRecord | null;
  /** Hides the values that the history hides. */
  redact(actor: ActorRecord): ActorRecord;
  history(): AsyncIterable<StoredStep> | readonly StoredStep[];
}

export interface StoredEvent {
  readonly event?: AnyEventObject;
  /** The ids from the entity to the receiver. */
  readonly target: readonly string[];
}

/** A record of an entity's history. Its credentials are redacted. */
export interface StoredStep extends StoredEvent {
  readonly kind: string;
  readonly sequence: number;
  readonly by?: unknown;
  readonly input?: unknown;
  readonly outcome?: EventOutcome;
  readonly further?: readonly StoredEvent[];
  readonly isCut?: true;
  /** The actor after the step. */
  readonly actor: ActorRecord;
}
