import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { BatchedTable } from './batched-table.ts';
import { LOAD_PAGE, pagesOfRows } from './catalog/rows.ts';
import { entityLabel } from './errors.ts';
import { readHistory } from './history/read.ts';
import { Redactor } from './history/redact.ts';
import { idOfRow } from './ids.ts';
import { stateOfRow } from './row/state.ts';

/** Lets `checkUpgrade` read the stored entities without starting them. */
export async function* storedEntities(table: BatchedTable, name: string, secrets: readonly string[]) {
  const redact = (actor: ActorRecord) => new Redactor(secrets).actor(actor);
  const pages = pagesOfRows({ list: (query) => table.call((store) => store.list(query)) }, {}, undefined, LOAD_PAGE);
  for await (const page of pages) {
    const rows = await Promise.all(page.map(({ id }) => table.load(id)));
    for (const [at, summary] of page.entries()) {
      const id = idOfRow(summary.id);
      const state = () => stateOfRow(rows[at], entityLabel(name, id));
      yield {
        id,
        redact,
        actor: () => state().actor,
        history: () => (state().history ? readHistory(table, name, id) : []),
      };
      // A store in this process may answer without a turn of the event loop, which would hold up requests and signals.
      await nextTurn();
    }
  }
}
