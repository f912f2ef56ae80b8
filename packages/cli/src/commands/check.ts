import { parseFilePath, usageError, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import { listSpecifications } from '@synod/workbench/load/specifications';
import { type Command, Option } from 'commander';
import { runIfMachine, runIfProject, withAppOptions } from '../app/dispatch.ts';
import type { CheckCommandOptions } from '../check/run.ts';
import { groupFlags } from '../help.ts';
import { outputPath } from './output-path.ts';
import { NATS_EXIT_STATUS_HELP } from './worker.ts';

const LARGEST = Number.MAX_SAFE_INTEGER;

const EXAMPLES = `
A machine "holds" after a complete search. One that is too large for that has "passed" if the runs
taken have no violation. Both give status 0, and a folder needs one of them for each machine.
In GitHub Actions, findings become annotations. For many different values, use synod property.

Examples:
  synod check src/                        (every XState machine in a folder)
  synod check ./shop.ts --max-events 4    (an ordinary XState machine)`;

const PROTOCOL_EXAMPLES = `
  synod check two-phase-commit --model gray-lamport --nodes 5
  synod check 3pc --partition --save counterexample.json
  synod check raft --crashes 2 --max-seconds 60
  synod check raft --search walk --seed 7 --json
  synod check raft --all-models --workers nats://10.0.0.1:4222    (see synod worker --help)
  synod check ./lease.ts --model small --strict --draws 10`;

const FLAG_GROUPS = {
  'For a machine:': '--properties --cases --write-cases --from --outside --max-events --max-values --waits --complete',
  'Report, for a machine or a folder:': '--assumptions --lines',
  'Faults and limits, for a machine or a protocol:':
    '--crashes --drops --draws --max-depth --max-states --max-seconds --first',
  'Results:': '--strict --save --no-save --no-trace --json',
  'Browser globals:': '--dom --setup',
};

const PROTOCOL_FLAG_GROUPS = {
  'For a protocol:': '--model --all-models --nodes --mutant --partition --duplicates --property',
  'Search, for a protocol:': '--search --seed --workers --max-memory --exact --no-memo --no-symmetry --no-reduction',
};

export function addCheckCommand(program: Command): void {
  const command = groupFlags(program.command('check'), FLAG_GROUPS, PROTOCOL_FLAG_GROUPS)
    .argument(
      '[folder|machine|protocol]',
      'a folder with XState machines, a module with an XState machine or a protocol, or the name of a built-in protocol; without it, list all protocols and their models',
    )
    .description('model checking: try every order of events, replies, timers and faults, and check the properties')
    .option('--model <name>', 'model to check; default: all of your own protocol, or the first of a built-in one')
    .addOption(new Option('--all-models', 'check each model of the protocol').conflicts(['model', 'save', 'property']))
    .option('--workers <url>', 'URL of a NATS server with workers; each model runs on one of them')
    .option('--nodes <count>', "number of nodes; default: the model's", wholeNumber(1, 64))
    .option('--mutant <name>', 'check this mutant instead of the original protocol')
    .option(
      '--partition',
      'allow a partition at any time; for a built-in protocol without --model, select the first model that has one',
    )
    .option(
      '--crashes <count>',
      "maximum number of crashes; default: the model's, or 1 for an app with deploy",
      wholeNumber(0, 100),
    )
    .option(
      '--drops <count>',
      "maximum number of lost messages; default: the model's, or 1 for an app with deploy",
      wholeNumber(0, 100),
    )
    .option('--duplicates <count>', "maximum number of duplicated messages; default: the model's", wholeNumber(0, 100));
  withAppOptions(addSearchOptions(command))
    .option('--write-cases', 'write the values of the check to MODULE.synod-cases.ts, for you to edit')
    .option('--from <recording>', 'for --write-cases: take the values from a saved page or a trace', parseFilePath)
    .option('--complete', 'demand a complete search: no bounds but yours, and never the verdict "passed"')
    .option('--no-trace', 'do not print counterexamples')
    .option(
      '--save <file>',
      'file for synod replay: the first counterexample of a protocol, or each run that the report of a machine shows; for a folder, each name gets that of its machine',
      outputPath('saved run'),
    )
    .option('--no-save', 'for a machine: do not save each violation as synod-check-MACHINE.json')
    .option(
      '--property <name>',
      'show and save the run for this property; for a "sometimes" property, a run that reaches it',
    )
    .option('--json', 'print JSON')
    .option('--help-all', 'show this help with the flags and examples for protocols')
    .on('option:help-all', () => command.help())
    .addHelpText('after', () => EXAMPLES + (command.getOptionValue('helpAll') ? PROTOCOL_EXAMPLES : ''))
    .addHelpText('after', verdictHelp('a property is violated, or --strict fails') + NATS_EXIT_STATUS_HELP)
    .action(async (protocol: string | undefined, options: CheckCommandOptions) => {
      const output = new Output(options.json === true);
      if (protocol === undefined) return list(output);
      if (await runIfProject(protocol, command, output)) return;
      if (await runIfMachine(protocol, command, output)) return;
      if (options.seed !== undefined && options.search !== 'walk')
        throw usageError('--seed applies only to random walks; add --search walk, or remove --seed.');
      const { runCheck } = await import('../check/run.ts');
      process.exitCode = await runCheck(protocol, options, output);
    });
}

const addSearchOptions = (command: Command): Command =>
  command
    .addOption(
      new Option(
        '--search <order>',
        'breadth: finds the shortest counterexamples; depth: needs a smaller frontier; walk: random runs, for models too large to search completely',
      )
        .choices(['breadth', 'depth', 'walk'])
        .default('breadth'),
    )
    .option('--seed <number>', 'seed of the random walk; default: 1', wholeNumber(0, 2 ** 32 - 1))
    .option('--exact', 'compare full states when their 64-bit fingerprints are equal')
    .option('--no-memo', 'do not cache the results of steps')
    .option('--no-symmetry', 'disable symmetry reduction: treat interchangeable nodes as different')
    .option('--no-reduction', 'keep stale messages, which can no longer have an effect')
    .option('--max-depth <states>', 'stop at this depth: states on a path', wholeNumber(1, LARGEST))
    .option('--max-states <count>', 'stop after this many distinct states', wholeNumber(1, LARGEST))
    .option('--max-seconds <seconds>', 'stop after this time', wholeNumber(1, LARGEST))
    .option('--max-memory <mebibytes>', 'memory limit for the search tables', wholeNumber(1, 1_048_576), 2_048)
    .option('--first', 'stop at the first violation');

const list = (output: Output): Promise<void> =>
  listSpecifications(
    output,
    ({ models }) => models.map(({ name, about }) => `  ${name.padEnd(16)} ${about}`),
    ({ models }) => ({ models: models.map(({ name, about, nodes }) => ({ name, about, nodes })) }),
  );
