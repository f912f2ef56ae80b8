import { parseName, wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import { COVERAGE_KINDS } from '@synod/testgen/internal/coverage';
import { type Command, Option } from 'commander';
import { groupFlags } from '../help.ts';
import type { MutateCommandOptions } from '../mutate/options.ts';
import { parseCoverageKinds } from './generate.ts';
import { casesOption, childrenOption, valuesOption, withSetupOption } from './machine-options.ts';

const LARGEST = Number.MAX_SAFE_INTEGER;

const HELP = `
Each mutant is the machine with one change: a transition is removed, added or leads to a sibling of
its target state; a guard is negated, removed or off by one; an action is removed; or a delay is 10
% longer. Synod generates the tests of each kind of coverage from the original machine, which must
pass them, and runs them against every mutant. If no test kills a mutant, Synod explores both
machines side by side until it finds a difference or has seen everything.
(To test the hand-written mutants of the built-in protocols, use synod mutants.)

--at-least without --together judges each kind on its own. It leaves out the added transitions and
the removed or shifted guards, because no single kind kills all of them.

Examples:
  synod mutate ./checkout.ts#checkoutMachine
  synod mutate ./checkout.ts#checkoutMachine --together --at-least 95
  synod mutate raft --role server --coverage transitions,pairs --json

Exit status:
  0  the tests were scored
  1  the original machine fails some of its tests, or a score is below --at-least
  2  invalid input: flags, arguments, files, a module without such a machine, invalid cases
  3  stopped by Ctrl-C, or there was nothing to score`;

const FLAG_GROUPS = {
  'The score:': '--coverage --at-least --together',
  'Events and their values:': '--cases --values --seed --no-send-to-children',
  'Limits:': '--max-worlds --pairs',
  'Browser globals:': '--dom --setup',
};

export function addMutateCommand(program: Command): void {
  withSetupOption(groupFlags(program.command('mutate'), FLAG_GROUPS))
    .argument('<machine>', 'MODULE#EXPORT of an XState v5 machine, or the name of a protocol')
    .description('mutation testing: measure how many mutants of a machine its generated tests kill')
    .addOption(
      new Option('--coverage <kinds>', 'kinds of coverage to score, separated by commas, or all')
        .argParser(parseCoverageKinds)
        .default(COVERAGE_KINDS, 'all'),
    )
    .option('--at-least <per cent>', 'fail if the score of a kind of coverage is lower', wholeNumber(0, 100))
    .option('--together', 'apply --at-least to the tests of all chosen kinds as one suite, with all mutants')
    .option('--role <name>', 'role of the protocol', parseName)
    .addOption(casesOption)
    .option('--seed <number>', 'seed for generated values, used if no cases are given', wholeNumber(0, 2 ** 32 - 1), 1)
    .option(
      '--max-worlds <count>',
      'maximum number of distinct worlds to explore for tests; default: 20,000',
      wholeNumber(1, LARGEST),
    )
    .addOption(valuesOption)
    .addOption(childrenOption)
    .option(
      '--pairs <count>',
      'maximum number of pairs of worlds to compare for a mutant that no test kills',
      wholeNumber(1, LARGEST),
      5_000,
    )
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (machine: string, options: MutateCommandOptions) => {
      const { runMutate } = await import('../mutate/run.ts');
      process.exitCode = await runMutate(machine, options, new Output(options.json === true));
    });
}
