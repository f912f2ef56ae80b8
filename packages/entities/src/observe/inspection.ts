import { chartOf } from '@synod/protocol';
import { plainJson, VIEWER_LIMITS } from '@synod/protocol/internal';
import { entityBusyError, entityLabel } from '../errors.ts';
import { checkEntityId, entityActorName, idOfRow, rowIdOf, shardOfRow } from '../ids.ts';
import { stateOfRow, storedSnapshotOf } from '../owner/state.ts';
import type { EntitySettings } from '../settings.ts';
import type { EntityTable, SummaryQuery } from '../store.ts';
import type { EntitiesStatus } from '../types.ts';
import { decodeStored } from '../values.ts';

/**
 * The property of `system.trace$` in which `publishTrace` finds a reader for each name. Neither package imports the other;
 * `inspector/src/pure/system/entities.ts` has the schemas of the queries and answers.
 */
const READERS = Symbol.for('synod.entityReaders');

/** The most store calls that the inspector may have open, so that it cannot use up the app's connections. */
const MAX_READS = 4;

/**
 * Lets the inspector read the entities, without waking or changing any. Returns a function that removes this access.
 */
export function exposeEntitiesToInspector(
  settings: EntitySettings,
  table: EntityTable,
  status: () => EntitiesStatus,
): () => void {
  const { system, name } = settings;
  const readers: Map<string, unknown> = Reflect.get(system.trace$, READERS) ?? new Map();
  Reflect.set(system.trace$, READERS, readers.set(name, createReader(settings, table, status)));
  return () => readers.delete(name);
}

function createReader({ name, machine, shards }: EntitySettings, table: EntityTable, status: () => EntitiesStatus) {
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
    async entity(id: string) {
      const [actor, rowId] = [actorName(id), rowIdOf(id)];
      const [row] = await limited(() => table.load([rowId]));
      const snapshot = storedSnapshotOf(stateOfRow(row, entityLabel(name, id)));
      if (!snapshot) return null;
      const { value, status, error, revision } = snapshot;
      const context = plainJson(decodeStored(snapshot.context), VIEWER_LIMITS);
      return { actor, shard: shardOfRow(rowId, shards), state: decodeStored(value), context, status, error, revision };
    },
  };
}
