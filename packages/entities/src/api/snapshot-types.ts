import type { EventOutcome } from '@synod/statechart/internal/host';
import type { AnyStateMachine, OutputFrom, SnapshotFrom } from 'xstate';
import type { EntityStatus } from '../contract/store.ts';

/**
 * The work that an entity waits for. A parked entity lists the timers and promises that `resume` would start.
 * An id within a child machine begins with the child's id and a slash. An entity keeps the errors of eight ids.
 */
export interface EntityWaiting {
  /** The earliest timer comes first. `event` is the event's type, and `dueAt` is in milliseconds since 1970. */
  readonly timers: readonly { readonly id: string | undefined; readonly event: string; readonly dueAt: number }[];
  /** The unfinished promises, callbacks and observables. `error` is the last of `failures` failures in a row. */
  readonly promises: readonly {
    readonly id: string;
    readonly src: string;
    readonly error?: string;
    /** The messages of that error's `cause` and of further causes, outermost first. */
    readonly cause?: string;
    readonly failures?: number;
    /** Set if its result is stored with the entity. The machine then takes that, without another call. */
    readonly hasResult?: true;
  }[];
  /** The receivers and event types of the oldest ten unsent messages. */
  readonly messages: readonly { readonly name: string; readonly id: string; readonly type: string }[];
  /** The number of all unsent messages. */
  readonly unsent: number;
}

type SnapshotFields<TMachine extends AnyStateMachine> = Pick<
  SnapshotFrom<TMachine>,
  keyof SnapshotFrom<TMachine> & ('value' | 'context' | 'matches' | 'hasTag' | 'can')
> & {
  readonly status: EntityStatus;
  readonly output: OutputFrom<TMachine> | undefined;
  /** Why the entity is parked, or why a finished one could not be migrated. */
  readonly error: string | undefined;
  /** Increases with each stored step, and may skip numbers. */
  readonly revision: number;
  /**
   * When the entity last changed, in milliseconds since 1970. An ignored event does not move it. Undefined if an early
   * release has stored its last step.
   */
  readonly updatedAt: number | undefined;
  /**
   * True if `value` and `context` come from a later version of the machine, which has migrated them or is in a state
   * that this one lacks. They may not have their declared types, and `can` and `hasTag` throw `ENTITY_TOO_NEW`.
   * A client without the option `version` only logs that error. A migration with `adds` does not count: `context`
   * then lacks the added fields.
   */
  readonly isTooNew?: boolean;
  /** Missing in the answers of a host of an early release. */
  readonly waiting: EntityWaiting;
};

/** A stored state of an entity. It is a copy, and has no children. */
export type EntitySnapshot<TMachine extends AnyStateMachine = AnyStateMachine> = SnapshotFields<TMachine> & {
  /**
   * That of an event, as for `send`. A creation has `{ taken: true }`, with `repeated: true` if it repeats a key, or if
   * `getOrCreate` finds the entity. It is undefined in a snapshot that was only read.
   */
  // biome-ignore lint/suspicious/noExplicitAny: Released programs reassign `send`'s result with other snapshots.
  readonly outcome: any;
};

/** The snapshot after an event. */
export type SentSnapshot<TMachine extends AnyStateMachine> = SnapshotFields<TMachine> & {
  /**
   * A repeated key gets its first outcome. Missing if an early release has stored the key.
   */
  readonly outcome: EventOutcome & {
    /** Set if an earlier call has used the key, so that this one has changed nothing. */
    readonly repeated?: true;
  };
};
