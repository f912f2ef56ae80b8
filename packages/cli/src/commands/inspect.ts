import { type ClusterLocation, type RunningCluster, runningCluster } from '@synod/cluster/client/connect';
import { askControl } from '@synod/cluster/launcher/control-client';
import { isSynodError, SynodError } from '@synod/protocol';
import { collectRepeated, parseFilePath, parseName, usageError, wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { LabModelOptions } from '@synod/workbench/labs/labs';
import { isSpecification } from '@synod/workbench/load/specifications';
import type { Command } from 'commander';
import { EXPORT_FORMATS } from '../export/formats.ts';
import { type ExportOptions, parseDate, parseRunPosition } from '../export/options.ts';
import { groupFlags } from '../help.ts';
import type { InspectOptions } from '../inspect/run.ts';
import { withClusterOptions } from './cluster.ts';
import { withSetupOption } from './machine-options.ts';

interface InspectCommandOptions extends ClusterLocation, InspectOptions, LabModelOptions, Partial<ExportOptions> {
  readonly look?: boolean;
  readonly setup?: string;
  readonly dom?: boolean;
}

const HELP = `
Formats of --export:
${Object.entries(EXPORT_FORMATS)
  .map(([format, { about }]) => `  ${format.padEnd(17)} ${about}`)
  .join('\n')}

Examples:
  synod inspect src/checkout.ts    (play an XState machine; the page follows each save)
  synod inspect src/               (every XState machine in a folder)
  synod inspect
  synod inspect --look
  synod inspect synod-raft-42.json
  synod inspect raft --model election --nodes 3
  synod inspect ./lease.ts
  synod inspect trace.jsonl --export perfetto --out trace.json
  synod inspect trace.jsonl --export mermaid-sequence --from 1s --to 1500ms --node n1 --node n2
  synod inspect trace.jsonl --export otel --epoch 2026-01-31T12:00:00Z --out spans.json
  synod inspect trace.jsonl --export mermaid-state --actor raft@n1
  synod inspect ./checkout.ts#machine --export scxml --out checkout.scxml
  synod inspect raft --role server --export mermaid-state
  synod inspect raft --role server --export svg --theme dark --out raft.svg
  synod inspect trace.jsonl --actor raft@n1 --to 1.5s --export svg --out raft.svg
  synod inspect trace.jsonl --export svg-spacetime --to 120 --out election.svg`;

const FLAG_GROUPS = {
  'The inspector:': '--port --module',
  'For a running cluster:': '--data --look',
  'For a model of a protocol:': '--model --nodes --mutant --partition --crashes --drops --duplicates',
  'Export:': '--export --out --by --axis --theme --detail --epoch',
  'The part to export:': '--actor --node --role --from --to',
  'Browser globals:': '--dom --setup',
};

export function addInspectCommand(program: Command): void {
  const command = withSetupOption(groupFlags(program.command('inspect'), FLAG_GROUPS)).argument(
    '[run]',
    'XState machines to play: a module, MODULE#EXPORT or a folder; or the file of a saved run; or a protocol to step through: its name, or the path of its module',
    parseFilePath,
  );
  withClusterOptions(command)
    .description(
      'print a one-time URL of the inspector, for a machine, the running cluster, a saved run or a model; without any of these, start an inspector that apps can connect to',
    )
    .option('--look', 'the URL gives read-only access; without it, the page can inject faults')
    .option(
      '--port <port>',
      'port of the inspector, unless a cluster is running; 0: chosen by the system',
      wholeNumber(0, 65_535),
      0,
    )
    .option(
      '--module <path>',
      'for a run: module of its protocol, if the protocol is not built in; without it, the run can be viewed but not continued; for a machine, MODULE#EXPORT',
    );
  withModel(command);
  withExport(command)
    .addHelpText('after', HELP)
    .addHelpText(
      'after',
      '\nThe URL for apps and the token for actor systems are kept in .synod, and stay the same between runs.\nTo choose the tokens, set SYNOD_APP_TOKEN and SYNOD_RECEIVER_TOKEN.',
    )
    .action(async (named: string | undefined, options: InspectCommandOptions) => {
      const output = new Output(options.json === true);
      if (options.export !== undefined) return exportRun(named, { ...options, export: options.export }, output);
      refuseWithoutExport(options);
      if (named !== undefined) return inspectRun(named, options, output);
      await inspectCluster(options, output);
    });
}

const withModel = (command: Command): Command =>
  command
    .option('--model <name>', "model to step through; default: the protocol's first")
    .option('--nodes <count>', "number of nodes; default: the model's", wholeNumber(1, 64))
    .option('--mutant <name>', 'use this mutant instead of the original protocol')
    .option('--partition', 'allow a partition at any time')
    .option('--crashes <count>', "maximum number of node crashes; default: the model's", wholeNumber(0, 100))
    .option('--drops <count>', "maximum number of lost messages; default: the model's", wholeNumber(0, 100))
    .option('--duplicates <count>', "maximum number of duplicated messages; default: the model's", wholeNumber(0, 100));

const withExport = (command: Command): Command =>
  command
    .option('--export <format>', 'export to this format instead of opening the inspector')
    .option('--out <file>', 'file to write the export to; default: standard output', parseFilePath)
    .option(
      '--actor <address>',
      'export only records that involve this actor, or its chart; repeatable',
      collectRepeated,
    )
    .option('--node <name>', 'export only records of this node; repeatable', collectRepeated)
    .option('--from <place>', 'first record: its number, or a time such as 1500ms or 1.5s', parseRunPosition)
    .option('--to <place>', 'last record; for svg: the moment to show', parseRunPosition)
    .option(
      '--by <what>',
      'for mermaid-sequence and svg-spacetime: one line per actor (default for mermaid-sequence) or per node (default for svg-spacetime)',
    )
    .option(
      '--axis <what>',
      'for svg-spacetime: vertical axis; order: one event below the other (default); time: to scale; busy: to scale without idle times',
    )
    .option('--theme <name>', 'for svg and svg-spacetime: light (default) or dark')
    .option('--detail <level>', 'for svg: full (default), or overview: the outline of the chart')
    .option('--role <name>', 'for the chart of a protocol: its role', parseName)
    .option('--epoch <date>', 'for otel: date and time at which the clock of the run was 0; default: 1970', parseDate);

/** The values that these options accept. */
const CHOICES: Readonly<Record<'by' | 'axis' | 'theme' | 'detail', readonly string[]>> = {
  by: ['actor', 'node'],
  axis: ['order', 'time', 'busy'],
  theme: ['light', 'dark'],
  detail: ['full', 'overview'],
};

async function exportRun(path: string | undefined, options: ExportOptions, output: Output): Promise<void> {
  for (const [option, choices] of Object.entries(CHOICES)) {
    const chosen = options[option as keyof typeof CHOICES];
    if (chosen !== undefined && !choices.includes(chosen))
      throw usageError(`Invalid --${option} "${chosen}"; use ${choices.join(' or ')}.`);
  }
  const { exportTo } = await import('../export/run.ts');
  await exportTo(path, options, output);
}

function refuseWithoutExport(options: InspectCommandOptions): void {
  const { out, actor, node, from, to, by, axis, theme, detail, role, epoch } = options;
  if ((out ?? actor ?? node ?? from ?? to ?? by ?? axis ?? theme ?? detail ?? role ?? epoch) !== undefined)
    throw usageError(
      '--out, --actor, --node, --from, --to, --by, --axis, --theme, --detail, --role and --epoch apply only to exports; add --export.',
    );
}

/** Opens `named` as machines to play, as the model of a protocol, or as a saved run. */
async function inspectRun(named: string, options: InspectCommandOptions, output: Output): Promise<void> {
  const { inspectMachines, namesMachines } = await import('../inspect/machines.ts');
  if (options.model === undefined && (await namesMachines(named, options)))
    return inspectMachines(named, options, output);
  const { inspectModel, inspectPath } = await import('../inspect/run.ts');
  if (isSpecification(named) || options.model !== undefined) return inspectModel(named, options, options.port, output);
  await inspectPath(named, options, output);
}

/** Opens the inspector of the running cluster. If none runs and none was asked for, starts an inspector for apps. */
async function inspectCluster(options: InspectCommandOptions, output: Output): Promise<void> {
  const content = { faults: options.look !== true };
  const cluster = await inspectedCluster(options);
  if (!cluster) {
    const { inspectApps } = await import('../inspect/live.ts');
    return inspectApps(options.port, output);
  }
  const { control } = cluster;
  const { url } = (await askControl(control, 'POST', '/inspector', { content })) as { url: string | null };
  if (url === null)
    throw new SynodError('INSPECTOR_OFF', 'The cluster was started with --no-inspector; restart it without that flag.');
  output.result(url, { url });
}

async function inspectedCluster(options: InspectCommandOptions): Promise<RunningCluster | undefined> {
  try {
    return await runningCluster(options);
  } catch (error) {
    const isNamed = options.data !== undefined || options.look === true;
    if (!isNamed && isSynodError(error, 'CLUSTER_NOT_RUNNING')) return undefined;
    throw error;
  }
}
