import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSynodError } from '@synod/protocol';
import { createLmdbStorage, createSystem, type System, type SystemOptions } from '@synod/runtime';

type Log = NonNullable<SystemOptions['log']>;

export const hasStorage = (directory: string): boolean => existsSync(join(directory, 'data.mdb'));

/** Opens or creates the storage of a node in a system without a transport. */
export const openAs = (directory: string, node: string, cluster: string, log: Log): Promise<System> =>
  createSystem({ node, storage: createLmdbStorage({ directory, cluster }), log });

/** Opens an existing storage under the names that it has stored. */
export const openAsOwner = (directory: string, log: Log): Promise<System> =>
  openAs(directory, 'unknown', 'unknown', log).catch((error: unknown) => {
    if (!isSynodError(error, 'STORAGE_FOREIGN')) throw error;
    // A storage opens only for its own node, which its refusal names.
    const [, node, cluster] = /^node (\S+) of cluster (\S+)$/.exec(String(error.details?.found)) ?? [];
    if (!node || !cluster) throw error;
    return openAs(directory, node, cluster, log);
  });
