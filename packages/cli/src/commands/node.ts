import { NODE_OPTIONS, type NodeOption } from '@synod/cluster/standalone/options';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { interruptible } from '@synod/terminal/interrupt';
import { parseFilePath, usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, exitCode, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { groupFlags } from '../help.ts';

const SOURCES = `
Each option can also stand in the JSON file of --config, as "cluster-key", or in the environment, as
SYNOD_NODE_CLUSTER_KEY. A flag goes before the environment, and that before the file. Lists have
commas between their values.`;

const NODE_HELP = `${SOURCES}

Examples:
  synod kv init --name n1 && synod kv node --name n1
  synod kv node --name n2 --listen 127.0.0.1:7302 --api 127.0.0.1:7402 --join 127.0.0.1:7300
  synod kv node --config /etc/synod/node.json

Exit status:
  0  stopped by SIGTERM or Ctrl-C
  1  failed, and another start may succeed: a port in use, a disk that fails
  2  another start will fail too: invalid options or files, damaged data, refused by the cluster`;

const INIT_HELP = `${SOURCES}
To start an app instead, use "synod new shop --app".

Examples:
  synod kv init --name n1 --shards 8
  synod kv init --config /etc/synod/node.json --restore kv.jsonl

Exit status:
  0  the cluster is founded
  1  the cluster is running already, or the disk fails
  2  invalid options or files, or a directory that is not empty`;

/** Errors that a restart of the node may fix, although other commands treat them as invalid input. */
const PASSING = /^(PORT_IN_USE|HOST_UNAVAILABLE)$/;
/** Errors other than invalid input that a restart cannot fix. */
const LASTING =
  /^(HANDSHAKE_|TLS_|TRUST_|KV_USERS_|NODE_WITHOUT_|REPLICATED_RECOVERY_NEEDED|STORAGE_(BINARY_MISSING|CORRUPT|VERSION)$)/;

const FLAG_GROUPS = {
  'The node:': '--config --name --data',
  'The store:': '--cluster --shards --quota',
  'Addresses:': '--listen --advertise --join --api --advertise-api --allowed-hosts',
  'Security:': '--certificates --cluster-key --users',
  'Log:': '--log-format --log-level',
};

export function addNodeCommands(program: Command): void {
  withNodeOptions(groupFlags(program.command('node'), FLAG_GROUPS))
    .description('run one node of a key-value store that spans several machines')
    .allowExcessArguments()
    .addHelpText('after', NODE_HELP)
    .action((_, command: Command) => {
      if (command.args.length > 0) throw usageError('"synod node" takes only options; give its directory with --data.');
      return runInForeground(command);
    });

  withNodeOptions(groupFlags(program.command('init'), FLAG_GROUPS))
    .description('found a key-value store in the data directory of its first node; the other nodes join it')
    .option('--restore <file>', 'begin with the keys of a backup; "-" reads standard input', parseFilePath)
    .option('--json', 'print JSON')
    .addHelpText('after', INIT_HELP)
    .action(async ({ restore, json }: { readonly restore?: string; readonly json?: boolean }, command: Command) => {
      const settings = await settingsOf(command);
      const { initCluster } = await import('@synod/cluster/standalone/init');
      const output = new Output(json === true);
      const done = await interruptible((signal) => initCluster(settings, restore, output, signal));
      const content = `${countWithNoun(done.shards, 'shard')}${restore ? ` and ${countWithNoun(done.keys, 'key')}` : ''}`;
      const text = `founded the cluster ${done.cluster} with ${content} in ${done.directory}; start ${done.node} with "synod node"`;
      output.result(text, done);
    });
}

function withNodeOptions(command: Command): Command {
  command.option('--config <file>', 'JSON file with any of these options', parseFilePath);
  for (const [key, option] of Object.entries<NodeOption>(NODE_OPTIONS)) {
    const about = option.default ? `${option.about} (default: ${option.default})` : option.about;
    const gather = (text: string, before?: string) => (option.isList && before ? `${before},${text}` : text);
    command.option(`--${key} <${option.value}>`, about, gather);
  }
  return command;
}

async function settingsOf(command: Command) {
  const { readNodeSettings } = await import('@synod/cluster/standalone/settings');
  const flags = command.options.map((option) => [option.name(), command.getOptionValue(option.attributeName())]);
  return readNodeSettings(Object.fromEntries(flags), process.env);
}

async function runInForeground(command: Command): Promise<void> {
  const settings = await settingsOf(command);
  const run = async (signal: AbortSignal) => {
    const [{ createKvLog }, { runNode }] = await Promise.all([
      import('@synod/kv'),
      import('@synod/cluster/standalone/run'),
    ]);
    const log = createKvLog({ node: settings.name, format: settings['log-format'], level: settings['log-level'] });
    try {
      await runNode(settings, log, signal).catch((error: unknown) => {
        if ((error as Error).name !== 'AbortError') throw error;
      });
      log({ level: 'info', code: 'NODE_STOPPED', text: 'This node has stopped; its data is kept.' });
    } catch (error) {
      const code = isSynodError(error) ? error.code : 'INTERNAL';
      log({ level: 'error', code, text: isSynodError(error) ? error.message : describeError(error), error });
      const isLasting = LASTING.test(code) || (exitCode(error) === EXIT.usage && !PASSING.test(code));
      process.exitCode = isLasting ? EXIT.usage : EXIT.failed;
    }
  };
  await interruptible(run, { signals: ['SIGINT', 'SIGTERM', 'SIGHUP'] });
}
