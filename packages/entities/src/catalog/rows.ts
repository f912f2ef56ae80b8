import { setImmediate as nextTurn } from 'node:timers/promises';
import { isSynodError, SynodError } from '@synod/protocol';
import { longestStays, needsDetails, predicateOf, RowGroups } from '../contract/filter.ts';
import type { EntitySummary, EntityTable, GroupQuery, RowFilter, RowGroup, SearchQuery } from '../contract/store.ts';

// Queries on any store. They need no machine, and their ids are those of rows.

export type QueriedTable = Pick<
  EntityTable,
  'list' | 'search' | 'ordered' | 'groups' | 'failed' | 'troubleSigns' | 'isInByteOrder'
>;

export const PAGE = 1_000;

/** The size of a page whose rows are loaded. */
export const LOAD_PAGE = 100;

/** The first page of a search is small, because a rare match makes a full page slow, and few may be wanted. */
const FIRST_SEARCH_PAGE = 100;

/** A list looks at this many rows for proof that its fields exist. */
export const SAMPLE_ROWS = 100;

const unsupported = (why: string) =>
  new SynodError('ENTITY_UNSUPPORTED', `Cannot select entities by their fields, times or version: ${why}`);

/** All rows that pass a filter, in pages of at most `size` rows. A page may be empty. */
export async function* pagesOfRows(
  table: QueriedTable,
  filter: RowFilter,
  from?: string,
  size = PAGE,
): AsyncGenerator<readonly EntitySummary[], void> {
  const { state, status, where, lacks } = filter;
  const hint = (where ?? lacks) && { hint: { where, lacks } };
  const search = needsDetails(filter) ? table.search?.bind(table) : undefined;
  const passes = predicateOf(filter);
  const firstSize = hint || needsDetails(filter) ? Math.min(size, FIRST_SEARCH_PAGE) : size;
  for (let after = from, limit = firstSize; ; limit = size) {
    const page = await (search
      ? search({ ...filter, after: after === undefined ? after : { id: after }, limit })
      : table.list({ state, status, after, limit, ...hint }));
    yield search ? page : page.filter(passes);
    if (page.length < limit) return;
    after = page.at(-1)?.id;
    // A store in this process may answer without a turn of the event loop, which would hold up requests and leases.
    if (limit >= PAGE) await nextTurn();
  }
}

/** One page of the rows that pass a filter. @throws SynodError `ENTITY_UNSUPPORTED`. */
export async function searchRows(table: QueriedTable, query: SearchQuery): Promise<readonly EntitySummary[]> {
  const { state, status, after, limit } = query;
  if (!needsDetails(query) && !query.lacks && !query.isByStay)
    return table.list({ state, status, after: after?.id, limit });
  if (table.search) return table.search(query);
  if (query.isByStay) return longestStays(pagesOfRows(table, query), query);
  const rows: EntitySummary[] = [];
  for await (const page of pagesOfRows(table, query, after?.id)) if (rows.push(...page) >= limit) break;
  return rows.slice(0, limit);
}

/** All rows that pass a filter, in pages that are small enough to be loaded. Only the last page is not full. */
export async function* searchPages(
  table: QueriedTable,
  filter: RowFilter,
): AsyncGenerator<readonly EntitySummary[], void> {
  for (let after: EntitySummary | undefined; ;) {
    const page = await searchRows(table, { ...filter, after: after && { id: after.id }, limit: LOAD_PAGE });
    yield page;
    after = page[LOAD_PAGE - 1];
    if (!after) return;
  }
}

export const hasField = ({ details }: EntitySummary, name: string): boolean =>
  Object.hasOwn(details?.fields ?? {}, name);

export async function groupPages(pages: AsyncIterable<readonly EntitySummary[]>): Promise<RowGroup[]> {
  const groups = new RowGroups();
  for await (const page of pages) for (const row of page) groups.add(row);
  return groups.all();
}

/** Counts the rows that pass a filter. @throws SynodError `ENTITY_UNSUPPORTED`. */
export async function groupRows(table: QueriedTable, query: GroupQuery): Promise<readonly RowGroup[]> {
  return table.groups ? table.groups(query) : groupPages(pagesOfRows(table, query));
}

/** Like `groupRows`, for a caller that reads no `enteredAt`. */
export const countedGroups = (table: QueriedTable, filter: RowFilter): Promise<readonly RowGroup[]> =>
  groupRows(table, { ...filter, ignoresEntries: true });

export const totalOf = (groups: readonly RowGroup[]): number => groups.reduce((sum, { count }) => sum + count, 0);

/** Selects the rows in the filter's state and status that lack a column for its other conditions. */
export const unknownRowsOf = ({ state, status, where = {} }: RowFilter) => ({
  state,
  status,
  lacks: Object.keys(where),
});

/**
 * Counts the rows that a filter cannot judge.
 * @throws SynodError `ENTITY_UNSUPPORTED` or `ENTITY_INVALID` if no row of the table has that column.
 */
export async function countUnknownRows(table: QueriedTable, filter: RowFilter): Promise<number> {
  if (!needsDetails(filter)) return 0;
  const lacking = unknownRowsOf(filter);
  const unknown = totalOf(await countedGroups(table, lacking));
  if (unknown > 0) await checkFieldsExist(table, lacking.lacks, 'condition');
  return unknown;
}

/** Marks the query of a list in a page. It may use a field that no entity has yet, and computes only so many rows. */
export const FOR_PAGE = Symbol.for('synod.listForPage');

export const isMissingField = (error: unknown): error is SynodError =>
  isSynodError(error, 'ENTITY_INVALID') && error.details?.missingField !== undefined;

/** It may read all rows. @throws SynodError `ENTITY_UNSUPPORTED`, `ENTITY_INVALID`. */
export async function checkFieldsExist(table: QueriedTable, names: readonly string[], use: string): Promise<void> {
  const all = await countedGroups(table, {});
  if (!all.some(({ details }) => details))
    throw unsupported(
      `no row has these details. Call migrateAll() if an early release has stored the rows. A custom store must keep "details" in commit, and return them from load and list.`,
    );
  for (const name of names)
    if (totalOf(await countedGroups(table, { lacks: [name] })) >= totalOf(all))
      throw new SynodError(
        'ENTITY_INVALID',
        `Invalid ${use} on ${JSON.stringify(name)}, because no entity has this field; check its spelling, or add it to the option fields.`,
        { details: { missingField: name } },
      );
}

/** The size of a page whose rows each get a request. It leaves room for the app's own requests. */
export const requestPageOf = ({ maxActive, maxPending }: { maxActive: number; maxPending: number }): number =>
  Math.ceil(Math.min(LOAD_PAGE, maxActive / 2, maxPending / 2));
