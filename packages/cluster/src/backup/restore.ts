import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { isSystemError, unreadable } from '@synod/files/internal';
import { plainChunks } from '@synod/files/internal/text';
import { readKvBackup, restoreKvNodes, restoreShardedKvNodes } from '@synod/kv';
import type { KvBackup } from '@synod/kv/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { createLmdbStorage, type Storage } from '@synod/runtime';
import type { Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { initialNodeNames, openDirectory, readConfig, writeConfig } from '../launcher/config-file.ts';
import { withProgress } from './progress.ts';

/** The cluster to create. */
interface NewCluster {
  readonly directory: string;
  readonly cluster: string;
  readonly nodes: number;
  /** Default 1. */
  readonly shards?: number | undefined;
}

/**
 * Creates a cluster from the backup in `file`; `-` is standard input.
 * @returns the number of its keys.
 * @throws SynodError `DATA_DIRECTORY_NOT_EMPTY`, `FILE_UNREADABLE`, and the errors of `openDirectory`, `readKvBackup`
 * and the storages.
 */
export async function restoreCluster(
  file: string,
  founded: NewCluster,
  output: Output,
  signal: AbortSignal,
): Promise<number> {
  const { directory, cluster, nodes } = founded;
  if (await readConfig(directory)) throw notEmpty(directory);
  await openDirectory(directory, { cluster, nodes });
  const backup = await readBackup(file, output, signal);
  await write(backup, founded, output, signal);
  return backup.state.size;
}

/** @throws SynodError `FILE_UNREADABLE`, and the errors of `readKvBackup`. */
export async function readBackup(file: string, output: Output, signal: AbortSignal): Promise<KvBackup> {
  const chunks = addAbortSignal(signal, file === '-' ? process.stdin : createReadStream(file));
  try {
    return await readKvBackup(withProgress(plainChunks(file, chunks), output));
  } catch (cause) {
    if (isSystemError(cause)) throw unreadable(file, cause);
    // Other errors already name the file, or are not caused by it.
    if (!isSynodError(cause, 'KV_BACKUP_INVALID') && !isSynodError(cause, 'KV_BACKUP_VERSION')) throw cause;
    throw new SynodError(cause.code, `${file}: ${cause.message}`, { cause });
  }
}

/** Writes a backup to the empty storages of a new cluster's nodes. */
export const restoreNodes = (backup: KvBackup, storages: Iterable<readonly [string, Storage]>, shards: number) =>
  shards === 1 ? restoreKvNodes(backup, storages) : restoreShardedKvNodes(backup, [...storages], { shards });

async function write(backup: KvBackup, founded: NewCluster, output: Output, signal: AbortSignal): Promise<void> {
  const { directory, cluster, nodes, shards = 1 } = founded;
  const names = initialNodeNames(nodes);
  const draft = join(directory, `restoring-${randomBytes(4).toString('hex')}`);
  const progress = createProgressBar(output, nodes, 'nodes');
  function* storages() {
    for (const [at, node] of names.entries()) {
      signal.throwIfAborted();
      progress.update(at, `writing ${node}`);
      yield [node, createLmdbStorage({ directory: join(draft, node), cluster })] as const;
    }
  }
  try {
    await restoreNodes(backup, storages(), shards);
    // An interruption leaves a valid cluster of fewer nodes. It never leaves empty nodes, which could outvote the
    // others.
    for (const node of names) await rename(join(draft, node), join(directory, node));
    await writeConfig(directory, { cluster, nodes: names, founders: [], ...(shards > 1 && { shards }) });
  } finally {
    progress.stop();
    await rm(draft, { recursive: true, force: true });
  }
}

const notEmpty = (directory: string) =>
  new SynodError(
    'DATA_DIRECTORY_NOT_EMPTY',
    `${directory} has the data of a cluster; choose another directory with --data, or move it away.`,
  );
