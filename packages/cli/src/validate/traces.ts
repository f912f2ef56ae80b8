import { createReadStream } from 'node:fs';
import { isSystemError, unreadable } from '@synod/files/internal';
import { linesOf } from '@synod/files/internal/text';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { EXIT, formatCount, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { openTrace } from '@synod/validator';
import { judgeTraces, type TraceReader } from '@synod/validator/internal';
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
    const text = describeVerdict(forTerminal(verdict), complete) + describeProperties(forTerminal(properties));
    output.result(text, { ...verdict, complete, properties });
    const required = isHistoryRequired ? properties.find(({ kind }) => kind === 'linearizable') : undefined;
    if (verdict.misfit || required?.verdict === 'violated') return EXIT.failed;
    return complete && !required?.isNotJudged ? EXIT.ok : EXIT.unknown;
  });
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
