import { wholeNumber } from '@synod/terminal/options';

/**
 * Default data directory of each kind of cluster, relative to the current directory.
 * Only `kv` keeps data there after it has stopped.
 */
export const DEFAULT_DATA = {
  kv: '.synod/kv',
  swim: '.synod/swim',
  mutex: '.synod/mutex',
  protocol: '.synod/protocol',
} as const;

/** Number of nodes of a new key-value store. */
export const DEFAULT_NODES = 5;

/** Parses the number of shards of a store, for commander. */
export const shardCount = wholeNumber(1, 256);
