import type { OwnershipTable, OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import type { System } from '@synod/runtime';

/** The largest `data` of a row, in bytes. */
export const MAX_ROW_BYTES = 1_048_576;

/** Whether an entity accepts events, has reached a final state, or is parked after a failure. */
export type EntityStatus = 'active' | 'done' | 'parked';

/** The columns of a row that lists return. */
export interface EntitySummary {
  /** Well-formed text without NUL, of at most 1,024 bytes in UTF-8. */
  readonly id: string;
  /** Null for a row that holds no entity, such as the tombstone of a deleted one. Lists skip it. */
  readonly status: EntityStatus | null;
  /** The paths of the active states and of their ancestors, such as `paying` and `paying.card`. */
  readonly states: readonly string[];
}

/** An entity as a store keeps it. */
export interface EntityRow extends EntitySummary {
  /** It never changes for an id. */
  readonly shard: number;
  /** The number of writes to the row. */
  readonly revision: number;
  /** When its owner must load it, in whole milliseconds since 1970. 0: always, because it has work in progress. Null: never. */
  readonly wakeAt: number | null;
  readonly data: Uint8Array;
}

/** A write succeeds only if the shard has this `token`, and the stored revision is one below `revision`. A missing row has revision 0. */
export interface EntityWrite extends Omit<EntityRow, 'data'> {
  readonly token: number;
  /** Null deletes the row. */
  readonly data: Uint8Array | null;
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
  readonly limit: number;
}

/** The stored entities of one name. All calls are linearizable. A call that rejects may still take effect. */
export interface EntityTable {
  /** The number of shards with which the table was created. */
  readonly shards: number;
  /** Milliseconds after which a call counts as failed. Default: 5,000, or more if the app has raised `leaseMs` and `timeoutMs`. */
  readonly timeoutMs?: number;
  /**
   * Applies `updateOwnership`. Once it has changed a token, all commits under the old token are visible, and no more succeed.
   * If the changes must wait long, it may answer after the heartbeat alone, and apply them later or never.
   */
  updateOwnership(update: OwnershipUpdate): Promise<OwnershipTable>;
  /** Returns the rows that exist, in any order. To keep a result small, it may pass all but one of the ids to `postpone` instead. */
  load(ids: readonly string[], postpone?: (id: string) => void): Promise<readonly EntityRow[]>;
  /** Stores writes of distinct ids durably, and returns the ids of those whose conditions did not hold. At most 512 writes and 2 MiB. */
  commit(writes: readonly EntityWrite[]): Promise<readonly string[]>;
  /** Pages are in the order of `wakeAt`. Only the last one has fewer rows than `limit`. */
  due(query: DueQuery): Promise<readonly DueRow[]>;
  /** Pages are in a fixed order of the ids. Only the last one has fewer rows than `limit`. */
  list(query: SummaryQuery): Promise<readonly EntitySummary[]>;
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
    /** The store calls it when it may have lost commits, as after a failover. The instance then checks what it has cached. */
    readonly onReset?: () => void;
  }): Promise<EntityTable>;
}
