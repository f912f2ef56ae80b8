import { assert } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { Storage } from './storage.ts';

/** The options of `createLmdbStorage`. */
export interface LmdbStorageOptions {
  /** The data directory of one node, on a local disk. It is created if missing, with access only for its owner. */
  readonly directory: string;
  /** The node's cluster: 1–128 letters, digits, dots, dashes or underscores. Opening data of another cluster fails. */
  readonly cluster: string;
  /**
   * Maximum size of the data file in bytes, at least 4 MiB. Reaching it counts as a full disk. The log needs up to 1/32
   * of this size in addition. Default: no limit.
   */
  readonly maxBytes?: number;
}

const MIN_MAX_BYTES = 4 * 1024 * 1024;

/** Validates the options, and adds their defaults. */
export function checkLmdbOptions(options: LmdbStorageOptions): Required<LmdbStorageOptions> {
  const { directory, cluster, maxBytes = Number.POSITIVE_INFINITY } = options;
  assert(isName(cluster), `"${cluster}" cannot name a cluster`);
  assert(maxBytes >= MIN_MAX_BYTES, `maxBytes must be at least ${MIN_MAX_BYTES}`);
  return { directory, cluster, maxBytes };
}

/** A storage on disk. */
export interface LmdbStorage extends Storage {
  /** Number of commits since the storage was opened. Several writes may share one commit. */
  readonly commits: number;
}
