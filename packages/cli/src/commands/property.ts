import { parseFilePath, parseName, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import { type Command, Option } from 'commander';
import { groupFlags } from '../help.ts';
import type { PropertyCommandOptions } from '../property/options.ts';
import { casesOption, withSetupOption } from './machine-options.ts';
import { outputPath } from './output-path.ts';

const HELP = `
Every run checks that:
  - the properties hold that the module exports as "properties"
  - no error is thrown or left unhandled
  - no state is stuck
  - no event causes an endless loop
  - the machine can be persisted as JSON and restored in every visited state

With --adapter, the machine is the model of a page or service. The runs drive that system, also with
events that the model refuses and with values at the boundaries of guards, and compare after each
step. Only your own properties are then checked on the model.

Properties are a list of { name, kind, holds }. Kinds:
  always      holds in every state; a single state can violate it
  step        holds for every step; a single step can violate it
  leadsTo     whenever "when" holds, "holds" must hold withinSteps or withinMs;
              violated when that bound has passed
  eventually  holds at some point of every run; violated only by a run that has ended,
              undecided for one that was cut off
  sometimes   holds in at least one run; never violated, but reported if no run reaches it

To try every order of events, replies and timers, use synod check.

Examples:
  synod property ./checkout.ts#checkoutMachine
  synod property ./checkout.ts --properties ./rules.ts#rules --runs 1000 --length 100 --seed 42
  synod property ./checkout.ts#checkoutMachine --real --json
  synod property ./model.ts --adapter ./adapter.ts
  synod property ./model.ts --adapter ./adapter.ts --clients 3
  synod replay synod-property-checkout-42.json`;

const LARGEST_SEED = 2 ** 31 - 1;

export const deadlineOption = new Option(
  '--deadline <ms>',
  "how long a real system may take to show a result; default: the adapter's deadlineMs, or 1000",
).argParser(wholeNumber(0, 3_600_000));

const FLAG_GROUPS = {
  'What to check:': '--properties --strict --real --no-round-trip --no-errors',
  'Runs:': '--runs --length --cases --from --seed --path',
  'For a real page or service:': '--adapter --clients --deadline',
  'Results:': '--save --no-save --json',
  'Browser globals:': '--dom --setup',
};

export function addPropertyCommand(program: Command): void {
  withSetupOption(groupFlags(program.command('property'), FLAG_GROUPS))
    .argument('<machine>', 'MODULE#EXPORT of an XState v5 machine, or the name of a protocol')
    .description(
      'property-based testing: run a machine at random, check its properties, and shrink a failing run for each violated one',
    )
    .option(
      '--properties <module>',
      'MODULE#EXPORT of a list of properties; default: the export "properties" of the module',
      parseFilePath,
    )
    .option(
      '--adapter <module>',
      'compare a real system with the machine; the default export is an Adapter',
      parseFilePath,
    )
    .option(
      '--clients <count>',
      'end each run with commands that 2 to 8 clients send at the same time, to find races',
      wholeNumber(2, 8),
    )
    .addOption(deadlineOption)
    .addOption(casesOption)
    .option('--from <file>', 'begin at a snapshot or { state, context }: a JSON file or MODULE#EXPORT', parseFilePath)
    .option('--role <name>', 'role of the protocol', parseName)
    .option(
      '--runs <count>',
      'number of runs; default: 100, with --adapter up to 500 for a large model, with --clients three times as many',
      wholeNumber(1, 10_000_000),
    )
    .option('--length <steps>', 'maximum length of a run in steps', wholeNumber(1, 100_000), 50)
    .option('--seed <number>', 'seed; the same seed gives the same runs; default: random', wholeNumber(0, LARGEST_SEED))
    .option('--path <number>', 'start with this run of the seed; a failure report names it', wholeNumber(0, 2 ** 40))
    .option('--strict', 'also look for warnings, and fail on each')
    .option('--real', 'also run each run in XState and compare the results')
    .option('--no-round-trip', 'do not check that the machine can be persisted and restored')
    .option('--no-errors', 'do not report errors, stuck states or other defects; an error only ends the run')
    .option(
      '--save <file>',
      'replay file; further failing runs get a number; default: synod-property-MACHINE-SEED.json',
      outputPath('saved run'),
    )
    .option('--no-save', 'write no replay file')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .addHelpText('after', verdictHelp('a property is violated, or --strict fails'))
    .action(async (machine: string, options: PropertyCommandOptions) => {
      const { runProperty } = await import('../property/run.ts');
      const { endWithGap } = await import('../limits.ts');
      const output = new Output(options.json === true);
      process.exitCode = await runProperty(machine, options, output).catch((error) => endWithGap(error, output));
    });
}
