import { collectRepeated, parseDirectory } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import type { Command } from 'commander';
import type { MutantsOptions } from '../mutants/run.ts';
import { NATS_EXIT_STATUS_HELP, parseThreadsOrUrl } from './worker.ts';

/** Default directory for counterexamples and replay files. */
const DEFAULT_OUT = '.synod/mutants';

const EXAMPLES = `
A mutant is a copy of a protocol with a hand-written bug, which its specification lists.
To score the generated tests of an XState machine, use synod mutate.

Examples:
  synod mutants
  synod mutants raft --only forgets-vote
  synod mutants ./lease.ts
  synod mutants --workers nats://10.0.0.1:4222    (see synod worker --help)
  synod replay ${DEFAULT_OUT}/raft/forgets-vote.sim.json`;

export function addMutantsCommand(program: Command): void {
  program
    .command('mutants')
    .argument('[protocols...]', 'names of protocols, or paths of their modules, whose mutants to test; default: all')
    .description(
      'run the checker and the simulator on the mutants of the protocols: they must find every mutant, and the original protocols must pass within the same bounds',
    )
    .option('--only <name>', 'test only this mutant; repeatable', collectRepeated)
    .option('--out <directory>', 'directory for counterexamples and replay files', parseDirectory, DEFAULT_OUT)
    .option(
      '--workers <count|url>',
      'number of threads, or the URL of a NATS server with workers',
      parseThreadsOrUrl,
      2,
    )
    .option('--no-shrink', 'save failing runs without shrinking them')
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .addHelpText('after', verdictHelp('a mutant was not found, or an original protocol failed') + NATS_EXIT_STATUS_HELP)
    .action(async (protocols: readonly string[], options: MutantsOptions) => {
      const output = new Output(options.json === true);
      const { runMutants } = await import('../mutants/run.ts');
      process.exitCode = await runMutants(protocols, options, output);
    });
}
