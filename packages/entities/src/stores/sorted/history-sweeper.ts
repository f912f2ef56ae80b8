import type { System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import type { EntityTable } from '../../contract/store.ts';
import { needsSweep } from './history.ts';
import { nextTurn } from './keys.ts';

/**
 * Makes a table remove its hidden records in the background, with commits that have no writes. It looks for them after
 * each deletion of records, and at each heartbeat. `reader` returns undefined if another node sweeps.
 */
export function withSweeps(system: System, table: EntityTable, reader: () => TableReader | undefined): EntityTable {
  let isSweeping = false;
  let isClosed = false;
  const sweep = async () => {
    if (isSweeping) return;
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
      void sweep();
      return updated;
    },
    commit(writes) {
      const committed = table.commit(writes);
      if (writes.some(({ history }) => history?.from)) committed.then(sweep, sweep);
      return committed;
    },
    close() {
      isClosed = true;
      return table.close();
    },
  };
}
