import { decodeTrace, encodeRecording, type Specification, type TraceRecord } from '@synod/protocol';
import { type RecordedLine, recordingHeader, type TraceHeader } from '@synod/protocol/internal/trace';
import { simulate } from '@synod/simulator';
import type { TraceVerdict } from '@synod/validator';
import {
  restoreRecordValues,
  type ValidationTarget,
  Validator,
  type ValidatorOptions,
} from '@synod/validator/internal';

/** The network guarantees that remain in a simulation with faults. */
export const SIMULATED_GUARANTEES = { fifo: false, once: false, prompt: false, byReference: true } as const;

/** The in-memory trace of a simulation with all faults. */
export const simulatedTrace = (specification: Specification, seed: number, seconds: number): readonly TraceRecord[] =>
  simulate(specification, { seed, seconds, trace: true, guards: true }).trace ?? [];

export const specificationOf = async (name: string): Promise<Specification> =>
  (
    (await import(new URL(`../../../../machines/src/${name}/verify/specification.ts`, import.meta.url).href)) as {
      specification: Specification;
    }
  ).specification;

/** Validates in-memory records. */
export function judgeLive(
  records: readonly TraceRecord[],
  judged: ValidationTarget,
  options: ValidatorOptions = {},
): TraceVerdict {
  const validator = new Validator(judged, options);
  for (const record of records) if (validator.next(record)) break;
  return validator.verdict();
}

/** A recording's header after a round trip through the file format. */
export const headerOf = (about: Readonly<Record<string, unknown>> = {}): TraceHeader =>
  JSON.parse(JSON.stringify(recordingHeader(about))) as TraceHeader;

/** A record after a round trip through the file format. `cut` means that it was already truncated. */
export const asReadFromFile = (record: TraceRecord, isCut = false): RecordedLine =>
  decodeTrace(isCut ? encodeRecording(record, {}) : encodeRecording(record)) as RecordedLine;

/** Validates trace lines that are in the form in which a file stores them. */
export function judgeAsFile(
  lines: readonly RecordedLine[],
  judged: ValidationTarget | readonly ValidationTarget[],
  about: Readonly<Record<string, unknown>> = {},
): TraceVerdict {
  const validator = new Validator(judged, { header: headerOf(about) });
  for (const line of lines) {
    // Copy the lines: restoring mutates them, and a test validates them more than once.
    const { record, opaque } = restoreRecordValues(line.types ? structuredClone(line) : line);
    if (validator.next(record, opaque)) break;
  }
  return validator.verdict();
}
