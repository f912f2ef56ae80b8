import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isSynodError } from '@synod/protocol';
import { createLmdbStorage, createSystem, type System, type SystemOptions } from '@synod/runtime';
import { UNFINISHED_MARK } from '@synod/runtime/internal/backup';
import { usageError } from '@synod/terminal/options';

type Log = NonNullable<SystemOptions['log']>;

export const hasStorage = (directory: string): boolean => existsSync(join(directory, 'data.mdb'));

/** @throws SynodError `USAGE`, with the reason why `directory` has no storage to read. */
export function checkHasStorage(directory: string): void {
  if (existsSync(join(directory, UNFINISHED_MARK)))
    throw usageError(`${directory} is left from an interrupted backup, and is not complete; use another backup.`);
  if (!hasStorage(directory)) throw usageError(whyNoStorage(directory));
}

function whyNoStorage(directory: string): string {
  const advice = 'give the data directory of one node.';
  try {
    if (!statSync(directory).isDirectory()) return `${directory} is a file, not a directory; ${advice}`;
    statSync(join(directory, 'data.mdb'), { throwIfNoEntry: false });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return `${directory} does not exist; ${advice}`;
    if (code !== 'EACCES' && code !== 'EPERM') return `Cannot read ${directory} (${code}); ${advice}`;
    return `This user has no permission to read ${directory} (${code}); run the command as the node's user.`;
  }
  if (['witness', 'redo.log'].some((name) => existsSync(join(directory, name))))
    return `${directory} lacks its file data.mdb; put it back, or use a backup or another node's directory.`;
  return `${directory} holds no data; ${advice}`;
}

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
