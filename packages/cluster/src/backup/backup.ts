import { pipeline } from 'node:stream/promises';
import { writeChunks } from '@synod/files/internal';
import { createKvClient } from '@synod/kv/client';
import type { Output } from '@synod/terminal/output';
import { type ClusterLocation, resolveClientOptions } from '../client/connect.ts';
import { withProgress } from './progress.ts';

interface BackupOptions extends ClusterLocation {
  readonly timeout: number;
  readonly overwrite?: boolean;
  readonly prefix?: string;
}

/**
 * Saves a backup of the running store in `file`; `-` is standard output.
 * @returns the number of its keys.
 * @throws SynodError the errors of `resolveClientOptions`, of `KvClient.backup` and of `writeChunks`.
 */
export async function saveBackup(
  file: string,
  options: BackupOptions,
  output: Output,
  signal: AbortSignal,
): Promise<number> {
  const { timeout } = options;
  const client = createKvClient({
    ...(await resolveClientOptions(options)),
    timeoutMs: timeout,
    idleTimeoutMs: timeout,
  });
  let keys = 0;
  const chunks = withProgress(client.backup({ prefix: options.prefix ?? '' }), output, (all) => {
    keys = all;
  });
  if (file === '-') await pipeline(chunks, process.stdout, { end: false, signal });
  else await writeChunks(file, chunks, { replaces: options.overwrite ? 'backup' : undefined, isPrivate: true, signal });
  return keys;
}
