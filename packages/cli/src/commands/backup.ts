import { resolve } from 'node:path';
import { DEFAULT_DATA, DEFAULT_NODES, shardCount } from '@synod/cluster/launcher/defaults';
import { interruptible } from '@synod/terminal/interrupt';
import { parseDirectory, parseFilePath, parseName, wholeNumber } from '@synod/terminal/options';
import { EXIT, formatCount, Output, shellQuote } from '@synod/terminal/output';
import type { Command } from 'commander';
import { type KeyOptions, withStoreOptions } from './keys.ts';

interface BackupOptions extends KeyOptions {
  readonly overwrite?: boolean;
  readonly prefix?: string;
}

interface RestoreOptions {
  readonly data: string;
  readonly nodes: number;
  readonly shards: number;
  readonly cluster: string;
  readonly json?: boolean;
}

/** Adds `synod kv backup` and `synod kv restore`. */
export function addBackupCommands(program: Command): void {
  withStoreOptions(
    program.command('backup').argument('<file>', 'the file to write; "-" writes to standard output', parseFilePath),
  )
    .description('save all keys of the running key-value store, as they are at one moment')
    .option('--prefix <prefix>', 'save only the keys with this prefix')
    .option('--overwrite', 'replace an earlier backup')
    .addHelpText(
      'after',
      '\nExamples:\n  synod kv backup kv.jsonl\n  synod kv backup - | gzip > kv.jsonl.gz\n\nTo back up the data directory of an app, use "synod copy".',
    )
    .action((path: string, options: BackupOptions) =>
      untilInterrupted(new Output(options.json === true), async (output, signal) => {
        const { saveBackup } = await import('@synod/cluster/backup/backup');
        const keys = await saveBackup(path, options, output, signal);
        if (path === '-') return output.remark(`saved ${keysOf(keys)}`);
        output.result(`saved ${keysOf(keys)} in ${path}`, { file: path, keys });
      }),
    );

  program
    .command('restore')
    .argument('<file>', 'a file that synod kv backup wrote; "-" reads standard input', parseFilePath)
    .description('found a new key-value store with the keys of a backup')
    .option('--data <directory>', 'data directory of the new store', parseDirectory, DEFAULT_DATA.kv)
    .option('--nodes <count>', 'number of nodes, 1 to 9', wholeNumber(1, 9), DEFAULT_NODES)
    .option('--shards <count>', 'number of shards, 1 to 256; it need not be that of the backup', shardCount, 1)
    .option('--cluster <name>', 'name of the cluster', parseName, 'kv')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nExamples:\n  synod kv restore kv.jsonl --data restored --nodes 3\n  synod kv restore kv.jsonl.gz --data restored',
    )
    .action((path: string, { data, nodes, shards, cluster, json }: RestoreOptions) =>
      untilInterrupted(new Output(json === true), async (output, signal) => {
        const { restoreCluster } = await import('@synod/cluster/backup/restore');
        const keys = await restoreCluster(path, { directory: resolve(data), nodes, shards, cluster }, output, signal);
        const command = ['synod run kv --data', shellQuote(data), ...(cluster === 'kv' ? [] : ['--cluster', cluster])];
        output.result(`restored ${keysOf(keys)}; start the cluster with: ${command.join(' ')}`, {
          directory: data,
          nodes,
          keys,
        });
      }),
    );
}

const keysOf = (keys: number): string => `${formatCount(keys)} ${keys === 1 ? 'key' : 'keys'}`;

/**
 * Runs `work` with a signal that Ctrl-C or a closed terminal aborts. On abort, `work` must remove its partial output.
 */
export async function untilInterrupted(output: Output, work: (output: Output, signal: AbortSignal) => Promise<void>) {
  const controller = new AbortController();
  const hangUp = () => controller.abort('SIGHUP');
  process.once('SIGHUP', hangUp);
  try {
    await interruptible((signal) => work(output, signal), { controller });
  } catch (error) {
    if (!controller.signal.aborted) throw error;
    // The signal has no listener now, so it ends the process.
    if (controller.signal.reason === 'SIGHUP') process.kill(process.pid, 'SIGHUP');
    output.remark('Stopped by Ctrl-C; nothing was written.');
    process.exitCode = EXIT.unknown;
  } finally {
    process.off('SIGHUP', hangUp);
  }
}
