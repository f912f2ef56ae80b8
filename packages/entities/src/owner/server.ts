import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import { wallTime } from '@synod/runtime/hosting';
import { entityBusyError } from '../errors.ts';
import { rowIdOf, shardOfRow } from '../ids.ts';
import type { ShardServer } from '../ownership.ts';
import type { EntityBatch, EntityResult } from '../requests.ts';
import type { DueRow } from '../store.ts';
import { EntityActivation } from './activation.ts';
import type { OwnerContext } from './context.ts';
import { StoreFailures } from './store-failures.ts';
import { EntityWaker, WAKE_AHEAD_MS, WAKE_SCAN_MS } from './waker.ts';

/** How long a hand-over waits for the entities' last steps, in milliseconds. The callers of unfinished requests retry at the next owner. */
const DRAIN_MS = 2_000;

/** How many entities a full instance examines to find an idle one. */
const EVICTION_TRIES = 256;

/** Runs the entities of the shards that this instance owns. */
export class EntityServer implements ShardServer {
  readonly #context: OwnerContext;
  /** The fencing token of each shard that it serves. */
  readonly #tokens = new Map<number, number>();
  /** By row id. */
  readonly #active = new Map<string, EntityActivation>();
  /** Cycles through the active entities to find one to evict. */
  #evictionCursor: Iterator<EntityActivation, undefined> | undefined;
  readonly #waker: EntityWaker;
  #sweeper: Timer | undefined;
  readonly #pending = { requests: 0, polls: 0 };
  readonly #failures: StoreFailures;

  constructor(context: OwnerContext) {
    this.#context = context;
    this.#failures = new StoreFailures(context.clock);
    this.#waker = new EntityWaker(context, this);
    this.#sweep();
  }

  get shards(): readonly number[] {
    return [...this.#tokens.keys()];
  }

  get active(): number {
    return this.#active.size;
  }

  tokenOf(shard: number): number | undefined {
    return this.#tokens.get(shard);
  }

  serves(shard: number): boolean {
    return this.#tokens.has(shard);
  }

  async handle({ id, caller, requests }: EntityBatch): Promise<EntityResult[]> {
    const { shards, maxPending, maxActive, system } = this.#context;
    const all = (result: EntityResult) => requests.map(() => result);
    const rowId = rowIdOf(id);
    const shard = shardOfRow(rowId, shards);
    if (!this.serves(shard)) return all({ retry: `${system.node} does not serve its shard.`, definite: true });
    // Polls are counted apart, so that watchers cannot crowd out requests.
    const kind = requests[0]?.operation.type === 'poll' ? 'polls' : 'requests';
    if (this.#pending[kind] >= maxPending)
      return all({ error: entityBusyError(`${maxPending} ${kind} at ${system.node} (maxPending)`) });
    const pause = this.#failures.resultFor(rowId);
    if (pause) return all(pause);
    // Senders stay in memory until their messages arrive, so their receivers get space beyond the limit.
    const activation = this.#activate(rowId, shard, requests[0]?.operation.sender ? 2 * maxActive : maxActive);
    if (!activation)
      return all({ error: entityBusyError(`${maxActive} entities in memory at ${system.node} (maxActive)`) });
    const floor = requests[0]?.sequence ?? 0;
    this.#pending[kind] += requests.length;
    const results = await Promise.all(
      requests.map(({ operation, sequence, at }) => activation.request({ operation, sequence, at, caller, floor })),
    );
    this.#pending[kind] -= requests.length;
    return results;
  }

  async wake({ id, shard, revision }: DueRow): Promise<boolean> {
    if (!this.serves(shard)) return true;
    const activation = this.#activate(id, shard);
    await activation?.wake(revision);
    return activation !== undefined;
  }

  /** Call it when the store may have lost writes. */
  revalidate(): void {
    this.#waker.rescan('now');
  }

  acquire(shard: number, token: number): void {
    if ((this.#tokens.get(shard) ?? token) !== token) this.lose([shard]);
    this.#tokens.set(shard, token);
    this.#waker.rescan('now');
  }

  async drain(shards: readonly number[]): Promise<void> {
    const leaving = this.#release(shards);
    const timer = this.#context.clock.setTimer(() => {
      for (const activation of leaving) activation.close();
    }, DRAIN_MS);
    await Promise.all(leaving.map((activation) => activation.drain()));
    timer.cancel();
  }

  lose(shards: readonly number[]): void {
    for (const activation of this.#release(shards)) activation.close();
  }

  close(): void {
    this.#tokens.clear();
    for (const activation of this.#active.values()) activation.close();
    this.#waker.close();
    this.#sweeper?.cancel();
  }

  /** Stops taking requests for shards, and returns their entities. */
  #release(shards: readonly number[]): EntityActivation[] {
    const released = new Set(shards);
    for (const shard of shards) this.#tokens.delete(shard);
    return [...this.#active.values()].filter(({ row }) => released.has(row.location.shard));
  }

  #activate(id: string, shard: number, limit = this.#context.maxActive): EntityActivation | undefined {
    let activation = this.#active.get(id);
    if (!activation) {
      if (this.active >= this.#context.maxActive && !this.#evictOne() && this.active >= limit) return undefined;
      activation = new EntityActivation(
        this.#context,
        { id, shard, token: this.#tokens.get(shard) as number },
        this.#closed,
      );
      this.#active.set(id, activation);
    }
    activation.usedAt = this.#context.clock.now();
    return activation;
  }

  readonly #closed = ({ row }: EntityActivation, failure: unknown): void => {
    this.#active.delete(row.id);
    if (failure === undefined) return;
    this.#waker.rescan('later');
    if (isSynodError(failure, 'ENTITY_STORE_UNAVAILABLE')) this.#failures.add(row.id, failure);
    if (isSynodError(failure)) this.#context.warn(failure.code, failure.message);
    else this.#context.system.failed(`The entity ${row.label}`, failure);
  };

  #evictOne(): boolean {
    const now = wallTime(this.#context.clock);
    for (let tries = 0; tries < EVICTION_TRIES; tries++) {
      const activation = this.#evictionCursor?.next().value;
      if (!activation) this.#evictionCursor = this.#active.values();
      if (!activation?.isIdleUntil(now)) continue;
      activation.close();
      return true;
    }
    return false;
  }

  #sweep(): void {
    const { clock, idleMs } = this.#context;
    const [usedBy, until] = [clock.now() - idleMs, wallTime(clock) + WAKE_AHEAD_MS];
    for (const activation of this.#active.values())
      if (activation.usedAt <= usedBy && activation.isIdleUntil(until)) activation.close();
    this.#failures.forgetOld();
    // An unfinished iterator keeps the Map's old tables alive.
    this.#evictionCursor = undefined;
    this.#sweeper = clock.setTimer(() => this.#sweep(), WAKE_SCAN_MS);
  }
}
