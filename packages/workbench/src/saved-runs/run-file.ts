import { inFile, readText } from '@synod/files/internal';
import { FILE_LIMITS, type FileFormat, formatOf, parseJson } from '@synod/files/internal/text';
import { decodeTrace, SynodError, type TraceRecord } from '@synod/protocol';
import { encodeSavedRecord, type TraceHeader } from '@synod/protocol/internal/trace';
import { parseReplay, type ReplayFile } from '@synod/simulator';
import { type CounterexampleFile, parseCounterexample } from './counterexample-file.ts';
import { openTraceFile, traceRecords } from './trace-file.ts';

/** The replay file of a machine. It has no trace and is parsed by @synod/testgen. */
export interface PropertyFile {
  readonly kind: 'property';
  readonly path: string;
  readonly text: string;
}

/** A file with a run: a replay file of the simulator, a counterexample of the checker, or a trace. */
export type RunFile =
  | { readonly kind: 'replay'; readonly file: ReplayFile; readonly trace: readonly TraceRecord[] }
  | { readonly kind: 'counterexample'; readonly file: CounterexampleFile; readonly trace: readonly TraceRecord[] }
  | { readonly kind: 'trace'; readonly file: TraceHeader; readonly trace: readonly TraceRecord[] };

/**
 * Reads the file of a run of any kind.
 * @throws SynodError `FILE_UNREADABLE`, `RUN_FILE_UNKNOWN` for any other kind of file,
 * and the errors of the format's parser.
 */
export function readAnyRun(path: string): RunFile | PropertyFile {
  const trace = openTraceFile(path);
  if (trace) return { kind: 'trace', file: trace.header, trace: [...traceRecords(path, FILE_LIMITS.run)] };
  const text = readText(path, FILE_LIMITS.run);
  const format = formatOf(text);
  switch (format?.name) {
    case 'counterexample': {
      const value = parseJson(text, `The counterexample ${path}`, 'COUNTEREXAMPLE_INVALID');
      const file = inFile(path, () => parseCounterexample(value));
      return { kind: 'counterexample', file, trace: file.trace };
    }
    case 'replay file': {
      const file = inFile(path, () => parseReplay(text));
      return { kind: 'replay', file, trace: file.trace };
    }
    case 'replay file of a machine':
      return { kind: 'property', path, text };
    default:
      throw unknown(path, text, format);
  }
}

function unknown(path: string, text: string, format: FileFormat | undefined): SynodError {
  if (format?.name === 'trace')
    return new SynodError(
      'TRACE_INVALID',
      `${path} does not start with the header of its trace; remove what stands before it, and write one record per line.`,
    );
  const found = format ? `is a ${format.name}` : text.trim() === '' ? 'is empty' : 'has no run';
  const use = format?.use ?? 'give a replay file, a counterexample or a trace';
  return new SynodError(
    'RUN_FILE_UNKNOWN',
    `${path} ${found}; ${use}. To record a run, use synod sim --save, synod property, synod check --save or synod sim --trace.`,
  );
}

/**
 * Validates every record of a run against the trace format.
 * @throws SynodError `TRACE_INVALID`.
 */
export function checkedTrace({ trace }: RunFile): readonly TraceRecord[] {
  return trace.map((record) => decodeTrace(encodeSavedRecord(record)) as TraceRecord);
}
