import { type ClusterLocation, runningCluster } from '@synod/cluster/client/connect';
import { askControl } from '@synod/cluster/launcher/control-client';
import { SynodError } from '@synod/protocol';
import type { OfferedRequest, PlayState } from '@synod/protocol/internal/verify';
import { forTerminal } from '@synod/terminal/escape';
import { formatTable, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { withClusterOptions } from './cluster.ts';

const HELP = `
The cluster must have been started with "synod run PROTOCOL --play". Its page has the same requests.

Examples:
  synod request
  synod request Commit
  synod request Propose p1 --value green`;

export function addRequestCommand(program: Command): void {
  withClusterOptions(program.command('request'))
    .argument('[name]', 'the name of the request; without it, the requests are listed')
    .argument('[node]', 'the node that gets it; needed if several offer it')
    .description('make a request to the protocol that is being played')
    .option('--value <text>', 'the value of the field that the request lets you change')
    .addHelpText('after', HELP)
    .action(
      async (name: string | undefined, node: string | undefined, options: ClusterLocation & { value?: string }) => {
        const output = new Output(options.json === true);
        const { control } = await runningCluster(options);
        const { requests } = (await askControl(control, 'GET', '/play')) as PlayState;
        if (name === undefined) return output.result(describeRequests(requests), { requests });
        const made = { label: name, node: node ?? onlyNodeOf(name, requests), value: options.value };
        await askControl(control, 'POST', '/play', { content: { play: 'request', ...made } });
        output.result(forTerminal(`${made.node} got the request "${name}"`), made);
      },
    );
}

function describeRequests(requests: readonly OfferedRequest[]): string {
  if (requests.length === 0) return 'This protocol takes no requests; its members act by themselves.';
  const rows = requests.map(({ label, node, detail, editable, refusal = 'yes' }) => [
    label,
    node,
    [editable && `${editable.field}: ${editable.value} (--value)`, detail].filter(Boolean).join(', '),
    refusal,
  ]);
  return formatTable([['request', 'node', 'fields', 'possible'], ...rows], () => undefined);
}

/** @throws SynodError `REQUEST_UNKNOWN` unless exactly one node offers the request. */
function onlyNodeOf(name: string, requests: readonly OfferedRequest[]): string {
  const nodes = requests.filter(({ label }) => label === name).map(({ node }) => node);
  if (nodes.length === 1) return nodes[0] as string;
  const names = [...new Set(requests.map(({ label }) => `"${label}"`))].join(', ') || 'none';
  throw new SynodError(
    'REQUEST_UNKNOWN',
    nodes.length === 0
      ? `There is no request "${name.slice(0, 50)}"; the protocol has ${names}.`
      : `Several nodes take the request "${name}"; name one of ${nodes.join(', ')}.`,
  );
}
