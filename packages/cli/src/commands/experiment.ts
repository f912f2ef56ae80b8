import { type Experiment, type ExperimentOptions, runExperiment } from '@synod/experiments/experiment';
import { wholeNumber } from '@synod/terminal/options';
import type { Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { outputPath } from './output-path.ts';

const EXIT_HELP = `
Exit status:
  0  the experiment ran; the violations that it shows are its result
  2  invalid input: flags, or a file that cannot be written`;

export function addExperimentCommand(program: Command): void {
  const experiments = program
    .command('experiment')
    .description('show a limit of distributed systems on running machines, as text and as a picture')
    .addHelpText('afterAll', EXIT_HELP);

  onStores(add(experiments, 'cap', () => import('@synod/experiments/stores/cap'))).description(
    'take all stores through one partition: who answers, and which consistency holds',
  );

  onStores(add(experiments, 'pacelc', () => import('@synod/experiments/stores/pacelc'))).description(
    'run all stores without faults: how much latency each level of consistency costs',
  );

  add(experiments, 'two-generals', () => import('@synod/experiments/two-generals/index'))
    .description('for each number of messengers, find the run in which one general attacks alone')
    .option('--messengers <count>', 'try each number of messengers up to this one', wholeNumber(1, 30), 6);

  add(experiments, 'flp', loadFlp)
    .description(
      "find a fair run in which a deterministic consensus never decides, and measure how Ben-Or's coin ends it",
    )
    .option('--runs <count>', 'simulated runs of each kind', wholeNumber(1, 100_000), 500)
    .option('--seed <number>', 'seed of the first run', wholeNumber(0, 2 ** 32 - 1), 1)
    .option('--save <file>', 'save the run that never decides, for synod replay', outputPath('saved run'));
}

/** The experiment on FLP, with `--save`. */
async function loadFlp() {
  const { experiment } = await import('@synod/experiments/flp/index');
  const { saveRun } = await import('../check/run.ts');
  type Options = Parameters<typeof experiment.measure>[0] & { readonly save?: string };
  const measure = ({ save, ...options }: Options, output: Output) =>
    experiment.measure(
      save === undefined ? options : { ...options, onLasso: (...run) => saveRun(save, ...run, output) },
      output,
    );
  return { experiment: { ...experiment, measure } };
}

const onStores = (command: Command): Command =>
  command
    .option('--runs <count>', 'runs of each store', wholeNumber(1, 1_000), 10)
    .option('--seed <number>', 'seed of the first run', wholeNumber(0, 2 ** 31), 1)
    .option('--reads <percent>', 'share of reads among the operations', wholeNumber(0, 100), 60);

/** Adds an experiment's subcommand with `--svg` and `--json`. It is documented in packages/experiments/NAME.md. */
const add = <TOptions, TReport>(
  experiments: Command,
  name: string,
  load: () => Promise<{ readonly experiment: Experiment<TOptions, TReport> }>,
): Command =>
  experiments
    .command(name)
    .option('--svg <file>', 'write the picture to this file', outputPath('SVG picture'))
    .option('--json', 'print JSON')
    .addHelpText('after', `\nExample:\n  synod experiment ${name} --svg ${name}.svg`)
    .action(async (options: TOptions & ExperimentOptions) => runExperiment((await load()).experiment, options));
