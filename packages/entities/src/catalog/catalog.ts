import { checkOptions } from '@synod/statechart/internal';
import type { EntityListQuery } from '../api/list-types.ts';
import type { Entities } from '../api/types.ts';
import type { EntityCalls } from '../client/calls.ts';
import { OwnerDirectory } from '../client/directory.ts';
import type { EntitiesParts } from '../client/parts.ts';
import { needsDetails } from '../contract/filter.ts';
import type { EntityTable, RowFilter } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { refusalInList } from '../releases/queries.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityInvalidError, storeUnavailableError } from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { checkEntityId, rowIdOf } from '../values/ids.ts';
import { CONDITIONS, filterOfQuery, hasStatePath, refuseCondition } from './conditions.ts';
import { migrateEntities } from './migrate.ts';
import { countsOfGroups, listedEntityOf } from './results.ts';
import { correctedPages, type Rollback } from './rollback.ts';
import { countUnknownRows, groupPages, groupRows, pagesOfRows, type QueriedTable } from './rows.ts';
import { servedFields } from './served-fields.ts';

/** A look for rows that lack a column reads the whole table, so its result is kept for this many milliseconds. */
const RECHECK_MS = 60_000;

/** `search` and `groups` take longer the more rows there are, so they have no time limit here. */
function queriedTableOf(table: BatchedTable, opened: EntityTable): QueriedTable {
  const { search, groups } = opened;
  const fail = (error: unknown) => Promise.reject(storeUnavailableError(error));
  return {
    list: (query) => table.call((store) => store.list(query)),
    limitation: () => opened.limitation?.(),
    ...(search && { search: (query) => search.call(opened, query).catch(fail) }),
    ...(groups && { groups: (filter) => groups.call(opened, filter).catch(fail) }),
  };
}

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
): Pick<Entities, 'list' | 'count' | 'migrateAll'> & Pick<EntitiesParts, 'indexFields'> {
  const { clock, name, warn } = settings;
  const { table, opened, ownership } = parts;
  const rows = queriedTableOf(table, opened);
  const checks = new Map<string, { at: number; unknown: number }>();

  /** Warns of the rows that `filter` cannot judge. With `isExact`, it counts them again unless there were none. */
  async function countUnknown(filter: RowFilter, isExact: boolean): Promise<number> {
    if (!needsDetails(filter)) return 0;
    const { state, status, where = {} } = filter;
    for (const [key, { at }] of checks) if (clock.now() - at >= RECHECK_MS) checks.delete(key);
    const fields = Object.keys(where).map((field) => JSON.stringify(field));
    const key = JSON.stringify([state, status, fields]);
    const known = checks.get(key);
    if (known && !(isExact && known.unknown > 0)) return known.unknown;
    if ((await rows.list({ state, status, limit: 1 })).length === 0) return 0;
    const unknown = await countUnknownRows(rows, filter);
    checks.set(key, { at: clock.now(), unknown });
    const lacking = fields.length > 0 ? `the field ${fields.join(' or ')}` : 'times and a version';
    if (unknown > 0)
      warn(
        'ENTITY_QUERY_INCOMPLETE',
        `A query has left out ${unknown} of the entities "${name}", which were stored without ${lacking}; call migrateAll().`,
      );
    return unknown;
  }

  async function findRollback(needsParked: boolean): Promise<Rollback | undefined> {
    // A client writes to the ownership table in order to read it, which its other queries avoid.
    if (needsParked && ownership instanceof OwnerDirectory) await ownership.refresh();
    const { members, shards } = withoutClients(ownership.table$.value);
    const running = members.length > 0 ? Math.max(...members.map(({ version }) => version)) : settings.version;
    if (!shards.some(({ version }) => version > running)) return undefined;
    return { name, table, rows, running };
  }

  const served = servedFields(opened, rows, (filter) => countUnknown(filter, false));
  return {
    indexFields: served.index,
    async *list({ after, ...query } = {}) {
      const filter = filterOfQuery(query);
      const refusal = refusalInList(needsDetails(filter), refuseCondition);
      checkOptions('list', query, CONDITIONS, { ...refusal, log: settings });
      if (after !== undefined) checkEntityId(after);
      const from = after && rowIdOf(after);
      const rollback = await findRollback(filter.status === 'parked');
      const pages = rollback ? correctedPages(rollback, filter, from) : pagesOfRows(rows, filter, from);
      let hasFound = false;
      for await (const page of pages) {
        hasFound ||= page.length > 0;
        for (const row of page) yield listedEntityOf(row, filter.state);
      }
      await checkState(settings, rows, filter);
      await served.reportUnknown(filter, hasFound);
    },
    async count(query = {}) {
      if (typeof query !== 'object' || !query)
        throw entityInvalidError('query', "use an object such as { state: 'paid' }");
      checkOptions('count', query as Omit<EntityListQuery, 'after'>, CONDITIONS, { refuse: refuseCondition });
      const filter = filterOfQuery(query);
      const rollback = await findRollback(true);
      const groups = await (rollback ? groupPages(correctedPages(rollback, filter)) : groupRows(rows, filter));
      await checkState(settings, rows, filter);
      const unknown = await countUnknown(filter, true);
      return { ...countsOfGroups(groups), ...(unknown > 0 && { unknown }) };
    },
    async migrateAll(options) {
      checkOptions('migrateAll', options, 'by onProgress signal', { log: settings });
      return migrateEntities(settings, parts, rows, options);
    },
  };
}
