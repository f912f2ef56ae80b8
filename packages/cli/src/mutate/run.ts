import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { EXIT, type Output } from '@synod/terminal/output';
import { createProgressBar, createStatusLine } from '@synod/terminal/progress';
import { CHART_OPERATORS, type MutationReport, mutationScore } from '@synod/testgen';
import { DEFAULT_BOUNDS } from '@synod/testgen/internal';
import { loadMachineSource, type MachineSource } from '@synod/workbench/load/machine-source';
import { warnOfEffects } from '../generate/effects.ts';
import { PROTOCOL_VALUES_PER_EVENT } from '../generate/run.ts';
import type { MutateCommandOptions } from './options.ts';
import { isScored, mutationJson, mutationSummary } from './report.ts';

/** Scores the generated tests of a machine with its mutants. Returns the exit code. */
export async function runMutate(machine: string, options: MutateCommandOptions, output: Output): Promise<number> {
  const source = await loadMachineSource(machine, options);
  warnOfEffects(source, output);
  for (const note of source.notes) output.remark(forTerminal(note));
  if (judgesEachKind(options))
    output.remark('Mutants that add a transition, or remove or shift a guard, are left out; --together includes them.');
  const report = await scored(source, options, output);
  const isGood = (score: number) => 100 * score >= (options.atLeast ?? 100);
  output.result(mutationSummary(report, isGood), mutationJson(machine, report));
  if (!isScored(report)) return EXIT.unknown;
  const scores = options.together ? [report.together] : report.scores;
  if (options.atLeast !== undefined && scores.some(({ score }) => !isGood(score))) return EXIT.failed;
  return report.complete ? EXIT.ok : EXIT.unknown;
}

const judgesEachKind = ({ atLeast, together }: MutateCommandOptions): boolean => atLeast !== undefined && !together;

const scored = (source: MachineSource, options: MutateCommandOptions, output: Output): Promise<MutationReport> =>
  interruptible(async (signal) => {
    const status = createStatusLine(output);
    status.update('generating tests');
    let progress: ReturnType<typeof createProgressBar> | undefined;
    try {
      return await mutationScore(source.subject, {
        coverage: options.coverage,
        ...(judgesEachKind(options) && { operators: CHART_OPERATORS }),
        seed: options.seed,
        bounds: {
          ...(options.maxWorlds !== undefined && { worlds: options.maxWorlds }),
          values: options.values ?? (source.isProtocol ? PROTOCOL_VALUES_PER_EVENT : DEFAULT_BOUNDS.values),
        },
        pairs: options.pairs,
        payloads: source.payloads,
        sendToChildren: options.sendToChildren,
        lateTimers: true,
        sometimes: source.sometimes,
        signal,
        onProgress: ({ done, mutants }) => {
          if (!progress) status.stop();
          progress ??= createProgressBar(output, mutants, 'mutants');
          progress.update(done, '');
        },
      });
    } finally {
      status.stop();
      progress?.stop();
    }
  });
