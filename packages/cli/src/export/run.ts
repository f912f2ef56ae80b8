import { existsSync } from 'node:fs';
import { describeLoading } from '@synod/files/internal/modules';
import { type Chart, chartOf } from '@synod/protocol';
import { escapeText } from '@synod/protocol/internal/values';
import { forTerminal } from '@synod/terminal/escape';
import { usageError } from '@synod/terminal/options';
import { formatCount, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { loadMachine } from '@synod/testgen';
import { requireSingleRole } from '@synod/workbench/load/machine-source';
import { isSpecificationName, loadNamedSpecification, specificationIn } from '@synod/workbench/load/specifications';
import { withImports } from '@synod/workbench/machine/scan';
import { openSavedRun } from '@synod/workbench/saved-runs/records';
import { type ChartFormat, countingRecords, EXPORT_FORMATS, type ExportFormat, type TraceFormat } from './formats.ts';
import type { ExportOptions } from './options.ts';
import { writeExport } from './write.ts';

/** Exports a saved run, or the chart of a machine, to another format. */
export async function exportTo(source: string | undefined, options: ExportOptions, output: Output): Promise<void> {
  const format = EXPORT_FORMATS[options.export];
  if (!format)
    throw usageError(
      `Unknown export format "${options.export}"; use one of ${Object.keys(EXPORT_FORMATS).join(', ')}.`,
    );
  if (source === undefined)
    throw usageError(
      'Nothing to export; give the file of a run, or for a chart MODULE#EXPORT or the name of a protocol.',
    );
  checkFit(format, source, options);
  let records: number | undefined;
  if (format.of === 'trace') records = await writeTrace(format, source, options, output);
  else if (format.of === 'chart')
    await writeExport(options.out, format.kind, [await chartText(format, source, options, output)]);
  else await writeExport(options.out, format.kind, [await pageText(source, options.module)]);
  if (options.out === undefined) return;
  const told = records === undefined ? '' : ` with ${formatCount(records)} records`;
  const about = { file: options.out, format: options.export, ...(records !== undefined && { records }) };
  output.result(`Wrote ${forTerminal(options.out)}${told}`, about);
}

/** Rejects options that the format does not support, before any file is read. */
function checkFit(format: ExportFormat, source: string, options: ExportOptions): void {
  const { actor = [], node, role, from, to } = options;
  if (format.of === 'chart') {
    if ((node ?? from) !== undefined)
      throw usageError('--node and --from do not apply to charts; choose the actor of the chart with --actor.');
    if (to !== undefined && isMachine(source))
      throw usageError(`--to applies only to runs, and ${source} is a machine; remove --to.`);
    if (actor.length > 1) throw usageError(`A chart shows one actor, not ${actor.length}; give --actor once.`);
    if (actor.length > 0 && isMachine(source))
      throw usageError(`--actor applies only to runs, and ${source} is a machine; remove --actor.`);
  } else if (isMachine(source)) {
    throw usageError(
      `The format ${options.export} needs a run, and ${source} is a machine; give the file of a run, for example one written by synod sim --trace.`,
    );
  }
  if (format.of === 'page' && (actor.length > 0 || (node ?? from ?? to) !== undefined))
    throw usageError('The format html always contains the whole run; remove --actor, --node, --from and --to.');
  if (role !== undefined && !isMachine(source))
    throw usageError(`--role applies only to protocols, and ${source} is a run; choose its actor with --actor.`);
  for (const [option, formats] of Object.entries(OPTIONS_OF)) {
    if (options[option as keyof typeof OPTIONS_OF] !== undefined && !formats.includes(options.export))
      throw usageError(
        `--${option} applies only to the format${formats.length > 1 ? 's' : ''} ${formats.join(' and ')}, not to ${options.export}; remove it.`,
      );
  }
}

/** Options that only some formats support. */
const OPTIONS_OF: Readonly<Record<'by' | 'axis' | 'theme' | 'detail' | 'epoch', readonly string[]>> = {
  by: ['mermaid-sequence', 'svg-spacetime'],
  axis: ['svg-spacetime'],
  theme: ['svg', 'svg-spacetime'],
  detail: ['svg'],
  epoch: ['otel'],
};

async function pageText(source: string, module: string | undefined): Promise<string> {
  const [{ standalonePage }, { loadRecording }] = await Promise.all([
    import('@synod/inspector/internal/export'),
    import('@synod/workbench/labs/open-run'),
  ]);
  return standalonePage(await loadRecording(source, module));
}

const isProtocol = (source: string): boolean => isSpecificationName(source) || specificationIn(source) !== undefined;

/** Whether the source is a machine or a protocol, and not the file of a run. */
const isMachine = (source: string): boolean =>
  isProtocol(source) || (existsSync(source) ? /\.[cm]?[jt]sx?$/.test(source) : source.includes('#'));

async function chartText(format: ChartFormat, source: string, options: ExportOptions, output: Output): Promise<string> {
  const library = await import('@synod/inspector/export');
  const remark = (text: string): void => output.remark(forTerminal(text));
  const { actor: [actor] = [], to } = options;
  const found = isMachine(source)
    ? { chart: await machineChart(source, options, remark), actors: [] }
    : library.chartIn((await openSavedRun(source, options.module)).records, {
        ...(actor !== undefined && { actor }),
        ...(to && { to }),
      });
  return escapeText(await format.write(library, found, options, remark));
}

async function machineChart(source: string, options: ExportOptions, remark: (text: string) => void): Promise<Chart> {
  if (options.role === undefined && !isProtocol(source)) {
    const { machine, file } = await loadMachine(source);
    for (const note of describeLoading(file)) remark(note);
    // A processor of SCXML looks guards up by name.
    if (options.export === 'scxml') return chartOf(machine);
    const { noteSourceFiles, chartWithSourceOf } = await import('@synod/workbench/machine/shown-chart');
    noteSourceFiles(withImports([file]));
    return chartWithSourceOf(machine);
  }
  const specification = await loadNamedSpecification(source);
  const name = options.role ?? requireSingleRole(specification);
  const protocol = specification.roles[name];
  if (protocol && options.export === 'scxml') return chartOf(protocol.machine);
  if (protocol) {
    const { labelledChartOf } = await import('@synod/inspector/internal');
    return labelledChartOf(protocol.machine, { secrets: protocol.secrets });
  }
  throw usageError(
    `${specification.name} has no role "${name}"; it has ${Object.keys(specification.roles).join(', ')}.`,
  );
}

async function writeTrace(
  format: TraceFormat,
  source: string,
  options: ExportOptions,
  output: Output,
): Promise<number> {
  const library = await import('@synod/inspector/export');
  const { actor, node, from, to, out } = options;
  const selection = {
    ...(actor && { actors: actor }),
    ...(node && { nodes: node }),
    ...(from && { from }),
    ...(to && { to }),
    present: format.present,
  };
  let records = 0;
  const status = createStatusLine(output);
  const run = await openSavedRun(source, options.module);
  const chosen = countingRecords(library.select(run.records, selection), (now) => {
    records = now;
    if (now % 10_000 === 0) status.update(`${formatCount(now)} records`);
  });
  try {
    const pieces = await format.write(library, { ...run, records: chosen }, options);
    await writeExport(out, format.kind, escaped(pieces));
  } finally {
    status.stop();
  }
  return records;
}

function* escaped(pieces: Iterable<string>): Generator<string> {
  for (const piece of pieces) yield escapeText(piece);
}
