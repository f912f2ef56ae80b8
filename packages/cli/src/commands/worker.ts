import { availableParallelism } from 'node:os';
import { wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import { type Command, InvalidArgumentError } from 'commander';
import type { WorkerOptions } from '../worker/serve.ts';

const MAX_THREADS = 64;

/** The `--help` line for exit status 4, for commands that use a NATS server. */
export const NATS_EXIT_STATUS_HELP =
  '\n  4  the NATS server does not respond, refuses this client, or has no JetStream';

/**
 * Parses `--workers`, for commander. A URL is checked later: commander would repeat an invalid one, with its password.
 */
export function parseThreadsOrUrl(text: string): number | string {
  if (/[:@]/.test(text)) return text;
  if (/^\d+$/.test(text)) return wholeNumber(1, MAX_THREADS)(text);
  throw new InvalidArgumentError(`Expected an integer from 1 to ${MAX_THREADS}, or a URL such as nats://host:4222.`);
}

const HELP = `
Examples:
  nats-server --jetstream                                          on one machine
  synod worker nats://10.0.0.1:4222                                on each machine that helps
  synod sim raft --seeds 1..1000000 --workers nats://10.0.0.1:4222
  synod worker tls://nats.example:4222 raft ./lease.ts --threads 8

A worker runs only the protocols that you give it, and only for a command with the same code of
Synod and of the protocol. If it ends or dies, other workers get its tasks.

Keys and certificates come from the variables of the nats command: NATS_CREDS, NATS_NKEY,
NATS_TOKEN, NATS_USER, NATS_PASSWORD, NATS_CA, NATS_CERT and NATS_KEY.

Exit status:
  0  stopped by Ctrl-C
  1  the code changed on disk while the worker ran
  2  invalid input: flags, arguments, files${NATS_EXIT_STATUS_HELP}`;

export function addWorkerCommand(program: Command): void {
  const processors = Math.min(MAX_THREADS, availableParallelism());
  program
    .command('worker')
    .argument('<url>', 'NATS server with JetStream: nats://host:port or tls://host:port')
    .argument('[protocols...]', 'names of protocols, or paths of their modules, to run; default: all built-in ones')
    .description('run seeds and searches for sim, check and mutants on other machines, until Ctrl-C')
    .option('--threads <count>', 'number of tasks to run at once', wholeNumber(1, MAX_THREADS), processors)
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (url: string, protocols: readonly string[], options: WorkerOptions) => {
      const { runWorker } = await import('../worker/serve.ts');
      await runWorker(url, protocols, options, new Output(options.json === true));
    });
}
