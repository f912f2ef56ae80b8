import { RAFT_OPTIONS } from '@synod/machines/internal/_shared';
import type { RaftSettings } from '@synod/machines/raft';
import { address, assert, nodeOf, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import {
  askRequestHandler,
  type MemberChange,
  type ReplicaStatus,
  type RequestOptions,
  startReplica,
  startRequestHandler,
} from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { checkOptions } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { EntityStore, EntityTable, EntityWrite } from '../../contract/store.ts';
import { throwAsFull } from '../../table/full-disk.ts';
import { withSweeps } from '../sorted/history-sweeper.ts';
import { checkLocalTable, localEntitiesError, raftActorOf, rowsActorOf } from '../sorted/node-data.ts';
import { rowQueries } from '../sorted/queries.ts';
import { withNodeData } from '../sorted/restore.ts';
import { type PausableGroup, pauseWaiter } from './commit-pause.ts';
import { replicaHealth } from './health.ts';
import { nodesOf, replicaErrors } from './identity.ts';
import { IndexFeed } from './index-feed.ts';
import { openStoreMembers } from './members.ts';
import { tableRecovery } from './recover.ts';
import { RowTables, rowChunkSchema, sendableBytes } from './row-tables.ts';
import { RowWriter } from './row-writer.ts';
import { type EntityTableCommand, entityTableMachine, type TableReplica } from './state.ts';
import {
  checkAllOpen,
  dumpReplicas,
  type GroupQuestion,
  groupQuestionSchema,
  namesWith,
  restoreReplicas,
  runningGroups,
} from './transfer.ts';

export { recoverStore } from './recover.ts';

/** The options of `replicatedStore`. */
export interface ReplicatedStoreOptions {
  /**
   * The names of the other founding nodes. Ignored once the members are stored.
   * A new kind whose `peers` are unrelated to the members of the other kinds gets a store of its own.
   */
  readonly peers: readonly string[];
  /** With an empty disk, wait to be added by `changeMembers` instead of founding a cluster. Default false. */
  readonly join?: boolean | undefined;
  readonly raft?: Partial<RaftSettings> | undefined;
}

/** One node's part of the replicated store. Each name of entities has a Raft group of its own. */
export interface ReplicatedEntityStore extends EntityStore {
  /**
   * Adds and removes nodes in the groups of all open names. Call it on a node that stays.
   * A new node must run with `join`.
   * @throws SynodError `REPLICATED_MEMBERS_INVALID`, `REPLICATED_MEMBER_FOREIGN`, `REPLICATED_NO_LEADER`,
   * `REPLICATED_TIMEOUT`: repeat the change to wait for its end.
   */
  changeMembers(change: MemberChange, options?: RequestOptions): Promise<void>;
  /** The status of this node's replica for each open name. */
  status(): Record<string, ReplicaStatus>;
}

const SNAPSHOT_BYTES = 2_097_152;
const LAYERS_PER_SNAPSHOT = 4;

/** The time limit for one chunk of a copy, in milliseconds. */
const CHUNK_MS = 5_000;

type OpenGroup = Awaited<ReturnType<typeof openGroup>>;

/**
 * Stores entities on all nodes, with Raft.
 * Each node keeps all rows in the system's storage, and recent changes in memory.
 */
export function replicatedStore(options: ReplicatedStoreOptions): ReplicatedEntityStore {
  checkNodeOptions('replicatedStore', options, 'peers join raft', { within: { raft: RAFT_OPTIONS } });
  const groups = new Set<OpenGroup>();
  return {
    open: ({ system, name, shards }) =>
      withNodeData(system, async () => {
        const group = await openGroup(system, name, options);
        const { replica, tables } = group;
        const { table, pausable } = tableOn(group, shards);
        groups.add(group);
        runningGroups(system).set(name, { name, tables, members: () => nodesOf(replica.context), ...pausable });
        const close = async () => {
          if (!groups.delete(group)) return;
          await group.close().finally(() => runningGroups(system).delete(name));
        };
        return withSweeps(system, { ...table, close }, () =>
          replica.context.leader === replica.context.self ? tables.reader(replica.state.rows) : undefined,
        );
      }),
    dump: dumpReplicas,
    restore: (system, parts) => restoreReplicas(system, parts, options.peers),
    async changeMembers(change, options) {
      checkOptions('changeMembers', options, 'timeoutMs');
      assert(groups.size > 0, 'pass the store to entities() before changing its members');
      for (const system of new Set([...groups].map((group) => group.system)))
        await checkAllOpen(system, [...runningGroups(system).values()], nameMissingError);
      await Promise.all([...groups].map(({ replica }) => replica.changeMembers(change, options)));
    },
    status: () => Object.fromEntries([...groups].map(({ name, replica }) => [name, replica.status()])),
  };
}

async function openGroup(system: System, name: string, { peers, join = false, raft }: ReplicatedStoreOptions) {
  const { clock } = internalsOf(system).host;
  const tables = new RowTables(system, name);
  const feed = new IndexFeed();
  const members = await openStoreMembers(system, name, { peers, join });
  const hasLocalEntities = await checkLocalTable(system, name, members.hasLog);
  // With peers, the node keeps running, so that it can stop them from founding an empty store.
  if (hasLocalEntities && members.start.peers.length === 0) throw localEntitiesError(name, system.node);
  const replica: TableReplica = await startReplica(
    feed.watch(entityTableMachine(tables)),
    {
      system,
      clock,
      ...members.start,
      // An entry has up to 512 writes, so a node that catches up applies few entries in each step.
      raft: { maxApplied: 32, snapshotBytes: SNAPSHOT_BYTES, alignsHeartbeats: true, ...raft },
      name: raftActorOf(name),
      errors: replicaErrors(name),
      recovery: tableRecovery,
    },
    { hasOtherData: hasLocalEntities },
  );
  replica.actor.snapshots$.subscribe(() => feed.advanceTo(replica.state));
  const source = rowsActorOf(name);
  const writer = new RowWriter({
    replica,
    tables,
    clock,
    async fetchChunk(leader, from) {
      const question: GroupQuestion = { type: 'chunk', from };
      return v.parse(
        rowChunkSchema,
        await askRequestHandler(system, address(source, nodeOf(leader)), question, CHUNK_MS),
      );
    },
    failed: (error) => system.failed(`Storing the entities "${name}"`, error),
  });
  void system.closed.then(() => writer.close());
  const handler = await startRequestHandler(system, source, groupQuestionSchema, async (question, from) =>
    question.type === 'names' ? namesWith(system, nodeOf(from)) : writer.serveChunk(question.from),
  );
  members.follow(replica);
  const close = async () => {
    feed.indexes.clear();
    await Promise.all([writer.close(), handler.stop(), replica.close()]);
  };
  return { system, name, replica, tables, feed, writer, close };
}

const nameMissingError = (system: System, name: string, node: string) =>
  new SynodError(
    'REPLICATED_MEMBERS_INVALID',
    `The entities "${name}" are open on ${node}, but not on ${system.node}, so the change would skip them; nothing was changed. Open them here, or call changeMembers on ${node}.`,
  );

/** A write may hold the Buffer that `load` returned. */
const sendable = <T extends { readonly data: Uint8Array | null }>(item: T): T =>
  Buffer.isBuffer(item.data) ? { ...item, data: sendableBytes(item.data) } : item;

const sendableWrite = (write: EntityWrite): EntityWrite =>
  sendable(write.history ? { ...write, history: { ...write.history, put: write.history.put.map(sendable) } } : write);

function tableOn({ system, name, replica, tables, feed, writer }: OpenGroup, shards: number) {
  const health = replicaHealth(system, name, replica);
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
    const response = await replica.execute(command).catch(throwAsFull);
    checkShards(response.shards);
    const result = response[field];
    if (!result) throw replica.errors.replyInvalid('The leader');
    return result;
  };
  const commit = (fields: { writes: readonly EntityWrite[]; pause?: boolean }) =>
    execute({ type: 'commit', shards, layerBytes: layerBytes - replica.state.extraBytes, ...fields }, 'refused');
  const pausable: PausableGroup = {
    state: () => replica.state,
    async catchUp() {
      await replica.catchUp();
      checkShards(replica.state.ownership?.shards.length);
    },
    setPause: (pause) => commit({ writes: [], pause }),
  };
  const pauseEnded = pauseWaiter(internalsOf(system).host.clock, pausable);
  const table: Omit<EntityTable, 'close'> = {
    shards,
    describeWait: () => replica.wait?.message,
    ...rowQueries(
      system,
      shards,
      async (query) => {
        await pausable.catchUp();
        feed.advanceTo(replica.state);
        return query(tables.reader(replica.state.rows));
      },
      () => replica.state.ownership,
      feed.indexes,
    ),
    updateOwnership: (update) =>
      health.renew(update.member, async (member) => {
        // A node that is behind cannot load entities, so it must not hold a lease.
        if (isStarting || writer.isBehind) await replica.catchUp();
        isStarting = false;
        return execute({ type: 'ownership', shards, update: { ...update, member } }, 'ownership');
      }),
    commit(writes) {
      const send = () => commit({ writes: writes.map(sendableWrite) });
      return pauseEnded()?.then(send) ?? send();
    },
  };
  return { table, pausable };
}
