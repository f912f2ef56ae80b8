import { SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { Validator } from '../validator.ts';
import type { TraceVerdict, ValidationSummary, ValidationTarget, ValidatorOptions } from '../verdict.ts';
import { mergeTraces, type TraceReader } from './read.ts';

export interface JudgeOptions extends Omit<ValidatorOptions, 'header' | 'limits'> {
  /** Called regularly with the number of records so far. */
  readonly onProgress?: (records: number) => void;
  /** Stops the validation early. The verdict then covers the records read so far. */
  readonly signal?: AbortSignal;
}

/** The number of records between progress reports. */
const EVERY = 2_000;

/**
 * Validates the traces of one run, either one for each node or one for all nodes, up to the first record that does not
 * match. Memory is bounded.
 * @throws SynodError `TRACE_INCOMPLETE` when the traces were recorded with different settings; `NOTHING_JUDGED` when
 * they contain no actor with one of the machines, or hide the secrets of all. Also throws errors from reading the
 * traces.
 */
export async function judgeTraces(
  traces: readonly TraceReader[],
  target: ValidationTarget | readonly ValidationTarget[],
  options: JudgeOptions = {},
): Promise<TraceVerdict> {
  const { onProgress, signal, ...rest } = options;
  const header = traces[0]?.header;
  if (traces.some((trace) => canonical(trace.header.recording) !== canonical(header?.recording)))
    throw new SynodError(
      'TRACE_INCOMPLETE',
      'The traces were recorded with different limits; record all of them with recordTrace of synod/runtime.',
    );
  const validator = new Validator(target, { ...rest, ...(header && { header }) });
  let records = 0;
  const ended = (nodes: Iterable<string>) => validator.end(nodes);
  for await (const { record, opaque } of mergeTraces(
    traces.map((trace) => trace.records),
    ended,
  )) {
    if (validator.next(record, opaque)) break;
    if (++records % EVERY === 0) onProgress?.(records);
    if (signal?.aborted) break;
  }
  const verdict = validator.verdict();
  if (verdict.valid && verdict.summary.actors.length === 0 && !signal?.aborted) throw nothingJudged(verdict.summary);
  return verdict;
}

const nothingJudged = ({ notJudged, withSecrets, records }: ValidationSummary): SynodError =>
  new SynodError(
    'NOTHING_JUDGED',
    withSecrets
      ? `The trace hides the secrets of its actors (${withSecrets.slice(0, 3).join(', ')}${withSecrets.length > 3 ? ', …' : ''}), so their steps cannot be replayed. The order, clocks and deliveries of its ${records} records are right. Test these machines with synod check and synod sim.`
      : `No actor of the trace could be checked (${notJudged.slice(0, 3).join('; ') || 'it has none'}); give the machines that recorded it.`,
  );
