import { checkOptions } from '@synod/statechart/internal';
import type { EntityList, EntityListQuery } from '../api/list-types.ts';
import type { Entities } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import { OwnerDirectory } from '../client/directory.ts';
import type { EntitiesParts } from '../client/parts.ts';
import { needsDetails } from '../contract/filter.ts';
import type { EntityTable, RowFilter } from '../contract/store.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { refusalInList } from '../releases/queries.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityInvalidError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { CONDITIONS, filterOfQuery, hasStatePath, orderOfQuery, refuseCondition } from './conditions.ts';
import { QueryGaps } from './gaps.ts';
import type { KindRows } from './kind-rows.ts';
import { LaterVersions } from './later-versions.ts';
import { ListPlanner } from './list-planner.ts';
import { migrateEntities } from './migrate.ts';
import { countsOfGroups } from './results.ts';
import { correctedPages, type Rollback } from './rollback.ts';
import { FOR_PAGE, groupPages, groupRows, isMissingField, type QueriedTable } from './rows.ts';
import { servedFields } from './served-fields.ts';
import { runningVersionOf } from './stranded.ts';

/** An unknown state is no error, because another version of the machine may have it. */
async function checkState({ machine, name, warn }: EntitySettings, rows: QueriedTable, { state }: RowFilter) {
  if (state === undefined || hasStatePath(machine.config as object, state)) return;
  if ((await rows.list({ state, limit: 1 })).length > 0) return;
  warn(
    'ENTITY_INVALID',
    `A query has found nothing, because the entities "${name}" have no state ${JSON.stringify(state)}; use a whole path such as "paying.card".`,
  );
}

/** The operations on all entities of a name. */
export function catalogOf(
  settings: EntitySettings,
  parts: { table: BatchedTable; opened: EntityTable; ownership: Ownership; calls: EntityCalls },
  kindRows: KindRows,
): Pick<Entities, 'list' | 'count' | 'migrateAll'> & Pick<EntitiesParts, 'indexList'> {
  const { name } = settings;
  const { table, opened, ownership } = parts;
  const { stored, rows } = kindRows;
  const gaps = new QueryGaps(settings, kindRows);
  const later = new LaterVersions(settings, ownership, table, kindRows);

  async function findRollback(needsParked: boolean): Promise<Rollback | undefined> {
    // A client writes to the ownership table in order to read it, which its other queries avoid.
    if (needsParked && ownership instanceof OwnerDirectory) await ownership.refresh();
    const running = runningVersionOf(ownership.table$.value, settings.version);
    if (!ownership.table$.value.shards.some(({ version }) => version > running)) return undefined;
    return { name, table, rows, running };
  }

  const served = servedFields(opened, rows, (filter) => gaps.countUnknown(filter, false));
  const planner = new ListPlanner(settings, rows, table, served.index);

  async function* listRows({ after, ...query }: EntityListQuery = {}, markIncomplete: () => void) {
    const [filter, order] = [filterOfQuery(query), orderOfQuery(query)];
    const refusal = refusalInList(needsDetails(filter) || !!order, refuseCondition);
    checkOptions('list', query, CONDITIONS, { ...refusal, log: settings });
    const tolerate = (error: unknown) => {
      if (!(FOR_PAGE in query && isMissingField(error))) throw error;
      settings.warn('ENTITY_QUERY_INCOMPLETE', `A list of the entities "${name}" is incomplete. ${error.message}`);
      markIncomplete();
    };
    const plan = order ? await planner.inOrder(filter, order, after, tolerate) : planner.byId(filter, after);
    const rollback = await findRollback(filter.status === 'parked');
    // A caller may leave the list early.
    if ((await gaps.hasUnmigrated(plan.dependsOn, false)) || gaps.hadUnknown(filter) || plan.hasMisplaced)
      markIncomplete();
    if (await later.mayHide(plan.dependsOn, FOR_PAGE in query)) markIncomplete();
    let hasFound = false;
    for await (const page of rollback ? correctedPages(rollback, filter, plan.pagesOf) : plan.pagesOf(filter)) {
      hasFound ||= page.length > 0;
      for (const row of page) yield plan.itemOf(row);
    }
    await checkState(settings, rows, filter);
    await served.reportUnknown(filter, hasFound).catch(tolerate);
    if (gaps.hadUnknown(filter)) markIncomplete();
  }

  return {
    indexList: (query) => planner.serve(query),
    list(query) {
      const list: EntityList = listRows(query, () => Object.assign(list, { incomplete: true }));
      return list;
    },
    async count(query = {}) {
      if (typeof query !== 'object' || !query)
        throw entityInvalidError('query', "use an object such as { state: 'paid' }");
      checkOptions('count', query as Omit<EntityListQuery, 'after'>, CONDITIONS, { refuse: refuseCondition });
      const filter = filterOfQuery(query);
      const rollback = await findRollback(true);
      const hasUnmigrated = await gaps.hasUnmigrated(filter, true);
      const mayMiss = await later.mayHide(filter, false);
      const groups = await (rollback ? groupPages(correctedPages(rollback, filter)) : groupRows(rows, filter));
      await checkState(settings, rows, filter);
      const unknown = await gaps.countUnknown(filter, true);
      return {
        ...countsOfGroups(groups),
        ...(unknown > 0 && { unknown }),
        ...((unknown > 0 || hasUnmigrated || mayMiss) && { incomplete: true }),
      };
    },
    async migrateAll(options) {
      checkOptions('migrateAll', options, 'by onProgress signal', { log: settings });
      return migrateEntities(settings, parts, stored, options).finally(() => gaps.forget());
    },
  };
}
