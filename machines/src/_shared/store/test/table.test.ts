import type { Sequence } from '@synod/protocol';
import { applyDurable, type DurableState, durableChanges } from '@synod/protocol/internal/host';
import { expect, it } from 'vitest';
import { putRow, type StoreRow, tableFromJournal } from '../table.ts';

it('a table is restored from its journal, which stays short and persists at most two rows per write', () => {
  let table = tableFromJournal<StoreRow>();
  let disk: DurableState = {};
  let written = 0;
  for (let value = 0; value < 1_000; value++) {
    const next = putRow(table, { key: `k${value % 50}`, value });
    const changes = durableChanges(['journal'], { ...table }, { ...next }) ?? [];
    for (const change of changes) written += change.kind === 'sequence' ? change.items.length : Number.NaN;
    disk = applyDurable(disk, changes);
    table = next;
  }
  expect(tableFromJournal(disk.journal as Sequence<StoreRow>).rows.toObject()).toEqual(table.rows.toObject());
  expect(table.rows.get('k49')?.value).toBe(999);
  expect(table.journal.length - table.journal.start).toBeLessThan(120);
  expect(written).toBeLessThan(2_000);
});
