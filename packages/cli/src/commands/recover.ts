import { parseDirectory, parseName } from '@synod/terminal/options';
import { type Command, InvalidArgumentError } from 'commander';
import type { RecoverFlags } from '../recover/run.ts';

const parseNames = (text: string, before: readonly string[] = []) => [...before, ...text.split(',').map(parseName)];

function parseToken(text: string): number | 'clock' {
  if (text === 'clock') return text;
  if (/^\d{1,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected "clock" or a whole number of up to 14 digits.');
}

const HELP = `
Run it on one stopped node. Start the other nodes with empty directories.
It shows what may be lost, and asks before it changes anything.

Examples:
  synod recover --data data/a --peers b,c --tokens-above clock
  synod recover --data copy-of-n1 --cluster staging

Exit status:
  0  success
  1  refused, not confirmed, or the disk has failed
  2  invalid input: flags, or a directory without data`;

/** Adds `synod recover`. */
export function addRecoverCommand(program: Command): void {
  program
    .command('recover')
    .description("found a new cluster from one node's data directory")
    .requiredOption('--data <directory>', 'data directory of an app, or of "synod kv node"', parseDirectory)
    .option('--peers <names>', 'the other nodes of the new cluster, with commas; default: none', parseNames)
    .option('--cluster <name>', 'a new name for the cluster', parseName)
    .option('--tokens-above <number>', 'a bound on all fencing tokens so far, or "clock"; apps need it', parseToken)
    .option('--empty <groups>', 'groups to found even if the directory has no data of them', parseNames)
    .option('--node <name>', 'name of the node, if the directory is empty; needs --empty and --cluster', parseName)
    .option('--yes', 'do not ask for confirmation')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (flags: RecoverFlags) => (await import('../recover/run.ts')).runRecovery(flags));
}
