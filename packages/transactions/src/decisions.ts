import type { Decision, Decisions } from './types.ts';

/** The record with which a transaction begins. */
export interface NewRecord {
  readonly id: string;
  readonly key: string | undefined;
  /** The names of the resources, in order. */
  readonly resources: readonly string[];
  /** A list of the packed operations. With a key, their fingerprint follows, except in an old record. */
  readonly operations: Uint8Array;
  readonly leaseMs: number;
}

export interface StoredRecord {
  readonly id: string;
  readonly resources: readonly string[];
  readonly decision?: Decision | undefined;
  readonly reason?: string | undefined;
  /** Whether all resources have applied the decision. */
  readonly isFinished: boolean;
}

export interface RecordChange {
  readonly id: string;
  /** Stored with `reason`, unless the record has a decision. */
  readonly decision?: Decision;
  readonly reason?: string | undefined;
  /** Renews the lease of an unfinished record. */
  readonly leaseMs?: number;
  /** Marks the record as finished, and keeps it for at least this time. */
  readonly keepMs?: number;
  /** Lets another record take the key. */
  readonly freesKey?: true;
}

/**
 * The records that all instances share. Each call is atomic, and returns only what is durable.
 * A call that fails may take effect.
 */
export interface DecisionStore extends Decisions {
  /**
   * Returns the store's identity. A new store takes `token` for it.
   * From now on, a call may wait `connectMs` for a connection.
   */
  open(token: string, connectMs?: number): Promise<string>;
  /** Adds a record, unless its id or key has one. Returns the record that is stored. */
  begin(record: NewRecord): Promise<StoredRecord>;
  /** Returns the record after the change, if it exists. */
  update(change: RecordChange): Promise<StoredRecord | undefined>;
  operationsOf(id: string): Promise<Uint8Array | undefined>;
  /** Erases expired records. Renews and returns unfinished ones whose leases have ended. */
  takeOverdue(except: readonly string[], leaseMs: number): Promise<StoredRecord[]>;
}
