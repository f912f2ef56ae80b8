import { collectRepeated, parseFilePath, parseName, usageError, wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import {
  ADAPTER_COVERAGE,
  COVERAGE_KINDS,
  type CoverageKind,
  DEFAULT_COVERAGE,
} from '@synod/testgen/internal/coverage';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { ClusterCommandOptions } from '../generate/cluster.ts';
import type { GenerateCommandOptions } from '../generate/options.ts';
import { groupFlags } from '../help.ts';
import { casesOption, childrenOption, valuesOption, withSetupOption } from './machine-options.ts';

const LARGEST = Number.MAX_SAFE_INTEGER;

const HELP = `
The tests record what the machine does today. To look for bugs in it, use synod property or
synod check. To score the tests, use synod mutate. With --out, FILE.synod.json records the
chart and the coverage for the next list of changes; commit it with the tests.

Kinds of coverage:
  states       every state is entered
  transitions  every transition is taken
  pairs        every possible pair of successive transitions; includes transitions and effects
  effects      every effect that a step can have: a changed field, an action, a message;
               with guards, also the sides of comparisons that a short search finds
  guards       every guard is true once and false once, as is each condition of a combined guard
  regions      every combination of the states of parallel regions
  delays       every delayed transition is taken after its delay, and not a millisecond earlier
  sometimes    every "sometimes" property of the protocol is reached, and those of a machine
               if --coverage names this kind
  refusals     every event that a state does not handle, or that a guard refuses, changes nothing
  boundaries   both sides of every comparison in a guard, and every given case
  history      steps after different earlier transitions, and repeated cycles
  conditions   every test of an if or ?: and every part of an && or || is true once and false
               once, where it alone decides; every fallback is used where it has content
  items        every change of an item in a list, Map, Set or record keeps another item
  cases        every given case is played, if possible where the machine accepts it
  inherited    every event that a state leaves to an ancestor is sent in that state

With --adapter, the default is:
  ${ADAPTER_COVERAGE.join(', ')}

A world is a complete state of the machine: its active states, context, actors and timers.

With --cluster, runs of the model checker become tests of several actors over real WebSockets. Synod
selects the smallest set of runs that takes every transition of every machine, delivers every
message in every state in which it can arrive, and restores every durable field after a crash.
--max-worlds then applies to each model; its default is 50,000.

Examples:
  synod generate ./checkout.ts --coverage transitions --out checkout.generated.test.ts
  synod generate ./checkout.ts#checkoutMachine --coverage pairs,guards --cases ./cases.ts#cases
  synod generate ./checkout.ts#checkoutMachine --out checkout.generated.test.ts --check
  synod generate ./checkout.ts --adapter ./page.ts --runner playwright --out checkout.spec.ts
  synod generate './retry.ts#createRetry({ "attempts": 3 })' --runner node --out retry.test.mjs
  synod generate raft --role server --coverage transitions --json
  synod generate raft --cluster --model election --nodes 3 --out raft.generated.test.ts
  synod generate ./lease --cluster --out lease.generated.test.ts

Exit status:
  0  tests were generated; targets that they do not cover are listed with the reason
  1  with --check: the tests or their record would change, or coverage has fallen;
     or the machine threw an error that rests on no guess
  2  invalid input: flags, arguments, files, a module without such a machine, invalid cases
  3  stopped by Ctrl-C (the tests found so far are written), --check ran out of time,
     or the file has no tests`;

const FLAG_GROUPS = {
  'The test file:': '--out --coverage --runner --adapter --check',
  'Events and their values:': '--cases --from --values --seed --no-send-to-children',
  'Limits:': '--max-worlds --max-depth --max-seconds --patience',
  'For a protocol:': '--role --cluster --model --nodes',
  'Browser globals:': '--dom --setup',
};

export function addGenerateCommand(program: Command): void {
  withSetupOption(groupFlags(program.command('generate'), FLAG_GROUPS))
    .argument(
      '<machine>',
      'MODULE#EXPORT of an XState v5 machine, its factory or its config; a JSON chart; or a protocol',
    )
    .description('generate tests that cover the states, transitions, guards and delays of a machine')
    .addOption(
      new Option('--coverage <kinds>', 'kinds of coverage, separated by commas, or all')
        .argParser(parseCoverageKinds)
        .default(DEFAULT_COVERAGE, DEFAULT_COVERAGE.join(', ')),
    )
    .option(
      '--out <file>',
      'file to write, in JavaScript if it ends in .js or .mjs; default: standard output',
      parseFilePath,
    )
    .option(
      '--adapter <module>',
      'test another system, through the Adapter that is the default export of this module',
      parseFilePath,
    )
    .addOption(
      new Option('--runner <name>', 'test runner; default: vitest').choices(['vitest', 'playwright', 'node', 'jest']),
    )
    .option('--check', 'write nothing, and fail if the tests would change or coverage has fallen')
    .option('--role <name>', 'role of the protocol', parseName)
    .addOption(casesOption)
    .option('--from <file>', 'begin at a snapshot or { state, context }: a JSON file or MODULE#EXPORT', parseFilePath)
    .option('--seed <number>', 'seed for generated values, used if no cases are given', wholeNumber(0, 2 ** 32 - 1), 1)
    .option(
      '--max-worlds <count>',
      'maximum number of distinct worlds to explore; default: 20,000',
      wholeNumber(1, LARGEST),
    )
    .option('--max-depth <steps>', 'maximum length of a test in steps; default: 100', wholeNumber(1, LARGEST))
    .option(
      '--max-seconds <seconds>',
      'stop the search after this time, instead of after a fixed amount of work',
      wholeNumber(1, LARGEST),
    )
    .addOption(valuesOption)
    .addOption(childrenOption)
    .option(
      '--patience <count>',
      'stop after this many worlds without new coverage; default: 2,000',
      wholeNumber(1, LARGEST),
    )
    .option('--cluster', 'test all machines of a protocol together, over WebSockets')
    .option('--model <name>', 'with --cluster: model or simulation to use; repeatable; default: all', collectRepeated)
    .option('--nodes <count>', 'with --cluster: number of nodes of the models', wholeNumber(1, 1_000))
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (machine: string, options: AllOptions, command: Command) => {
      const output = new Output(options.json === true);
      checkCombination(options, command);
      if (options.cluster) {
        const { runGenerateCluster } = await import('../generate/cluster.ts');
        process.exitCode = await runGenerateCluster(machine, options, output);
      } else {
        const { runGenerate } = await import('../generate/run.ts');
        const isDefault = options.adapter !== undefined && command.getOptionValueSource('coverage') === 'default';
        const coverage = isDefault ? ADAPTER_COVERAGE : options.coverage;
        const isList = options.coverage !== DEFAULT_COVERAGE && options.coverage !== COVERAGE_KINDS;
        const namesSometimes = isList && coverage.includes('sometimes');
        process.exitCode = await runGenerate(machine, { ...options, coverage, namesSometimes }, output);
      }
    });
}

type AllOptions = GenerateCommandOptions & ClusterCommandOptions & { readonly cluster?: boolean };

/** The flags that `--cluster` forbids (`OF_ONE`), and the flags that require it (`OF_SEVERAL`). */
const OF_ONE = ['coverage', 'role', 'cases', 'from', 'seed', 'values', 'patience', 'adapter', 'runner', 'maxSeconds'];
const OF_SEVERAL = ['model', 'nodes'];

function checkCombination({ cluster }: AllOptions, command: Command): void {
  const wrong = (cluster ? OF_ONE : OF_SEVERAL).find((flag) => command.getOptionValueSource(flag) === 'cli');
  if (wrong !== undefined)
    throw usageError(
      `${command.options.find((option) => option.attributeName() === wrong)?.long} cannot be used ${cluster ? 'with' : 'without'} --cluster; ${cluster ? 'remove one of them' : 'add --cluster, or remove it'}.`,
    );
}

/** Parses kinds of coverage, separated by commas, or `all`. */
export function parseCoverageKinds(text: string): readonly CoverageKind[] {
  if (text === 'all') return COVERAGE_KINDS;
  const wanted = text.split(',').map((kind) => kind.trim());
  const unknown = wanted.find((kind) => !COVERAGE_KINDS.some((each) => each === kind));
  if (unknown === undefined) return COVERAGE_KINDS.filter((kind) => wanted.includes(kind));
  throw new InvalidArgumentError(`Unknown kind of coverage "${unknown}"; use ${COVERAGE_KINDS.join(', ')}, or all.`);
}
