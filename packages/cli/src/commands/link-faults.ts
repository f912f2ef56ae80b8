import { type ClusterLocation, type RunningCluster, runningCluster } from '@synod/cluster/client/connect';
import { askControl } from '@synod/cluster/launcher/control-client';
import { readGroups } from '@synod/cluster/launcher/groups';
import { describeLinkFault, type LinkFault } from '@synod/protocol/internal/host';
import { decimalParser } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { withClusterOptions } from './cluster.ts';

/** Maximum delay of a link and maximum jump of a clock, in milliseconds. */
const MAX_MS = 60_000;

export function addLinkCommands(program: Command): void {
  withLink(program, 'drop', 'drop messages on links with a probability; 0 ends the fault')
    .argument('<chance>', '0 to 1', decimalParser(0, 1))
    .addHelpText('after', '\nExamples:\n  synod fault drop n1 n2 0.3\n  synod fault drop n1..n3 all 0.05')
    .action((from: string, to: string, chance: number, options: ClusterLocation) =>
      disturb({ kind: 'drop', ...links(from, to), chance }, options),
    );
  withLink(program, 'delay', 'delay messages on links without reordering them; 0 ends the fault')
    .argument('<milliseconds>', 'delay, or minimum delay', decimalParser(0, MAX_MS))
    .argument('[most]', 'maximum delay; the delay of each message is random', decimalParser(0, MAX_MS))
    .addHelpText('after', '\nExamples:\n  synod fault delay n1 all 200\n  synod fault delay all n2 10 100')
    .action((from: string, to: string, least: number, most: number | undefined, options: ClusterLocation) =>
      disturb({ kind: 'delay', ...links(from, to), addMs: [least, most ?? least] }, options),
    );
  withLink(program, 'duplicate', 'duplicate messages on links with a probability; 0 ends the fault')
    .argument('<chance>', '0 to 1', decimalParser(0, 1))
    .addHelpText('after', '\nExample:\n  synod fault duplicate n1 n2 0.5')
    .action((from: string, to: string, chance: number, options: ClusterLocation) =>
      disturb({ kind: 'duplicate', ...links(from, to), chance }, options),
    );

  withClusterOptions(program.command('skew').argument('<node>'))
    .description("make a node's clock run fast or slow; 1 restores its normal speed")
    .argument('<rate>', 'speed of the clock, 0.1 to 10 times normal', decimalParser(0.1, 10))
    .option('--jump <milliseconds>', 'also move the clock forward by this much', decimalParser(0, MAX_MS), 0)
    .addHelpText('after', '\nExamples:\n  synod fault skew n2 1.5\n  synod fault skew n2 1 --jump 2000')
    .action(async (node: string, rate: number, options: ClusterLocation & { readonly jump: number }) => {
      const content = { rate, jumpMs: options.jump };
      await post(await runningCluster(options), `/skew/${encodeURIComponent(node)}`, content);
      new Output(options.json === true).result(`the clock of ${node} runs at ${rate} times normal speed`, content);
    });

  withClusterOptions(program.command('clear'))
    .description('end all network and clock faults: partitions, drops, delays, duplicates, skews')
    .action(async (options: ClusterLocation) => {
      await post(await runningCluster(options), '/clear', {});
      new Output(options.json === true).result('all network and clock faults ended', {});
    });
}

const withLink = (program: Command, name: string, description: string): Command =>
  withClusterOptions(program.command(name))
    .description(description)
    .argument('<from>', 'sending nodes, separated by commas, or "all"')
    .argument('<to>', 'receiving nodes, separated by commas, or "all"');

/** Parses the two ends of links: `n1`, `n1,n2`, `n1..n3` or `all`. */
function links(from: string, to: string): Pick<LinkFault, 'from' | 'to'> {
  const nodes = (text: string) => readGroups([text]).flat();
  return { ...(from !== 'all' && { from: nodes(from) }), ...(to !== 'all' && { to: nodes(to) }) };
}

async function disturb(fault: LinkFault, options: ClusterLocation): Promise<void> {
  await post(await runningCluster(options), '/links', fault);
  new Output(options.json === true).result(`${describeLinkFault(fault)}; "synod clear" ends it`, { fault });
}

const post = ({ control }: RunningCluster, path: string, content: object): Promise<unknown> =>
  askControl(control, 'POST', path, { content });
