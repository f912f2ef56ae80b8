import type { PointInTime } from '@synod/statechart/internal';
import type { EventOutcome, PersistedSnapshot, RetryPolicy, Versions } from '@synod/statechart/internal/host';
import type {
  AnyEventObject,
  AnyStateMachine,
  EmittedFrom,
  EventFrom,
  InputFrom,
  InspectionEvent,
  Observer,
  SnapshotFrom,
} from 'xstate';

/** The result of `load` for a row that exists. */
export interface StoredRow<TRevision = unknown> {
  /** The snapshot that `save` or plain XState has stored, as an object. Null if the row has none yet. */
  readonly snapshot: unknown;
  /**
   * Any value that no other write of this id has had, such as a random number. `save` gets it back.
   * A counter will do if the id of a deleted row is never used again.
   */
  readonly revision: TRevision;
  /** When a row of plain XState entered its state. Its timers count from then. Default: now. */
  readonly enteredAt?: PointInTime | null | undefined;
}

/** The result of one step, for `save`. Only `snapshot` and `wakeAt` must be stored. */
export interface StoredChange<TMachine extends AnyStateMachine = AnyStateMachine> {
  /** XState's persisted snapshot, with one more text field, `synod`. Store it as JSON. */
  readonly snapshot: PersistedSnapshot;
  /** When to call `wake`, in milliseconds since 1970. Null if nothing waits. */
  readonly wakeAt: number | null;
  /** The machine after the step, as for a status column. */
  readonly state: SnapshotFrom<TMachine>;
  /** The machine before the step. Undefined for `create`. */
  readonly before: SnapshotFrom<TMachine> | undefined;
  /** The event of the step, which may be that of a timer or a promise. Undefined if the machine has taken none. */
  readonly event: AnyEventObject | undefined;
  /** The events that the machine has emitted in the step, as for an outbox. */
  readonly emitted: readonly EmittedFrom<TMachine>[];
  /** Why a timer or a promise waits for `retry`. Null if none does. */
  readonly error: string | null;
}

/** Reads and writes the app's rows. An error of either function passes on to the caller as it is. */
export interface StoredRows<TMachine extends AnyStateMachine = AnyStateMachine, TRevision = unknown, TId = string> {
  /** Reads the latest row, and no cached one. Returns null or undefined if there is none. */
  load(id: TId): StoredRow<TRevision> | null | undefined | PromiseLike<StoredRow<TRevision> | null | undefined>;
  /**
   * Writes the row and returns true, but only if it still has `revision`. Otherwise it returns false.
   * The revision is undefined if `load` has found no row: then insert one, unless it exists by now.
   */
  save(id: TId, change: StoredChange<TMachine>, revision: TRevision | undefined): boolean | PromiseLike<boolean>;
}

/** How a stored machine runs the promises of one named actor. */
export interface StoredPromisePolicy extends RetryPolicy {
  /**
   * Milliseconds until a call fails with `ENTITY_PROMISE_TIMEOUT`. If its process dies, the promise is called again
   * after this time. Default 60,000.
   */
  readonly timeoutMs?: number | undefined;
}

/** The options of `storedMachine`. */
export interface StoredMachineOptions<
  TMachine extends AnyStateMachine = AnyStateMachine,
  TRevision = unknown,
  TId = string,
> extends StoredRows<TMachine, TRevision, TId>,
    Versions {
  readonly machine: TMachine;
  /**
   * The version of the snapshots that lack the field `synod`. With `migrate`, they are refused without this option.
   * Set it only once no code writes snapshots with plain XState, or a row may be migrated twice.
   */
  readonly plainVersion?: number | undefined;
  /** Retries and time limits for promises, by their names in `setup({ actors })`. */
  readonly actors?: Readonly<Record<string, StoredPromisePolicy>> | undefined;
  /**
   * Called once for each committed write, with what `save` has got, also for timers and the results of promises.
   * It runs before the step's actions, and like them: a crash can skip it, and its error goes to `onError`.
   */
  readonly onCommit?: ((id: TId, change: StoredChange<TMachine>) => unknown) | undefined;
  /** Receives warnings, and the errors that come after a save, and that no caller gets. Default: the console. */
  readonly onError?: ((error: unknown, id: TId) => void) | undefined;
  /** XState's option of this name, as from `createSynodInspector`. It also sees a step whose save has a conflict. */
  readonly inspect?: Observer<InspectionEvent> | ((event: InspectionEvent) => void) | undefined;
  /** The time in milliseconds since 1970, for tests. With it, pauses before retries are exact. Default `Date.now`. */
  readonly now?: (() => number) | undefined;
}

/** The options of a call to a stored machine. */
export interface StoredCallOptions<
  TMachine extends AnyStateMachine = AnyStateMachine,
  TRevision = unknown,
  TId = string,
> {
  /** Replaces `load` and `save` for the call's own steps, as within a transaction. It needs `defer`. */
  readonly rows?: StoredRows<TMachine, TRevision, TId> | undefined;
  /**
   * Gets the actions and promises of the stored steps, which the call then does not run. Call `effects` after the
   * COMMIT, or pass its result to `waitUntil`. It rejects if an action of the call's own step fails, and its further
   * steps do not use `rows`.
   * With `rows`, it first loads the row, and runs only the effects of the steps that have committed. The row remembers
   * its last 100 such steps.
   */
  readonly defer?: ((effects: () => Promise<void>) => unknown) | undefined;
}

/** The result of a call to a stored machine. */
export interface StoredResult<TMachine extends AnyStateMachine = AnyStateMachine> {
  /** The latest stored state that the call has seen. Without `defer`, that is after the results of its promises. */
  readonly snapshot: SnapshotFrom<TMachine>;
  /** True if `create` has found a snapshot, or if `send` has found its key. The call then had no effect of its own. */
  readonly isRepeat: boolean;
  /** Why a timer or a promise waits for `retry`. Null if none does. */
  readonly error: string | null;
}

/**
 * Whether the event of a `send` took a transition. A `create` counts as taken.
 * A repeated key gets its first outcome with `repeated`, and so does a `create` that finds a snapshot.
 */
export type StoredOutcome = EventOutcome & { readonly repeated?: true };

/** The options of `send`. */
export interface StoredSendOptions<
  TMachine extends AnyStateMachine = AnyStateMachine,
  TRevision = unknown,
  TId = string,
> extends StoredCallOptions<TMachine, TRevision, TId> {
  /**
   * Makes the call safe to repeat. The row remembers the key of an event that it has taken for four days, and its
   * last 20 keys beyond that. The same key with another event fails with `KEY_REUSED`.
   */
  readonly key?: string | undefined;
  /** The caller, such as a user. `callerOf(event)` returns it, also for the `event` that `save` gets. */
  readonly by?: unknown;
  /**
   * The machine gets the event only if this holds for the snapshot that the step would replace. Otherwise the outcome
   * is `{ taken: false, guards: ['(if)'] }`. It is asked again after each conflict.
   */
  readonly if?: ((snapshot: SnapshotFrom<TMachine>) => boolean) | undefined;
}

/**
 * Takes the steps of a machine in the app's rows. Each call but `get` first does the row's work that is due.
 * The calls of a process for one id are stored in the order in which they are made, except those with `rows`.
 */
export interface StoredMachine<TMachine extends AnyStateMachine = AnyStateMachine, TRevision = unknown, TId = string> {
  /** Starts the machine, unless the row has a snapshot. @throws SynodError `EVENT_REFUSED`, `NOT_SERIALISABLE`. */
  create(
    id: TId,
    input?: InputFrom<TMachine>,
    options?: StoredCallOptions<TMachine, TRevision, TId>,
  ): Promise<StoredResult<TMachine> & { readonly outcome: StoredOutcome }>;
  /**
   * Gives the machine an event.
   * @throws SynodError `STORED_NOT_FOUND`, `EVENT_REFUSED`, `NOT_SERIALISABLE`, `SNAPSHOT_MISMATCH`, `KEY_REUSED`,
   * `STORED_KEYS_FULL`. After the step is stored: `ACTION_FAILED`, `CONTEXT_MUTATED`, `ACTION_RETURNED`.
   */
  send(
    id: TId,
    event: EventFrom<TMachine>,
    options?: StoredSendOptions<TMachine, TRevision, TId>,
  ): Promise<StoredResult<TMachine> & { readonly outcome: StoredOutcome }>;
  /**
   * Reads the row as it is, and does not wait for other calls. It fires no timer, calls no promise and saves nothing.
   * The result is undefined if there is no snapshot.
   */
  get(
    id: TId,
    options?: Pick<StoredCallOptions<TMachine, TRevision, TId>, 'rows'>,
  ): Promise<Omit<StoredResult<TMachine>, 'isRepeat'> | undefined>;
  /**
   * Fires the timers and calls the promises that are due. It also stores a row of plain XState or of an earlier
   * version in the current form. Otherwise it only reads.
   */
  wake(id: TId, options?: StoredCallOptions<TMachine, TRevision, TId>): Promise<StoredResult<TMachine>>;
  /**
   * Tries the failed timers and promises again. If the step of a promise's result has failed, the machine gets that
   * result again. With `discardResults`, the promise is called again instead.
   */
  retry(
    id: TId,
    options?: StoredCallOptions<TMachine, TRevision, TId> & { readonly discardResults?: boolean | undefined },
  ): Promise<StoredResult<TMachine>>;
}
