import { Sequence } from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import type { StoreValue } from './messages.ts';

export interface StoreRow {
  readonly key: string;
  readonly value: StoreValue;
}

/**
 * A replica's copy of the data, as two fields of its context.
 * A write appends one row to the disk, however large the table is.
 */
export interface StoreTable<R extends StoreRow = StoreRow> {
  /** Durable. The last row for a key wins. */
  readonly journal: Sequence<R>;
  readonly rows: ImmutableMap<string, R>;
}

export const tableFromJournal = <R extends StoreRow>(journal: Sequence<R> = Sequence.empty()): StoreTable<R> => ({
  journal,
  rows: immutableMap(journal.slice(journal.start).map((row) => [row.key, row])),
});

export const storedValue = ({ rows }: StoreTable, key: string): StoreValue => rows.get(key)?.value ?? null;

/** The journal may hold this many overwritten rows, plus one per key, before it is compacted. */
const SLACK = 16;

export function putRow<R extends StoreRow>(table: StoreTable<R>, row: R): StoreTable<R> {
  const rows = table.rows.set(row.key, row);
  const journal = table.journal.append([row]);
  if (journal.length - journal.start <= 2 * rows.size + SLACK) return { rows, journal };
  const current = journal.slice(journal.start).filter((each) => rows.get(each.key) === each);
  return { rows, journal: journal.drop(journal.length).append(current) };
}
