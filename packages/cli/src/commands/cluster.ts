import { setTimeout } from 'node:timers/promises';
import { resolveCredentials, withTlsOptions } from '@synod/cluster/client/access';
import { type ClusterLocation, fetchLauncherNodes, runningCluster } from '@synod/cluster/client/connect';
import { discoverNodes } from '@synod/cluster/client/nodes';
import {
  fetchNodeStatuses,
  type KvNodeStatus,
  kvTable,
  memberTable,
  mutexTable,
  processTable,
} from '@synod/cluster/client/status';
import { askControl } from '@synod/cluster/launcher/control-client';
import { findRunning } from '@synod/cluster/launcher/running';
import type { JudgedProperty } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import { forTerminal } from '@synod/terminal/escape';
import { collectRepeated, parseDirectory, wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { Command } from 'commander';

/** Timeout for stopping a cluster, in ms. Its launcher kills a node that has not stopped after five seconds. */
const STOP_MS = 15_000;

/** Adds the options of commands that act on a running cluster. */
export const withClusterOptions = (command: Command): Command =>
  command
    .option(
      '--data <directory>',
      'data directory of the running cluster (default: the one running below this directory)',
      parseDirectory,
    )
    .option('--json', 'print JSON');

/** Adds the options of commands that find a cluster by its data directory, or by the API of a node. */
export const withApiOptions = (command: Command): Command =>
  withTlsOptions(withClusterOptions(command)).option(
    '--endpoint <url>',
    "URL of a node's API, instead of a data directory; repeatable",
    collectRepeated,
  );

/** Adds `--timeout` to a command that waits while nodes copy data. */
export const withChangeTimeout = (command: Command): Command =>
  command.option(
    '--timeout <milliseconds>',
    'how long to wait for the API; the change goes on afterwards',
    wholeNumber(1, 86_400_000),
    600_000,
  );

export function addClusterCommands(program: Command): void {
  withApiOptions(program.command('status'))
    .description('show the nodes of the running cluster')
    .addHelpText('after', '\nExamples:\n  synod status\n  synod status --endpoint http://127.0.0.1:7401 --json')
    .action(async (options: ClusterLocation) => {
      const output = new Output(options.json === true);
      const show = (nodes: readonly KvNodeStatus[]) => output.result(kvTable(nodes), { nodes });
      if (options.endpoint) return show(await discoverNodes(options));
      const running = await runningCluster(options);
      const known = await fetchLauncherNodes(running);
      if (running.kind === 'kv')
        return show(await fetchNodeStatuses(known, resolveCredentials(options, running.access)));
      const describe = { swim: memberTable, mutex: mutexTable, protocol: processTable }[running.kind];
      if (running.kind !== 'protocol') return output.result(describe(known), { nodes: known });
      const properties = (await askControl(running.control, 'GET', '/properties')) as JudgedProperty[];
      const lines = forTerminal(properties).map(({ name, message }) => `  ${name}: ${message}`);
      const text = [
        describe(known),
        '',
        lines.length > 0 ? 'Properties' : 'The simulation has no properties.',
        ...lines,
      ];
      output.result(text.join('\n'), { nodes: known, properties });
    });

  withClusterOptions(program.command('stop'))
    .description('stop the running cluster gracefully; its data is kept')
    .action(async (options: ClusterLocation) => {
      const { kind, control, directory: place } = await runningCluster(options);
      await askControl(control, 'POST', '/stop');
      await gone(place);
      new Output(options.json === true).result(kind === 'kv' ? 'stopped; the data is kept' : 'stopped', {});
    });
}

/** Waits until a stopping cluster has stopped. */
async function gone(place: string): Promise<void> {
  const deadline = performance.now() + STOP_MS;
  while (await findRunning(place)) {
    if (performance.now() > deadline)
      throw new SynodError(
        'STOP_TIMEOUT',
        'The cluster is still running; check the terminal in which it was started.',
        {
          definite: false,
        },
      );
    await setTimeout(100);
  }
}
