import type { HistoryRecord } from '@synod/entities';
import { type AccountContext, type AccountEntry, hashWithEntry } from './journal.ts';

/** The part of a history record that the judge needs. `length` and `hash` describe the journal after the step. */
export interface AccountRecord extends Pick<HistoryRecord, 'sequence' | 'kind'> {
  /** The id of the payment, if the record's event was taken. */
  readonly payment?: number | undefined;
  readonly length: number;
  readonly hash: number;
  /** The end of the journal. A step adds at most two entries. */
  readonly last: readonly AccountEntry[];
}

export function accountRecordOf({ sequence, kind, event, outcome, context }: HistoryRecord): AccountRecord {
  const { offset, entries, hash } = context as AccountContext;
  const payment = outcome?.taken ? (event?.payment ?? event?.output)?.id : undefined;
  return { sequence, kind, payment, length: offset + entries.length, hash, last: entries.slice(-2) };
}

/** The journal according to a stored history. */
export const entriesOf = (records: readonly AccountRecord[]): AccountEntry[] =>
  records.flatMap(({ length, last }, at) => last.slice(last.length - length + (records[at - 1]?.length ?? 0)));

/** The journal entries that each kind of step may add. */
const ADDED: Readonly<Record<string, readonly string[]>> = {
  event: ['accepted', 'accepted,sent'],
  timer: ['sent'],
  result: ['sent'],
  message: ['received'],
};

/** Compares an account's stored history with the journal that its clients have collected. */
export function historyProblem(
  records: readonly AccountRecord[],
  entries: readonly AccountEntry[],
): string | undefined {
  let [previous] = records;
  if (previous?.kind !== 'created' || previous.length > 0) return 'does not begin with its creation';
  for (const record of records.slice(1)) {
    const { sequence, kind, payment, length, hash } = record;
    if (sequence !== previous.sequence + 1 || kind === 'start') return `has a gap after record ${previous.sequence}`;
    const added = entries.slice(previous.length, length);
    const isOneStep = payment === undefined || ADDED[kind]?.includes(added.map((entry) => entry.kind).join());
    if (!isOneStep || added.some(({ id }) => id !== payment) || added.reduce(hashWithEntry, previous.hash) !== hash)
      return `differs from its journal at record ${sequence}`;
    previous = record;
  }
  return previous.length === entries.length ? undefined : `ends at entry ${previous.length} of ${entries.length}`;
}
