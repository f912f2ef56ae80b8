import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import type { Timer } from '@synod/runtime';
import { idOfRow } from '../../ids.ts';
import type { EntityResult, NumberedRequest, StoredSnapshot } from '../../requests.ts';
import { ABSENT_ENTITY, type EntityState, type KeyReceipt, type OutboxMessage, wakeTimeOf } from '../../row/state.ts';
import { viewedSnapshotOf } from '../../row/view.ts';
import { withUnsent } from '../../row/waiting.ts';
import { CachedRow } from '../commit/row.ts';
import type { RowLocation } from '../commit/side-rows.ts';
import { repeatUndo } from '../commit/undo.ts';
import type { EntityHost } from '../context.ts';
import { findReceipt, mustSpillReceipts, spillReceipts } from '../step/receipts.ts';
import { cleanUp, cleanUpTimerOf } from '../turn/clean-up.ts';
import { expireRow } from '../turn/expiry.ts';
import { LoadedEntity } from '../turn/loaded-entity.ts';
import { performRequest, reportUndelivered } from '../turn/operations.ts';
import { isRepeatedMessage, nextTurn, postponeTurn, QueuedWork } from '../turn/turns.ts';
import { OutboxDelivery } from './delivery.ts';
import { SnapshotFeed } from './snapshot-feed.ts';

/** Errors after which a new activation may succeed: the store failed, or the actor stopped. */
const TRANSIENT = ['ENTITY_STORE_UNAVAILABLE', 'SYSTEM_STOPPED', 'ACTOR_UNKNOWN'];

const isTransient = (error: unknown): boolean => !isSynodError(error) || TRANSIENT.includes(error.code);

const hasKey = ({ request }: QueuedWork): boolean => request?.operation.key !== undefined;

const MOVING = 'its shard is moving.';
const NO_WORK: readonly QueuedWork[] = [];

/** Makes a watcher pause. It would otherwise load an entity that keeps failing in an endless loop. */
const UNLOADED: EntityResult = { retry: 'it has left memory.', definite: true };

export interface ActivationHost extends EntityHost {
  closed(activation: EntityActivation, failure: unknown): void;
}

/** An entity loaded on its owner. It handles requests in groups called turns. The events of a turn share a commit. */
export class EntityActivation {
  readonly row: CachedRow;
  readonly entity: LoadedEntity;
  /** The clock time of the last request or step. */
  usedAt = 0;
  readonly #host: ActivationHost;
  readonly #queue: QueuedWork[] = [];
  #turn: readonly QueuedWork[] | undefined;
  /** Whether the requests of the turn may have had an effect. */
  #hasBegun = false;
  #isLoaded = false;
  /** The last state that is stored and can no longer be undone. */
  #published = ABSENT_ENTITY;
  #cleanUpTimer: Timer | undefined;
  #feed: SnapshotFeed | undefined;
  #delivery: OutboxDelivery | undefined;

  constructor(host: ActivationHost, location: RowLocation, needsFence: boolean) {
    this.#host = host;
    this.row = new CachedRow(host, location, needsFence, (error) => this.close(error));
    this.entity = new LoadedEntity(this.row, this);
  }

  get isStalled(): boolean {
    return this.#delivery?.isStalled ?? false;
  }

  /** When this instance has work for the entity. Unlike the row's column, it omits stalled messages and work for other versions. */
  get wakeAt(): number | null {
    const { state, unsent, exists, damage } = this.row;
    if (!exists || damage) return null;
    if (unsent > 0 && !this.isStalled) return 0;
    return (state.actor ? this.entity.canRun : unsent === 0) ? wakeTimeOf(state, 0) : null;
  }

  /** Whether the entity has no work until the wall-clock time `time`, and so can be evicted. */
  isIdleUntil(time: number): boolean {
    const { isStored, state } = this.row;
    if (this.#turn || !isStored || this.#feed?.isWatched || this.entity.attempt?.isOver === false) return false;
    return (this.wakeAt ?? Infinity) > (state.actor ? time : 0);
  }

  request(request: NumberedRequest, settle: (result: EntityResult) => void): void {
    const { type, after = 0 } = request.operation;
    if (type === 'poll') void this.#poll(after).then(settle);
    else this.#enqueue(new QueuedWork(request, settle));
  }

  /** Starts the due work of a row that the store has reported at a revision. */
  wake(revision: number): Promise<unknown> {
    return this.#inTurn(async () => {
      await this.row.verifyReached(revision);
      await (this.row.state.actor ? this.entity.startIfDue() : expireRow(this.row));
      await this.#cleanUp();
    });
  }

  /** Each further round has its own turn, so that requests get through. */
  async #cleanUp(): Promise<void> {
    if (await cleanUp(this.entity)) void this.#inTurn(() => this.#cleanUp());
    this.#cleanUpTimer?.cancel();
    this.#cleanUpTimer = cleanUpTimerOf(this);
  }

  /** Closes it if the store has another revision. */
  verify(): Promise<EntityResult> {
    return this.#inTurn(() => this.row.verify());
  }

  /** Finishes the queued requests, stores the last steps, and closes. */
  async drain(): Promise<void> {
    // Nothing runs before the load, which may hang.
    if (!this.#isLoaded) this.close();
    await this.#inTurn(async () => {
      await this.entity.machine.stop();
      this.entity.attempt?.clear();
      await this.row.stored;
    });
    this.close();
  }

  /** Unloads the entity at once. Unanswered requests are retried by their callers, unless `failure` is permanent. */
  close(failure?: unknown): void {
    if (this.row.isClosed) return;
    this.row.isClosed = true;
    this.entity.machine.kill();
    this.entity.attempt?.close();
    this.#cleanUpTimer?.cancel();
    this.#delivery?.close();
    this.#feed?.answerAll();
    this.#host.closed(this, failure);
    const final = isSynodError(failure) && !isTransient(failure) && { error: failure };
    const retry = failure ? describeError(failure) : MOVING;
    for (const { settle } of this.#turn ?? []) settle(final || { retry, definite: !this.#hasBegun });
    for (const { settle } of this.#queue.splice(0)) settle(final || { retry, definite: true });
  }

  admitted(): void {
    void this.#inTurn(() => this.entity.start());
    // A waiting `entity.undelivered` may be the harmful work, so it must run while the entity is watched.
    this.#delivery?.retryNow();
  }

  publish(state: EntityState, messages: readonly OutboxMessage[]): void {
    this.#published = state;
    this.#cleanUpTimer ??= cleanUpTimerOf(this);
    this.usedAt = this.#host.context.clock.now();
    if (this.#feed?.isWatched) this.#feed.add(state);
    else this.#feed = undefined;
    if (this.entity.attempt?.isOver === false) this.entity.attempt.progressed();
    for (const message of messages) {
      this.#delivery ??= new OutboxDelivery(
        this.row,
        (...rejection) =>
          new Promise((resolve) => this.#inTurn(() => reportUndelivered(this.entity, ...rejection).then(resolve))),
      );
      this.#delivery.add(message, !this.#isLoaded);
    }
  }

  undone(revision: number): void {
    if (revision > this.#published.revision) this.#published = { ...this.#published, revision };
  }

  #inTurn(task: () => unknown): Promise<EntityResult> {
    return new Promise((settle) => this.#enqueue(new QueuedWork(task, settle)));
  }

  #enqueue(work: QueuedWork): void {
    if (this.row.isClosed) return work.settle({ retry: MOVING, definite: true });
    this.#queue.push(work);
    if (this.#turn) return;
    this.#turn = NO_WORK;
    void this.#takeTurns();
  }

  async #takeTurns(): Promise<void> {
    const { row, entity } = this;
    const wasLoaded = this.#isLoaded;
    let turn = NO_WORK;
    // The other requests of the batch join the first turn.
    await undefined;
    try {
      while (this.#queue.length > 0) {
        this.#turn = turn = nextTurn(this.#queue, entity.machine.isRunning);
        this.#hasBegun = false;
        const isFresh = !this.#isLoaded;
        if (isFresh) await this.#load(turn);
        const receipts = turn.some(hasKey)
          ? await Promise.all(turn.map(({ request }) => request && findReceipt(row, request.operation)))
          : undefined;
        const isForMessage = !!receipts && turn.some((work, at) => !receipts[at] && isRepeatedMessage(work));
        if (row.isClosed) return;
        const obstacle = (isForMessage || !entity.machine.isRunning) && (await this.#prepare(turn, isForMessage));
        if (row.isClosed) return;
        this.#hasBegun = true;
        if (obstacle) postponeTurn(turn, this.#queue, obstacle);
        else if (turn.length === 1) await this.#perform(turn[0] as QueuedWork, receipts?.[0], isFresh);
        else await Promise.all(turn.map((work, at) => this.#perform(work, receipts?.[at], isFresh)));
        if (!this.#isLoaded) return this.close();
        if (receipts && mustSpillReceipts(row.state)) await spillReceipts(row);
      }
    } catch (error) {
      return this.close(error);
    }
    this.#turn = undefined;
    const isUnwanted = row.state.actor ? !wasLoaded && turn[0]?.request?.operation.isMigration : row.unsent === 0;
    if (isUnwanted && this.isIdleUntil(0)) this.close();
  }

  async #load([first]: readonly QueuedWork[]): Promise<void> {
    const { row } = this;
    // A full store may refuse the fence but take a deletion, which fences too. Nothing else may use such a copy.
    const skipsFence = row.isInDoubt && first?.request?.operation.type === 'delete' && this.#host.isFullFor(row.id);
    await row.load(skipsFence);
    if (skipsFence) return;
    await repeatUndo(row);
    this.publish(row.state, row.outbox?.messages ?? []);
    await this.entity.resumeAfterRollback();
    this.#isLoaded = true;
  }

  /** Starts the machine if the turn needs it. Returns why the turn must wait, if it must. */
  async #prepare([first]: readonly QueuedWork[], isForMessage: boolean): Promise<string | undefined> {
    const { entity } = this;
    const { type = 'delete', isMigration } = first?.request?.operation ?? {};
    if (type === 'delete') return undefined;
    if (entity.awaitsNewerOwner) return 'its shard is moving to a newer version.';
    if (type === 'send') return entity.start(isForMessage).then(() => entity.obstacle);
    // The step of a timer would fail on a full disk, and the read with it.
    if (this.#host.isFullFor(this.row.id) && !isMigration) return undefined;
    await entity.startIfDue();
    await entity.prepareRead(type === 'watch');
    return isMigration ? entity.obstacle : undefined;
  }

  /** `isFresh`: the row was loaded after the request arrived. */
  async #perform(work: QueuedWork, receipt: KeyReceipt | undefined, isFresh: boolean): Promise<void> {
    if (!work.request) {
      await work.task?.();
      return work.settle({ snapshots: [] });
    }
    let failure: EntityResult | undefined;
    try {
      const own = await performRequest(this.entity, work.request, receipt);
      if (own !== undefined) return work.settle({ snapshots: [withUnsent(own, this.row.outbox)] });
    } catch (error) {
      if (!isSynodError(error) || isTransient(error)) throw error;
      failure = { error };
    }
    await (isFresh ? this.row.verifyReached(0) : this.row.verify());
    const { type, sender } = work.request.operation;
    if (type === 'watch' && !failure && this.#published.actor) this.#watch();
    const current = failure || sender || type === 'delete' ? null : this.#snapshotOf(this.#published);
    const outcome = type === 'send' ? receipt?.outcome : undefined;
    work.settle(failure ?? { snapshots: [current && { ...current, outcome }] });
  }

  #snapshotOf(state: EntityState): StoredSnapshot | null {
    const { id, outbox, state: latest } = this.row;
    // The failure of a promise is stored without a new revision.
    const shown = latest.revision === state.revision ? { ...state, failures: latest.failures } : state;
    return withUnsent(viewedSnapshotOf(this.#host.context, idOfRow(id), shown), outbox);
  }

  #watch(): SnapshotFeed {
    if (!this.#feed?.isWatched) this.#feed = new SnapshotFeed(this.#host.context.clock, this.#published);
    return this.#feed;
  }

  /** A watcher that comes from another owner, or that is ahead of this copy, begins with a read. */
  async #poll(after: number): Promise<EntityResult> {
    if (!this.#feed?.isWatched || after > this.#published.revision) {
      const request = {
        operation: { type: 'watch' },
        caller: '',
        floor: 0,
        sequence: 0,
        at: 0,
        isFirst: true,
      } as const;
      const read = await new Promise<EntityResult>((settle) => this.#enqueue(new QueuedWork(request, settle)));
      // If the watcher is still ahead, the store has gone back in time.
      if (!('snapshots' in read) || !read.snapshots[0] || read.snapshots[0].revision < after) return read;
      if (this.row.isClosed) return UNLOADED;
    }
    const feed = this.#watch();
    // The feed omits undone steps, but a client may have read one from the store.
    const states =
      feed.revision < after && after < this.#published.revision ? [this.#published] : await feed.poll(after);
    if (states.length === 0 && this.row.isClosed) return UNLOADED;
    return { snapshots: states.map((state) => ((state.deletedAt ?? 0) > after ? null : this.#snapshotOf(state))) };
  }
}
