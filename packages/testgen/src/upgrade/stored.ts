import type { ActorRecord, DroppedFields, EventOutcome, MessageValues } from '@synod/statechart/internal/host';
import type { AnyEventObject } from 'xstate';

// The data that the result of `entities` supplies to `checkUpgrade`.

/** The key of a function that yields each `StoredEntity`, and then each `StoredSender` with its `StoredMessage`s. */
export const STORED_ENTITIES = Symbol.for('synod.storedEntities');

export interface StoredEntity {
  readonly id: string;
  /** Throws if the row is unreadable. Returns null if the entity was deleted meanwhile. */
  actor(): ActorRecord | null;
  /** The fields that earlier migrations have dropped. */
  readonly dropped?: readonly DroppedFields[] | undefined;
  /** Hides the values that the history hides. */
  redact(actor: ActorRecord): ActorRecord;
  history(): AsyncIterable<StoredStep> | readonly StoredStep[];
}

/** An open kind, whose unsent and kept messages follow. */
export interface StoredSender {
  readonly sender: string;
}

/** An unsent or kept message, with the name, id and version of its receiver. */
export interface StoredMessage {
  readonly receiver: string;
  readonly id: string;
  readonly version: number;
  readonly values: MessageValues;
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
