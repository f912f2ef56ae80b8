import { parseFilePath, parsePositive, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import type { Command } from 'commander';
import { runIfMachine, withAppOptions } from '../app/dispatch.ts';
import { groupFlags } from '../help.ts';
import type { SimCommandOptions } from '../sim/plan.ts';
import { outputPath } from './output-path.ts';
import { NATS_EXIT_STATUS_HELP, parseThreadsOrUrl } from './worker.ts';

const EXAMPLES = `
A simulation tries one order for each seed. To try every order of a small model, use synod check.

Examples:
  synod sim ./shop.ts --seeds 1..1000    (an ordinary XState machine)
  synod sim multi-paxos --simulation store --seed 42 --minutes 60 --faults partition,crash,skew
  synod sim raft --faults all:high --trace raft.trace
  synod sim raft --seed 1 --seconds 20 --faults crash,partition --story
  synod sim raft --seeds 1..10000 --workers 2
  synod sim raft --seeds 1..1000000 --workers nats://10.0.0.1:4222    (see synod worker --help)
  synod sim multi-paxos --mutant forgets-promise --seeds 1..200
  synod sim ./lease.ts --seeds 1..100 --strict

Faults: drop, delay, duplicate, reorder, partition, crash, pause, skew, disk, or all. Each can have
an intensity, low, medium or high, for example crash:high. Only faults that the protocol claims to
survive are drawn; a swarm draws some of "all" for each seed. Runs that inject no fault that was
asked for, or check nothing, end with status 3.
A fault schedule is a JSON list, for example
  [{ "kind": "crash", "atMs": 2000, "forMs": 500, "nodes": ["n1"] }]`;

const FLAG_GROUPS = {
  'For a machine:': '--properties --cases --outside --max-events --max-values --waits --draws',
  'Report, for a machine:': '--assumptions --lines',
  'Runs and results, for a machine or a protocol:': '--seed --seeds --strict --save --no-save --json',
  'For a protocol:': '--simulation --nodes --clients --mutant --workers',
  'Faults, for a protocol:': '--faults --schedule --minutes --seconds',
  'Results, for a protocol:': '--story --trace --no-shrink',
  'Browser globals:': '--dom --setup',
};

export function addSimCommand(program: Command): void {
  const command = groupFlags(program.command('sim'), FLAG_GROUPS)
    .argument(
      '[machine|protocol]',
      'a module with an XState machine or a protocol, or the name of a built-in protocol; without it, list all protocols and their simulations',
    )
    .description('simulation: run a machine in random orders, or a protocol under random faults, in virtual time')
    .option(
      '--simulation <name>',
      'simulation to run; default: all of your own protocol, or the swarm or first of a built-in one',
    )
    .option(
      '--seed <number>',
      'seed; the same seed gives the same run; default: 1..200 for a machine, random for a protocol',
      wholeNumber(0, 2 ** 53 - 1),
    )
    .option('--seeds <range>', 'run a range of seeds, for example 1..10000')
    .option(
      '--workers <count|url>',
      'with --seeds: number of threads, or the URL of a NATS server with workers',
      parseThreadsOrUrl,
      2,
    )
    .option(
      '--nodes <count>',
      "number of nodes; default: the simulation's; a swarm draws it from the seed",
      wholeNumber(1, 64),
    )
    .option('--clients <count>', "number of clients; default: the simulation's", wholeNumber(0, 1_000))
    .option('--minutes <minutes>', 'duration of the phase with faults, in simulated time', parsePositive)
    .option('--seconds <seconds>', 'the same, in seconds; default: 60', parsePositive)
    .option('--faults <list>', 'faults to inject, separated by commas, or none; default: all')
    .option('--schedule <file>', 'JSON file with a fault schedule, instead of random faults', parseFilePath)
    .option('--mutant <name>', 'run this mutant instead of the original protocol')
    .option('--trace <file>', 'write the complete trace, one record per line', parseFilePath)
    .option('--story', 'tell what happens in sentences, with routine folded')
    .option(
      '--save <file>',
      'write a replay file; default, if the run fails: synod-sim-MACHINE.json or synod-PROTOCOL-SEED.json',
      outputPath('saved run'),
    )
    .option('--no-save', 'write no replay file')
    .option('--no-shrink', 'save a failing run without shrinking it');
  withAppOptions(command)
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .addHelpText('after', verdictHelp('a property is violated, or --strict fails') + NATS_EXIT_STATUS_HELP)
    .action(async (protocol: string | undefined, options: SimCommandOptions) => {
      const output = new Output(options.json === true);
      const { listSimulations, runSim } = await import('../sim/plan.ts');
      if (protocol === undefined) return listSimulations(output);
      if (await runIfMachine(protocol, command, output)) return;
      process.exitCode = await runSim(protocol, options, output);
    });
}
