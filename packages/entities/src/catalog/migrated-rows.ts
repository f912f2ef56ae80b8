import { setImmediate as nextTurn } from 'node:timers/promises';
import { longestStays, predicateOf } from '../contract/filter.ts';
import { compareIds, comparePlaces, placeOf } from '../contract/order.ts';
import type { EntitySummary, OrderedQuery, RowFilter, SearchQuery } from '../contract/store.ts';
import { groupPages, PAGE, pagesOfRows, type QueriedTable } from './rows.ts';
import type { StateMap } from './state-map.ts';

// Answers queries as if all rows were migrated. It reads only their columns.
// A query for a state that this machine lacks gets the rows as they are stored.

type ReadPage = (
  state: string | undefined,
  after: string | undefined,
  limit: number,
) => Promise<readonly EntitySummary[]>;

/**
 * The rows of some stored states after an id, up to the id `end` at which the first of their pages ends.
 * The states are read in order, so that a row which is migrated meanwhile is found in the last one.
 */
async function readTogether(
  read: ReadPage,
  states: readonly (string | undefined)[],
  after: string | undefined,
  limit: number,
) {
  const rows = new Map<string, EntitySummary>();
  let end: string | undefined;
  for (const state of states) {
    const page = await read(state, after, limit);
    for (const row of page) rows.set(row.id, row);
    const last = page[limit - 1]?.id;
    if (last !== undefined && (end === undefined || compareIds(last, end) < 0)) end = last;
  }
  if (states.length === 1) return { rows: [...rows.values()], end };
  const complete = [...rows.values()].filter(({ id }) => end === undefined || compareIds(id, end) <= 0);
  return { rows: complete.sort((a, b) => compareIds(a.id, b.id)), end };
}

/** One page of the rows that are in `state` after their migration. It merges their sources as `readTogether` does. */
async function orderedPageOf(stored: QueriedTable, map: StateMap, state: string, query: OrderedQuery) {
  const { filter, order } = query;
  const compare = (a: EntitySummary, b: EntitySummary) =>
    comparePlaces(order, placeOf(a, order.by), placeOf(b, order.by));
  const found: EntitySummary[] = [];
  for (let { after, limit } = query; ; limit = Math.min(PAGE, 4 * limit)) {
    const rows = new Map<string, EntitySummary>();
    let end: EntitySummary | undefined;
    for (const source of map.sourcesOf(state) ?? [undefined]) {
      // The store would take the time of the stored state.
      const conditions = { ...filter, state: source, enteredBefore: undefined };
      const page = await stored.ordered?.({ ...query, filter: conditions, after, limit });
      if (!page) return undefined;
      for (const row of page) rows.set(row.id, map.migrated(row));
      const last = page[limit - 1];
      if (last && (!end || compare(last, end) < 0)) end = last;
    }
    const complete = [...rows.values()].filter((row) => !end || compare(row, end) <= 0);
    found.push(...complete.filter(predicateOf(filter)).sort(compare));
    if (!end || found.length >= query.limit) return found.slice(0, query.limit);
    after = placeOf(end, order.by);
    if (limit >= PAGE) await nextTurn();
  }
}

/** `isCurrent` tells that no row needs a migration. */
export function migratedRows(stored: QueriedTable, map: StateMap, isCurrent: () => boolean): QueriedTable {
  const search = stored.search?.bind(stored);
  const groups = stored.groups?.bind(stored);
  const migrated = (rows: readonly EntitySummary[]) => rows.map((row) => map.migrated(row));

  /** One page of the rows that are in `state` after their migration, and pass `filter`. */
  async function pageOf(state: string, filter: RowFilter, from: string | undefined, limit: number, read: ReadPage) {
    const sources = map.sourcesOf(state);
    // Pages in an unknown order cannot be merged.
    const states = sources && (sources.length === 1 || stored.isInByteOrder) ? sources : [undefined];
    const passes = predicateOf(filter);
    const found: EntitySummary[] = [];
    for (let after = from, size = limit; ; size = Math.max(limit, PAGE)) {
      const { rows, end } = await readTogether(read, states, after, size);
      found.push(...migrated(rows).filter(passes));
      if (end === undefined || found.length >= limit) return found.slice(0, limit);
      after = end;
      if (size >= PAGE) await nextTurn();
    }
  }

  async function searchMigrated(search: NonNullable<QueriedTable['search']>, query: SearchQuery) {
    const { isByStay, after: from, limit: size, ...filter } = query;
    if (map.isForeign(filter.state)) return search(query);
    if (filter.state === undefined || isCurrent()) return migrated(await search(query));
    if (isByStay) return longestStays(pagesOfRows(table, filter), query);
    // The store would take the time of the stored state.
    const { enteredBefore: _, ...conditions } = filter;
    return pageOf(filter.state, filter, from?.id, size, (state, id, limit) =>
      search({ ...conditions, state, after: id === undefined ? id : { id }, limit }),
    );
  }

  async function groupMigrated(groups: NonNullable<QueriedTable['groups']>, filter: RowFilter) {
    const { state, enteredBefore } = filter;
    if (map.isForeign(state)) return groups(filter);
    if (state === undefined || isCurrent()) return (await groups(filter)).map((group) => map.migrated(group));
    if (enteredBefore !== undefined) return groupPages(pagesOfRows(table, filter));
    // One call counts each row once, also if it is migrated meanwhile.
    const sources = map.sourcesOf(state);
    const all = await groups({ ...filter, state: sources?.length === 1 ? sources[0] : undefined });
    return all.map((group) => map.migrated(group)).filter(({ states }) => states.includes(state));
  }

  const table: QueriedTable = {
    isInByteOrder: stored.isInByteOrder ?? false,
    async list(query) {
      if (map.isForeign(query.state)) return stored.list(query);
      if (query.state === undefined || isCurrent()) return migrated(await stored.list(query));
      return pageOf(query.state, { state: query.state }, query.after, query.limit, (state, after, limit) =>
        stored.list({ ...query, state, after, limit }),
      );
    },
    async ordered(query) {
      const { state } = query.filter;
      if (map.isForeign(state)) return stored.ordered?.(query);
      if (state !== undefined && !isCurrent()) return orderedPageOf(stored, map, state, query);
      const rows = await stored.ordered?.(query);
      return rows && migrated(rows);
    },
    ...(search && { search: (query) => searchMigrated(search, query) }),
    ...(groups && { groups: (filter) => groupMigrated(groups, filter) }),
  };
  return table;
}
