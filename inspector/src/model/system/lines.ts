// The format of frames with records: a JSON header, then one record per line, which the page stores unchanged.

export const encodeTextFrame = (head: object, lines: readonly string[] = []): string =>
  lines.length === 0 ? JSON.stringify(head) : `${JSON.stringify(head)}\n${lines.join('\n')}`;

export function readFrame<T>(frame: string): { readonly head: T; readonly lines: readonly string[] } {
  const end = frame.indexOf('\n');
  if (end < 0) return { head: JSON.parse(frame) as T, lines: [] };
  return { head: JSON.parse(frame.slice(0, end)) as T, lines: frame.slice(end + 1).split('\n') };
}

/**
 * Prefixes a line with its time on the shared axis, since the nodes' clocks have different origins. Lines without the
 * prefix use the record's own time.
 */
export const withAxisTime = (axisMs: number, line: string): string => `${axisMs.toFixed(3)}\t${line}`;

/** Splits a line into its JSON and its optional axis time. */
export function splitAxisTimePrefix(line: string): { readonly json: string; readonly axisMs: number | undefined } {
  if (line.startsWith('{')) return { json: line, axisMs: undefined };
  const end = line.indexOf('\t');
  return end < 0
    ? { json: line, axisMs: undefined }
    : { json: line.slice(end + 1), axisMs: Number(line.slice(0, end)) };
}
