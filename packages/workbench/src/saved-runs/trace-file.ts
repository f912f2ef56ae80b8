import { linesOf } from '@synod/files/internal';
import { FILE_LIMITS, type FileLimit } from '@synod/files/internal/text';
import type { TraceRecord } from '@synod/protocol';
import type { TraceHeader } from '@synod/protocol/internal/trace';
import { faultsOfNotes } from '@synod/protocol/internal/trace';
import { decodeTraceLine } from '@synod/trace/internal';

/** A trace file, which may be larger than memory. */
export interface TraceFile {
  readonly header: TraceHeader;
}

/**
 * Opens a file as a trace. Undefined if its first line is not the header of a trace.
 * @throws SynodError `FILE_UNREADABLE`, `TRACE_VERSION`.
 */
export function openTraceFile(path: string): TraceFile | undefined {
  let number = 0;
  for (const first of linesOf(path, FILE_LIMITS.run)) {
    number++;
    if (first.trim() === '') continue;
    if (!/"format"\s*:\s*"synod-trace"/.test(first)) return undefined;
    const header = decodeTraceLine(first, path, number);
    return header.type === 'header' ? { header } : undefined;
  }
  return undefined;
}

/**
 * Reads the records of a trace, and converts them to the current version.
 * @throws SynodError `FILE_UNREADABLE`; `TRACE_INVALID` for a line that is not a record.
 */
export function* traceRecords(path: string, limit?: FileLimit): Generator<TraceRecord> {
  const today = faultsOfNotes();
  let number = 0;
  for (const line of linesOf(path, limit)) {
    number++;
    if (line.trim() === '') continue;
    const record = decodeTraceLine(line, path, number);
    // A restarted node writes another header.
    if (record.type !== 'header') yield today(record);
  }
}
