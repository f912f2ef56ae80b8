import { predicateOf } from '../contract/filter.ts';
import { compareIds, comparePlaces, placeOf } from '../contract/order.ts';
import type { EntitySummary, RowFilter, RowGroup, RowOrder } from '../contract/store.ts';
import { groupPages, type QueriedTable } from './rows.ts';

// A query with several values has one filter for each combination of them. A store reads each filter from its index,
// and these functions join the results. The filters differ only in `state` and in the values of `where`.

export type Pages = AsyncGenerator<readonly EntitySummary[], void>;
type Compare = (a: EntitySummary, b: EntitySummary) => number;

export interface FilterReader extends Pick<QueriedTable, 'isInByteOrder'> {
  pagesOf(filter: RowFilter): Pages;
}

interface GroupReader extends FilterReader {
  groupsOf(filter: RowFilter): Promise<readonly RowGroup[]>;
  /** Whether the machine lacks a state. The groups of such a state have their stored names. */
  isForeign(state: string): boolean;
}

/** One of the filters for each of their states. */
export const onePerState = (filters: readonly RowFilter[]): RowFilter[] => [
  ...new Map(filters.map((filter) => [filter.state, filter])).values(),
];

export function predicateOfAny(filters: readonly RowFilter[]): (row: EntitySummary) => boolean {
  const predicates = filters.map(predicateOf);
  return (row) => predicates.some((passes) => passes(row));
}

/** Returns no rows only at the end. */
async function nextRows(pages: Pages): Promise<readonly EntitySummary[]> {
  for (let page = await pages.next(); !page.done; page = await pages.next())
    if (page.value.length > 0) return page.value;
  return [];
}

/** Each page goes up to the first row at which a source must be read again. A row of several sources comes once. */
export async function* mergedPages(all: readonly Pages[], compare: Compare): Pages {
  let sources = all.map((pages) => ({ pages, rows: [] as EntitySummary[] }));
  for (;;) {
    // The sources take turns, so that one list cannot occupy all connections of a pool.
    for (const source of sources) if (source.rows.length === 0) source.rows = [...(await nextRows(source.pages))];
    sources = sources.filter(({ rows }) => rows.length > 0);
    const [end] = sources.flatMap(({ rows }) => rows.slice(-1)).sort(compare);
    if (!end) return;
    const ready = sources.flatMap(({ rows }) => {
      const beyond = rows.findIndex((row) => compare(row, end) > 0);
      return rows.splice(0, beyond < 0 ? rows.length : beyond);
    });
    yield [...new Map(ready.map((row) => [row.id, row])).values()].sort(compare);
  }
}

/** All rows that pass any of the filters, in `order` or else by id. */
export async function* pagesOfAny(reader: FilterReader, filters: readonly RowFilter[], order?: RowOrder): Pages {
  const sources = filters.map(reader.pagesOf);
  if (sources.length <= 1) yield* sources[0] ?? [];
  else if (order)
    yield* mergedPages(sources, (a, b) => comparePlaces(order, placeOf(a, order.by), placeOf(b, order.by)));
  else if (reader.isInByteOrder) yield* mergedPages(sources, (a, b) => compareIds(a.id, b.id));
  else {
    // The pages of a custom store have an unknown order, and cannot be merged.
    const passes = predicateOfAny(filters);
    for await (const page of reader.pagesOf({ status: filters[0]?.status })) yield page.filter(passes);
  }
}

/** Counts the rows that pass any of the filters. A row that is in several of their states counts for the first. */
export async function groupsOfAny(reader: GroupReader, filters: readonly RowFilter[]): Promise<RowGroup[]> {
  const states = onePerState(filters).flatMap(({ state }) => state ?? []);
  // In these cases, a group does not tell which of its rows also pass the filter of another state.
  const needsRows = filters[0]?.enteredBefore !== undefined || states.some(reader.isForeign);
  if (states.length > 1 && needsRows) return groupPages(pagesOfAny(reader, filters));
  const groups: RowGroup[] = [];
  for (const filter of filters)
    for (const group of await reader.groupsOf(filter))
      if (states.find((state) => group.states.includes(state)) === filter.state) groups.push(group);
  return groups;
}
