import type { Storage } from './storage.ts';

export interface LmdbStorageOptions {
  /** The data directory of one node, on a local disk. It is created if missing, with access only for its owner. */
  readonly directory: string;
  /** The node's cluster: 1–128 letters, digits, dots, dashes or underscores. Opening data of another cluster fails. */
  readonly cluster: string;
  /**
   * Maximum size of the data file in bytes, at least 4 MiB. A file that may not grow any more is like a full disk. The log beside it takes a
   * thirty-second part of that at most. Default: no limit.
   */
  readonly maxBytes?: number;
}

/** A storage on disk. */
export interface LmdbStorage extends Storage {
  /** Number of commits since the storage was opened. Several writes may share one commit. */
  readonly commits: number;
}
