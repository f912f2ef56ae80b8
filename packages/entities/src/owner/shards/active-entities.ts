import type { Timer } from '@synod/runtime';
import { WAKE_AHEAD_MS } from '../../row/retention.ts';
import type { OwnerContext } from '../context.ts';
import type { EntityQueue } from '../turn/entity-queue.ts';

/** How many entities a full instance examines to find an idle one. */
const EVICTION_TRIES = 256;

/** The least time between two searches for idle entities, in milliseconds. */
const SWEEP_MS = 1_000;

/** The entities in an instance's memory. It closes idle ones. */
export class ActiveEntities {
  readonly byRowId = new Map<string, EntityQueue>();
  readonly #context: OwnerContext;
  /** Cycles through the entities to find one to evict. */
  #cursor: Iterator<EntityQueue, undefined> | undefined;
  #sweeper: Timer | undefined;

  constructor(context: OwnerContext) {
    this.#context = context;
  }

  add(queue: EntityQueue): void {
    this.byRowId.set(queue.row.id, queue);
    if (!this.#sweeper) this.#sweepIn(this.#context.idleMs);
  }

  inShards(shards: readonly number[]): EntityQueue[] {
    const wanted = new Set(shards);
    return [...this.byRowId.values()].filter(({ row }) => wanted.has(row.location.shard));
  }

  /** Evicts an idle entity if the instance is full. Returns whether there is room for one more below `limit`. */
  makeRoom(limit: number): boolean {
    if (this.byRowId.size < this.#context.maxActive) return true;
    const now = this.#context.wallTime();
    for (let tries = 0; tries < EVICTION_TRIES; tries++) {
      const queue = this.#cursor?.next().value;
      if (!queue) this.#cursor = this.byRowId.values();
      if (!queue?.isIdleUntil(now)) continue;
      queue.close();
      return true;
    }
    return this.byRowId.size < limit;
  }

  close(): void {
    for (const queue of this.byRowId.values()) queue.close();
    this.#sweeper?.cancel();
  }

  #sweepIn(ms: number): void {
    this.#sweeper = this.#context.clock.setTimer(() => this.#sweep(), Math.max(SWEEP_MS, ms));
  }

  #sweep(): void {
    const { clock, wallTime, idleMs } = this.#context;
    const now = clock.now();
    const until = wallTime() + WAKE_AHEAD_MS;
    let nextMs = idleMs;
    for (const queue of this.byRowId.values()) {
      const leftMs = queue.usedAt + idleMs - now;
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
      else if (queue.isIdleUntil(until)) queue.close();
    }
    // An unfinished iterator keeps the Map's old tables alive.
    this.#cursor = this.#sweeper = undefined;
    if (this.byRowId.size > 0) this.#sweepIn(nextMs);
  }
}
