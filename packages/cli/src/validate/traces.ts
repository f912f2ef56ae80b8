import { createReadStream } from 'node:fs';
import type { RunVerdict } from '@synod/cluster/launcher/protocol';
import { isSystemError, unreadable } from '@synod/files/internal';
import { linesOf } from '@synod/files/internal/text';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { formatCount, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { openTrace, type TraceVerdict } from '@synod/validator';
import { judgeTraces, type TraceReader } from '@synod/validator/internal';
import { VERDICT_EXIT, type Verdict, verdictLine } from '../verdict.ts';
import { describeProperties, describeVerdict } from './describe.ts';
import { loadValidationMachines } from './machines.ts';
import { RecordedProperties } from './properties.ts';

/** Validates trace files of one run. Returns the exit code. */
export async function judgeFiles(
  files: readonly string[],
  machines: readonly string[],
  isHistoryRequired: boolean,
  output: Output,
): Promise<number> {
  return interruptible(async (signal) => {
    const traces: TraceReader[] = [];
    for (const file of files) traces.push(await openTrace({ name: nameOf(file), lines: readLines(file) }));
    const judged = await loadValidationMachines(machines, traces[0]?.header.about ?? {});
    const recorded = new RecordedProperties(traces, judged);
    const watched = traces.map(({ header, records }) => ({ header, records: recorded.watch(records) }));
    const status = createStatusLine(output);
    const begun = performance.now();
    const verdict = await judgeTraces(watched, judged, {
      signal,
      onProgress: (records) => {
        const seconds = (performance.now() - begun) / 1_000;
        status.update(`${formatCount(records)} records checked, ${formatCount(records / seconds)} per second`);
      },
    }).finally(() => status.stop());
    const complete = !signal.aborted;
    const properties = recorded.verdicts(verdict, complete, isHistoryRequired);
    const { overall, why } = overallVerdict(verdict, complete, properties);
    const text = describeVerdict(forTerminal(verdict), complete) + describeProperties(forTerminal(properties));
    const last = why === undefined ? '' : `\n\n${verdictLine(overall, [why])}`;
    output.result(text + last, { ...verdict, verdict: overall, complete, properties });
    return VERDICT_EXIT[overall];
  });
}

/** Joins the verdicts on the steps and on the history. `why` is set if the first line of the report does not tell. */
function overallVerdict(
  { misfit, summary }: TraceVerdict,
  complete: boolean,
  properties: readonly RunVerdict[],
): { readonly overall: Verdict; readonly why?: string } {
  const history = properties.find(({ kind }) => kind === 'linearizable');
  if (misfit) return { overall: 'violated' };
  if (history?.verdict === 'violated')
    return { overall: 'violated', why: 'the steps are valid, but the history is not' };
  if (!complete) return { overall: 'unknown' };
  if (history?.isNotJudged) return { overall: 'unknown', why: 'the steps are valid, but the history was not judged' };
  return summary.lives + summary.steps > 0 ? { overall: 'holds' } : { overall: 'unknown', why: 'no actor was checked' };
}

/** Reads the lines of a file, or of standard input for `-`, on demand. @throws SynodError `FILE_UNREADABLE`. */
export const readLines = (file: string): AsyncIterable<string> =>
  linesOf(nameOf(file), file === '-' ? process.stdin : chunksOf(file));

async function* chunksOf(file: string): AsyncGenerator<Uint8Array> {
  try {
    yield* createReadStream(file);
  } catch (cause) {
    throw isSystemError(cause) ? unreadable(file, cause) : cause;
  }
}

const nameOf = (file: string): string => (file === '-' ? 'standard input' : file);
