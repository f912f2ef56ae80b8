import type { DurableChange, DurableState } from '@synod/protocol/internal/host';
import type { Observable } from 'rxjs';

/** Whether a storage can accept writes. */
export type StorageCondition =
  | { readonly state: 'ready' }
  /**
   * Space remains only for small writes, removals, and a compaction of up to `room` bytes. `where` is the directory.
   */
  | { readonly state: 'full'; readonly where: string; readonly room: number }
  /** The disk has failed. Actors keep restarting until it works again. */
  | { readonly state: 'failed'; readonly where: string; readonly reason: string };

/**
 * Sets a key, or deletes it. A key is well-formed text without NUL, of at most 1,700 bytes.
 * A value is smaller than 16 MiB.
 */
export type TableChange = readonly [key: string, value: Uint8Array | undefined];

export interface TableReader {
  /** The caller must not change the result. */
  get(key: string): Uint8Array | undefined;
  /** The first `limit` keys with `prefix`, starting at `from`, which has that prefix. Keys sort by UTF-8 bytes. */
  keys(prefix: string, from: string, limit: number): string[];
  /** The number of keys with `prefix`, if it can be found quickly. It may lack recent writes. */
  estimate?(prefix: string): number | undefined;
}

/** A durable sorted map. Unlike the state of an actor, it is read key by key. */
export interface StorageTable {
  /** Calls `query` with a reader that is valid during that call. It may see writes that have not resolved yet. */
  read<T>(query: (reader: TableReader) => T): Promise<T>;
  /**
   * Returns a reader that is valid until the caller awaits.
   * Unlike `read`, it throws instead of reopening a failed storage.
   */
  reader(): TableReader;
  /**
   * Writes atomically and durably, after earlier writes to any table.
   * After a failure, `read` shows whether the write took effect.
   */
  write(changes: readonly TableChange[]): Promise<void>;
}

/** Stores the durable fields of a node's actors, so that they survive a crash. */
export interface Storage {
  /**
   * Opens the storage of `node`.
   * @returns `incarnation`: how often this storage has been opened, including this time; starts at 1.
   * @throws SynodError `STORAGE_FOREIGN`, `STORAGE_VERSION`, `STORAGE_LOCKED`, `STORAGE_CORRUPT`,
   * `STORAGE_BINARY_MISSING`, `STORAGE_UNAVAILABLE` or `STORAGE_FULL`.
   */
  open(node: string): Promise<{ readonly incarnation: number }>;
  /**
   * Returns the durable fields of `actor` as last written, with sequences as `Sequence`, or undefined when it never
   * wrote any.
   * @throws SynodError `STORAGE_CORRUPT` when the stored data is damaged.
   */
  recover(actor: string): Promise<DurableState | undefined>;
  /**
   * Writes the changes of one step atomically. Values are plain data, Maps, Sets, Dates and bytes. Resolves when the
   * changes would survive a power failure. Writes become durable in the order of the calls; several may share one
   * commit. A write that fails may still take effect, but never after a later write or erasure.
   * @throws SynodError `STORAGE_FULL`, `STORAGE_FAILED`, or `NOT_SERIALISABLE` for text with half a surrogate pair. The
   * actor must then stop, because its state is no longer durable. The storage rejects its further writes until it
   * recovers.
   */
  write(actor: string, changes: readonly DurableChange[]): Promise<void>;
  /**
   * Emits the current condition, then each change. Without it, users learn of a full disk only from a write that
   * fails.
   */
  readonly condition$?: Observable<StorageCondition>;
  /** Deletes everything that `actor` wrote. */
  erase(actor: string): Promise<void>;
  /**
   * Emits an actor's name when its erasure begins. The system then stops a persisted machine, so that it cannot store
   * itself again.
   */
  readonly erasing$?: Observable<string> | undefined;
  /**
   * The durable value of `field` for each actor that has one and whose name begins with `prefix`,
   * in the order of the names. `system.stored` needs it.
   */
  readonly scan?:
    | ((field: string, prefix: string) => AsyncIterable<readonly [actor: string, value: unknown]>)
    | undefined;
  /** The table of this name, empty at first. The local and the replicated store of `synod/entities` need it. */
  readonly table?: ((name: string) => StorageTable) | undefined;
  /** The names of the tables, which may include empty ones. Exports and imports of entities need it. */
  readonly tableNames?: (() => Promise<readonly string[]>) | undefined;
  /** Assigns the open storage to another cluster, atomically. The option `cluster` of `recoverGroups` needs it. */
  readonly rename?: ((cluster: string) => Promise<void>) | undefined;
  /** Waits for pending writes, then closes the storage. Idempotent. */
  close(): Promise<void>;
}
