import { faultsOfNotes } from '@synod/protocol';
import { KIND, type ReadLine, readLine, skimLine } from '../world/read.ts';

/** A line of a trace, with what is read of it. */
export interface Opened {
  readonly line: string;
  readonly read: ReadLine;
}

/**
 * Reads the lines of one trace, in their order, as they are written today: files, older apps and embedders may tell of faults by the notes of
 * version 1. Undefined for a header.
 * @throws LineError
 */
export function opener(): (line: string) => Opened | undefined {
  const today = faultsOfNotes();
  return (line) => {
    const read = skimLine(line);
    if (read?.record.type !== 'note') return read && { line, read };
    const record = today(read.record);
    if (record === read.record) return { line, read };
    // What was skimmed has not all of its clock.
    const { clock } = (readLine(line) as ReadLine).record;
    const place = line.slice(0, line.indexOf('{'));
    return {
      line: place + JSON.stringify({ ...record, clock }),
      read: { ...read, record, kind: KIND.fault },
    };
  };
}
