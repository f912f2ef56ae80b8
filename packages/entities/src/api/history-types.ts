import type { ActorRecord, EventOutcome } from '@synod/statechart/internal/host';
import type { AnyEventObject, AnyStateMachine, ContextFrom, StateValue } from 'xstate';
import type { EntityStatus } from '../contract/store.ts';

/** One record of an entity's history. Credentials in it are redacted. */
export interface HistoryRecord<TMachine extends AnyStateMachine = AnyStateMachine> {
  /**
   * `start` is the state at which the history begins or continues, if earlier steps have expired or were not recorded.
   * `result` is the output or error of an invoked actor, and `internal` is any other event within the entity.
   */
  readonly kind:
    | 'start'
    | 'created'
    | 'event'
    | 'message'
    | 'timer'
    | 'result'
    | 'internal'
    | 'failed'
    | 'parked'
    | 'resumed'
    | 'migrated';
  /** Counts the records without gaps. */
  readonly sequence: number;
  readonly revision: number;
  /** Milliseconds since 1970, on the owner's clock. */
  readonly at: number;
  /**
   * The options `by` and `key` of the request.
   * Unlike the context, `by` and `event` do not keep `-0`, holes in arrays or null prototypes.
   */
  readonly by?: unknown;
  readonly key?: string;
  /** The fields that `erase` was given. Such a record has the kind `start`. */
  readonly erased?: readonly string[];
  /** The entity that has sent a `message`. */
  readonly sender?: { readonly name: string; readonly id: string };
  /** The input with which the entity was `created`. */
  readonly input?: unknown;
  readonly event?: AnyEventObject;
  readonly outcome?: EventOutcome;
  /**
   * Later events of the same step, which actions or callbacks have sent at once.
   * `target` has the ids from the entity to their receiver.
   */
  readonly further?: readonly { readonly event: AnyEventObject; readonly target: readonly string[] }[];
  /** Set if a part of the events, the input or the calls is missing, because it was too large or not storable. */
  readonly isCut?: true;
  /** Why the step has `failed`, or the entity was `parked`. */
  readonly error?: string;
  /** The messages of that error's `cause` and of further causes, outermost first. */
  readonly cause?: string;
  /** The promises that this step has ended, if a call of theirs has failed or they were abandoned. */
  readonly calls?: readonly {
    /** The ids from the entity to the promise, joined by `/`. */
    readonly id: string;
    /** The name of its actor. */
    readonly actor: string;
    /** The number of its failed calls, and the last one's error with its cause. */
    readonly failures?: number;
    readonly error?: string;
    readonly cause?: string;
    /** Set if its state was left before the machine had its result. */
    readonly abandoned?: true;
    /** Set if an abandoned promise has surely begun no call. Without it, a call may have taken effect. */
    readonly neverCalled?: true;
  }[];
  /** The version of the machine. It and the following fields show the entity after the step. */
  readonly version: number;
  readonly status: EntityStatus;
  readonly value: StateValue;
  readonly context: ContextFrom<TMachine>;
}

/** A record with the data that repeats its step. */
export interface RecordedStep extends HistoryRecord {
  /** The redacted actor after the step, in its stored form. */
  readonly actor: ActorRecord;
  /** The ids from the entity to the child that has received `event`. Empty for the entity itself. */
  readonly target: readonly string[];
}

/** Selects records by their sequence numbers. */
export interface HistoryRange {
  readonly after?: number | undefined;
  /** Only this many of the newest records. */
  readonly last?: number | undefined;
}
