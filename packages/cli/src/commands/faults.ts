import {
  type ClusterLocation,
  fetchLauncherNodes,
  type RunningCluster,
  runningCluster,
} from '@synod/cluster/client/connect';
import { fetchNodeStatuses } from '@synod/cluster/client/status';
import { askControl } from '@synod/cluster/launcher/control-client';
import { readGroups } from '@synod/cluster/launcher/groups';
import { SynodError } from '@synod/protocol';
import { EXIT_HELP, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { manualOfCommand } from '../manual.ts';
import { withClusterOptions } from './cluster.ts';
import { addLinkCommands } from './link-faults.ts';

const HELP = `
You can leave out "fault": "synod kill" is "synod fault kill".
For random faults with a verdict, use synod torture.

Examples:
  synod fault kill leader
  synod fault restart all
  synod fault partition n1,n2
  synod fault clear`;

/** Adds `synod fault`, and the short form of each of its commands. */
export function addFaultCommand(program: Command): void {
  const fault = program
    .command('fault')
    .description('inject a fault into the cluster that "synod run" has started')
    .addHelpText('after', () => `${HELP}\n${EXIT_HELP}\n\nManual: ${manualOfCommand('fault')}`);
  for (const parent of [fault, program]) {
    const first = parent.commands.length;
    addProcessCommands(parent.commandsGroup('Nodes:'));
    addPartitionCommands(parent.commandsGroup('Network and clocks:'));
    addLinkCommands(parent);
    for (const command of parent.commands.slice(first)) command.addHelpText('after', EXIT_HELP);
  }
  fault.commandsGroup('Help:').helpCommand(true);
}

function addProcessCommands(program: Command): void {
  withClusterOptions(program.command('kill').argument('<node>', 'a node, or "leader"'))
    .description('kill a node without a shutdown, like kill -9')
    .addHelpText('after', '\nExamples:\n  synod fault kill n2\n  synod fault kill leader')
    .action(async (which: string, options: ClusterLocation) => {
      const running = await runningCluster(options);
      const node = which === 'leader' && running.kind === 'kv' ? await leaderOf(running) : which;
      await askNode(running, 'kill', node);
      new Output(options.json === true).result(`${node} killed; "synod restart ${node}" starts it again`, { node });
    });

  withClusterOptions(program.command('restart').argument('<node>', 'a node, or "all" for every node that is down'))
    .description('start a node; one that you name is stopped first if it is running')
    .addHelpText('after', '\nExamples:\n  synod fault restart n2\n  synod fault restart all')
    .action(async (which: string, options: ClusterLocation) => {
      const running = await runningCluster(options);
      const down = async () => (await fetchLauncherNodes(running)).filter(({ up }) => !up).map(({ node }) => node);
      const nodes = which === 'all' ? await down() : [which];
      await all(nodes.map((node) => askNode(running, 'restart', node)));
      new Output(options.json === true).result(nodes.length > 0 ? `${nodes.join(', ')} up` : 'no node is down', {
        nodes,
      });
    });

  withClusterOptions(program.command('pause').argument('<node>'))
    .description('pause a node, like SIGSTOP: it neither receives nor sends messages')
    .addHelpText('after', '\nExample:\n  synod fault pause n2')
    .action(async (node: string, options: ClusterLocation) => {
      await askNode(await runningCluster(options), 'pause', node);
      new Output(options.json === true).result(`${node} paused; "synod resume ${node}" resumes it`, { node });
    });

  withClusterOptions(program.command('resume').argument('<node>'))
    .description('resume a paused node')
    .addHelpText('after', '\nExample:\n  synod fault resume n2')
    .action(async (node: string, options: ClusterLocation) => {
      await askNode(await runningCluster(options), 'resume', node);
      new Output(options.json === true).result(`${node} resumed`, { node });
    });
}

function addPartitionCommands(program: Command): void {
  withClusterOptions(
    program.command('partition').argument('<groups...>', 'nodes separated by commas, groups by "|" or spaces'),
  )
    .description('partition the network into groups that cannot reach each other; all other nodes form one more group')
    .addHelpText(
      'after',
      "\nExamples:\n  synod fault partition n1,n2              separates these two from all others\n  synod fault partition n1..n25 n26..n40   creates three groups; the third has all other nodes\n  synod fault partition 'n1,n2|n3'",
    )
    .action(async (texts: string[], options: ClusterLocation) => {
      const groups = readGroups(texts);
      const { control } = await runningCluster(options);
      await askControl(control, 'POST', '/partition', { content: { groups } });
      new Output(options.json === true).result('network partitioned; "synod heal" heals it', { groups });
    });

  withClusterOptions(program.command('heal'))
    .description('heal the network: all nodes can reach each other again')
    .action(async (options: ClusterLocation) => {
      await askControl((await runningCluster(options)).control, 'POST', '/heal');
      new Output(options.json === true).result('network healed', {});
    });
}

const askNode = (
  { control }: RunningCluster,
  act: 'kill' | 'restart' | 'pause' | 'resume',
  node: string,
): Promise<unknown> => askControl(control, 'POST', `/${act}/${encodeURIComponent(node)}`);

async function leaderOf(running: RunningCluster): Promise<string> {
  const nodes = await fetchNodeStatuses(await fetchLauncherNodes(running), running.access);
  const leaders = nodes.flatMap(({ status }) => (status?.role === 'leader' ? [status] : []));
  const newest = leaders.sort((a, b) => b.term - a.term)[0];
  if (!newest) throw new SynodError('KV_NO_LEADER', 'The cluster has no leader at the moment; try again in a second.');
  return newest.node;
}

/** Waits for all promises, then throws the first error. */
async function all(work: readonly Promise<unknown>[]): Promise<void> {
  const outcomes = await Promise.allSettled(work);
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}
