import { SynodError } from '@synod/protocol';
import { type Clock, systemClock } from '@synod/runtime';
import type { KvOptions } from '../api.ts';
import type { KvCommand, KvResponse, KvResult, Transaction } from '../commands.ts';
import { requestErrors } from '../request-errors.ts';
import { transactionKeys } from '../transactions.ts';
import { BarrierQueue } from './barrier-queue.ts';
import {
  type AbortReason,
  type CommitStepResult,
  homeShardOf,
  REQUESTER_PSEUDO_SHARD,
  type ShardCommand,
  type ShardResponse,
  type TransactionProgress,
} from './commands.ts';
import { CommitMessageRelay, noVoteCommand, type StoreShards, type TimeLimit } from './courier.ts';
import { TransactionOutcomeReleaser } from './kept-outcomes.ts';
import { MAX_LOCK_QUEUE_LENGTH } from './locks.ts';
import { isReadCommand } from './shard-store.ts';
import { type ShardTransactions, TransactionTimers } from './timers.ts';

export interface TransactionDriverOptions {
  readonly clock?: Clock | undefined;
  /** Milliseconds until a request without a limit of its own fails. Default 5,000. */
  readonly timeoutMs?: number | undefined;
}

type Timeout = Pick<KvOptions, 'timeoutMs'>;

/** Executes a node's requests on a sharded store: waits for locks, and drives transactions through two-phase commit. */
export class TransactionDriver {
  readonly #shards: StoreShards;
  readonly #all: number[];
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #courier: CommitMessageRelay;
  readonly #timers: TransactionTimers;
  readonly #barriers: BarrierQueue;
  readonly #kept: TransactionOutcomeReleaser;
  readonly #counts = { committed: 0, aborted: 0 };

  constructor(shards: StoreShards, { clock = systemClock, timeoutMs = 5_000 }: TransactionDriverOptions = {}) {
    this.#shards = shards;
    this.#all = Array.from({ length: shards.count }, (_, shard) => shard);
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#courier = new CommitMessageRelay(shards, clock);
    this.#timers = new TransactionTimers(shards, this.#courier, clock);
    this.#barriers = new BarrierQueue(clock, (prefix, work, limit) => this.#behind(prefix, work, limit));
    this.#kept = new TransactionOutcomeReleaser(clock);
  }

  /** Applies a store command on a shard, once no transaction has locked its keys. @throws SynodError `KV_BUSY`. */
  async execute(shard: number, command: KvCommand, options: KvOptions = {}): Promise<KvResponse> {
    const limit = this.#limit(options);
    let response = await this.#shards.execute(shard, command, options);
    if (options.session && !isReadCommand(command)) this.#kept.acknowledge(options.session);
    if (response.type === 'locked') response = await this.#harmless(shard, { type: 'queue', command }, limit);
    if (response.type === 'busy') throw errorOf({ type: 'busy' });
    if (response.type !== 'stepped') return response as KvResponse;
    const outcome = await this.#outcome(response, limit, isReadCommand(command), options);
    if (outcome.state !== 'done') throw reused();
    return outcome.response;
  }

  /** Applies a cross-shard transaction, and answers as the command `transact` does. @throws SynodError `KV_BUSY`. */
  async transact(transaction: Transaction, options: KvOptions = {}): Promise<KvResponse> {
    const limit = this.#limit(options);
    const shardOf = ({ key }: { key: string }) => this.#shards.shardOf(key);
    const shards = [...new Set(transactionKeys(transaction).map((key) => shardOf({ key })))].sort((a, b) => a - b);
    const parts = shards.map((shard) => ({
      compare: transaction.compare.filter((each) => shardOf(each) === shard),
      success: transaction.success.filter((each) => shardOf(each) === shard),
      failure: transaction.failure.filter((each) => shardOf(each) === shard),
    }));
    const home = shards[0] as number;
    const begin = { type: 'transaction', shards, parts } as const;
    const harmless = isReadCommand({ type: 'transact', ...transaction });
    const first = await (harmless ? this.#harmless(home, begin, limit) : this.#shards.execute(home, begin, options));
    if (options.session && !harmless) this.#kept.acknowledge(options.session);
    if (first.type !== 'stepped') throw reused();
    const outcome = await this.#outcome(first, limit, harmless, options);
    if (outcome.state === 'done') throw reused();
    this.#counts[outcome.state]++;
    if (outcome.state === 'aborted') {
      const { reason } = outcome;
      if (reason?.type === 'noLease' || reason?.type === 'leaseFull' || reason?.type === 'readsTooMuch') return reason;
      throw errorOf(reason);
    }
    const left = outcome.results.map((results) => [...results]);
    const results = transaction[outcome.branch].map((each) => left[shards.indexOf(shardOf(each))]?.shift() as KvResult);
    return { type: 'transacted', succeeded: outcome.branch === 'success', results };
  }

  /**
   * Runs `work` while no shard writes a key with the prefix, and no transaction is half done.
   * If it takes seconds, writes resume, and it runs again.
   */
  atRest<T>(prefix: string, work: () => Promise<T>, options: Timeout = {}): Promise<T> {
    return this.#barriers.run(prefix, work, this.#limit(options));
  }

  /** Counts the cross-shard transactions that this node has served, by outcome. */
  status(): { readonly committed: number; readonly aborted: number } {
    return { ...this.#counts };
  }

  /** All counts are 0 for a shard that this node does not hold. */
  statusOf(shard: number): ShardTransactions {
    return this.#timers.statusOf(shard);
  }

  close(): void {
    this.#timers.close();
    this.#courier.close();
  }

  /** A barrier is a transaction that locks a prefix on all shards, and that this node aborts when its work is done. */
  async #behind<T>(prefix: string, work: () => Promise<T>, limit: TimeLimit): Promise<T> {
    const shards = this.#all;
    const parts = shards.map(() => ({ compare: [], success: [], failure: [], barrier: { prefix, stopsAll: true } }));
    for (;;) {
      const first = (await this.#harmless(0, { type: 'transaction', shards, parts }, limit)) as CommitStepResult;
      const release = noVoteCommand(first.id as string, REQUESTER_PSEUDO_SHARD, { type: 'released' });
      try {
        const progress = await this.#courier.follow(first, limit, true, shards.length);
        if (progress.state !== 'open') throw errorOf(progress.state === 'aborted' ? progress.reason : null);
        const result = await work();
        const outcome = await this.#outcome((await this.#harmless(0, release, limit)) as CommitStepResult, limit, true);
        // Any other reason means that the coordinator aborted first, so the locks were released during the work.
        if (outcome.state === 'aborted' && outcome.reason?.type === 'released') return result;
      } catch (error) {
        this.#courier.post(0, release);
        throw error;
      }
    }
  }

  async #outcome(first: CommitStepResult, limit: TimeLimit, harmless: boolean, { session }: KvOptions = {}) {
    const progress = await this.#courier.follow(first, limit, harmless);
    if (progress.state === 'forgotten') throw forgotten(harmless);
    const outcome = progress as Exclude<TransactionProgress, { state: 'open' | 'forgotten' }>;
    const home = homeShardOf(first.id as string);
    const timer = outcome.timer;
    const release = () => this.#courier.post(home, { type: 'timeout', timers: [[...timer]] });
    // Only a client with a session of its own can retry the request.
    if (harmless || !session) release();
    else this.#kept.keep(session, release);
    return outcome;
  }

  /** Sends a command that changes no key, so any failure is definite: the request had no effect. */
  async #harmless(shard: number, command: ShardCommand, limit: TimeLimit): Promise<ShardResponse> {
    const timeoutMs = limit.deadline - this.#clock.now();
    if (timeoutMs <= 0) throw requestErrors.timedOut(limit.timeoutMs, true, undefined);
    return this.#shards.execute(shard, command, { timeoutMs }).catch((error: unknown) => {
      throw requestErrors.isUnanswered(error) ? requestErrors.timedOut(limit.timeoutMs, true, error) : error;
    });
  }

  #limit({ timeoutMs = this.#timeoutMs }: Timeout): TimeLimit {
    return { timeoutMs, deadline: this.#clock.now() + timeoutMs };
  }
}

/** The error of a request that was aborted, and so has had no effect. */
function errorOf(reason: AbortReason): SynodError {
  if (reason?.type === 'error') return new SynodError(reason.code, reason.message, { details: { ...reason.details } });
  const why =
    reason?.type === 'busy'
      ? `${MAX_LOCK_QUEUE_LENGTH.toLocaleString('en')} requests already wait for locked keys of a shard`
      : 'A shard did not vote in time, because it has no leader or its keys are locked';
  // `aborted` tells the client that every retry under this sequence number gets the same error, unlike the `KV_BUSY`
  // of an overloaded server.
  const details = { aborted: true };
  return new SynodError('KV_BUSY', `${why}; nothing was written, so you can try again.`, { details });
}

const reused = () =>
  requestErrors.sessionInvalid('The sequence number of the session was already used for another command');

const forgotten = (definite: boolean) =>
  new SynodError(
    'KV_SESSION_EXPIRED',
    'The request ended more than a minute ago, and its outcome is no longer known. It may have taken effect; read its keys.',
    { definite },
  );
