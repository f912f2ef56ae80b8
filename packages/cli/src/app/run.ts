import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { showModuleOutput } from '@synod/terminal/stdout';
import {
  type AppCommandOptions,
  appOptionsOf,
  checkAppSource,
  loadingNotesOf,
  shownReport,
} from '@synod/workbench/check/app';
import { loadAppSource } from '@synod/workbench/load/app-source';
import { fileNameOf } from '@synod/workbench/saved-runs/save';
import { checkShapesOf } from '../shape/check.ts';
import { VERDICT_EXIT } from '../verdict.ts';
import type { Check } from './cases/write.ts';
import { diagnosticsOf, printReport } from './diagnostics.ts';
import { describeAppReport, describeInterrupted } from './report.ts';

const DEFAULT_SEEDS = '1..200';

/** Runs `synod check` or `synod sim` on an ordinary machine. Returns the exit code. */
export async function runAppCheck(
  module: string,
  command: string,
  flags: AppCommandOptions,
  output: Output,
): Promise<number> {
  if (typeof flags.trace === 'string') throw usageError('--trace does not apply to an ordinary machine; use --save.');
  if (flags.seed !== undefined && flags.seeds !== undefined) throw usageError('Give either --seed or --seeds.');
  const simulator = command === 'sim' && (await import('@synod/simulator/internal'));
  const random = simulator && { seeds: simulator.parseSeeds(String(flags.seeds ?? flags.seed ?? DEFAULT_SEEDS)) };
  if (flags.from !== undefined && !flags.writeCases)
    throw usageError('--from fills a file of cases; add --write-cases.');
  let source = await loadAppSource(module, flags);
  if (command === 'check') await checkShapesOf(module);
  for (const note of loadingNotesOf(source)) output.remark(forTerminal(note));
  const { save: wanted = true } = flags;
  const save = wanted === true ? `synod-${command}-${fileNameOf(source)}.json` : wanted;
  const begun = performance.now();
  let isAborted = false;
  const found = await interruptible(async (signal) => {
    signal.addEventListener('abort', () => {
      isAborted = true;
    });
    const status = createStatusLine(output);
    const onProgress = (states: number) =>
      performance.now() - begun > 1_000 && status.update(countWithNoun(states, 'state'));
    const control = { ...random, signal, onProgress };
    const check: Check = (each, { saves = true, onSearched } = {}) =>
      checkAppSource(
        module,
        each,
        { ...flags, save: saves && save, savesAll: wanted === save },
        control,
        output,
        onSearched,
      ).finally(status.stop);
    if (!flags.writeCases) return check(source);
    const { writeCases } = await import('./cases/write.ts');
    const written = await writeCases(source, flags, control, check).finally(status.stop);
    source = written.source;
    if (!source.casesFile?.exists) return { ...written.report, casesFile: source.casesFile };
    output.remark(forTerminal(`Wrote ${source.casesFile.path}, and checked the machine with its cases.`));
    return written.report;
  });
  const report = shownReport(found, source, flags);
  await showModuleOutput();
  if (isAborted && flags.writeCases && !source.casesFile?.exists) output.remark('No file of cases was written.');
  // A search that had ended before Ctrl-C keeps its report.
  const isInterrupted = isAborted && report.gaps.length > 0;
  const lines = isInterrupted
    ? describeInterrupted(report, flags)
    : describeAppReport(report, { ...appOptionsOf(source, flags), ...random }, flags);
  const diagnostics = diagnosticsOf(isInterrupted ? { ...report, omissions: [] } : report);
  printReport({ lines, json: report, diagnostics }, flags, output);
  return report.strictFailure === undefined ? VERDICT_EXIT[report.verdict] : EXIT.failed;
}
