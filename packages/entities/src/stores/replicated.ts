import type { RaftSettings } from '@synod/machines/raft';
import { address, assert, nodeOf, SynodError } from '@synod/protocol';
import {
  askRequestHandler,
  type MemberChange,
  type ReplicaStatus,
  type RequestOptions,
  startReplica,
  startRequestHandler,
} from '@synod/replicated/replica';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/hosting';
import * as v from 'valibot';
import type { EntityStore, EntityTable } from '../store.ts';
import { storageTableOf } from './local.ts';
import { type EntityTableCommand, entityTableMachine, type TableReplica } from './replicated-state.ts';
import { readLayers } from './row-layers.ts';
import { RowTables, rowChunkSchema, rowKeySchema } from './row-tables.ts';
import { RowWriter } from './row-writer.ts';
import { rowQueries } from './sorted-rows.ts';

export interface ReplicatedStoreOptions {
  /** The names of the other founding nodes. Ignored once the members are stored. */
  readonly peers: readonly string[];
  /** With an empty disk, wait to be added by `changeMembers` instead of founding a cluster. Default false. */
  readonly join?: boolean | undefined;
  readonly raft?: Partial<RaftSettings> | undefined;
}

/** One node's part of the replicated store. Each name of entities has a Raft group of its own. */
export interface ReplicatedEntityStore extends EntityStore {
  /**
   * Adds and removes nodes in the groups of all open names. Call it on a node that stays. A new node must run with `join`.
   * @throws SynodError `REPLICATED_MEMBERS_INVALID`, `REPLICATED_NO_LEADER`, `REPLICATED_TIMEOUT`: repeat the change to wait for its end.
   */
  changeMembers(change: MemberChange, options?: RequestOptions): Promise<void>;
  /** The status of this node's replica for each open name. */
  status(): Record<string, ReplicaStatus>;
}

const SNAPSHOT_BYTES = 2_097_152;
const LAYERS_PER_SNAPSHOT = 4;

/** The time limit for one chunk of a copy, in milliseconds. */
const CHUNK_MS = 5_000;

interface OpenGroup {
  readonly system: System;
  readonly replica: TableReplica;
  readonly tables: RowTables;
  readonly writer: RowWriter;
}

/** Stores entities on all nodes, with Raft. Each node keeps all rows in the system's storage, and recent changes in memory. */
export function replicatedStore({ peers, join = false, raft }: ReplicatedStoreOptions): ReplicatedEntityStore {
  const names = new Map<TableReplica, string>();
  return {
    async open({ system, name, shards }) {
      const { clock } = internalsOf(system).host;
      const tables = new RowTables(name, (table) => storageTableOf(system, table), clock);
      const replica = await startReplica(entityTableMachine(tables), {
        system,
        clock,
        peers,
        join,
        // An entry has up to 512 writes, so a node that catches up applies few entries in each step.
        raft: { maxApplied: 32, snapshotBytes: SNAPSHOT_BYTES, ...raft },
        name: `${name}.store`,
      });
      const source = `${name}.rows`;
      const writer = new RowWriter({
        replica,
        tables,
        clock,
        fetchChunk: async (leader, from) =>
          v.parse(rowChunkSchema, await askRequestHandler(system, address(source, nodeOf(leader)), from, CHUNK_MS)),
        failed: (error) => system.failed(`Storing the entities "${name}"`, error),
      });
      void system.closed.then(() => writer.close());
      const handler = await startRequestHandler(system, source, rowKeySchema, (from) => writer.serveChunk(from));
      names.set(replica, name);
      const close = async () => {
        names.delete(replica);
        await Promise.all([writer.close(), handler.stop(), replica.close()]);
      };
      return { ...tableOn({ system, replica, tables, writer }, name, shards), close };
    },
    async changeMembers(change, options) {
      assert(names.size > 0, 'pass the store to entities() before changing its members');
      await Promise.all([...names.keys()].map((replica) => replica.changeMembers(change, options)));
    },
    status: () => Object.fromEntries([...names].map(([replica, name]) => [name, replica.status()])),
  };
}

function tableOn(
  { system, replica, tables, writer }: OpenGroup,
  name: string,
  shards: number,
): Omit<EntityTable, 'close'> {
  const layerBytes = replica.context.settings.snapshotBytes / LAYERS_PER_SNAPSHOT;
  let isStarting = true;
  /** The shard count is checked on every call, because `open` returns before a majority has confirmed it. */
  const checkShards = (stored = shards): void => {
    if (stored === shards) return;
    throw new SynodError(
      'ENTITY_SHARDS_MISMATCH',
      `The entities "${name}" are stored in ${stored} shards, but ${replica.node} was started with ${shards}; set shards to ${stored} on all nodes.`,
      { details: { name, stored, shards } },
    );
  };
  const execute = async <Field extends 'refused' | 'ownership'>(command: EntityTableCommand, field: Field) => {
    const response = await replica.execute(command);
    checkShards(response.shards);
    const result = response[field];
    if (!result) throw replica.errors.replyInvalid('The leader');
    return result;
  };
  return {
    shards,
    ...rowQueries(system, async (query) => {
      await replica.catchUp();
      checkShards(replica.state.ownership?.shards.length);
      const { rows } = replica.state;
      return query(readLayers(rows, tables.select(rows).table.reader()));
    }),
    async updateOwnership(update) {
      // A node that is behind cannot load entities, so it must not hold a lease.
      if (isStarting || writer.isBehind) await replica.catchUp();
      isStarting = false;
      return execute({ type: 'ownership', shards, update }, 'ownership');
    },
    commit: (writes) => execute({ type: 'commit', shards, layerBytes, writes }, 'refused'),
  };
}
