import { chartOf } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import { entityBusyError } from '../errors.ts';
import { checkEntityId, entityActorName, idOfRow, rowIdOf, shardOfRow } from '../ids.ts';
import type { EntitySettings } from '../settings.ts';
import type { EntityTable, SummaryQuery } from '../store.ts';
import type { Entities } from '../types.ts';
import { shownValue } from './inspected.ts';
import { oneEntityReader } from './one-entity.ts';

/**
 * The property of `system.trace$` in which `publishTrace` finds a reader for each name. Neither package imports the other;
 * `inspector/src/pure/system/entities.ts` has the schemas of the queries and answers.
 */
const READERS = Symbol.for('synod.entityReaders');

/** The most store calls that the inspector may have open, so that it cannot use up the app's connections. */
const MAX_READS = 4;

/** An action must end before the inspector gives up on its answer. */
const ACTION_TIMEOUT_MS = 4_000;

/** Lets `publishTrace` reach the entities. Reads wake none of them. Returns a function that removes this access. */
export function exposeEntitiesToInspector(
  settings: EntitySettings,
  table: EntityTable,
  entities: Pick<Entities, 'status' | 'get'>,
): () => void {
  const { system, name } = settings;
  const readers: Map<string, unknown> = Reflect.get(system.trace$, READERS) ?? new Map();
  Reflect.set(system.trace$, READERS, readers.set(name, createReader(settings, table, entities)));
  return () => readers.delete(name);
}

function createReader(settings: EntitySettings, table: EntityTable, { status, get }: Pick<Entities, 'status' | 'get'>) {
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
  return {
    actorName,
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
    ...oneEntityReader({ settings, table, limited }),
    async resume({ ids }: { ids: readonly string[] }, by = 'inspector') {
      const options = { by, timeoutMs: ACTION_TIMEOUT_MS };
      const resume = async (id: string) => {
        try {
          const { status, error } = await get(id).resume(options);
          return status === 'parked' ? [{ id, error: shownValue(settings, error) }] : [];
        } catch (error) {
          return [{ id, error: shownValue(settings, describeError(error)) }];
        }
      };
      return (await Promise.all(ids.map(resume))).flat();
    },
  };
}
