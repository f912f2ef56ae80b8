import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { Migration, System } from '@synod/runtime';
import type { PointInTime } from '@synod/statechart/internal';
import type { PersistedSnapshot, RetryPolicy, Versions } from '@synod/statechart/internal/host';
import type { Observable } from 'rxjs';
import type {
  AnyEventObject,
  AnyStateMachine,
  ContextFrom,
  EmittedFrom,
  EventFrom,
  InputFrom,
  StateValue,
} from 'xstate';
import type { EntityFields, EntityStore } from '../contract/store.ts';
import type { FieldValues } from '../values/fields.ts';
import type { EraseOptions, EraseResult } from './erase-types.ts';
import type { HistoryRange, HistoryRecord } from './history-types.ts';
import type { EntityCounts, EntityListQuery, ListedEntity } from './list-types.ts';
import type { EntityProgress } from './progress.ts';
import type { EntityNotTaken, EntityUndelivered } from './send-to-entity.ts';
import type { EntitySnapshot, SentSnapshot } from './snapshot-types.ts';
import type { TroubleSummary } from './trouble-types.ts';

/** How a host runs the promises of one named actor. */
export interface PromisePolicy extends RetryPolicy {
  /** Milliseconds until a call fails with `ENTITY_PROMISE_TIMEOUT`. Its wait does not count. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /**
   * The most calls that run at once on one host, for all entities of the kind. Default: no limit.
   * A call that must wait for this or for `rate` costs two more writes, and its entity stays in memory.
   */
  readonly concurrency?: number | undefined;
  /** The most calls that begin within any `perMs` on one host, for all entities of the kind. Default: no limit. */
  readonly rate?: { readonly calls: number; readonly perMs: number } | undefined;
}

/** The options of `entities`. */
export interface EntitiesOptions<TMachine extends AnyStateMachine = AnyStateMachine, TFields = FieldValues> {
  readonly system: System;
  /** Names the entities in the store and in `sendToEntity`: 1 to 48 letters, digits, `-` or `_`. */
  readonly name: string;
  readonly machine: TMachine;
  /** The other nodes of an embedded replicated store. */
  readonly peers?: readonly string[] | undefined;
  /** Default: the system's own storage, or the replicated store if there are `peers`. */
  readonly store?: EntityStore | undefined;
  /**
   * False: a client for scripts, which runs no entities. It reads the store, and needs a transport only to write.
   * Without one, it polls twice a second for `snapshots$` and `waitFor`, may skip steps, and has no `progress$`.
   * A read of the store can show a step that is not acknowledged yet. Writes, `count` and lists of parked entities need
   * write access to the store. A write waits for a host with at least this `version`. For `migrateAll`, give a client
   * the hosts' `fields`, `redact`, `historyMs` and `keepDoneMs`. Default true.
   */
  readonly host?: boolean | undefined;
  /** Retries and limits for promises, by their names in `setup({ actors })`. */
  readonly actors?: Readonly<Record<string, PromisePolicy>> | undefined;
  /**
   * Whether spawned children stay in the snapshot after they have finished, as in XState. `'drop'` removes them, so
   * that the entity does not grow, unless the context refers to them or a `sendTo` of the chart names them.
   * Default `'keep'`.
   */
  readonly finishedChildren?: 'keep' | 'drop' | undefined;
  /** The version of the machine, as for `spawn`. Default 1. */
  readonly version?: number | undefined;
  /**
   * For each earlier version, how to get to the next one.
   * The migration is stored with an entity's next step, or by `migrateAll`.
   */
  readonly migrate?: Readonly<Record<number, Migration>> | undefined;
  /** The shape of each version, as for `spawn`. Pass `...versions` of the module that `synod shape` writes. */
  readonly shapes?: Versions['shapes'];
  /** Runs a machine whose `context` is a function without `shapes`, as for `spawn`. Default false. */
  readonly uncheckedShape?: boolean | undefined;
  /** The least time for which the record of a step is kept, in milliseconds. Default 0: no steps are recorded. */
  readonly historyMs?: number | undefined;
  /**
   * Further names of fields whose values the history hides, at any depth.
   * `!fromToken` exempts a field from the built-in names.
   */
  readonly redact?: readonly string[] | undefined;
  /**
   * Returns the values that `list` shows and selects by: text, numbers, booleans, Dates or null, 4 KiB in all.
   * They are not redacted. A value of another type is left out, and the character NUL becomes U+FFFD.
   */
  readonly fields?:
    | ((snapshot: { readonly context: ContextFrom<TMachine>; readonly value: StateValue }) => TFields)
    | undefined;
  /** Milliseconds after which an entity in a final state is deleted. Default: never. */
  readonly keepDoneMs?: number | undefined;
  /** Milliseconds without a request or step until an entity that was in use leaves memory. Default 60,000. */
  readonly idleMs?: number | undefined;
  /** Milliseconds until a request fails. It should cover a failover. Default 15,000. */
  readonly timeoutMs?: number | undefined;
  /** Milliseconds of silence after which other instances take over this one's shards. Default 5,000. */
  readonly leaseMs?: number | undefined;
  /**
   * How long a shutdown or an urgent move of shards waits for a running promise, and a shutdown for an async action, in
   * milliseconds. Default: the system's `handOverMs`. If neither is set, it is 5,000, and in a shutdown an actor with
   * `attempts: 1` gets its `timeoutMs` if that is longer.
   */
  readonly handOverMs?: number | undefined;
  /** How long a host that stays up keeps a shard for its running promises, in milliseconds. Default: ten minutes. */
  readonly rebalanceMs?: number | undefined;
  /** The least time for which the key of a request is remembered, in milliseconds. Default: four days. */
  readonly keyTtlMs?: number | undefined;
  /** The number of shards of a new store, at most 4,096. An existing store keeps its own. Default 256. */
  readonly shards?: number | undefined;
  /** The most entities in this instance's memory. Default 100,000. */
  readonly maxActive?: number | undefined;
  /** The most unanswered requests that this instance has sent, and the most that it has received. Default 10,000. */
  readonly maxPending?: number | undefined;
  /**
   * Where other instances reach this one's transport. Null: they know already.
   * Default: the transport's own URL, or null with `peers`.
   */
  readonly url?: string | null | undefined;
}

/** The options of any request to an entity. */
export interface EntityRequestOptions {
  readonly timeoutMs?: number | undefined;
}

/** The options of a request that changes an entity. */
export interface EntityWriteOptions extends EntityRequestOptions {
  /**
   * An idempotency key of at most 256 characters.
   * A repetition with the same key changes nothing, and gets the current snapshot with `outcome.repeated`.
   * Another request with that key fails with `KEY_REUSED`.
   * An event without any effect leaves its key unused, and so does one on which the machine throws.
   */
  readonly key?: string | undefined;
  /**
   * The caller, such as a user: a storable value of at most 4,096 bytes.
   * The history records it, and `callerOf(event)` returns that of an event.
   */
  readonly by?: unknown;
}

/** The options of `send`. */
export interface EntitySendOptions<TMachine extends AnyStateMachine = AnyStateMachine> extends EntityWriteOptions {
  /**
   * The event is sent only if this holds for the snapshot that its step replaces. Otherwise the outcome is
   * `{ taken: false, guards: ['(if)'] }`. It is asked again after each change in between, and never for a repeated key.
   */
  readonly if?: ((snapshot: EntitySnapshot<TMachine>) => boolean) | undefined;
}

/** The options of `createFrom`. */
export interface CreateFromOptions extends EntityWriteOptions {
  /**
   * When the snapshot entered its state, as a Date or in milliseconds since 1970. Lists show this time, and the timers
   * of a snapshot of plain XState count from it. Default: now.
   */
  readonly enteredAt?: PointInTime | null | undefined;
  /** The version of the machine that has written a snapshot of plain XState. With `migrate`, it is required. */
  readonly plainVersion?: number | undefined;
}

export type CreateArguments<TMachine extends AnyStateMachine, TOptions> =
  undefined extends InputFrom<TMachine>
    ? [input?: InputFrom<TMachine>, options?: TOptions]
    : [input: InputFrom<TMachine>, options?: TOptions];

/**
 * One entity, wherever it runs. The requests of one instance take effect in the order of their calls.
 * All can reject with `ENTITY_TIMEOUT`, `ENTITY_BUSY`, `ENTITY_STORE_UNAVAILABLE` and `SYSTEM_STOPPED`.
 * If an error is `definite`, the request has had no effect and never will.
 */
export interface Entity<TMachine extends AnyStateMachine = AnyStateMachine> {
  readonly id: string;
  /** Starts the machine, and resolves when it is stored. @throws SynodError `ENTITY_EXISTS`, `EVENT_REFUSED`. */
  create(...args: CreateArguments<TMachine, EntityWriteOptions>): Promise<EntitySnapshot<TMachine>>;
  /**
   * Like `create`, but returns the snapshot of an entity that exists.
   * @throws SynodError `ENTITY_DONE` if `keepDoneMs` has deleted an entity whose keys may still be repeated.
   */
  getOrCreate(...args: CreateArguments<TMachine, Omit<EntityWriteOptions, 'key'>>): Promise<EntitySnapshot<TMachine>>;
  /**
   * Sends an event, and resolves with the snapshot after that event, once that is stored.
   * It does not wait for invoked promises.
   * @throws SynodError `ENTITY_NOT_FOUND`, `ENTITY_DONE`, `ENTITY_PARKED`, `EVENT_REFUSED`, `ACTOR_CRASHED`.
   */
  send(event: EventFrom<TMachine>, options?: EntitySendOptions<TMachine>): Promise<SentSnapshot<TMachine>>;
  /** Returns a snapshot with every step acknowledged before the call, or undefined if the entity does not exist. */
  getSnapshot(options?: EntityRequestOptions): Promise<EntitySnapshot<TMachine> | undefined>;
  /**
   * The current snapshot, then each stored one. A failover may skip some. Completes when the entity is done or deleted.
   */
  readonly snapshots$: Observable<EntitySnapshot<TMachine>>;
  /**
   * What the running promises have reported through `progressOf` so far, then again after further reports.
   * Completes when the entity is done or deleted.
   */
  readonly progress$: Observable<EntityProgress>;
  /**
   * Resolves with the first snapshot that satisfies `predicate`. It has no timeout by default.
   * @throws SynodError `ENTITY_NOT_FOUND`, `ENTITY_DONE`, `ENTITY_PARKED`, `ENTITY_TOO_NEW`; the reason of `signal`.
   */
  waitFor(
    predicate: (snapshot: EntitySnapshot<TMachine>) => boolean,
    options?: EntityRequestOptions & { readonly signal?: AbortSignal | undefined },
  ): Promise<EntitySnapshot<TMachine>>;
  /**
   * Reads the recorded steps from the store, oldest first, without loading the entity.
   * @throws SynodError `ENTITY_UNSUPPORTED`.
   */
  history(range?: HistoryRange): AsyncGenerator<HistoryRecord<TMachine>, void>;
  /**
   * Restarts a parked entity from its stored state. The machine first takes the results that were kept for it.
   * With `discardResults`, their promises are called again instead. Committed SQL is never repeated.
   * An `event` goes before those results, the overdue timers, the promises and the queued messages.
   * The entity stays parked unless its machine takes that event.
   * @throws SynodError `ENTITY_PARKED`; with `event` also `EVENT_REFUSED`, `ENTITY_NOT_PARKED`.
   */
  resume(
    options?: Omit<EntityWriteOptions, 'key'> & {
      readonly discardResults?: boolean | undefined;
      readonly event?: EventFrom<TMachine> | undefined;
    },
  ): Promise<EntitySnapshot<TMachine>>;
  /** Stops the entity and deletes its state and history, if it exists. Messages that it sent are still delivered. */
  delete(options?: EntityWriteOptions): Promise<void>;
}

/** What `get` returns. Later releases may add methods, so implement `Entity` for a wrapper or a fake. */
export interface EntityApi<TMachine extends AnyStateMachine = AnyStateMachine> extends Entity<TMachine> {
  /**
   * Creates the entity from a persisted snapshot of plain XState or of Synod, with its children and timers.
   * No entry action runs. An entity that exists is left as it is.
   * @throws SynodError `ENTITY_EXISTS`, `SNAPSHOT_INVALID`, `SNAPSHOT_MISMATCH`, `SNAPSHOT_VERSION_UNKNOWN`,
   * `STORED_WORK_FAILED`.
   */
  createFrom(snapshot: unknown, options?: CreateFromOptions): Promise<EntitySnapshot<TMachine>>;
  /**
   * Returns XState's persisted snapshot with the entity's children, or undefined if the entity does not exist.
   * `createActor`, `storedMachine` and `createFrom` continue from it. It is not redacted, and the entity keeps running.
   * @throws SynodError `ENTITY_BUSY`, `ENTITY_PARKED`, `ENTITY_TOO_NEW`, `NOT_SERIALISABLE`, `SNAPSHOT_MISMATCH`.
   */
  getPersistedSnapshot(options?: EntityRequestOptions): Promise<PersistedSnapshot | undefined>;
}

/** The numbers of entities that `migrateAll` has handled so far. */
export interface MigrationProgress {
  readonly checked: number;
  readonly migrated: number;
  /**
   * The entities that keep their version, because they are parked or unreadable or do not fit the machine,
   * and those for which `fields` fails. An entity that an error has parked is migrated by `resume`.
   */
  readonly failed: number;
}

/** The options of `migrateAll`. */
export interface MigrateAllOptions {
  /** The caller, for the history of each migrated entity. */
  readonly by?: unknown;
  /**
   * Called after each page of at most 100 entities.
   * `migrateAll` waits for a returned promise, and fails if the function throws or rejects.
   */
  readonly onProgress?: ((progress: MigrationProgress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The load of one instance, and the owners of all shards as far as it knows them. */
export interface EntitiesStatus {
  /** The number of shards that it serves. */
  readonly shards: number;
  /** The number of entities in its memory. */
  readonly active: number;
  /** The number of its unanswered requests. */
  readonly pending: number;
  readonly ownership: OwnershipTable;
}

/** A message that the entity `id` of the kind `name` has rejected, and whose sender has not handled that. */
export interface KeptMessage {
  readonly key: string;
  /** The id of its sender, which may have been deleted. It is empty for a message from SQL. */
  readonly from: string;
  readonly name: string;
  readonly id: string;
  readonly event: AnyEventObject;
  readonly input?: unknown;
  /** The version of the receiver's machine whose form `event` and `input` have, or null if it is unknown. */
  readonly version: number | null;
  readonly code:
    | (EntityUndelivered | EntityNotTaken)['code']
    | 'ENTITY_EXISTS'
    | 'ENTITY_MESSAGE_IN_DOUBT'
    | 'KEY_REUSED'
    | 'ENTITY_UNDELIVERED';
  /** In milliseconds since 1970. */
  readonly keptAt: number;
}

/** The kept messages that the entities of one kind have sent. Only one `resend` or `drop` of a key succeeds. */
export interface KeptMessages {
  /**
   * Reads them from the store, oldest first and not redacted. `resent` selects the resent messages that still wait.
   * Those have no order, the code `ENTITY_UNDELIVERED`, and the time of the resend as `keptAt`.
   */
  list(options?: { readonly resent?: boolean }): AsyncGenerator<KeptMessage, void>;
  /**
   * Resolves once the message waits for delivery. If it is rejected again, it gets a new key, which a list that is
   * being read does not yield.
   * @throws SynodError `ENTITY_MESSAGE_NOT_FOUND`.
   */
  resend(key: string): Promise<void>;
  /** Deletes the message without telling its sender. @throws SynodError `ENTITY_MESSAGE_NOT_FOUND`. */
  drop(key: string): Promise<void>;
}

/** All entities of one machine. */
export interface Entities<TMachine extends AnyStateMachine = AnyStateMachine, TFields = EntityFields> {
  readonly name: string;
  /**
   * Returns a handle without loading anything. An id is any text of 1 to 1,024 bytes.
   * @throws SynodError `ENTITY_INVALID`.
   */
  get(id: string): Entity<TMachine>;
  /** Reads the store page by page, without loading the entities. */
  list(query?: EntityListQuery<TMachine, TFields>): AsyncGenerator<ListedEntity<TFields>, void>;
  /** Counts the entities that `list` would return. Both can throw `ENTITY_INVALID` and `ENTITY_UNSUPPORTED`. */
  count(query?: Omit<EntityListQuery<TMachine, TFields>, 'after' | 'trouble'>): Promise<EntityCounts>;
  /**
   * Stores all entities of earlier versions migrated, and updates their fields. After a failure, call it again.
   * It rules out a rollback.
   */
  migrateAll(options?: MigrateAllOptions): Promise<MigrationProgress>;
  readonly keptMessages: KeptMessages;
  /**
   * The events that the entities on this instance emit, each at most once, after its step is stored.
   * Each is a copy, except for the instances of your own classes in it.
   */
  readonly emitted$: Observable<{ readonly id: string; readonly event: EmittedFrom<TMachine> }>;
  status(): EntitiesStatus;
  /** Hands this instance's shards over, and stops. `system.shutdown()` calls it. */
  close(): Promise<void>;
}

/** What `entities` returns. Later releases may add methods, so implement `Entities` for a wrapper or a fake. */
export interface EntitiesApi<TMachine extends AnyStateMachine = AnyStateMachine, TFields = EntityFields>
  extends Entities<TMachine, TFields> {
  get(id: string): EntityApi<TMachine>;
  /**
   * Counts the parked, stranded, retrying and overdue entities in the store, and wakes none of them.
   * @throws SynodError `ENTITY_STORE_UNAVAILABLE`.
   */
  summary(): Promise<TroubleSummary>;
  /**
   * Erases the named fields of one entity, also in its history and its errors. This cannot be undone.
   * After a failure, call it again.
   * @throws SynodError `ENTITY_NOT_FOUND`, `ENTITY_INVALID`, `ENTITY_FIELD_AMBIGUOUS`,
   * `ENTITY_HAS_COPIES`, `ENTITY_BUSY`, `ENTITY_UNREADABLE`.
   */
  erase(id: string, options: EraseOptions): Promise<EraseResult>;
}
