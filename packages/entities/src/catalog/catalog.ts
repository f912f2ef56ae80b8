import { SynodError } from '@synod/protocol';
import { adviceFor, checkOptions, isPlainObject } from '@synod/statechart/internal';
import { stateIndexOf } from '@synod/statechart/internal/host';
import type { EntityCounts, EntityListQuery } from '../api/list-types.ts';
import type { EntityTrouble } from '../api/trouble-types.ts';
import type { EntitiesApi } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import { OwnerDirectory } from '../client/directory.ts';
import type { EntitiesParts } from '../client/parts.ts';
import type { EntitySummary, EntityTable, RowFilter } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityInvalidError, storeUnavailableError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { rowIdOf } from '../values/ids.ts';
import { groupsOfAny, mergedPages, onePerState, type Pages, pagesOfAny, predicateOfAny } from './any-of.ts';
import { CONDITIONS, filtersOfQuery, hasStatePath, orderOfQuery } from './conditions.ts';
import { type Gaps, QueryGaps } from './gaps.ts';
import type { KindRows } from './kind-rows.ts';
import { ListPlanner } from './list-planner.ts';
import { migrateEntities } from './migrate.ts';
import { countsOfGroups } from './results.ts';
import { correctedPages, type Rollback } from './rollback.ts';
import { countedGroups, FOR_PAGE, groupPages, LOAD_PAGE, pagesOfRows, type QueriedTable } from './rows.ts';
import { runningVersionOf } from './stranded.ts';
import { summarize } from './summary.ts';
import type { TroubleSource } from './trouble-source.ts';
import { troubledPages } from './troubled-rows.ts';

const KEYS = `${CONDITIONS} trouble` as const;

/** Reads the rows that have a trouble, and pass one of the filters. */
export type TroublePages = (
  trouble: EntityTrouble,
  filters: readonly RowFilter[],
) => AsyncIterable<readonly EntitySummary[]>;

/** Reads the rows that pass one of the filters, with computed columns in place of outdated ones. */
export type ExactPages = (filters: readonly RowFilter[]) => Pages;

/** Refuses a state that neither the machine nor a stored entity has. @throws SynodError `ENTITY_INVALID`. */
async function checkStates({ machine, name }: EntitySettings, rows: QueriedTable, filters: readonly RowFilter[]) {
  for (const { state } of onePerState(filters)) {
    if (state === undefined || hasStatePath(machine.config as object, state)) continue;
    if ((await rows.list({ state, limit: 1 })).length > 0) continue;
    const paths = [...stateIndexOf(machine).byPath.keys()].filter(Boolean);
    const whole = paths.find((path) => path.endsWith(`.${state}`));
    const advice = paths.length > 0 ? adviceFor(whole ?? state, paths, {}) : 'leave it out';
    throw entityInvalidError(`state ${JSON.stringify(state)}, which the entities "${name}" do not have`, advice);
  }
}

function groupAll({ rows, map }: KindRows, filters: readonly RowFilter[], rollback?: Rollback) {
  const pagesOf = (filter: RowFilter) => (rollback ? correctedPages(rollback, filter) : pagesOfRows(rows, filter));
  const groupsOf = (filter: RowFilter) => (rollback ? groupPages(pagesOf(filter)) : countedGroups(rows, filter));
  const isForeign = (state: string) => map.isForeign(state);
  const { isInByteOrder = false } = rows;
  return groupsOfAny({ isInByteOrder, pagesOf, groupsOf, isForeign }, filters);
}

/** Replaces the gaps in pages of stored rows, in an unknown order. The pages must have all of them. */
async function* withGapsInPlace(pages: Pages, { ids, matches }: Gaps, passes: (row: EntitySummary) => boolean): Pages {
  for await (const page of pages)
    yield page.flatMap((row) => {
      const computed = matches.get(row.id);
      if (ids.has(row.id)) return computed ? { ...row, ...computed } : [];
      return passes(row) ? row : [];
    });
}

async function* withoutGaps(pages: Pages, { ids }: Gaps): Pages {
  for await (const page of pages) yield page.filter(({ id }) => !ids.has(id));
}

async function* inPages(rows: readonly EntitySummary[]): Pages {
  for (let start = 0; start < rows.length; start += LOAD_PAGE) yield rows.slice(start, start + LOAD_PAGE);
}

/** A group does not tell which of its rows are gaps, so this reads the rows. */
async function* pagesToCount(
  { rows }: KindRows,
  filters: readonly RowFilter[],
  gaps: Gaps,
  rollback?: Rollback,
): Pages {
  const pagesOf = (filter: RowFilter) => (rollback ? correctedPages(rollback, filter) : pagesOfRows(rows, filter));
  yield* withoutGaps(pagesOfAny({ isInByteOrder: rows.isInByteOrder ?? false, pagesOf }, filters), gaps);
  yield [...gaps.matches.values()];
}

/** The operations on all entities of a name. */
export function catalogOf(
  settings: EntitySettings,
  parts: { table: BatchedTable; opened: EntityTable; ownership: Ownership; calls: EntityCalls },
  kindRows: KindRows,
): Pick<EntitiesApi, 'list' | 'count' | 'summary' | 'migrateAll'> &
  Pick<EntitiesParts, 'indexList'> & { pagesInTrouble: TroublePages; exactPages: ExactPages } {
  const { name } = settings;
  const { table, opened, ownership } = parts;
  const { stored, rows } = kindRows;
  const { isInByteOrder = false } = rows;
  const gaps = new QueryGaps(settings, table, ownership, kindRows);
  const planner = new ListPlanner(settings, rows, table, opened);
  // The first query by a field tries again, and reports a failure of the store.
  if (settings.isHost) gaps.sample.take().catch(() => {});

  async function findRollback(needsParked: boolean): Promise<Rollback | undefined> {
    // A client writes to the ownership table in order to read it, which its other queries avoid.
    if (needsParked && ownership instanceof OwnerDirectory) await ownership.refresh();
    const running = runningVersionOf(ownership.table$.value, settings.version);
    if (!ownership.table$.value.shards.some(({ version }) => version > running)) return undefined;
    return { name, table, rows, running };
  }

  async function troubleSource(): Promise<TroubleSource> {
    if (ownership instanceof OwnerDirectory) {
      await ownership.refresh();
      if (ownership.failure) throw storeUnavailableError(ownership.failure);
    }
    const { members, shards } = withoutClients(ownership.table$.value);
    const hostVersions = members.map(({ version }) => version);
    return { name, table, stored, now: settings.wallTime(), hostVersions, shards };
  }

  async function* troubled(trouble: EntityTrouble, after?: string): Pages {
    for await (const page of troubledPages(await troubleSource(), trouble, after && rowIdOf(after)))
      yield page.map((row) => kindRows.map.migrated(row));
  }

  async function* pagesInTrouble(trouble: EntityTrouble, filters: readonly RowFilter[]) {
    for await (const page of troubled(trouble)) yield page.filter(predicateOfAny(filters));
  }

  async function* listRows(given: EntityListQuery = {}) {
    checkOptions('list', given, `${KEYS} after` as const, { countsUndefined: true });
    const { after, trouble, ...query } = given;
    const filters = filtersOfQuery(query);
    const order = orderOfQuery(query);
    if (order && trouble !== undefined) throw entityInvalidError('condition trouble', 'use it without orderBy');
    if (!filters[0]) return;
    await checkStates(settings, rows, filters);
    const use = FOR_PAGE in query ? 'page' : 'list';
    const plan = order
      ? await planner.inOrder(filters, order, after, (names) => gaps.prove(names, use))
      : planner.byId(after);
    const rollback = await findRollback(query.status === 'parked');
    // A caller may leave the list early, so it fails before its first item.
    const { orderField, hasMisplaced } = plan;
    const found = await gaps.find({ use, filters, rollback, orderField, hasMisplaced });
    const pagesOf = (filter: RowFilter) =>
      rollback ? correctedPages(rollback, filter, plan.pagesOf) : plan.pagesOf(filter);
    const pages = (): Pages => {
      if (trouble !== undefined) return withGapsInPlace(troubled(trouble, after), found, predicateOfAny(filters));
      const byColumns = pagesOfAny({ isInByteOrder, pagesOf }, filters, order);
      if (found.ids.size === 0) return byColumns;
      // The pages of a custom store have an unknown order, and cannot be merged.
      if (!order && !isInByteOrder) return withGapsInPlace(pagesOf({}), found, predicateOfAny(filters));
      const computed = [...found.matches.values()].filter(plan.isAhead).sort(plan.compare);
      return mergedPages([withoutGaps(byColumns, found), inPages(computed)], plan.compare);
    };
    const byState = onePerState(filters);
    const stateOf = ({ states }: EntitySummary) => byState.find(({ state }) => states.includes(state as string))?.state;
    // A served list shows snapshots, and not the columns.
    const showsStoredStates = use === 'list' && filters[0].state === undefined && kindRows.map.mayChooseOrSettle;
    for await (const page of pages())
      for (const row of showsStoredStates ? await gaps.withRestoredStates(page, found) : page)
        yield plan.itemOf(row, stateOf(row));
  }

  async function countRows(filters: readonly RowFilter[]): Promise<EntityCounts> {
    await checkStates(settings, rows, filters);
    const rollback = await findRollback(true);
    const found = await gaps.find({ filters, rollback, use: 'count' });
    const groups = await (found.ids.size === 0
      ? groupAll(kindRows, filters, rollback)
      : groupPages(pagesToCount(kindRows, filters, found, rollback)));
    return countsOfGroups(groups);
  }

  return {
    indexList: (query) => planner.serve(query),
    list: listRows,
    async count(query = {}) {
      if (!query) throw entityInvalidError('query', "use an object such as { state: 'paid' }");
      checkOptions('count', query as Omit<EntityListQuery, 'after'>, KEYS, { countsUndefined: true });
      return countRows(filtersOfQuery(query));
    },
    pagesInTrouble,
    async *exactPages(filters) {
      yield* pagesToCount(kindRows, filters, await gaps.find({ filters, use: 'list' }));
    },
    async summary(given?: unknown) {
      // As a callback, it may get an object of another library.
      const condition = isPlainObject(given) && KEYS.split(' ').find((key) => key in given);
      if (condition)
        throw new SynodError('OPTION_UNKNOWN', `summary has no option "${condition}"; it covers all entities.`);
      return summarize(await troubleSource());
    },
    async migrateAll(options) {
      checkOptions('migrateAll', options, 'by onProgress signal');
      return migrateEntities(settings, parts, stored, options).finally(() => kindRows.census.forget());
    },
  };
}
