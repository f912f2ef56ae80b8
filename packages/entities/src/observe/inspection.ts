import { chartOf } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import { wallTime } from '@synod/runtime/internal/hosting';
import { entityBusyError } from '../errors.ts';
import { checkEntityId, entityActorName, idOfRow, rowIdOf, shardOfRow } from '../ids.ts';
import type { EntitySettings } from '../settings.ts';
import type { EntityTable, SummaryQuery } from '../store.ts';
import type { Entities, Entity } from '../types.ts';
import { countEntities, type DashboardFilter, type DashboardSearch, findParked, searchEntities } from './dashboard.ts';
import { type InspectedEntities, shownValue } from './inspected.ts';
import { oneEntityReader } from './one-entity.ts';
import { PacedScans } from './paced-scans.ts';

/**
 * The property of `system.trace$` in which `publishTrace` finds a reader for each name. Neither package imports the other;
 * `inspector/src/pure/system/entities.ts` has the schemas of the queries and answers.
 */
const READERS = Symbol.for('synod.entityReaders');

/** The most store calls that the inspector may have open, so that it cannot use up the app's connections. */
const MAX_READS = 4;

/** An action must end before the inspector gives up on its answer. */
const ACTION_TIMEOUT_MS = 4_000;

type Instance = Pick<Entities, 'status' | 'get'> & Pick<InspectedEntities, 'peers'>;

/** Lets `publishTrace` reach the entities. Reads wake none of them. Returns a function that removes this access. */
export function exposeEntitiesToInspector(
  settings: EntitySettings,
  table: EntityTable,
  entities: Instance,
): () => void {
  const { system, name } = settings;
  const readers: Map<string, unknown> = Reflect.get(system.trace$, READERS) ?? new Map();
  Reflect.set(system.trace$, READERS, readers.set(name, createReader(settings, table, entities)));
  return () => readers.delete(name);
}

function createReader(settings: EntitySettings, table: EntityTable, { status, get, peers }: Instance) {
  const { name, machine, shards } = settings;
  let reads = 0;
  const limited = <T>(read: () => Promise<T>): Promise<T> => {
    if (reads >= MAX_READS) throw entityBusyError(`${MAX_READS} reads by the inspector`);
    const result = read();
    reads++;
    return result.finally(() => reads--);
  };
  const actorName = (id: string) => {
    checkEntityId(id);
    return entityActorName(name, id);
  };
  const inspected = { settings, table, peers, limited };
  const scans = new PacedScans();
  const scan = async (query: object, run: () => Promise<unknown>) => {
    const { failure, ...latest } = await scans.read(JSON.stringify(query), run);
    return { ...latest, failure: shownValue(settings, failure), now: wallTime(settings.clock) };
  };
  return {
    actorName,
    hide: settings.redact.length > 0 ? (value: unknown) => shownValue(settings, value) : undefined,
    load: () => ({ active: status().active }),
    overview() {
      const { members, shards: owners } = status().ownership;
      const nodes = new Map<string | null, string>(members.map(({ id, node }) => [id, node]));
      return {
        chart: chartOf(machine),
        members: members.map(({ node, version, isLeaving }) => ({ node, version, isLeaving })),
        owners: owners.map(({ owner }) => nodes.get(owner) ?? null),
      };
    },
    async list({ state, status, after, limit }: SummaryQuery) {
      const rows = await limited(() => table.list({ state, status, after: after && rowIdOf(after), limit }));
      return rows.map(({ id, status, states }) => ({ id: idOfRow(id), status, states, shard: shardOfRow(id, shards) }));
    },
    ...oneEntityReader(inspected),
    counts: (query: object) => scan(query, () => countEntities(inspected)),
    search: (query: DashboardSearch) => scan(query, () => searchEntities(inspected, query)),
    parked: (query: { filter: DashboardFilter }) => scan(query, () => findParked(inspected, query.filter)),
    resume: ({ ids }: { ids: readonly string[] }, by = 'inspector') =>
      resumeEntities(settings, ids.map(get), by).finally(() => scans.outdate()),
  };
}

/** Returns the failures. */
async function resumeEntities(settings: EntitySettings, entities: readonly Entity[], by: string) {
  const { name, historyMs, warn } = settings;
  const ids = JSON.stringify(entities.map(({ id }) => id));
  if (!historyMs) warn('ENTITY_OPERATED', `The ${by} resumes these entities "${name}": ${ids}.`);
  const options = { by, timeoutMs: ACTION_TIMEOUT_MS };
  const resume = async (entity: Entity) => {
    const error = await entity.resume(options).then((snapshot) => snapshot.error, describeError);
    return error === undefined ? [] : [{ id: entity.id, error: shownValue(settings, error) }];
  };
  return (await Promise.all(entities.map(resume))).flat();
}
