import type { Observable } from 'rxjs';
import type {
  KvGetOptions,
  KvLease,
  KvLeaseQuery,
  KvLeaseState,
  KvLifetime,
  KvListQuery,
  KvPage,
  KvStaleness,
  KvTransaction,
  KvTransactionResult,
} from '../api.ts';
import type { KvChange, KvFilter } from '../changes.ts';
import type { KvListed } from '../commands.ts';
import type { KvPosition, Positioned } from '../position.ts';
import type { KvEntry } from '../state.ts';
import type { KvStatus } from '../status.ts';

/** The options of `createKvClient`. */
export interface KvClientOptions {
  /** The nodes' URLs, for example `http://127.0.0.1:7001`; one is enough, and more allow failover. */
  readonly endpoints: readonly string[];
  /** Milliseconds until a request fails for good. Default 10,000, and 60,000 for a watch that reconnects. */
  readonly timeoutMs?: number;
  /** Milliseconds until the next endpoint is tried. Default 3,000. */
  readonly tryTimeoutMs?: number;
  /**
   * Milliseconds of silence after which a watch reconnects and a backup fails.
   * Default: three heartbeats of the node (6,000), and 45,000.
   */
  readonly idleTimeoutMs?: number;
  /** Whether a request for a key goes to the endpoint that leads its shard, which saves a hop. Default true. */
  readonly followLeaders?: boolean;
  /** The bearer token of a user. A function is called for each request, so the token may change. */
  readonly token?: string | (() => string) | undefined;
  /** Further headers, such as `traceparent`. It is called for each request. */
  readonly headers?: () => Readonly<Record<string, string>>;
  /**
   * Default: the global `fetch`. For a custom authority or a client certificate, use `fetch` from `undici` with an
   * `Agent`.
   */
  readonly fetch?: typeof globalThis.fetch;
}

/** The condition of a client's write. */
export interface KvClientWrite {
  /** Write only if the key has this revision; 0: only if it does not exist. */
  readonly expected?: number;
}

/**
 * A client of the HTTP API, in Node or in a browser. Each write takes effect once, however often it has to be sent.
 * Methods reject with the errors of `KvNode`, with `KV_UNREACHABLE` and with `KV_RESPONSE_INVALID`; `definite` is
 * about the request as a whole, all its attempts included.
 */
export interface KvClient {
  get(key: string, options?: KvGetOptions): Promise<Positioned<KvEntry> | null>;
  put(
    key: string,
    value: string,
    options?: KvClientWrite & KvLifetime,
  ): Promise<{ revision: number; created: boolean }>;
  /** The delete's revision; null when there was no such key. */
  delete(key: string, options?: KvClientWrite): Promise<{ revision: number | null }>;
  /** Compare and set: puts if the key has revision `expected`; 0: if it does not exist. */
  cas(
    key: string,
    expected: number,
    value: string,
    options?: KvLifetime,
  ): Promise<{ revision: number; created: boolean }>;
  /** A page of the keys with a prefix. */
  list(query?: KvListQuery, options?: KvStaleness): Promise<KvPage>;
  /** The entries of all pages. Each page is read when the one before it is used up. */
  scan(query?: KvListQuery, options?: KvStaleness): AsyncGenerator<KvListed, void>;
  /** Deletes the keys with a prefix, 1,000 of each shard at a time. */
  deletePrefix(prefix: string): Promise<{ deleted: number }>;
  transact(transaction: KvTransaction): Promise<Positioned<KvTransactionResult>>;
  /** Grants a lease. Unless it is renewed, it ends after `ttlMs`, and its keys are deleted. */
  grantLease(ttlMs: number): Promise<KvLease>;
  renewLease(id: number): Promise<KvLease>;
  /**
   * Renews a lease at once and then three times in its time to live, while it is subscribed to; each renewal is a
   * value. You can count on the lease from the first value until the error: `KV_LEASE_LOST` as soon as it may have
   * ended, or `KV_LEASE_NOT_FOUND`.
   */
  keepAlive(id: number): Observable<KvLease>;
  /** Revokes a lease and deletes its keys. Succeeds if the lease has already ended. */
  revokeLease(id: number): Promise<void>;
  /** Null when the lease has ended. */
  getLease(id: number): Promise<KvLeaseState | null>;
  /** The user's leases in the order of their ids. */
  listLeases(query?: Omit<KvLeaseQuery, 'owner'>): Promise<KvLease[]>;
  /**
   * Emits changes from now on, or after a revision or position. Reconnects without gaps or duplicates. Errors with
   * `KV_COMPACTED`, with `KV_UNREACHABLE` if no endpoint accepts it within `timeoutMs`, and with `KV_NOT_READY` if no
   * node keeps it up to date for a minute.
   */
  watch(filter: KvFilter, after?: KvPosition): Observable<KvChange>;
  /**
   * Streams a backup: the whole store at one moment, with every write that was acknowledged before the first chunk
   * was asked for. It is complete if reading it ends without an error. With `prefix`, it has only the keys with that
   * prefix.
   */
  backup(options?: { readonly prefix?: string }): AsyncGenerator<Uint8Array, void>;
  /** The status of the endpoint that answers. */
  status(): Promise<KvStatus>;
}
