import { checkOptions } from '@synod/statechart/internal';
import type { EntityCounts, EntityList, EntityListQuery } from '../api/list-types.ts';
import type { EntityTrouble } from '../api/trouble-types.ts';
import type { EntitiesApi } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import { OwnerDirectory } from '../client/directory.ts';
import type { EntitiesParts } from '../client/parts.ts';
import { predicateOf } from '../contract/filter.ts';
import type { EntitySummary, EntityTable, RowFilter } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityInvalidError, storeUnavailableError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { rowIdOf } from '../values/ids.ts';
import { groupsOfAny, onePerState, pagesOfAny } from './any-of.ts';
import { CONDITIONS, filtersOfQuery, hasStatePath, orderOfQuery } from './conditions.ts';
import { QueryGaps } from './gaps.ts';
import type { KindRows } from './kind-rows.ts';
import { LaterVersions } from './later-versions.ts';
import { ListPlanner } from './list-planner.ts';
import { migrateEntities } from './migrate.ts';
import { countsOfGroups } from './results.ts';
import { correctedPages, type Rollback } from './rollback.ts';
import {
  FOR_PAGE,
  groupPages,
  groupRows,
  isMissingField,
  pagesOfRows,
  type QueriedTable,
  totalOf,
  unknownRowsOf,
} from './rows.ts';
import { servedFields } from './served-fields.ts';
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

/** An unknown state is no error, because another version of the machine may have it. */
async function checkState({ machine, name, warn }: EntitySettings, rows: QueriedTable, { state }: RowFilter) {
  if (state === undefined || hasStatePath(machine.config as object, state)) return;
  if ((await rows.list({ state, limit: 1 })).length > 0) return;
  warn(
    'ENTITY_INVALID',
    `A condition of a query selects nothing, because the entities "${name}" have no state ${JSON.stringify(state)}; use a whole path such as "paying.card".`,
  );
}

interface Counted {
  readonly settings: EntitySettings;
  readonly kindRows: KindRows;
  readonly gaps: QueryGaps;
  readonly later: LaterVersions;
}

function groupAll({ rows, map }: KindRows, filters: readonly RowFilter[], rollback?: Rollback) {
  const pagesOf = (filter: RowFilter) => (rollback ? correctedPages(rollback, filter) : pagesOfRows(rows, filter));
  const groupsOf = (filter: RowFilter) => (rollback ? groupPages(pagesOf(filter)) : groupRows(rows, filter));
  const isForeign = (state: string) => map.isForeign(state);
  const { isInByteOrder = false } = rows;
  return groupsOfAny({ isInByteOrder, pagesOf, groupsOf, isForeign }, filters);
}

async function countRows(
  { settings, kindRows, gaps, later }: Counted,
  filters: readonly RowFilter[],
  rollback: Rollback | undefined,
): Promise<EntityCounts> {
  const byState = onePerState(filters);
  let hasUnmigrated = false;
  let unknown = 0;
  for (const filter of byState) hasUnmigrated ||= await gaps.hasUnmigrated(filter, true);
  const mayMiss = !!filters[0] && (await later.mayHide(filters[0], false));
  const groups = await groupAll(kindRows, filters, rollback);
  for (const filter of byState) {
    await checkState(settings, kindRows.rows, filter);
    unknown += await gaps.countUnknown(filter, true);
  }
  // The sum has counted an entity once for each of its states.
  if (unknown > 0 && byState.length > 1) unknown = totalOf(await groupAll(kindRows, byState.map(unknownRowsOf)));
  return {
    ...countsOfGroups(groups),
    ...(unknown > 0 && { unknown }),
    ...((unknown > 0 || hasUnmigrated || mayMiss) && { incomplete: true }),
  };
}

/** The operations on all entities of a name. */
export function catalogOf(
  settings: EntitySettings,
  parts: { table: BatchedTable; opened: EntityTable; ownership: Ownership; calls: EntityCalls },
  kindRows: KindRows,
): Pick<EntitiesApi, 'list' | 'count' | 'summary' | 'migrateAll'> &
  Pick<EntitiesParts, 'indexList'> & { pagesInTrouble: TroublePages } {
  const { name } = settings;
  const { table, opened, ownership } = parts;
  const { stored, rows } = kindRows;
  const { isInByteOrder = false } = rows;
  const gaps = new QueryGaps(settings, kindRows);
  const later = new LaterVersions(settings, ownership, table, kindRows);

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

  async function* pagesInTrouble(trouble: EntityTrouble, filters: readonly RowFilter[], after?: string) {
    const predicates = filters.map(predicateOf);
    for await (const page of troubledPages(await troubleSource(), trouble, after && rowIdOf(after)))
      yield page.map((row) => kindRows.map.migrated(row)).filter((row) => predicates.some((passes) => passes(row)));
  }

  const served = servedFields(opened, rows, (filter) => gaps.countUnknown(filter, false));
  const planner = new ListPlanner(settings, rows, table, served.index);

  async function* listRows(given: EntityListQuery = {}, markIncomplete: () => void) {
    checkOptions('list', given, `${KEYS} after` as const, { countsUndefined: true });
    const { after, trouble, ...query } = given;
    const filters = filtersOfQuery(query);
    const order = orderOfQuery(query);
    if (order && trouble !== undefined) throw entityInvalidError('condition trouble', 'use it without orderBy');
    if (!filters[0]) return;
    const tolerate = (error: unknown) => {
      if (!(FOR_PAGE in query && isMissingField(error))) throw error;
      settings.warn('ENTITY_QUERY_INCOMPLETE', `A list of the entities "${name}" is incomplete. ${error.message}`);
      markIncomplete();
    };
    const plan = order ? await planner.inOrder(filters, order, after, tolerate) : planner.byId(after);
    const rollback = await findRollback(query.status === 'parked');
    const byState = onePerState(filters);
    // A caller may leave the list early.
    for (const filter of byState)
      if ((await gaps.hasUnmigrated(plan.dependsOn(filter), false)) || gaps.hadUnknown(filter) || plan.hasMisplaced)
        markIncomplete();
    if (await later.mayHide(plan.dependsOn(filters[0]), FOR_PAGE in query)) markIncomplete();
    const pagesOf = (filter: RowFilter) =>
      rollback ? correctedPages(rollback, filter, plan.pagesOf) : plan.pagesOf(filter);
    const stateOf = ({ states }: EntitySummary) => byState.find(({ state }) => states.includes(state as string))?.state;
    let hasFound = false;
    const pages =
      trouble === undefined
        ? pagesOfAny({ isInByteOrder, pagesOf }, filters, order)
        : pagesInTrouble(trouble, filters, after);
    for await (const page of pages) {
      hasFound ||= page.length > 0;
      for (const row of page) yield plan.itemOf(row, stateOf(row));
    }
    for (const filter of byState) {
      await checkState(settings, rows, filter);
      await served.reportUnknown(filter, hasFound).catch(tolerate);
      if (gaps.hadUnknown(filter)) markIncomplete();
    }
  }

  return {
    indexList: (query) => planner.serve(query),
    list(query) {
      const list: EntityList = listRows(query, () => Object.assign(list, { incomplete: true }));
      return list;
    },
    async count(query = {}) {
      if (!query) throw entityInvalidError('query', "use an object such as { state: 'paid' }");
      checkOptions('count', query as Omit<EntityListQuery, 'after'>, KEYS, { countsUndefined: true });
      return countRows({ settings, kindRows, gaps, later }, filtersOfQuery(query), await findRollback(true));
    },
    pagesInTrouble,
    summary: async () => summarize(await troubleSource()),
    async migrateAll(options) {
      checkOptions('migrateAll', options, 'by onProgress signal');
      return migrateEntities(settings, parts, stored, options).finally(() => gaps.forget());
    },
  };
}
