import { isSynodError, type SynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { requestErrors } from '../request-errors.ts';
import type { Shards } from '../shards/types.ts';
import {
  type AbortReason,
  type CommitStepResult,
  homeShardOf,
  type ShardCommand,
  type ShardDelivery,
  type ShardResponse,
  type TransactionProgress,
} from './commands.ts';
import type { ShardState } from './state.ts';

export type StoreShards = Shards<ShardState, ShardCommand, ShardResponse>;

/** A request's deadline and its original timeout. */
export interface TimeLimit {
  readonly deadline: number;
  readonly timeoutMs: number;
}

/** Time for a message to reach a shard, in milliseconds. It outlasts an election. */
const DELIVERY_MS = 3_000;

/** The interval for polling a request's progress, in milliseconds. It doubles each time. */
const POLL_MS = { shortest: 20, longest: 160 };

/**
 * Delivers two-phase commit messages between shards. It makes no decisions and stores nothing, so several nodes may
 * deliver at once and any may crash: the charts resend lost messages.
 */
export class CommitMessageRelay {
  readonly #shards: StoreShards;
  readonly #clock: Clock;
  readonly #listeners = new Map<string, Set<(progress: TransactionProgress | undefined) => void>>();
  /** The messages in flight. Sending their retries too would add load just when a shard is slow. */
  readonly #inFlight = new Set<string>();
  #isClosed = false;

  constructor(shards: StoreShards, clock: Clock) {
    this.#shards = shards;
    this.#clock = clock;
  }

  /** Delivers a command to a shard, and then all messages that result from it. */
  post(shard: number, command: ShardCommand): void {
    const name = command.type === 'message' ? `${command.message.type} ${command.id} ${command.from} ${shard}` : '';
    if (this.#isClosed || this.#inFlight.has(name)) return;
    if (name !== '') this.#inFlight.add(name);
    const delivery = this.#shards.execute(shard, command, { timeoutMs: DELIVERY_MS });
    delivery
      .finally(() => this.#inFlight.delete(name))
      .then(
        (response) => response.type === 'stepped' && this.forward(response),
        (error: unknown) => {
          if (!isSynodError(error)) throw error;
          // Treat a failed Prepare as a no vote. Aborting before the decision is always safe, and saves the other
          // shards from waiting for the coordinator's timeout.
          if (command.type === 'message' && command.message.type === 'Prepare')
            this.post(command.from, noVoteCommand(command.id, shard, reasonOf(error)));
        },
      );
  }

  forward({ id, send, progress }: CommitStepResult): void {
    for (const { shard, command } of send) this.post(shard, command);
    if (id !== null && progress) for (const listener of this.#listeners.get(id) ?? []) listener(progress);
  }

  /**
   * Drives the transaction that `first` started until it ends or has `votes` votes. Also polls, because another node
   * may deliver the last message.
   * @throws SynodError `KV_TIMEOUT`, `SYSTEM_STOPPED`; they are definite if the request is `harmless`.
   */
  async follow(
    first: CommitStepResult,
    limit: TimeLimit,
    harmless: boolean,
    votes = Number.POSITIVE_INFINITY,
  ): Promise<TransactionProgress> {
    const id = first.id as string;
    const isEnough = (progress: TransactionProgress) => progress.state !== 'open' || progress.votes >= votes;
    let seen = first.progress;
    let cause = undefined as unknown;
    let wake = () => {};
    const listener = (progress: TransactionProgress | undefined) => {
      if (progress && !(seen && isEnough(seen))) seen = progress;
      if (!progress || isEnough(progress)) wake();
    };
    const pause = (ms: number) =>
      new Promise<void>((resolve) => {
        const timer = this.#clock.setTimer(resolve, ms);
        wake = () => {
          timer.cancel();
          resolve();
        };
      });
    const listeners = this.#listeners.get(id) ?? new Set();
    this.#listeners.set(id, listeners.add(listener));
    let isAsking = false;
    const ask = async (timeoutMs: number) => {
      isAsking = true;
      try {
        listener(
          (await this.#shards.execute(homeShardOf(id), { type: 'progress', id }, { timeoutMs })) as TransactionProgress,
        );
      } catch (error) {
        cause = error;
      }
      isAsking = false;
    };
    try {
      this.forward(first);
      for (let round = 0; !(seen && isEnough(seen)); round++) {
        const leftMs = limit.deadline - this.#clock.now();
        if (this.#isClosed || isSynodError(cause, 'SYSTEM_STOPPED')) throw requestErrors.stopped(harmless, cause);
        if (leftMs <= 0) throw requestErrors.timedOut(limit.timeoutMs, harmless, cause);
        if (round > 0 && !isAsking) void ask(leftMs);
        await pause(Math.min(POLL_MS.shortest * 2 ** round, POLL_MS.longest, leftMs));
      }
      return seen;
    } finally {
      listeners.delete(listener);
      if (listeners.size === 0) this.#listeners.delete(id);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const listeners of this.#listeners.values()) for (const listener of listeners) listener(undefined);
  }
}

export const noVoteCommand = (id: string, from: number, reason: AbortReason): ShardDelivery['command'] => ({
  type: 'message',
  id,
  from,
  message: { type: 'Refused', reason },
});

const NO_SPACE: ReadonlySet<string> = new Set(['KV_QUOTA_REACHED', 'KV_STORAGE_FULL']);

const reasonOf = ({ code, message, details }: SynodError): AbortReason =>
  NO_SPACE.has(code) ? { type: 'error', code, message, details: { ...details } } : null;
