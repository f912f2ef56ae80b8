import { type ApiOptions, type ClusterLocation, kvClient } from '@synod/cluster/client/connect';
import { kvAdmin } from '@synod/cluster/client/nodes';
import { parseName, usageError, wholeNumber } from '@synod/terminal/options';
import { EXIT_HELP, formatCount, formatTable, Output } from '@synod/terminal/output';
import { whileWaiting } from '@synod/terminal/waiting';
import type { Command } from 'commander';
import { withApiOptions, withChangeTimeout } from './cluster.ts';

/** Timeout for the list, in milliseconds. */
const LIST_MS = 10_000;

interface MoveOptions extends ApiOptions {
  readonly from?: string;
  readonly to?: string;
}

export function addShardCommands(program: Command): void {
  const shard = program
    .command('shard')
    .description('show and move the shards of the running key-value store')
    .addHelpText('after', '\nExamples:\n  synod kv shard list\n  synod kv shard move 3 --from n1 --to n4');

  withApiOptions(shard.command('list'))
    .description('list the shards: which nodes have each, and which one leads')
    .addHelpText('after', `\nExamples:\n  synod kv shard list\n  synod kv shard list --json\n${EXIT_HELP}`)
    .action(async (options: ClusterLocation) => {
      const { shardsOf } = await import('@synod/kv/internal');
      const status = await (await kvClient(options, LIST_MS)).status();
      const shards = shardsOf(status).map(({ replica: _, ...route }) => route);
      const rows = shards.map(({ shard, leader, nodes, storedBytes, target }) => [
        ...[`${shard}`, leader ?? 'none', nodes.join(), formatCount(storedBytes)],
        target ? `moves to ${target.join()}` : '',
      ]);
      const text = formatTable([['SHARD', 'LEADER', 'NODES', 'BYTES', ''], ...rows], ([, leader]) =>
        leader === 'none' ? 'red' : undefined,
      );
      new Output(options.json === true).result(text, { shards });
    });

  withChangeTimeout(
    withApiOptions(shard.command('move').argument('<shard>', 'its number, from 0', wholeNumber(0, 255))),
  )
    .description('move the replica of a shard to another node, while writes go on')
    .option('--from <node>', 'a node that has the shard', parseName)
    .option('--to <node>', 'a member that does not have it', parseName)
    .addHelpText('after', `\nExample:\n  synod kv shard move 3 --from n1 --to n4\n${EXIT_HELP}`)
    .action(async (number: number, options: MoveOptions) => {
      const { from, to } = options;
      if (from === undefined || to === undefined)
        throw usageError('Give --from and --to; "synod shard list" shows which nodes have the shard.');
      const output = new Output(options.json === true);
      // Fail early if no node answers, because the move has a long timeout.
      await (await kvAdmin(options)).members();
      const admin = await kvAdmin(options, options.timeout);
      await whileWaiting(output, `${to} gets shard ${number}`, admin.moveShard(number, { from, to }));
      output.result(`shard ${number} moved from ${from} to ${to}`, { shard: number, from, to });
    });
}
