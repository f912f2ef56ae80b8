// The entities in trouble. The marks are in the data of the rows, and an index in memory has those with a failure.

import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import type { EntityRow, EntityTable, FailedRow } from '../../contract/store.ts';
import { marksOfRow } from '../../row/marks.ts';
import { KEPT_FROM } from '../../row/state.ts';
import type { FieldIndexes } from './field-indexes.ts';
import { nextTurn, SCAN_KEYS, successor, tolerantReader } from './keys.ts';
import { readRow, statusPrefix, timePrefix } from './rows.ts';

/** Neither a field nor an order has an index of this name, because it is no JSON. */
const INDEX = 'failed';
const TAG = 'f:';

const hasKey = (reader: TableReader, prefix: string, from = prefix): boolean => reader.keys(prefix, from, 1).length > 0;

/** Whether a row with work in progress may pass a test. Such rows come first in the index of times. */
function mayHaveBusy(reader: TableReader, passes: (row: EntityRow) => boolean): boolean {
  const busy = timePrefix(0);
  const keys = reader.keys(busy, busy, SCAN_KEYS);
  // More rows would hold up the event loop. The caller reads them in pages.
  if (keys.length === SCAN_KEYS) return true;
  return keys.some((key) => {
    const row = readRow(reader, key.slice(key.indexOf(':') + 1));
    return !!row && passes(row);
  });
}

/** The `wakeAt` of a row with work in progress hides its timers. */
function mayBeOverdue(reader: TableReader, before: number): boolean {
  const [next] = reader.keys('w', timePrefix(1), 1);
  if (next !== undefined && next < timePrefix(Math.floor(before) + 1)) return true;
  return mayHaveBusy(reader, (row) => (marksOfRow(row).timerAt ?? Infinity) < before);
}

export function troubleQueries(
  system: System,
  read: StorageTable['read'],
  indexes: FieldIndexes,
): Required<Pick<EntityTable, 'failed' | 'troubleSigns'>> {
  async function builtIndex() {
    const index = indexes.ensure(system, read, INDEX, ({ status, data }) =>
      marksOfRow({ status, data }).failure ? [TAG] : [],
    );
    await index.built;
    return index;
  }

  return {
    async failed({ after, limit }) {
      if (after !== undefined) await nextTurn(system);
      const index = await builtIndex();
      return read((reader) => {
        if (!index.isComplete) return undefined;
        const ids = index.keysFrom(TAG, successor(after), limit);
        const rows = ids.flatMap((id): FailedRow | [] => {
          const row = readRow(tolerantReader(reader), id);
          const failure = row && marksOfRow(row).failure;
          return failure
            ? { id, status: row.status, states: row.states, ...(row.details && { details: row.details }), failure }
            : [];
        });
        // A row has been damaged since it entered the index. A short page would end the search.
        return rows.length < ids.length ? undefined : rows;
      });
    },
    async troubleSigns(overdueBefore) {
      const index = await builtIndex();
      return read((reader) => ({
        parked: hasKey(reader, statusPrefix('parked')),
        failed: !index.isComplete || index.keysFrom(TAG, '', 1).length > 0,
        overdue: mayBeOverdue(tolerantReader(reader), overdueBefore),
        messages: mayHaveBusy(tolerantReader(reader), ({ status }) => status === null),
        deadLetters: hasKey(reader, 'w', timePrefix(KEPT_FROM)),
      }));
    },
  };
}
