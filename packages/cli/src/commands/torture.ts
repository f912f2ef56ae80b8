import { shardCount } from '@synod/cluster/launcher/defaults';
import { parseDirectory, parseFilePath, parsePositive, usageError, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import { ELECT_FAULTS } from '@synod/torture/elect/faults';
import type { ElectTortureOptions } from '@synod/torture/elect/run';
import { DATABASE_FAULTS, ENTITY_FAULTS } from '@synod/torture/entities/faults';
import type { EntityTortureOptions } from '@synod/torture/entities/run';
import { FAULTS, SHARD_FAULTS } from '@synod/torture/faults';
import type { TortureOptions } from '@synod/torture/options';
import { type Command, Option } from 'commander';
import { groupFlags } from '../help.ts';

const listed = (
  faults: Readonly<Record<string, { readonly about: string }>>,
  names: readonly string[] = Object.keys(faults),
): string => names.map((name) => `  ${name.padEnd(11)} ${faults[name]?.about}`).join('\n');

const HELP = `
Faults:
${listed(FAULTS)}

With --shards, "all" also has:
${listed(SHARD_FAULTS)}

The seed decides the faults and what the clients ask for, but not how fast processes and disks are.
A failure may need several runs to occur again.

Examples:
  synod torture kv --minutes 10
  synod torture kv --faults kill,partition --nodes 3 --seed 42 --out history.jsonl
  synod torture kv --shards 8 --faults move,kill,upgrade
  synod torture kv --judge history.jsonl`;

const ELECT_HELP = `
Faults:
${listed(FAULTS, ELECT_FAULTS)}

Example:
  synod torture elect --minutes 60`;

const ENTITIES_HELP = `
Faults:
${listed(ENTITY_FAULTS)}

--store postgres starts a temporary database. It needs the PostgreSQL server and the package pg.
It also moves money between a table and entities, with sqlSender and fromSql, and adds:
${listed(DATABASE_FAULTS)}

With --async-standby, failovers lose acknowledged steps. Money must still be conserved, and
repeating all payments with their keys must apply each once. At least one failover must lose steps.

Examples:
  synod torture entities --minutes 20
  synod torture entities --store postgres --faults kill,deploy,db-failover`;

const KV_FLAG_GROUPS = {
  'The run:': '--faults --minutes --seconds --seed',
  'The cluster:': '--nodes --shards --clients --data --nats',
  'Results:': '--out --judge --trace --json',
};

export function addTortureCommand(program: Command): void {
  const torture = program
    .command('torture')
    .argument('<what>', 'what to torture: kv, elect or entities')
    .description('run a real cluster under faults and check its guarantees')
    .addHelpText('after', '\nExample:\n  synod torture kv --minutes 10')
    .action((what: string) => {
      throw usageError(`"${what}" cannot be tortured; use kv, elect or entities.`);
    });

  groupFlags(torture.command('kv'), KV_FLAG_GROUPS)
    .description(
      'start a key-value store, disturb its processes, network and clocks, and check its reads, writes, watches, leases and backups',
    )
    .option('--minutes <minutes>', 'duration of the phase with faults', parsePositive)
    .option('--seconds <seconds>', 'the same, in seconds; default: 60', parsePositive)
    .option('--faults <list>', 'faults to inject, separated by commas, or all or none', 'all')
    .option('--nodes <count>', 'number of nodes, 3 to 9', wholeNumber(3, 9), 5)
    .option('--shards <count>', 'number of shards; with several, further clients move money between them', shardCount)
    .option('--clients <count>', 'number of clients; default: two for each node', wholeNumber(1, 100))
    .option('--seed <number>', 'seed of the faults; default: random', wholeNumber(0, 2 ** 53 - 1))
    .option(
      '--data <directory>',
      'empty directory for the data; default: a temporary one, which is kept if the run fails',
      parseDirectory,
    )
    .option('--trace <directory>', 'write the trace of each node to this directory, for synod validate', parseDirectory)
    .option('--nats <url>', 'the nodes talk through this NATS server')
    .option('--out <file>', 'write the history to this file; default: to the data directory', parseFilePath)
    .option('--judge <file>', 'check the history of an earlier run again, without a cluster', parseFilePath)
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .addHelpText('after', verdictHelp('the store violated a guarantee'))
    .action(async (options: TortureOptions) => {
      const { runTorture } = await import('@synod/torture/run');
      process.exitCode = await runTorture(options, new Output(options.json === true));
    });

  torture
    .command('elect')
    .description('let all nodes compete for one job under faults, and check that no two run it at the same time')
    .option('--minutes <minutes>', 'duration of the phase with faults', parsePositive)
    .option('--seconds <seconds>', 'the same, in seconds; default: 60', parsePositive)
    .option('--faults <list>', 'faults to inject, separated by commas, or all or none', 'all')
    .option('--nodes <count>', 'number of nodes, 3 to 9', wholeNumber(3, 9), 3)
    .option('--seed <number>', 'seed of the faults; default: random', wholeNumber(0, 2 ** 53 - 1))
    .option(
      '--data <directory>',
      'empty directory for the data; default: a temporary one, which is kept if the run fails',
      parseDirectory,
    )
    .option('--json', 'print JSON')
    .addHelpText('after', ELECT_HELP)
    .addHelpText('after', verdictHelp('two nodes did the job at the same time'))
    .action(async (options: ElectTortureOptions) => {
      const { runElectTorture } = await import('@synod/torture/elect/run');
      process.exitCode = await runElectTorture(options, new Output(options.json === true));
    });

  addEntitiesTorture(torture);
}

function addEntitiesTorture(torture: Command): void {
  torture
    .command('entities')
    .description('move money between entities under faults, and check their steps, messages, timers and promises')
    .optionsGroup('Store:')
    .addOption(
      new Option('--store <store>', 'where the entities are stored')
        .choices(['replicated', 'postgres'])
        .default('replicated'),
    )
    .addOption(
      new Option('--transport <transport>', 'how the instances talk; postgres needs --store postgres')
        .choices(['websocket', 'postgres'])
        .default('websocket'),
    )
    .option('--async-standby', 'with --store postgres: fail over to a standby that lags, and so lose commits')
    .optionsGroup('Options:')
    .option('--minutes <minutes>', 'duration of the phase with faults', parsePositive)
    .option('--seconds <seconds>', 'the same, in seconds; default: 60', parsePositive)
    .option('--faults <list>', 'faults to inject, separated by commas, or all or none', 'all')
    .option('--nodes <count>', 'number of nodes, 3 to 9', wholeNumber(3, 9), 3)
    .option('--rate <count>', 'payments a second, 1 to 1000', wholeNumber(1, 1_000), 20)
    .option('--seed <number>', 'seed of the faults; default: random', wholeNumber(0, 2 ** 53 - 1))
    .option(
      '--data <directory>',
      'empty directory for the data; default: a temporary one, which is kept if the run fails',
      parseDirectory,
    )
    .option('--json', 'print JSON')
    .addHelpText('after', ENTITIES_HELP)
    .addHelpText('after', verdictHelp('the entities violated a guarantee'))
    .action(async (options: EntityTortureOptions) => {
      const { runEntityTorture } = await import('@synod/torture/entities/run');
      process.exitCode = await runEntityTorture(options, new Output(options.json === true));
    });
}
