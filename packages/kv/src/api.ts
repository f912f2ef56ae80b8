import type { Session } from '@synod/replicated/internal/replica';
import type { Observable } from 'rxjs';
import type { KvChange, KvFilter } from './changes.ts';
import type { KvCompare, KvListed, KvOperation, KvResult } from './commands.ts';
import type { KvPosition, Positioned } from './position.ts';
import type { KvEntry } from './state.ts';

// The requests that a node serves, with their arguments and answers. docs/reference/kv.md has their rules.

/** The options of a request to a `KvNode`. */
export interface KvOptions {
  /** Milliseconds until the request fails. */
  readonly timeoutMs?: number;
  /** The client's own session and sequence number; default: a session of the node. */
  readonly session?: Session;
}

/** How old the answer to a read may be. */
export interface KvStaleness {
  /** The maximum age of the answer, in milliseconds. By default, it reflects every acknowledged write. */
  readonly maxStaleMs?: number;
}

export interface KvReadOptions extends KvOptions, KvStaleness {}

/** The options of a client's `get`. */
export interface KvGetOptions extends KvStaleness {
  /** Receives the position to watch the key from, also if the key does not exist. */
  readonly onPosition?: (position: string) => void;
}

export interface KvWriteOptions extends KvOptions {
  /** Write only if the key has this revision; 0: only if it does not exist. */
  readonly expected?: number;
}

/** When a key expires. Set at most one field. The setting applies until the next put of the key. */
export interface KvLifetime {
  /** The key is deleted when this lease ends. */
  readonly lease?: number;
  /** The key is deleted after this many milliseconds. */
  readonly ttlMs?: number;
}

export interface KvPutOptions extends KvWriteOptions, KvLifetime {}

/** Selects one page of keys. */
export interface KvListQuery {
  /** Default: all keys. */
  readonly prefix?: string;
  /** List only keys after this one. Pass the `next` of the previous page. */
  readonly after?: string;
  /** The maximum number of keys: 0 to 10,000, default 1,000. A page also ends after 1 MiB. */
  readonly limit?: number;
  readonly keysOnly?: boolean;
}

/** One page of a list of keys. */
export interface KvPage {
  /** The entries, sorted by key. */
  readonly entries: readonly KvListed[];
  /** The `after` of the next page; null on the last one. */
  readonly next: string | null;
  /** The number of all keys with the prefix. */
  readonly count: number;
  /** A watch from this position receives every change that the page does not reflect. */
  readonly position: string;
}

/**
 * Runs the operations of `success` in order if all comparisons hold, and otherwise those of `failure`. The
 * transaction is atomic.
 */
export interface KvTransaction {
  readonly compare?: readonly KvCompare[];
  readonly success?: readonly KvOperation[];
  readonly failure?: readonly KvOperation[];
}

/** Whether a transaction's comparisons held, and the results of the operations that ran. */
export interface KvTransactionResult {
  /** Whether all compares held. */
  readonly succeeded: boolean;
  /** The result of each operation in the branch that ran. */
  readonly results: readonly KvResult[];
}

/** A renewable lifetime of keys. Its keys are deleted when it ends. */
export interface KvLease {
  readonly id: number;
  /** The lease lasts at least this many milliseconds from when its grant or last renewal was sent. */
  readonly ttlMs: number;
}

/** A lease with its remaining time and its keys. */
export interface KvLeaseState extends KvLease {
  /** The remaining time, as estimated by the responding node. */
  readonly remainingMs: number;
  readonly keys: readonly string[];
  /** The user who was granted the lease. */
  readonly owner?: string;
}

export interface KvLeaseQuery {
  /** Only leases with a higher id. */
  readonly after?: number;
  /** The maximum number of leases: up to 10,000, default 1,000. */
  readonly limit?: number;
  readonly owner?: string;
}

/**
 * `searching`: the node asks other replicas for changes that it no longer has.
 * `stalled`: it reaches no replica that is up to date.
 */
export type KvWatchState = 'current' | 'searching' | 'stalled';

/**
 * Receives functions that return a watch's position, its state, and the revision of a watched key at that position.
 * The position also advances with changes of other keys.
 */
export type OnWatchStart = (
  position: () => string,
  state?: () => KvWatchState,
  keyRevision?: () => number | undefined,
) => void;

export interface KvApi {
  /** The value of a key and its revision; null when there is none. */
  get(key: string, options?: KvOptions & KvGetOptions): Promise<Positioned<KvEntry> | null>;
  /**
   * @throws SynodError `KV_REVISION_MISMATCH`, `KV_VALUE_TOO_LARGE`, `KV_VALUE_INVALID`,
   * `KV_LEASE_NOT_FOUND`, `KV_LEASE_FULL`.
   */
  put(key: string, value: string, options?: KvPutOptions): Promise<{ revision: number; created: boolean }>;
  /** The delete's revision; null when there was no such key. @throws SynodError `KV_REVISION_MISMATCH`. */
  delete(key: string, options?: KvWriteOptions): Promise<{ revision: number | null }>;
  /** Compare and set: puts if the key has revision `expected`; 0: if it does not exist. @throws as `put`. */
  cas(
    key: string,
    expected: number,
    value: string,
    options?: KvOptions & KvLifetime,
  ): Promise<{ revision: number; created: boolean }>;
  /** A page of the keys with a prefix. */
  list(query?: KvListQuery, options?: KvReadOptions): Promise<KvPage>;
  /**
   * Deletes the keys with a prefix, 1,000 of each shard at a time. With a `session` it deletes only one such batch,
   * and `more` says whether keys are left.
   */
  deletePrefix(prefix: string, options?: KvOptions): Promise<{ deleted: number; more: boolean }>;
  /** @throws SynodError `KV_TRANSACTION_TOO_LARGE`, `KV_LEASE_NOT_FOUND`, `KV_LEASE_FULL`. */
  transact(transaction: KvTransaction, options?: KvOptions): Promise<Positioned<KvTransactionResult>>;
  /** Grants a lease. Unless it is renewed, it ends after `ttlMs`, and its keys are deleted. */
  grantLease(ttlMs: number, options?: KvOptions & { readonly owner?: string }): Promise<KvLease>;
  /** Restarts the time to live. @throws SynodError `KV_LEASE_NOT_FOUND`. */
  renewLease(id: number, options?: Pick<KvOptions, 'timeoutMs'>): Promise<KvLease>;
  /** Revokes a lease and deletes its keys. Succeeds if the lease has already ended. */
  revokeLease(id: number, options?: Pick<KvOptions, 'timeoutMs'>): Promise<void>;
  /** Null when the lease has ended. */
  getLease(id: number, options?: Pick<KvOptions, 'timeoutMs'>): Promise<KvLeaseState | null>;
  /** The leases in the order of their ids. */
  listLeases(query?: KvLeaseQuery, options?: Pick<KvOptions, 'timeoutMs'>): Promise<KvLease[]>;
  /**
   * The changes after a position; default: after those that this node has applied. To miss nothing and see nothing
   * twice, watch after the position of a read, and continue after `change.position ?? change.revision`.
   * While this node lags, the changes come from other replicas.
   * Errors with `KV_COMPACTED` when no replica has the changes since `after`, and with `KV_POSITION_INVALID`.
   * Completes when the node ends.
   */
  watch(filter: KvFilter, after?: KvPosition, onStart?: OnWatchStart): Observable<KvChange>;
  /** Returns the key's shard, the number of shards, and the shard's last known leader. */
  locate(key: string): { shard: number; shards: number; leader: string | null };
  /** The position of a watch that starts now. */
  position(filter: KvFilter): string;
}
