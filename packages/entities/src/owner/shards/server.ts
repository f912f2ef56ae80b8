import { isSynodError } from '@synod/protocol';
import { type HandOverStage, RunningActions } from '@synod/runtime/internal/hosting';
import type { Successor } from '@synod/statechart/internal/host';
import { ChangeLog } from '../../changes/log.ts';
import type { DueRow } from '../../contract/store.ts';
import type { ShardServer } from '../../hosts/ownership.ts';
import { type EntityBatch, type EntityResult, maxServedOf, type SettleBatch } from '../../requests/requests.ts';
import { resultForAll } from '../../requests/results.ts';
import { WAKE_AHEAD_MS, WAKE_SCAN_MS } from '../../row/retention.ts';
import { entityBusyError } from '../../shared/errors.ts';
import type { SpaceRules } from '../../table/full-disk.ts';
import { rowIdOf, shardOfRow } from '../../values/ids.ts';
import { CallLog } from '../call-log.ts';
import type { EntityHost, OwnerContext, RowView } from '../context.ts';
import type { Remains } from '../driver/driver.ts';
import type { CallWait } from '../driver/waits.ts';
import { HostProgress } from '../host-progress.ts';
import { EntityQueue } from '../turn/entity-queue.ts';
import { ActiveEntities } from './active-entities.ts';
import { finishPromises, unloadEntities } from './hand-over.ts';
import { LateEvents } from './late-events.ts';
import { ShardMoves } from './moves.ts';
import { StalledSenders } from './stalled-senders.ts';
import { StoreFailures } from './store-failures.ts';
import { UnfitTally } from './unfit-tally.ts';
import { EntityWaker, type WakeHold } from './waker.ts';

/** How long the promises of an entity with overdue timers may hold back the rest of the backlog, in milliseconds. */
const BACKLOG_HOLD_MS = 10_000;

/** The most callers whose progress is remembered. The answers of others are kept until they expire. */
const MAX_CALLERS = 1_024;

/** Runs the entities of the shards that this instance owns. */
export class EntityServer implements ShardServer, EntityHost {
  readonly context: OwnerContext;
  /** The entities that have left memory in doubt or after a failure, by row id. */
  readonly #remains = new Map<string, Remains & { readonly shard: number }>();
  /** The fencing token of each shard that it serves. */
  readonly #tokens = new Map<number, number>();
  /** The time of day at which it last began to serve each shard. */
  readonly #acquiredAt = new Map<number, number>();
  readonly #active: ActiveEntities;
  readonly changes: ChangeLog;
  readonly waker: EntityWaker;
  readonly lateEvents: LateEvents;
  readonly actions: RunningActions;
  readonly progress: HostProgress;
  readonly unfit: UnfitTally;
  readonly callLog: CallLog;
  readonly detachedCalls: EntityHost['detachedCalls'] = new Set();
  readonly #pending = { requests: 0, polls: 0, served: 0 };
  readonly #failures: StoreFailures;
  readonly #stalled: StalledSenders;
  readonly moves: ShardMoves;
  /** The number of each caller's oldest open request. */
  readonly #oldestOpen = new Map<string, number>();
  /** The shards whose new promises are left to their next owner. */
  readonly #leaving = new Set<number>();
  #revalidations = 0;
  #count = 0;

  constructor(context: OwnerContext) {
    this.context = context;
    this.changes = new ChangeLog(context.clock);
    this.#active = new ActiveEntities(context);
    this.moves = new ShardMoves(this, this.#active);
    this.#failures = new StoreFailures(context.clock, (row) => this.wake(row) !== undefined);
    this.#stalled = new StalledSenders(context.clock, (row) => this.wake(row) ?? this.wakeBy(0));
    this.lateEvents = new LateEvents(this, this.#active);
    this.actions = new RunningActions(context.clock, context.handOverMs, context.system.closed);
    this.progress = new HostProgress(this);
    this.unfit = new UnfitTally(context);
    this.callLog = new CallLog(context);
    this.waker = new EntityWaker(context, this);
  }

  get shards(): readonly number[] {
    return [...this.#tokens.keys()];
  }

  get active(): number {
    return this.#active.byRowId.size;
  }

  get waits(): CallWait[] {
    return [...this.#active.byRowId.values()].flatMap(({ machine }) => machine.waits);
  }

  tokenOf(shard: number): number | undefined {
    return this.#tokens.get(shard);
  }

  serves(shard: number): boolean {
    return this.#tokens.has(shard);
  }

  servedSince(shard: number): number {
    return this.#acquiredAt.get(shard) ?? Infinity;
  }

  handle(batch: EntityBatch, settle: SettleBatch): void {
    const { caller, requests, oldestOpen = 0 } = batch;
    if (requests.length === 0) return settle([]);
    // Polls are counted apart, so that watchers cannot crowd out requests.
    const first = requests[0]?.operation;
    const kind = first?.type !== 'poll' ? 'requests' : first.isServed ? 'served' : 'polls';
    const queue = this.#admit(batch, kind);
    if (!(queue instanceof EntityQueue)) return settle(resultForAll(batch, queue));
    if (this.#oldestOpen.size > MAX_CALLERS) this.#oldestOpen.clear();
    this.#oldestOpen.set(caller, oldestOpen);
    const floor = requests[0]?.sequence ?? 0;
    this.#pending[kind] += requests.length;
    const results = new Array<EntityResult>(requests.length);
    let open = requests.length;
    requests.forEach(({ operation, sequence, at, isFirst }, index) => {
      queue.request({ operation, caller, floor, sequence, at, isFirst }, (result) => {
        results[index] = result;
        this.#pending[kind]--;
        if (--open === 0) settle(results);
      });
    });
  }

  wake({ id, shard }: Pick<DueRow, 'id' | 'shard'>, revision = 0, hold: WakeHold = 0): Promise<unknown> | undefined {
    if (!this.serves(shard) || (this.#stalled.has(id) && !this.#active.byRowId.has(id))) return Promise.resolve();
    const loaded = this.#active.byRowId.get(id);
    const queue = loaded ?? this.#activate(id, shard, this.context.maxActive);
    if (!queue) return undefined;
    const woken = queue.wake(revision);
    if (hold === 'promises') return woken.then(() => this.#awaitPromises(queue));
    // The timers of an entity that was in memory fire without the waker.
    return loaded ? woken : woken.then(() => this.#awaitTime(hold));
  }

  revalidate(): void {
    this.changes.addGap();
    // Many entities may notice the same loss. They share one further pass.
    if (++this.#revalidations > 1) return;
    const until = this.context.wallTime() + WAKE_SCAN_MS;
    const checks = [...this.#active.byRowId.values()].map((each) =>
      each.isIdleUntil(until) ? each.close() : each.confirm(),
    );
    this.#stalled.clear();
    this.waker.rescan();
    void Promise.all(checks).then(() => {
      const isRepeated = this.#revalidations > 1;
      this.#revalidations = 0;
      if (isRepeated) this.revalidate();
    });
  }

  acquire(shard: number, token: number): void {
    if ((this.#tokens.get(shard) ?? token) !== token) this.lose([shard]);
    this.#tokens.set(shard, token);
    this.#acquiredAt.set(shard, this.context.wallTime());
    this.changes.addGap();
    this.#leaving.delete(shard);
    this.#stalled.clear();
    // The store does not show that an undo is owed, so the scan might not load these entities.
    for (const [id, remains] of [...this.#remains]) if (remains.shard === shard) void this.wake({ id, shard });
    this.waker.rescan();
  }

  /** One of the two waits of a hand-over. */
  finishPromises(stage: HandOverStage, shards = this.shards, followsTimeouts = false): Promise<void> {
    if (stage === 'last') for (const shard of shards) this.#leaving.add(shard);
    return finishPromises(this.context, this.#active.inShards(shards), followsTimeouts);
  }

  /** Leaves the running promises to the next owner. */
  abandonPromises(): void {
    for (const each of this.#active.byRowId.values()) if (each.machine.promises.length > 0) each.close();
  }

  isLeaving(shard: number): boolean {
    return this.#leaving.has(shard);
  }

  async drain(shards: readonly number[]): Promise<void> {
    const tokens = new Map(this.#tokens);
    // A shard may be lost and acquired again during the wait.
    const held = () => shards.filter((shard) => this.#tokens.get(shard) === tokens.get(shard));
    if (!shards.every((shard) => this.#leaving.has(shard)))
      for (const stage of ['first', 'last'] as const) await this.finishPromises(stage, held());
    await unloadEntities(this.context, this.#release(held()));
  }

  lose(shards: readonly number[]): void {
    for (const queue of this.#release(shards)) queue.close();
  }

  close(): void {
    this.#release(this.shards);
    this.#active.close();
    this.waker.close();
    this.progress.close();
    this.unfit.cancel();
    this.callLog.flush();
    this.#failures.close();
    this.#stalled.clear();
  }

  progressed(rowId: string): void {
    this.#active.byRowId.get(rowId)?.progressed();
  }

  nextId(): string {
    return `${this.context.instance}.${++this.#count}`;
  }

  wakeBy(time: number | null): void {
    if (time !== null) this.waker.wakeBy(time);
  }

  mayRepeat(caller: string, sequence: number): boolean {
    return sequence >= (this.#oldestOpen.get(caller) ?? 0);
  }

  mayNamePage(rowId: string, pageId: string): boolean {
    const { row, isWriting = false } = this.#active.byRowId.get(rowId) ?? {};
    return this.#failures.has(rowId) || isWriting || !!row?.outbox?.pages.some(({ id }) => id === pageId);
  }

  spaceRulesOf(rowId: string): SpaceRules {
    return this.#failures.spaceRulesOf(rowId);
  }

  successorOf(row: RowView, isInterrupted: boolean): Successor | undefined {
    return this.lateEvents.successorOf(row, isInterrupted);
  }

  closed(queue: EntityQueue, failure: unknown): void {
    const { row, wakeAt, isStalled } = queue;
    const remains = { ...queue.remains, shard: row.location.shard };
    const hasFailed = failure !== undefined || remains.owesFence;
    this.#active.byRowId.delete(row.id);
    this.#stalled.delete(row.id);
    // A fence is owed only while this token lasts, because the store refuses all its writes under the next one. An undo
    // outlasts the token: this instance may get the shard back before any other has served the failed step.
    if (remains.undo || (hasFailed && this.serves(remains.shard))) this.#remains.set(row.id, remains);
    if (this.serves(remains.shard)) {
      if (hasFailed) this.#failures.add(row.location, failure);
      else if (isStalled) this.#stalled.add(row.location, wakeAt);
      else this.wakeBy(wakeAt);
    }
    // A killed system ends the machines before it closes their entities.
    if (isSynodError(failure, 'ACTOR_UNKNOWN') && this.context.internals.isStopping()) return;
    if (isSynodError(failure, 'ENTITY_STORE_UNAVAILABLE') && failure.details?.isErased) return;
    if (isSynodError(failure)) this.context.warn(failure.code, failure.message);
    else if (failure !== undefined) this.context.system.failed(`The entity ${row.label}`, failure);
  }

  /** Returns the entity of a batch, or the result for all its requests. */
  #admit({ id, requests }: EntityBatch, kind: 'polls' | 'requests' | 'served'): EntityQueue | EntityResult {
    const { shards, maxPending, maxActive, system, clock } = this.context;
    const rowId = rowIdOf(id);
    const loaded = this.#active.byRowId.get(rowId);
    const shard = loaded?.row.location.shard ?? shardOfRow(rowId, shards);
    if (!this.serves(shard)) return { retry: `${system.node} does not serve its shard.`, definite: true };
    if (kind === 'served' && this.#pending.served >= maxServedOf(this.context))
      return { error: entityBusyError(`${this.#pending.served} live entities at ${system.node} (half of maxActive)`) };
    if (kind !== 'served' && this.#pending[kind] >= maxPending)
      return { error: entityBusyError(`${maxPending} ${kind} at ${system.node} (maxPending)`) };
    const pause = this.#failures.resultFor(rowId);
    if (pause && !requests.every(({ operation }) => this.spaceRulesOf(rowId).skipsPause(operation))) return pause;
    // Senders stay in memory while their messages are on the way, so their receivers get space beyond the limit.
    const queue = loaded ?? this.#activate(rowId, shard, requests[0]?.operation.sender ? 2 * maxActive : maxActive);
    if (!queue) return { error: entityBusyError(`${maxActive} entities in memory at ${system.node} (maxActive)`) };
    queue.usedAt = clock.now();
    return queue;
  }

  /** Stops taking requests for shards, and returns their entities. */
  #release(shards: readonly number[]): EntityQueue[] {
    for (const shard of shards) this.#tokens.delete(shard);
    this.moves.delete(shards);
    this.progress.dropUnserved();
    for (const call of this.detachedCalls) if (!this.serves(call.shard)) call.abort();
    // The shard's next token fences all writes, but an undo stays owed.
    for (const [id, { shard, undo }] of this.#remains) if (!undo && !this.serves(shard)) this.#remains.delete(id);
    return this.#active.inShards(shards);
  }

  #activate(id: string, shard: number, limit: number): EntityQueue | undefined {
    if (!this.#active.makeRoom(limit)) return undefined;
    const location = { id, shard, token: this.#tokens.get(shard) as number };
    const queue = new EntityQueue(this, location, this.#remains.get(id));
    this.#remains.delete(id);
    this.#active.add(queue);
    return queue;
  }

  /** The wait is limited, because the time of day can jump. */
  #awaitTime(time: number): Promise<void> | undefined {
    const leftMs = Math.min(time - this.context.wallTime(), WAKE_AHEAD_MS);
    return leftMs > 0 ? new Promise((resolve) => this.context.clock.setTimer(resolve, leftMs, true)) : undefined;
  }

  #awaitPromises({ machine }: EntityQueue): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.context.clock.setTimer(resolve, BACKLOG_HOLD_MS);
      void machine.settled(() => true).then(() => resolve(timer.cancel()));
    });
  }
}
