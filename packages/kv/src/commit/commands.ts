import { type Branch, toCoordinator, toParticipant } from '@synod/machines/internal/replicated-commit';
import * as v from 'valibot';
import type { KvChange } from '../changes.ts';
import {
  type KvCommand,
  type KvResponse,
  type KvResult,
  kvCommand,
  type OperationRefusal,
  transaction,
} from '../commands.ts';
import { countSchema, prefix } from '../schemas.ts';

// The commands that a shard accepts in addition to those of the store, and their answers.

/** Identifies a transaction or a queued command by the shard that accepted it and its log index there. */
export const transactionIdSchema = v.pipe(v.string(), v.regex(/^\d+\.\d+$/));
export const transactionIdOf = (shard: number, index: number): string => `${shard}.${index}`;
export const homeShardOf = (name: string): number => Number.parseInt(name, 10);

/**
 * Holds back transactions over several shards that write keys with the prefix; with `stopsAll`,
 * all writes of such keys.
 */
const barrier = v.strictObject({ prefix, stopsAll: v.boolean() });
export type Barrier = v.InferOutput<typeof barrier>;

/** One shard's part of a transaction. */
const part = v.strictObject({ ...transaction.entries, barrier: v.exactOptional(barrier) });
export type ShardTransactionPart = v.InferOutput<typeof part>;

/**
 * A pseudo shard number for the node that requested a barrier. That node votes last, so the locks are held while it
 * works.
 */
export const REQUESTER_PSEUDO_SHARD = -1;

const message = v.variant('type', [
  ...Object.values(toCoordinator),
  v.strictObject({ ...toParticipant.Prepare.entries, part }),
  toParticipant.Commit,
  toParticipant.Abort,
  toParticipant.Forget,
]);
export type ShardCommitMessage = v.InferOutput<typeof message>;

const commitCommand = v.variant('type', [
  /** Makes this shard, which is the first of `shards`, the coordinator of a transaction. */
  v.strictObject({ type: v.literal('transaction'), shards: v.array(countSchema), parts: v.array(part) }),
  /** A message of two-phase commit from another shard. */
  v.strictObject({
    type: v.literal('message'),
    id: transactionIdSchema,
    from: v.pipe(v.number(), v.integer()),
    message,
  }),
  /** Queues a read that is blocked by a lock. Blocked writes are queued automatically. */
  v.strictObject({ type: v.literal('queue'), command: kvCommand }),
  /** Retries a queued command or transaction, whose locks may now be free. */
  v.strictObject({ type: v.literal('wake'), id: transactionIdSchema }),
  /** Fires timers: the name of each record, and the index at which its timer was set. */
  v.strictObject({ type: v.literal('timeout'), timers: v.array(v.strictTuple([v.string(), countSchema])) }),
  /** Reads the progress of a transaction or a queued command. */
  v.strictObject({ type: v.literal('progress'), id: transactionIdSchema }),
]);
export type CommitCommand = v.InferOutput<typeof commitCommand>;

export const shardCommand = v.variant('type', [...kvCommand.options, ...commitCommand.options]);
export type ShardCommand = KvCommand | CommitCommand;

const OWN: ReadonlySet<string> = new Set(commitCommand.options.map(({ entries }) => entries.type.literal));
export const isCommitCommand = (command: ShardCommand): command is CommitCommand => OWN.has(command.type);

/** A command that the driver must deliver to a shard. */
export interface ShardDelivery {
  readonly shard: number;
  readonly command: Extract<CommitCommand, { type: 'message' | 'wake' }>;
}

/** Why a transaction was aborted. Null: a vote was missing. */
export type AbortReason =
  | OperationRefusal
  | { readonly type: 'busy' | 'released' }
  | { readonly type: 'error'; readonly code: string; readonly message: string; readonly details: object }
  | null;

/** Identifies a stored outcome by its record's name and the log index of its expiry timer. */
type Kept = { readonly timer: readonly [string, number] };

export type TransactionProgress = { readonly type: 'progress' } & (
  | { readonly state: 'open'; readonly votes: number }
  /** `results` has one item for each shard, in order. */
  | ({ readonly state: 'committed'; readonly branch: Branch; readonly results: readonly KvResult[][] } & Kept)
  | ({ readonly state: 'aborted'; readonly reason: AbortReason } & Kept)
  | ({ readonly state: 'done'; readonly response: KvResponse } & Kept)
  | { readonly state: 'forgotten' }
);

/** The result of applying a two-phase commit entry. */
export interface CommitStepResult {
  readonly type: 'stepped';
  /** The id of the transaction or queued command. Null for a timer entry, which can affect several of them. */
  readonly id: string | null;
  /** Descriptions of the steps, for the inspector. */
  readonly steps: readonly string[];
  readonly send: readonly ShardDelivery[];
  readonly changes: readonly KvChange[];
  /** Present if `id` was created on this shard. */
  readonly progress?: TransactionProgress;
}

/** `locked`: a read is blocked by a lock. `busy`: the lock queue is full. Nothing was done in either case. */
export type ShardResponse = KvResponse | CommitStepResult | TransactionProgress | { readonly type: 'locked' | 'busy' };
