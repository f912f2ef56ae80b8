import type { Replica } from '@synod/replicated/internal/replica';
import type { Clock, Timer } from '@synod/runtime';
import type { Subscription } from 'rxjs';
import type { ShardCommand, ShardResponse } from './commands.ts';
import type { CommitMessageRelay, StoreShards } from './courier.ts';
import { lockedKeys, unblockedWaiters } from './locks.ts';
import { batchShardRecords, recordTimerIdOf, type ShardRecord, type ShardState } from './state.ts';

/** The interval for checking the records, in milliseconds. */
const POLL_MS = 250;

/** Time after which the leader proposes a command again if it had no effect, in milliseconds. */
const RETRY_MS = 1_000;

/** One replica's statistics of a shard's transactions. */
export interface ShardTransactions {
  readonly lockedKeys: number;
  /** Transactions over several shards that hold locks here or wait for them. */
  readonly undecided: number;
  /** The age of the oldest undecided transaction, in milliseconds. */
  readonly oldestMs: number;
}

interface Watched {
  readonly replica: Replica<ShardState, ShardCommand, ShardResponse>;
  /** By id, when each undecided transaction was first seen. */
  undecided: ReadonlyMap<string, number>;
  /** When to wake each waiter whose locks are free, by id. */
  free: ReadonlyMap<string, number>;
}

/**
 * Runs the timers of the charts. Each replica measures their time, and the leader writes those that are due into the
 * log. So a transaction ends even if the node that accepted it has crashed.
 */
export class TransactionTimers {
  readonly #courier: CommitMessageRelay;
  readonly #clock: Clock;
  readonly #watched = new Map<number, Watched>();
  readonly #due = new WeakMap<object, number>();
  readonly #subscription: Subscription;
  #next: Timer | undefined;

  constructor({ started$ }: StoreShards, courier: CommitMessageRelay, clock: Clock) {
    this.#courier = courier;
    this.#clock = clock;
    this.#subscription = started$.subscribe(({ shard, replica }) => {
      const watched = { replica, undecided: new Map(), free: new Map() };
      this.#watched.set(shard, watched);
      replica.leader$.subscribe({
        complete: () => {
          if (this.#watched.get(shard) === watched) this.#watched.delete(shard);
          this.#plan();
        },
      });
      this.#plan();
    });
  }

  statusOf(shard: number): ShardTransactions {
    const watched = this.#watched.get(shard);
    if (!watched) return { lockedKeys: 0, undecided: 0, oldestMs: 0 };
    const { state } = watched.replica;
    const ids = undecidedIn(state);
    const now = this.#clock.now();
    const oldestMs = Math.round(now - (watched.undecided.get(ids[0] ?? '') ?? now));
    return { lockedKeys: lockedKeys(state), undecided: ids.length, oldestMs };
  }

  close(): void {
    this.#subscription.unsubscribe();
    this.#watched.clear();
    this.#plan();
  }

  #plan(): void {
    this.#next?.cancel();
    if (this.#watched.size === 0) return;
    this.#next = this.#clock.setTimer(() => {
      for (const [shard, watched] of this.#watched) this.#poll(shard, watched);
      this.#plan();
    }, POLL_MS);
  }

  #poll(shard: number, watched: Watched): void {
    const { state } = watched.replica;
    const now = this.#clock.now();
    const leads = state.records.size > 0 && watched.replica.status().role === 'leader';
    watched.undecided = new Map(undecidedIn(state).map((id) => [id, watched.undecided.get(id) ?? now]));
    const free = new Map(unblockedWaiters(state).map((id) => [id, watched.free.get(id) ?? now + POLL_MS]));
    watched.free = free;
    for (const [id, due] of free) {
      if (!leads || due > now) continue;
      free.set(id, now + RETRY_MS);
      this.#courier.post(shard, { type: 'wake', id });
    }
    const fired: ShardRecord[] = [];
    for (const record of state.records.values()) {
      const { timer } = record;
      if (!timer) continue;
      const due = this.#due.get(timer) ?? now + timer.delayMs;
      const fires = leads && due <= now;
      this.#due.set(timer, fires ? now + RETRY_MS : due);
      if (fires) fired.push(record);
    }
    for (const batch of batchShardRecords(fired))
      this.#courier.post(shard, { type: 'timeout', timers: batch.map(recordTimerIdOf) });
  }
}

const undecidedIn = ({ queue }: ShardState): string[] =>
  queue.flatMap(({ role, id }) => (role === 'participant' ? id : []));
