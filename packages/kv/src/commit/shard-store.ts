import type { StateMachine } from '@synod/machines/raft';
import * as v from 'valibot';
import { changesOfCommand, type KvChange } from '../changes.ts';
import type { KvResponse } from '../commands.ts';
import { snapshots as keySnapshots } from '../snapshots.ts';
import { storedBytes } from '../state.ts';
import { kvStore } from '../store.ts';
import { transactionSize } from '../units.ts';
import {
  isCommitCommand,
  type ShardCommand,
  type ShardResponse,
  type ShardTransactionPart,
  shardCommand,
} from './commands.ts';
import { ShardEntryApplier, transactionProgressOf } from './entry.ts';
import { isBlockedByLock } from './locks.ts';
import { batchShardRecords, type ShardState, shardRecord, shardStateOf } from './state.ts';

type Applied = readonly [ShardState, ShardResponse];

function apply(shard: number, state: ShardState, command: ShardCommand, index: number): Applied {
  const entry = () => new ShardEntryApplier(state, shard, index);
  switch (command.type) {
    case 'transaction':
      return entry().begin(command.shards, command.parts);
    case 'message':
      return entry().message(command.id, command.from, command.message);
    case 'queue':
      return entry().queue(command.command);
    case 'wake':
      return entry().wake(command.id);
    case 'timeout':
      return entry().timeout(command.timers);
    case 'progress':
      return [state, transactionProgressOf(state, command.id)];
    default: {
      if (isBlockedByLock(state, command))
        return isReadCommand(command) ? [state, { type: 'locked' }] : entry().queue(command);
      const [kv, response] = kvStore.apply(state.kv, command, index);
      return [kv === state.kv ? state : { ...state, kv }, response];
    }
  }
}

export const isReadCommand = (command: ShardCommand): boolean =>
  isCommitCommand(command) ? command.type === 'progress' : kvStore.isRead?.(command) === true;

/** Returns the transaction parts that a command contains. */
function partsIn(command: ShardCommand): readonly ShardTransactionPart[] {
  if (command.type === 'transaction') return command.parts;
  return command.type === 'message' && command.message.type === 'Prepare' ? [command.message.part] : [];
}

/**
 * A full shard rejects new redo records that contain a put. It accepts everything else, so that transactions finish
 * and release their locks.
 */
function isRemoval(command: ShardCommand): boolean {
  if (!isCommitCommand(command)) return kvStore.isRemoval?.(command) === true;
  if (command.type === 'queue') return isReadCommand(command.command);
  // A coordinator asks each shard for the space that its part needs; its own part is the first.
  const [own] = partsIn(command);
  return !own || [...own.success, ...own.failure].every(({ type }) => type !== 'put');
}

function bytes(command: ShardCommand): number {
  if (!isCommitCommand(command)) return kvStore.bytes(command);
  const parts = partsIn(command);
  return parts.length > 0
    ? parts.reduce((sum, part) => sum + transactionSize(part), 0)
    : JSON.stringify(command).length;
}

/** The parts of 0.8.0 and earlier have a further field, which nothing needs. */
const recordsPart = v.object({ records: v.array(shardRecord) });
type RecordsPart = v.InferOutput<typeof recordsPart>;

const snapshots: NonNullable<StateMachine<ShardState>['snapshots']> = {
  save({ kv, records }) {
    const parts = records.size > 0 ? batchShardRecords(records.values()) : [[]];
    return [...parts.map((each) => ({ records: each })), ...keySnapshots.save(kv)];
  },
  restore(parts) {
    const own = parts.filter((part) => !Array.isArray(part)) as RecordsPart[];
    const records = own.flatMap((part) => part.records);
    return shardStateOf(keySnapshots.restore(parts.filter(Array.isArray)), records);
  },
  part: v.union([keySnapshots.part, recordsPart]),
};

/** The state machine of one shard: the store, with the locks and records of transactions over several shards. */
export const shardStore = (shard: number): StateMachine<ShardState, ShardCommand, ShardResponse> => ({
  initial: shardStateOf(kvStore.initial),
  apply: (state, command, index) => apply(shard, state, command, index),
  command: shardCommand,
  bytes,
  isRead: isReadCommand,
  isRemoval,
  size: (state) => storedBytes(state.kv) + state.bytes,
  snapshots,
});

/** Derives a shard's changes from the command at index `revision` and its response. */
export function shardChangesOf(command: ShardCommand, response: ShardResponse, revision: number): readonly KvChange[] {
  if (response.type === 'stepped') return response.changes;
  return isCommitCommand(command) ? [] : changesOfCommand(command, response as KvResponse, revision);
}
