import { faultsOfNotes } from '@synod/protocol/internal/trace';
import { type ParsedLine, RECORD_KIND_CODES, readLine, skimLine } from '../system/read.ts';

/** A trace line and its parsed content. */
export interface UpgradedLine {
  readonly line: string;
  readonly read: ParsedLine;
}

/**
 * Returns a parser for the lines of one trace, in order. It converts version 1 fault notes, which files and older
 * publishers may contain, to `fault` records. It returns undefined for a header.
 * @throws TraceLineError
 */
export function createLineParser(): (line: string) => UpgradedLine | undefined {
  const upgrade = faultsOfNotes();
  return (line) => {
    const read = skimLine(line);
    if (read?.record.type !== 'note') return read && { line, read };
    const record = upgrade(read.record);
    if (record === read.record) return { line, read };
    // Parse the line again in full, because `skimLine` keeps only one entry of the vector clock.
    const { clock } = (readLine(line) as ParsedLine).record;
    const place = line.slice(0, line.indexOf('{'));
    return {
      line: place + JSON.stringify({ ...record, clock }),
      read: { ...read, record, kind: RECORD_KIND_CODES.fault },
    };
  };
}
