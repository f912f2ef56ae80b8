import { resolve } from 'node:path';
import { DEFAULT_DATA, DEFAULT_NODES, shardCount } from '@synod/cluster/launcher/defaults';
import type { Launcher } from '@synod/cluster/launcher/launcher';
import type { ClusterKind, ManagedCluster } from '@synod/cluster/launcher/managed-cluster';
import { MUTEX_ALGORITHMS, type MutexAlgorithm } from '@synod/cluster/launcher/mutex-algorithms';
import type { SecurityOptions, SecuritySettings } from '@synod/cluster/launcher/security';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { parseByteSize, parseDirectory, parseFilePath, parseName, wholeNumber } from '@synod/terminal/options';
import { EXIT_HELP, Output, paint } from '@synod/terminal/output';
import { type Command, Option } from 'commander';
import { groupFlags } from '../help.ts';
import { announceKv, announceMutex, announceSwim, summarise } from '../run/announce.ts';
import type { SimulationChoice } from '../run/plan.ts';

interface RunOptions {
  readonly nodes: number;
  readonly port: number;
  readonly host: string;
  readonly data: string;
  readonly cluster: string;
  readonly inspector: boolean;
  readonly json?: boolean;
  /** Only for `run kv` and `run protocol`. */
  readonly trace?: string;
  /** Only for `run kv`. */
  readonly quota?: number;
  /** Only for `run kv`. */
  readonly shards?: number;
  /** Only for `run kv`. */
  readonly security?: SecuritySettings;
}

interface KvOptions extends Omit<RunOptions, 'nodes'>, SecurityOptions {
  readonly nodes?: number;
}

type ProtocolOptions = Omit<RunOptions, 'nodes'> & SimulationChoice & { readonly play?: boolean };

interface SwimOptions extends RunOptions {
  readonly period: number;
  readonly processes: number;
}

interface MutexRunOptions extends RunOptions {
  readonly algorithm: MutexAlgorithm;
  readonly hold: number;
  readonly processes: number;
}

const RUN_HELP = `
You can leave out "protocol": "synod run gossip" is "synod run protocol gossip".

Examples:
  synod run three-phase-commit --play
  synod run ./my-protocol --nodes 5 --trace traces
  synod run kv
  synod run swim --nodes 50
  synod run mutex --algorithm maekawa`;

const PROTOCOL_HELP = `
Each node of the simulation's members is a process. Its disk outlasts kills and restarts, and is
deleted when the run stops. The simulation's requests are made at their times; a request to a node
that is down is lost. After the last one, the nodes run on until you stop them.

With --play, a small cluster runs in this process, on a simulated network and clock. You set its
speed on the page, and make each request there or with "synod request".

"synod sim" lists the built-in protocols and their simulations.

Examples:
  synod run three-phase-commit --play
  synod run three-phase-commit
  synod run gossip --simulation rumor --nodes 7
  synod run ./my-protocol --trace traces`;

const PROTOCOL_FLAG_GROUPS = {
  'The simulation:': '--play --simulation --nodes --clients --seed --seconds',
  'The cluster:': '--trace --data --cluster --port --host',
};

const KV_HELP = `
The directory of --certificates has ca.pem, and n1.pem with n1-key.pem for each node. It may also
have crl.pem, and for client certificates clients-ca.pem and clients-crl.pem. The nodes notice
within a second when certificates, keys or users change.

Examples:
  synod run kv
  synod run kv --nodes 3 --port 0 --data /tmp/kv
  synod run kv --shards 8
  synod run kv --host 10.0.0.1 --no-inspector --certificates certs --users users.json
  synod run kv --nats nats://127.0.0.1:4222`;

const TRACE_HELP = 'write the trace of each node to this directory, for synod validate';

const KV_FLAG_GROUPS = {
  'The store:': '--nodes --shards --quota --data --cluster',
  'Network:': '--port --host --nats',
  'Security:': '--certificates --cluster-key --users --trusted-network',
};

const MUTEX_FLAG_GROUPS = {
  'The resource:': '--algorithm --hold',
  'The cluster:': '--nodes --processes --data --cluster --port --host',
};

export function addRunCommand(program: Command): void {
  const run = program
    .command('run')
    .argument('<what>', 'a built-in protocol, the folder or module of your own, or kv')
    .description('run a cluster on this machine, with the inspector')
    .addHelpText('after', RUN_HELP);

  addProtocol(run);
  addKv(run);
  addSwim(run);
  addMutex(run);
}

function addProtocol(run: Command): void {
  const command = groupFlags(run.command('protocol', { isDefault: true }), PROTOCOL_FLAG_GROUPS);
  withRun(command, DEFAULT_DATA.protocol, 'protocol')
    .argument('<protocol>', 'the name of a built-in protocol, or a folder or module with a specification')
    .description("run a protocol's simulation in real processes, with disks and WebSockets")
    .addOption(new Option('--play', 'start a small, slow cluster, in which you make the requests').conflicts('trace'))
    .option('--simulation <name>', 'simulation to run; default: the one that is marked live, else the first')
    .option('--nodes <count>', "number of nodes; default: the simulation's", wholeNumber(1, 64))
    .option('--clients <count>', "number of clients; default: the simulation's", wholeNumber(0, 1_000))
    .option('--seed <number>', 'seed for the inputs and requests; default: random', wholeNumber(0, 2 ** 53 - 1))
    .option('--seconds <seconds>', 'length of the workload, if the simulation varies it', wholeNumber(1, 86_400), 600)
    .option('--trace <directory>', TRACE_HELP, parseDirectory)
    .addHelpText('after', `${PROTOCOL_HELP}\n${EXIT_HELP}`)
    .action(async (protocol: string, options: ProtocolOptions) => {
      if (options.play) return play(protocol, options);
      const { nodesOf, protocolKind } = await import('@synod/cluster/launcher/protocol');
      const { planRun } = await import('../run/plan.ts');
      const { announceProtocol, suggestFault } = await import('../run/announce-protocol.ts');
      const { findVictim } = await import('../run/victim.ts');
      const plan = await planRun(protocol, options);
      const nodes = nodesOf(plan.configuration).length;
      await runCluster({ ...options, nodes }, protocolKind(plan), async (cluster, output, url, ended) => {
        announceProtocol(output, plan, url(), options.trace);
        const victim = await Promise.race([findVictim(cluster, plan), ended]);
        if (victim) suggestFault(output, plan, victim, options.data);
      });
    });
}

async function play(protocol: string, options: ProtocolOptions): Promise<void> {
  const { announcePlay, preparePlay } = await import('../run/play.ts');
  const { playedKind } = await import('../run/played-cluster.ts');
  const prepared = await preparePlay(protocol, options);
  const nodes = prepared.player.run.nodes.length;
  await runCluster({ ...options, nodes }, playedKind(prepared.player), async (_cluster, output, url) =>
    announcePlay(output, prepared, url(), options.data),
  );
}

function addKv(run: Command): void {
  withRun(groupFlags(run.command('kv'), KV_FLAG_GROUPS), DEFAULT_DATA.kv, 'kv')
    .description('run a replicated key-value store, with one process per node')
    .option(
      '--nodes <count>',
      'number of nodes, 1 to 9; an odd number tolerates the most failures (default: as many as the data directory has, at first 5)',
      wholeNumber(1, 9),
    )
    .option(
      '--shards <count>',
      'number of shards, 1 to 256, fixed when the store is founded (default: as the data directory has it, at first 1)',
      shardCount,
    )
    .option(
      '--quota <size>',
      'size of all keys and values, such as 500MB, from which on the store takes only deletes (default: no limit)',
      parseByteSize,
    )
    .option('--trace <directory>', TRACE_HELP, parseDirectory)
    .option('--certificates <directory>', 'mutual TLS between the nodes, and HTTPS for the API', parseDirectory)
    .option(
      '--cluster-key <file>',
      'nodes prove themselves by the first key in this file, and accept all',
      parseFilePath,
    )
    .option('--nats <url>', 'the nodes talk through this NATS server; NATS_CREDS and its like give the keys')
    .option('--users <file>', 'JSON with the tokens and rights of those who may use the API', parseFilePath)
    .option('--trusted-network', 'allow --host without --users; whoever reaches the API can then do everything')
    .addHelpText('after', `${KV_HELP}\n${EXIT_HELP}`)
    .action(async (options: KvOptions) => {
      const { kvKind } = await import('@synod/cluster/launcher/cluster');
      const { readConfig } = await import('@synod/cluster/launcher/config-file');
      const nodes = options.nodes ?? (await readConfig(resolve(options.data)))?.nodes.length ?? DEFAULT_NODES;
      const { resolveSecurity } = await import('@synod/cluster/launcher/security');
      const security = resolveSecurity(options);
      await runCluster({ ...options, nodes, security }, kvKind, async (cluster, output, url, ended) => {
        const leader = await Promise.race([cluster.serves(), ended]);
        if (leader) announceKv(output, leader, cluster.apis, url(), security.access && options.data);
      });
    });
}

function addSwim(run: Command): void {
  withRun(run.command('swim'), DEFAULT_DATA.swim, 'swim')
    .description('run a SWIM cluster, whose members detect which members are alive, over real sockets')
    .option('--nodes <count>', 'number of members, 1 to 100', wholeNumber(1, 100), 50)
    .option('--period <milliseconds>', 'protocol period', wholeNumber(20, 60_000), 1_000)
    .option('--processes <count>', 'number of operating-system processes that run the members', wholeNumber(1, 16), 2)
    .addHelpText(
      'after',
      `\nExamples:\n  synod run swim\n  synod run swim --nodes 5 --period 200 --port 0\n${EXIT_HELP}`,
    )
    .action(async (options: SwimOptions) => {
      const { swimKind } = await import('@synod/cluster/launcher/members');
      const kind = swimKind({ processes: options.processes, periodMs: options.period });
      await runCluster(options, kind, async (cluster, output, url, ended) => {
        announceSwim(output, cluster.names, url());
        const known = cluster.converged().then(() => true);
        if (await Promise.race([known, ended])) output.remark('All members know each other.');
      });
    });
}

function addMutex(run: Command): void {
  withRun(groupFlags(run.command('mutex'), MUTEX_FLAG_GROUPS), DEFAULT_DATA.mutex, 'mutex')
    .description('run members that share one resource by an algorithm for mutual exclusion, over real sockets')
    .addOption(new Option('--algorithm <name>', 'how they agree').choices(MUTEX_ALGORITHMS).default('ricart-agrawala'))
    .option('--nodes <count>', 'number of members, 1 to 50', wholeNumber(1, 50), 7)
    .option('--hold <milliseconds>', 'how long a member keeps the resource', wholeNumber(1, 60_000), 500)
    .option('--processes <count>', 'number of operating-system processes that run the members', wholeNumber(1, 16), 2)
    .addHelpText(
      'after',
      `\nExamples:\n  synod run mutex\n  synod run mutex --algorithm token-ring --nodes 5\n  synod run mutex --algorithm maekawa --nodes 13 --hold 100\n${EXIT_HELP}`,
    )
    .action(async (options: MutexRunOptions) => {
      const { mutexKind } = await import('@synod/cluster/launcher/mutex');
      const { algorithm, processes, hold: holdMs, nodes } = options;
      // The resource is in use for about half of the time.
      const kind = await mutexKind({ algorithm, processes, holdMs, restMs: 2 * nodes * holdMs });
      await runCluster(options, kind, async (cluster, output, url, ended) => {
        announceMutex(output, algorithm, cluster.names, url());
        await ended;
        summarise(output, await cluster.conclude());
      });
    });
}

/** Adds the options that all kinds of clusters have. */
const withRun = (command: Command, data: string, cluster: string): Command =>
  command
    .option(
      '--port <port>',
      "port of the inspector; the nodes' APIs use the following ports; 0: all ports chosen by the system",
      wholeNumber(0, 65_500),
      7_400,
    )
    .option('--host <address>', 'address of the inspector, and of the nodes of kv', '127.0.0.1')
    .option('--data <directory>', 'data directory; other commands find the cluster through it', parseDirectory, data)
    .option('--cluster <name>', 'name of the cluster', parseName, cluster)
    .option('--no-inspector', 'do not start the inspector')
    .option('--json', 'print JSON');

/** Prints how to use the cluster once it has started. */
type Announce<T> = (
  cluster: T,
  output: Output,
  inspectorUrl: () => string | null,
  ended: Promise<undefined>,
) => Promise<void>;

async function runCluster<T extends ManagedCluster>(
  options: RunOptions,
  kind: ClusterKind<T>,
  announce: Announce<T>,
): Promise<void> {
  const output = new Output(options.json === true);
  const begun = performance.now();
  const since = () => `${((performance.now() - begun) / 1_000).toFixed(1)} s`;
  const { Launcher } = await import('@synod/cluster/launcher/launcher');
  const { TOURS } = await import('@synod/workbench/tours/tours');
  const controller = new AbortController();
  const launcher: Launcher<T> = new Launcher<T>({
    ...options,
    kind,
    tours: TOURS,
    directory: resolve(options.data),
    traces: options.trace === undefined ? undefined : resolve(options.trace),
    quotaBytes: options.quota,
    tell: (text) => output.remark(`${paint('dim', `[${since()}]`)} ${text}`),
    ended: () => controller.abort(),
  });
  const run = async (signal: AbortSignal) => {
    const ended = untilAborted(signal);
    try {
      const cluster = await Promise.race([launcher.start(), ended]);
      if (cluster) await announce(cluster, output, () => launcher.inspectorUrl(), ended);
      await ended;
      output.remark('Stopping …');
    } finally {
      await launcher.stop();
    }
  };
  const force = () => {
    output.remark('Killing all nodes.');
    launcher.kill();
  };
  await interruptible(run, { controller, force, signals: ['SIGINT', 'SIGTERM', 'SIGHUP'] });
  output.remark(`Stopped${kind.isDurable ? '; the data is kept' : ''}. Run the same command to start again.`);
}
