import { exceededJsonLimit, jsonFault } from '@synod/files/internal/text';
import { decodeTrace, isSynodError, SynodError } from '@synod/protocol';
import type { RecordedLine, TraceHeader } from '@synod/protocol/internal/trace';

/**
 * Decodes a line of a trace file. Errors name the file, the line and the column.
 * @throws SynodError `TRACE_INVALID`, `TRACE_VERSION`.
 */
export function decodeTraceLine(text: string, name: string, line: number): RecordedLine | TraceHeader {
  try {
    const excess = exceededJsonLimit(text);
    if (excess) throw new SynodError('TRACE_INVALID', `A line of the trace ${excess}.`);
    return decodeTrace(text);
  } catch (error) {
    if (!isSynodError(error)) throw error;
    const said = error.cause instanceof SyntaxError ? whyNoRecord(text) : `: ${error.message}`;
    throw new SynodError(error.code, `${name}, line ${line}${said}`, { cause: error });
  }
}

/** Whether a line is only the beginning of a record, as a process leaves it that is killed while it writes. */
export const isCutLine = (text: string): boolean => text.at(-1) !== '}' || jsonFault(text)?.isCut === true;

function whyNoRecord(text: string): string {
  const fault = jsonFault(text);
  if (!fault) return ': A trace must not have comments or trailing commas.';
  if (fault.isCut) return ': The line is cut off.';
  return `, column ${fault.column}: The line is not valid JSON: ${fault.cause}.`;
}
