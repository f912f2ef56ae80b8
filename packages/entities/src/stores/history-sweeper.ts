import type { System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import type { EntityTable } from '../store.ts';
import { nextTurn } from './row-queries.ts';
import { needsSweep } from './sorted-history.ts';

/**
 * Makes a table remove its hidden records in the background, with commits that have no writes. Each heartbeat looks for such
 * records. `reader` returns undefined if another node sweeps.
 */
export function withSweeps(system: System, table: EntityTable, reader: () => TableReader | undefined): EntityTable {
  let [isSweeping, isClosed] = [false, false];
  const sweep = async () => {
    isSweeping = true;
    try {
      for (let rows = reader(); rows && !isClosed && needsSweep(rows); rows = reader()) {
        await table.commit([]);
        await nextTurn(system);
      }
    } catch {
      // The system reports a failed disk, and the next heartbeat tries again.
    }
    isSweeping = false;
  };
  return {
    ...table,
    updateOwnership(update) {
      const updated = table.updateOwnership(update);
      if (!isSweeping) void sweep();
      return updated;
    },
    close() {
      isClosed = true;
      return table.close();
    },
  };
}
