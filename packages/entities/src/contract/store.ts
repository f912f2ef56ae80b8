import type { OwnershipTable, OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import type { System } from '@synod/runtime';

/** The largest `data` of a row, in bytes. */
export const MAX_ROW_BYTES = 1_048_576;

/** Whether an entity accepts events, has reached a final state, or is parked after a failure. */
export type EntityStatus = 'active' | 'done' | 'parked';

/** The result of the option `fields`. Numbers are finite, and text is well-formed and has no NUL. */
export type EntityFields = Readonly<Record<string, string | number | boolean | null>>;

/** The failed last call of an active entity's promise. Its texts are well-formed, and have no NUL. */
export interface CallFailure {
  /** The name of the promise's actor. */
  readonly actor: string;
  readonly error: string;
  /** When the first of these failures happened, if that is known. */
  readonly since?: number;
  /** Whether a retry policy, a restart or a timer will call again. */
  readonly isRetrying: boolean;
}

/** The columns for queries. Times are in whole milliseconds since 1970. */
export interface EntityDetails {
  /** Missing if an early release has created the entity. */
  readonly createdAt?: number | undefined;
  /** When the entity last changed. */
  readonly updatedAt: number;
  /** When it entered each of its `states`. */
  readonly enteredAt: readonly number[];
  /** The version of the machine that has stored it. */
  readonly version: number;
  /** Why it is parked. */
  readonly error: string | null;
  readonly fields: EntityFields | null;
  readonly failure?: CallFailure | undefined;
  /** The time of an active entity's first timer, while a `wakeAt` of 0 hides it. */
  readonly timerAt?: number | undefined;
}

/** One record of an entity's history, as a store keeps it. */
export interface HistoryRow {
  /** Counts the records of one id. */
  readonly sequence: number;
  readonly at: number;
  /** A JSON object for readers of the database. PostgreSQL's `jsonb` accepts it, and a store may reformat it. */
  readonly record: string;
  readonly data: Uint8Array;
}

/** The changes to an entity's history that succeed or fail with the write of its row. */
export interface HistoryWrite {
  /** First, the records before this sequence number are deleted. */
  readonly from?: number;
  /** Then these records are stored. Each replaces a record with the same number. */
  readonly put: readonly HistoryRow[];
}

/** Selects the records of one entity from the sequence number `from` on. */
export interface HistoryQuery {
  readonly id: string;
  readonly from: number;
  readonly limit: number;
}

/** The columns of a row that lists return. */
export interface EntitySummary {
  /** Well-formed text without NUL, of at most 1,024 bytes in UTF-8. */
  readonly id: string;
  /** Null for a row that holds no entity, such as the tombstone of a deleted one. Lists skip it. */
  readonly status: EntityStatus | null;
  /** The paths of the active states and of their ancestors, such as `paying` and `paying.card`. */
  readonly states: readonly string[];
  /**
   * Missing if the row holds no entity, if an early release has written it last, or if the store does not keep these
   * columns.
   */
  readonly details?: EntityDetails;
}

/** An entity as a store keeps it. */
export interface EntityRow extends EntitySummary {
  /** It never changes for an id. */
  readonly shard: number;
  /** The number of writes to the row. */
  readonly revision: number;
  /**
   * When the owner must load the entity, in whole milliseconds since 1970. 0: always, because it has work in progress.
   * Null: never.
   */
  readonly wakeAt: number | null;
  readonly data: Uint8Array;
}

/**
 * A write succeeds only if the shard has this `token`, and the stored revision is one below `revision`.
 * A missing row has revision 0.
 */
export interface EntityWrite extends Omit<EntityRow, 'data'> {
  readonly token: number;
  /** The `epoch` in which the row was loaded. The write must be refused in any other. */
  readonly epoch?: string;
  /** Null deletes the row. */
  readonly data: Uint8Array | null;
  /** Only for a table with the method `history`. */
  readonly history?: HistoryWrite;
}

/** A row that its owner must load at `wakeAt`. */
export type DueRow = Pick<EntityRow, 'id' | 'shard' | 'revision'> & { readonly wakeAt: number };

/** Selects the rows of some shards whose `wakeAt` lies in `[from, until]`. */
export interface DueQuery {
  readonly shards: readonly number[];
  readonly from: number;
  readonly until: number;
  /** The last row of the previous page. */
  readonly after?: DueRow | undefined;
  readonly limit: number;
}

/** Selects one page of the summaries in a store. */
export interface SummaryQuery {
  readonly state?: string | undefined;
  readonly status?: EntityStatus | undefined;
  /** The id of the last row of the previous page. */
  readonly after?: string | undefined;
  /** Conditions that the caller checks itself. The store may ignore them, or leave out rows that fail them. */
  readonly hint?: Pick<RowFilter, 'where' | 'lacks'> | undefined;
  readonly limit: number;
}

/** Conditions that must all hold. A row without `details` fails each condition on them. */
export interface RowFilter extends Pick<SummaryQuery, 'state' | 'status'> {
  /** Fields that must have these values. */
  readonly where?: EntityFields | undefined;
  readonly version?: number | undefined;
  readonly error?: string | undefined;
  readonly updatedBefore?: number | undefined;
  readonly updatedAfter?: number | undefined;
  /** Concerns the entry into `state`, or else the latest entry into any state. */
  readonly enteredBefore?: number | undefined;
  /** Selects the rows that lack `details`, or any of these fields. */
  readonly lacks?: readonly string[] | undefined;
}

/** Selects one page of the rows that pass a filter. */
export interface SearchQuery extends RowFilter {
  /** Orders by the time that `enteredBefore` concerns, and then by id. A row without `details` has the time 0. */
  readonly isByStay?: boolean | undefined;
  /** The last row of the previous page. `enteredAt` is needed with `isByStay`. */
  readonly after?: { readonly id: string; readonly enteredAt?: number | undefined } | undefined;
  readonly limit: number;
}

/** Selects the rows to count. */
export interface GroupQuery extends RowFilter {
  /** Whether the store may leave the `enteredAt` of each group empty. */
  readonly ignoresEntries?: boolean | undefined;
}

/** Ascending: missing, null, false, true, numbers, and text by its first 512 bytes in UTF-8. Ties go by id. */
export interface RowOrder {
  readonly by: 'createdAt' | 'updatedAt' | { readonly field: string };
  /** Reverses the whole order, also that of ties. */
  readonly isDescending: boolean;
}

/** A position in an order. The value is undefined for a row that lacks the time or field. */
export interface RowPlace {
  readonly id: string;
  readonly value: EntityFields[string] | undefined;
}

/** Selects one page of an ordered list. */
export interface OrderedQuery {
  readonly filter: RowFilter;
  readonly order: RowOrder;
  /** The last row of the previous page. */
  readonly after?: RowPlace | undefined;
  readonly limit: number;
  /** Whether the store may build an index for such lists. */
  readonly mayIndex: boolean;
}

/** The entities with the same states, status, version and error. */
export interface RowGroup extends Pick<EntitySummary, 'states'> {
  readonly status: EntityStatus;
  readonly count: number;
  /** Each time is the earliest one in the group. Missing for a group of rows without details. */
  readonly details?: Omit<EntityDetails, 'fields' | 'createdAt' | 'failure' | 'timerAt'>;
}

/** The rows that no host can run, beyond those that a later version has stored. */
export interface StrandedRows {
  /** The groups for which the migrations lack an entry or a state. */
  readonly unfit: readonly RowGroup[];
  /** The ids of at most 1,000 rows with a message that needs another version or migration of its receiver. */
  readonly senders: readonly string[];
  /** The ids of at most 1,000 sleeping rows whose new timers or invokes wait for their migration. */
  readonly sleepers: readonly string[];
}

/** An active entity whose last call has failed. */
export interface FailedRow extends EntitySummary {
  readonly failure: CallFailure;
}

/** For each trouble, false if the table certainly has no such row. */
export interface TroubleSigns {
  readonly parked: boolean;
  /** An active entity has a `failure`. */
  readonly failed: boolean;
  /** The first timer of an active entity was due before the given time. */
  readonly overdue: boolean;
  /** A row has a `wakeAt` of at least 2^52, as dead letters do. */
  readonly deadLetters: boolean;
  /** A deleted entity has left unsent messages, or a message from SQL is older than the given time. Default: true. */
  readonly messages?: boolean;
}

/** A message that an app has committed in PostgreSQL, and that waits for the entity `id`. */
export interface InboxRow {
  readonly id: string;
  /** Orders the messages of one receiver. */
  readonly sequence: number;
  /** A UUID. */
  readonly key: string;
  readonly at: number;
  /** JSON with `event`, `input`, `by`, `key`, `version` and `optional`. A creation has no event. */
  readonly message: string;
  /** Unless it is empty, it replaces `event`, `input` and `by`. */
  readonly data: Uint8Array;
}

/** A part of a store's content. Rows and records belong to the table before them. */
export type StorePart =
  | { readonly type: 'table'; readonly name: string; readonly shards: number; readonly version: number }
  | { readonly type: 'rows'; readonly rows: readonly EntityRow[] }
  | { readonly type: 'history'; readonly records: readonly (HistoryRow & { readonly id: string })[] };

/** Asks for the tokens of some shards, as of a load or later. An owner whose token is outdated serves only reads. */
export interface LoadCheck {
  readonly shards: readonly number[];
  found(standing: {
    readonly tokens: readonly (number | undefined)[];
    /**
     * For a store that can lose commits: a text that is the same for all instances,
     * and changes whenever it may have lost some.
     */
    readonly epoch?: string | undefined;
    /** Like `epoch`, but it stays the same after a plain restart. Default: `epoch`. */
    readonly timeline?: string | undefined;
  }): void;
}

/** The stored entities of one name. All calls are linearizable. A call that rejects may still take effect. */
export interface EntityTable {
  /** The number of shards with which the table was created. */
  readonly shards: number;
  /**
   * Milliseconds after which a call counts as failed.
   * Default: 5,000, or more if the app has raised `leaseMs` and `timeoutMs`; no limit if the store `isExclusive`.
   */
  readonly timeoutMs?: number;
  /** Says what the store waits for at present, if it knows. The errors of timeouts end with these sentences. */
  readonly describeWait?: () => string | undefined;
  /**
   * Whether `list` and `search` order ids by their bytes in UTF-8.
   * Otherwise, a list by a state that a migration has renamed reads all rows.
   */
  readonly isInByteOrder?: boolean;
  /**
   * Applies `updateOwnership`.
   * Once it has changed a token, all commits under the old token are visible, and no more succeed.
   * If the changes must wait long, it may answer after the heartbeat alone, and apply them later or never.
   */
  updateOwnership(update: OwnershipUpdate): Promise<OwnershipTable>;
  /**
   * Returns the rows that exist, in any order.
   * To keep a result small, it may pass all but one of the ids to `postpone` instead.
   */
  load(ids: readonly string[], postpone?: (id: string) => void, check?: LoadCheck): Promise<readonly EntityRow[]>;
  /**
   * Stores writes of distinct ids durably, and returns the ids of those whose conditions did not hold.
   * At most 512 writes and 2 MiB.
   */
  commit(writes: readonly EntityWrite[]): Promise<readonly string[]>;
  /** Pages are in the order of `wakeAt`. Only the last one has fewer rows than `limit`. */
  due(query: DueQuery): Promise<readonly DueRow[]>;
  /** Pages are in a fixed order of the ids. Only the last one has fewer rows than `limit`. */
  list(query: SummaryQuery): Promise<readonly EntitySummary[]>;
  /**
   * Returns records in the order of their numbers.
   * To keep a page small, it may return fewer than `limit`, but at least one if any is left.
   */
  history?(query: HistoryQuery): Promise<readonly HistoryRow[]>;
  /**
   * Without this method, Synod filters the pages of `list`. Only the last page has fewer rows than `limit`.
   * `search` and `groups` may read each row at another moment.
   * `timeoutMs` does not apply, so they must limit their own waits.
   */
  search?(query: SearchQuery): Promise<readonly EntitySummary[]>;
  /** Like `search`, in an order. Without this method, or if it returns undefined, Synod sorts the rows itself. */
  ordered?(query: OrderedQuery): Promise<readonly EntitySummary[] | undefined>;
  /** Whether `details.createdAt` is stored. Otherwise a list in that order loads the rows that lack it. */
  keepsCreationTimes?(): boolean;
  /** Without this method, Synod counts the pages of `list`. */
  groups?(query: GroupQuery): Promise<readonly RowGroup[]>;
  /**
   * Like `search`, for the entities with a `failure`, in the order of `list`.
   * Without this method, or if it returns undefined, Synod loads all active entities to find them.
   */
  failed?(query: Pick<SummaryQuery, 'after' | 'limit'>): Promise<readonly FailedRow[] | undefined>;
  /** Spares a summary the searches that would find nothing. It must limit its own waits. */
  troubleSigns?(overdueBefore: number): Promise<TroubleSigns>;
  /** Starts to build an index of a field. It precedes each served list, so a repeat must be cheap. */
  index?(field: string): void;
  /** Quickly counts the entities in each state, for the dashboard. It may lack recent writes, and omit states. */
  estimate?(): Promise<readonly (readonly [state: string, count: number])[]>;
  /** Shows readers of the database what the host `member` has found. Without `rows`, that host withdraws its report. */
  report?(member: string, rows: StrandedRows | undefined): Promise<void>;
  close(): Promise<void>;
}

/** Where entities are stored. */
export interface EntityStore {
  /** Whether only one process can open it. Its lease then never expires. */
  readonly isExclusive?: boolean;
  /** Opens the table `name`, or creates it with `shards` shards. */
  open(options: {
    readonly system: System;
    readonly name: string;
    readonly shards: number;
    /**
     * The store calls it when it may have lost commits, as after a failover.
     * The instance then checks what it has cached.
     */
    readonly onReset?: () => void;
  }): Promise<EntityTable>;
  /** Reads all tables as they were at one moment, while they may be in use. A part has about 2 MiB at most. */
  dump?(system: System): AsyncIterable<StorePart>;
  /** Stores a dump whole or not at all, also if `parts` throws. @throws SynodError `ENTITY_STORE_NOT_EMPTY`. */
  restore?(system: System, parts: AsyncIterable<StorePart>): Promise<void>;
}
