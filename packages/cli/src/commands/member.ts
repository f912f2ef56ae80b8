import { relative } from 'node:path';
import {
  type ApiOptions,
  type ClusterLocation,
  fetchLauncherNodes,
  runningCluster,
} from '@synod/cluster/client/connect';
import { NODE_NAME } from '@synod/cluster/launcher/config-file';
import { controlLost, followControl } from '@synod/cluster/launcher/control-client';
import { changeLine, type MemberChangeResult, type NodeInfo } from '@synod/cluster/launcher/managed-cluster';
import { listMembers, runMemberChange } from '@synod/cluster/standalone/members';
import { SynodError } from '@synod/protocol';
import { parseName, usageError } from '@synod/terminal/options';
import { EXIT_HELP, formatTable, Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import type { Command } from 'commander';
import * as v from 'valibot';
import { withApiOptions, withChangeTimeout } from './cluster.ts';

export function addMemberCommands(program: Command): void {
  const member = program
    .command('member')
    .description('show and change the members of the running key-value store')
    .addHelpText('after', `\nExamples:\n  synod kv member list\n  synod kv member add\n  synod kv member remove n2`);

  withApiOptions(member.command('list'))
    .description('list the members: who votes, and who still gets the data')
    .addHelpText('after', `\nExamples:\n  synod kv member list\n  synod kv member list --json\n${EXIT_HELP}`)
    .action(async (options: ClusterLocation) => {
      if (options.endpoint) return listMembers(options);
      const nodes = (await fetchLauncherNodes(await runningStore(options))).map(
        ({ node, membership, up, paused, api }) => ({
          node,
          membership,
          up,
          paused,
          api,
        }),
      );
      new Output(options.json === true).result(memberList(nodes), { members: nodes });
    });

  withChange(member.command('add').argument('[node]', 'its name, such as n6 (default: the next one)', parseName))
    .description('start one more node, or with --endpoint add one that runs; ends when it has all data and votes')
    .addHelpText('after', `\nExamples:\n  synod kv member add\n  synod kv member add n4\n${EXIT_HELP}`)
    .action((node: string | undefined, options: ApiOptions) => {
      if (options.endpoint) {
        if (node === undefined) throw usageError('Name the node, and start it with "synod node --join".');
        return runMemberChange({ add: node }, options);
      }
      if (node !== undefined && !NODE_NAME.test(node))
        throw usageError('Invalid node. Expected a name from n1 to n999.');
      return change({ change: 'add', ...(node && { node }) }, options, (done) => `${done.node} votes`);
    });

  withChange(member.command('remove').argument('<node>'))
    .description('remove a node from the members; without --endpoint, also stop it and set its data aside')
    .addHelpText('after', `\nExample:\n  synod kv member remove n2\n${EXIT_HELP}`)
    .action((node: string, options: ApiOptions) =>
      options.endpoint
        ? runMemberChange({ remove: node }, options)
        : change({ change: 'remove', node }, options, (done) => `${node} is no longer a member${formerly(done)}`),
    );

  addReplace(member);
}

function addReplace(member: Command): void {
  const examples = 'synod kv member replace n2\n  synod kv member replace n2 n4 --endpoint https://10.0.0.1:7401';
  withChange(
    member.command('replace').argument('<node>').argument('[new]', 'with --endpoint: its successor', parseName),
  )
    .description('give a node whose disk is lost or damaged an empty directory, or with --endpoint a successor')
    .addHelpText('after', `\nExamples:\n  ${examples}\n${EXIT_HELP}`)
    .action((node: string, successor: string | undefined, options: ApiOptions) => {
      if (options.endpoint) {
        if (successor !== undefined && successor !== node)
          return runMemberChange({ add: successor, remove: node }, options);
        throw usageError(
          `Name the node that takes the place of ${node}. If it keeps the name, no command is needed: start it with an empty directory and --join.`,
        );
      }
      if (successor !== undefined) throw usageError('Here a node keeps its name; give only one.');
      const describe = (done: MemberChangeResult) => `${node} has a new directory and votes${formerly(done)}`;
      return change({ change: 'replace', node }, options, describe);
    });
}

const withChange = (command: Command): Command => withChangeTimeout(withApiOptions(command));

/** @throws SynodError `CLUSTER_KIND`, and those of `runningCluster`. */
async function runningStore(options: ClusterLocation) {
  const running = await runningCluster(options);
  if (running.kind === 'kv') return running;
  throw new SynodError(
    'CLUSTER_KIND',
    `Only a key-value store can change its members, and ${running.directory} has a ${running.kind} cluster; "synod status" shows its members.`,
  );
}

/** Shows the progress of a change until it is complete. */
async function change(
  content: object,
  options: ClusterLocation,
  describe: (done: MemberChangeResult) => string,
): Promise<void> {
  const { control } = await runningStore(options);
  const output = new Output(options.json === true);
  const status = createStatusLine(output);
  try {
    for await (const text of followControl(control, '/members', content)) {
      const line = v.parse(changeLine, text);
      if ('progress' in line) status.update(line.progress);
      else if ('failed' in line) throw new SynodError(line.failed.code, line.failed.message);
      else {
        status.stop();
        return output.result(describe(line.done), line.done);
      }
    }
    throw controlLost();
  } finally {
    status.stop();
  }
}

const formerly = ({ setAside }: MemberChangeResult): string =>
  setAside === null ? '' : `; its former data is in ${relative(process.cwd(), setAside)}`;

type Row = Pick<NodeInfo, 'node' | 'membership' | 'up' | 'paused' | 'api'>;

function memberList(nodes: readonly Row[]): string {
  const rows = nodes.map(({ node, membership, up, paused, api }) => {
    const state = paused ? 'paused' : up ? 'up' : 'down';
    return [node, membership ?? '', state, api ?? ''];
  });
  return formatTable([['NODE', 'MEMBER', 'STATE', 'API'], ...rows], ([, , state]) =>
    state === 'down' ? 'red' : undefined,
  );
}
