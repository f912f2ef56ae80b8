import type { TraceRecord } from '@synod/protocol';
import { checkedTrace, readAnyRun } from './run-file.ts';
import { openTraceFile, traceRecords } from './trace-file.ts';

export interface SavedRun {
  readonly records: Iterable<TraceRecord>;
  /** The unit of the records' times. */
  readonly unit: 'ms' | 'step';
}

/**
 * Opens a saved run and validates each record. A trace is read lazily, and again for each iteration, because a long one
 * does not fit into memory. Other files are read at once.
 * @throws SynodError as `readAnyRun`; during iteration, `TRACE_INVALID` for a line that is not a record.
 */
export async function openSavedRun(path: string, module: string | undefined): Promise<SavedRun> {
  if (openTraceFile(path)) return { records: { [Symbol.iterator]: () => traceRecords(path) }, unit: 'ms' };
  const run = readAnyRun(path);
  if (run.kind === 'property') return (await import('./recording.ts')).recordMachineRun(run, module);
  return { records: checkedTrace(run), unit: run.kind === 'counterexample' ? 'step' : 'ms' };
}
