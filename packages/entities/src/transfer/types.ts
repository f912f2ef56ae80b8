import type { System } from '@synod/runtime';
import type { Entities } from '../api/types.ts';
import type { EntityStore } from '../contract/store.ts';

/** The amount that an export or import has handled so far. */
export interface TransferProgress {
  /** The number of entities of each kind. */
  readonly kinds: Readonly<Record<string, number>>;
  readonly entities: number;
  /** The number of history records. */
  readonly records: number;
}

/** The options that exports and imports share. */
export interface TransferOptions {
  readonly system: System;
  /**
   * A store, or a result of `entities` for its store.
   * Default: the store of the system's kinds, or else its own storage.
   */
  readonly store?: EntityStore | Pick<Entities, 'name'> | undefined;
  /** Called at least once for every few megabytes. A returned promise is awaited. An error fails the transfer. */
  readonly onProgress?: ((progress: TransferProgress) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** The options of `exportEntities`. */
export interface ExportEntitiesOptions extends TransferOptions {
  /** A path, which gets gzip if it ends in `.gz`, or a stream. A stream is ended, or destroyed after a failure. */
  readonly to: string | URL | NodeJS.WritableStream | WritableStream<Uint8Array>;
}

/** The options of `importEntities`. */
export interface ImportEntitiesOptions extends TransferOptions {
  /** A path or a stream, with or without gzip. */
  readonly from: string | URL | AsyncIterable<Uint8Array | string>;
  /** The other nodes of a new replicated store. */
  readonly peers?: readonly string[] | undefined;
}
