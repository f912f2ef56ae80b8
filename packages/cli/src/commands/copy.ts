import { parseDirectory } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { untilInterrupted } from './backup.ts';

const HELP = `
The backup is one moment of the node's whole storage, with every write that the node has stored.
A running node that is behind its group, or cannot tell, gives no backup.
A stopped one gives a warning.
To restore it, put it in place of the data directory, and run "synod recover".
If the node has only local entities, start it without "synod recover".

Example:
  synod copy --data data/a --to backups/monday

Exit status:
  0  success, also with a warning
  1  refused or failed; no backup was made
  2  invalid input: flags, or a directory without data
  3  stopped by Ctrl-C; no backup was made`;

/** Adds `synod copy`. */
export function addCopyCommand(program: Command): void {
  program
    .command('copy')
    .description("back up one node's data directory, while the node runs or is stopped")
    .requiredOption('--data <directory>', 'data directory of an app, or of "synod kv node"', parseDirectory)
    .requiredOption('--to <directory>', 'the backup, a new directory in an existing one', parseDirectory)
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(({ data, to, json }: { data: string; to: string; json?: boolean }) =>
      untilInterrupted(new Output(json === true), async (output, signal) => {
        const { copyNode } = await import('../recover/copy.ts');
        await copyNode(data, to, output, signal);
      }),
    );
}
