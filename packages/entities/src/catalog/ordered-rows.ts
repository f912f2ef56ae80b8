import { setImmediate as nextTurn } from 'node:timers/promises';
import { comparePlaces, placeOf } from '../contract/order.ts';
import type { EntitySummary, OrderedQuery } from '../contract/store.ts';
import { stateIfReadable, versionOf } from '../row/state.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { LOAD_PAGE, PAGE, pagesOfRows, type QueriedTable } from './rows.ts';

// Ordered lists on any store.

/** The first page covers a served page of the default size. Each further one is four times as large, up to a limit. */
const FIRST_PAGE = 25;

/** The size of a page for which all rows must be read. */
const SCANNED_PAGE = 10_000;

type Query = Omit<OrderedQuery, 'limit'>;

/** Takes a row's times from its data. */
async function withTimes(table: BatchedTable, row: EntitySummary): Promise<EntitySummary> {
  const state = stateIfReadable(await table.load(row.id));
  if (!state?.actor || state.updatedAt === undefined) return row;
  const { updatedAt, actor } = state;
  const details = row.details ?? { updatedAt, enteredAt: [], version: versionOf(actor), error: null, fields: null };
  return { ...row, details: { ...details, createdAt: state.createdAt } };
}

/** Reads all rows that pass the filter, and keeps at most two pages of them in memory. */
async function scanPage(rows: QueriedTable, table: BatchedTable, { filter, order, after }: Query) {
  const mayLackTimes = typeof order.by === 'string' && !table.keepsCreationTimes;
  const completed = (row: EntitySummary) => (placeOf(row, order.by).value === undefined ? withTimes(table, row) : row);
  const best: EntitySummary[] = [];
  const trim = () =>
    best.sort((a, b) => comparePlaces(order, placeOf(a, order.by), placeOf(b, order.by))).splice(SCANNED_PAGE);
  for await (const page of pagesOfRows(rows, filter))
    for (let start = 0; start < page.length; start += LOAD_PAGE) {
      const part = page.slice(start, start + LOAD_PAGE);
      for (const row of mayLackTimes ? await Promise.all(part.map(completed)) : part)
        if (!after || comparePlaces(order, placeOf(row, order.by), after) > 0) best.push(row);
      if (best.length >= 2 * SCANNED_PAGE) trim();
    }
  trim();
  return best;
}

/** All rows that pass a filter, in an order. */
export async function* orderedPages(
  rows: QueriedTable,
  table: BatchedTable,
  query: Query,
  firstSize = FIRST_PAGE,
): AsyncGenerator<readonly EntitySummary[], void> {
  // Without an index, a store that sorts reads all rows for each page too.
  const largest = query.mayIndex ? PAGE : SCANNED_PAGE;
  for (let { after } = query, limit = firstSize; ; limit = Math.min(largest, 4 * limit)) {
    const ordered = await rows.ordered?.({ ...query, after, limit });
    const page = ordered ?? (await scanPage(rows, table, { ...query, after }));
    yield page;
    const last = page.at(-1);
    if (!last || page.length < (ordered ? limit : SCANNED_PAGE)) return;
    after = placeOf(last, query.order.by);
    if (page.length >= PAGE) await nextTurn();
  }
}
