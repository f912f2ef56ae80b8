import {
  type Branch,
  type CommitRole,
  type CoordinatorContext,
  KEEP_MS,
  type ParticipantContext,
  stepChart,
  toCoordinator,
} from '@synod/machines/internal/replicated-commit';
import { coordinator, participant } from '@synod/machines/replicated-commit';
import { type Address, address, assert, nodeOf, type Protocol } from '@synod/protocol';
import { changesOfCommand, changesOfOperations, type KvChange } from '../changes.ts';
import type { KvCommand, KvOperation, KvResponse, KvResult } from '../commands.ts';
import { MAX_TRANSACTION_BYTES, utf8Length } from '../limits.ts';
import type { KvState } from '../state.ts';
import { kvStore } from '../store.ts';
import { applyOperations, compareHolds, operationRefusalOf } from '../transactions.ts';
import {
  type AbortReason,
  type CommitStepResult,
  homeShardOf,
  REQUESTER_PSEUDO_SHARD,
  type ShardCommitMessage,
  type ShardDelivery,
  type ShardTransactionPart,
  type TransactionProgress,
  transactionIdOf,
} from './commands.ts';
import { isBlockedByLock, MAX_LOCK_QUEUE_LENGTH, unblockedWaiters } from './locks.ts';
import { recordNameOf, recordTimerIdOf, type ShardRecord, type ShardState, withRecord } from './state.ts';

const MACHINES: Record<CommitRole, Protocol['machine']> = {
  coordinator: coordinator.machine,
  participant: participant.machine,
};

/** The step label shown when a role enters a state, keyed by `<role> <state>`. */
const STEPS: Readonly<Record<string, string>> = {
  'coordinator preparing': 'begin',
  'participant waiting': 'prepare',
  'participant prepared': 'vote yes',
  'coordinator committing': 'decision: commit',
  'coordinator aborted': 'decision: abort',
  'participant committed': 'redo',
  'coordinator committed': 'outcome',
  'participant idle': 'forget',
};

const addressOf = (role: CommitRole, shard: number): Address => address(role, `s${shard}`);
const shardOf = (actor: Address): number => Number(nodeOf(actor).slice(1));

/** Applies one entry of a shard's log: steps the charts of the affected transactions and collects their messages. */
export class ShardEntryApplier {
  #state: ShardState;
  readonly #before: ShardState;
  readonly #shard: number;
  readonly #index: number;
  readonly #send: ShardDelivery[] = [];
  readonly #steps: string[] = [];
  readonly #changes: KvChange[] = [];

  constructor(state: ShardState, shard: number, index: number) {
    this.#state = state;
    this.#before = state;
    this.#shard = shard;
    this.#index = index;
  }

  begin(shards: readonly number[], parts: readonly ShardTransactionPart[]) {
    const isInOrder = shards.every((shard, at) => (at === 0 ? shard === this.#shard : shard > Number(shards[at - 1])));
    assert(isInOrder && shards.length === parts.length, 'a transaction has a part for each shard, in their order');
    const voters = parts[0]?.barrier ? [...shards, REQUESTER_PSEUDO_SHARD] : shards;
    const participants = voters.map((shard) => addressOf('participant', shard));
    const id = transactionIdOf(this.#shard, this.#index);
    this.#step(
      'coordinator',
      id,
      { type: 'transaction.begin' },
      { participants, parts, maxReads: MAX_TRANSACTION_BYTES },
    );
    return this.#end(id);
  }

  message(id: string, from: number, message: ShardCommitMessage) {
    this.#receive(id, from, message);
    return this.#end(id);
  }

  /** Queues a command until its locks are free. */
  queue(command: KvCommand) {
    if (this.#state.queue.length >= MAX_LOCK_QUEUE_LENGTH) return [this.#state, { type: 'busy' }] as const;
    const id = transactionIdOf(this.#shard, this.#index);
    const record = {
      role: 'command',
      id,
      since: this.#index,
      value: 'waiting',
      context: command,
      timer: null,
    } as const;
    this.#state = withRecord(this.#state, recordNameOf(record), record);
    this.#steps.push('wait for locks');
    return this.wake(id);
  }

  wake(id: string) {
    const record = this.#record('command', id);
    if (!record) this.#grant(id);
    else if (record.value === 'waiting' && !isBlockedByLock(this.#state, record.context as KvCommand))
      this.#run(record);
    return this.#end(id);
  }

  timeout(timers: readonly (readonly [string, number])[]) {
    for (const [name, index] of timers) {
      const record = this.#state.records.get(name);
      if (record?.timer?.index !== index) continue;
      if (record.role === 'command') this.#state = withRecord(this.#state, name);
      else this.#step(record.role, record.id, { type: record.timer.event });
    }
    return this.#end(null);
  }

  #record(role: ShardRecord['role'], id: string): ShardRecord | undefined {
    return this.#state.records.get(recordNameOf({ role, id }));
  }

  /** Applies a queued command. Each one runs in a separate log entry, so it gets a distinct revision. */
  #run(record: ShardRecord): void {
    const command = record.context as KvCommand;
    const [kv, response] = kvStore.apply(this.#state.kv, command, this.#index);
    const timer = { event: 'keep', delayMs: KEEP_MS, index: this.#index };
    this.#state = withRecord({ ...this.#state, kv }, recordNameOf(record), {
      ...record,
      value: 'done',
      context: response,
      timer,
    });
    this.#changes.push(...changesOfCommand(command, response, this.#index));
    this.#steps.push('outcome');
  }

  #receive(id: string, from: number, message: ShardCommitMessage): void {
    if (message.type in toCoordinator) {
      this.#step('coordinator', id, { ...message, from: addressOf('participant', from) });
      return;
    }
    const isNew = !this.#record('participant', id);
    const isFull = this.#state.queue.length >= MAX_LOCK_QUEUE_LENGTH;
    this.#step('participant', id, { ...message, from: addressOf('coordinator', from) });
    const record = this.#record('participant', id);
    if (record?.value === 'committing') this.#redo(record);
    else if (isNew && isFull) this.#step('participant', id, { type: 'locks.refused', reason: { type: 'busy' } });
    else this.#grant(id);
  }

  /** Grants a waiting participant its locks, if it is next in line. */
  #grant(id: string): void {
    const record = this.#record('participant', id);
    if (record?.value !== 'waiting' || !unblockedWaiters(this.#state).includes(id)) return;
    const { kv } = this.#state;
    const { compare, success, failure } = (record.context as ParticipantContext).part as ShardTransactionPart;
    this.#step('participant', id, {
      type: 'locks.granted',
      holds: compare.every((each) => compareHolds(kv, each)),
      success: outlookOf(kv, success),
      failure: outlookOf(kv, failure),
    });
  }

  #redo({ id, context }: ShardRecord): void {
    const { part, branch } = context as ParticipantContext;
    const operations = (part as ShardTransactionPart)[branch as Branch];
    const [kv, result] = applyOperations(this.#state.kv, operations, this.#index);
    if (kv !== this.#state.kv) this.#state = { ...this.#state, kv };
    this.#changes.push(...changesOfOperations(operations, result));
    this.#step('participant', id, { type: 'redo.done', result });
  }

  /** Sends an event to a coordinator or participant chart, and stores its next state. `input` creates a coordinator. */
  #step(
    role: CommitRole,
    id: string,
    event: { readonly type: string; readonly [field: string]: unknown },
    input?: object,
  ): void {
    const machine = MACHINES[role];
    const index = this.#index;
    const before = this.#record(role, id);
    const coordinator = addressOf('coordinator', homeShardOf(id));
    const { record, entered, sent } = stepChart({ role, machine, record: before, event, index, coordinator, input });
    const next = record && { role, id, since: before?.since ?? index, ...record };
    this.#state = withRecord(this.#state, recordNameOf({ role, id }), next);
    const step = entered && STEPS[`${role} ${entered}`];
    if (step) this.#steps.push(step);
    for (const { to, message } of sent) this.#post(id, shardOf(to), message as ShardCommitMessage);
  }

  /** A message to the same shard is handled within this log entry. */
  #post(id: string, shard: number, message: ShardCommitMessage): void {
    if (shard === this.#shard) this.#receive(id, shard, message);
    else if (shard !== REQUESTER_PSEUDO_SHARD)
      this.#send.push({ shard, command: { type: 'message', id, from: this.#shard, message } });
  }

  #end(id: string | null): readonly [ShardState, CommitStepResult] {
    const state = this.#state;
    const shard = this.#shard;
    // Adding to the queue cannot unblock anything.
    if (state.queue !== this.#before.queue && state.queue.length <= this.#before.queue.length) {
      const woken = new Set(unblockedWaiters(this.#before));
      for (const each of unblockedWaiters(state))
        if (!woken.has(each)) this.#send.push({ shard, command: { type: 'wake', id: each } });
    }
    const progress = id !== null && homeShardOf(id) === shard && { progress: transactionProgressOf(state, id) };
    return [state, { type: 'stepped', id, steps: this.#steps, send: this.#send, changes: this.#changes, ...progress }];
  }
}

function outlookOf(kv: KvState, operations: readonly KvOperation[]) {
  const refusal = operationRefusalOf(kv, operations);
  if (refusal) return { reads: 0, refusal };
  const results = operations.some(({ type }) => type === 'get') ? applyOperations(kv, operations, 1)[1] : [];
  return {
    reads: results.reduce((sum, each) => sum + (each.type === 'get' ? utf8Length(each.entry?.value ?? '') : 0), 0),
  };
}

/** The progress of a transaction or queued command, read on the shard that created it. */
export function transactionProgressOf({ records }: ShardState, id: string): TransactionProgress {
  const type = 'progress';
  const record =
    records.get(recordNameOf({ role: 'coordinator', id })) ?? records.get(recordNameOf({ role: 'command', id }));
  if (!record) return { type, state: 'forgotten' };
  const timer = recordTimerIdOf(record);
  if (record.value === 'waiting') return { type, state: 'open', votes: 0 };
  if (record.value === 'done') return { type, state: 'done', response: record.context as KvResponse, timer };
  const { participants, votes, branch, results, reason } = record.context as CoordinatorContext;
  if (record.value === 'aborted') return { type, state: 'aborted', reason: reason as AbortReason, timer };
  if (record.value !== 'committed') return { type, state: 'open', votes: Object.keys(votes).length };
  const inOrder = participants.map((each) => results[each] as KvResult[]);
  return { type, state: 'committed', branch: branch as Branch, results: inOrder, timer };
}
