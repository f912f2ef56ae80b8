import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { EntityOperation, EntityResult, NumberedRequest } from '../../requests/requests.ts';
import { WAKE_AHEAD_MS } from '../../row/retention.ts';
import { isParkedAsUnfit, wakeTimeOf } from '../../row/state.ts';
import { CachedRow } from '../commit/cached-row.ts';
import type { EntityHost, RowLocation } from '../context.ts';
import type { Driver, Remains } from '../driver/driver.ts';
import type { EntityMachine } from '../driver/machine.ts';
import { OutboxDelivery } from '../outputs/delivery.ts';
import { Watchers } from '../outputs/watchers.ts';
import { LoadedEntity } from '../start/loaded-entity.ts';
import { resumeAfterRollback, resumeIfRepaired } from '../start/versions.ts';
import type { RowStep } from '../step/step.ts';
import { cleanUp, cleanUpDelayOf } from './clean-up.ts';
import { deliverCorrection } from './correction.ts';
import { expireRow } from './expiry.ts';
import { QueuedWork } from './queued-work.ts';
import { reporterOf } from './reports.ts';
import { isTransient } from './turn.ts';
import { Turns } from './turns.ts';

const MOVING: EntityResult = { retry: 'its shard is moving.', definite: true };

type QueueHost = EntityHost & { closed(queue: EntityQueue, failure: unknown): void };

/** An entity on its owner. It takes requests and tasks, and passes on what the stored steps publish. */
export class EntityQueue {
  readonly row: CachedRow;
  readonly machine: Pick<EntityMachine, 'promises' | 'waits' | 'settled' | 'cell'>;
  /** The clock time of the last request or step. */
  usedAt = 0;
  readonly #host: QueueHost;
  readonly #entity: LoadedEntity;
  readonly #driver: Driver;
  readonly #watchers: Watchers;
  readonly #turns: Turns;
  /** Whether it stays for `idleMs`: it has had a request, or may have inherited answers that the store lacks. */
  #isInUse: boolean;
  /** An import does not count as a use, because that of a large table would fill the memory. */
  #hasHadImport = false;
  #cleanUpTimer: Timer | undefined;
  #delivery: OutboxDelivery | undefined;
  #onUnloaded: (() => void)[] | undefined;

  constructor(host: QueueHost, location: RowLocation, remains: Remains | undefined) {
    this.#host = host;
    this.#isInUse = remains !== undefined;
    this.row = new CachedRow(host, location);
    this.#entity = new LoadedEntity(this.row, this);
    this.machine = this.#entity.machine;
    this.#driver = this.#entity.driver;
    this.#watchers = new Watchers(this.row);
    this.#turns = new Turns(this.#entity, this.#watchers, this);
    this.#turns.startAfter(() => this.#load(remains));
  }

  get remains(): Remains {
    return this.#driver.remains;
  }

  /** Whether a write of the row may be on its way. */
  get isWriting(): boolean {
    return !this.#driver.isIdle;
  }

  get isStalled(): boolean {
    return this.#delivery?.isStalled ?? false;
  }

  get firstOperation(): EntityOperation | undefined {
    return this.#turns.first?.request?.operation;
  }

  /**
   * When this instance has work for the entity.
   * Unlike the row's column, it omits stalled messages and work for other versions.
   */
  get wakeAt(): number | null {
    const { state, unsent, damage } = this.row;
    if (this.#driver.revision === 0 || damage) return null;
    if (unsent > 0 && !this.isStalled) return 0;
    return (state.actor ? this.#entity.canRun : unsent === 0) ? wakeTimeOf(state, 0) : null;
  }

  /** Whether the entity has no work until the wall-clock time `time`, and so can be evicted. */
  isIdleUntil(time: number): boolean {
    if (!this.#turns.isIdle || this.isWriting || this.#watchers.isWatched || this.#entity.isOnTrial) return false;
    return (this.wakeAt ?? Infinity) > (this.row.state.actor ? time : 0);
  }

  request(request: NumberedRequest, settle: (result: EntityResult) => void): void {
    if (request.operation.type === 'createFrom') this.#hasHadImport = true;
    else this.#isInUse = true;
    if (request.operation.type !== 'poll') return this.#enqueue(new QueuedWork(request, settle));
    const read = () => this.inTurn({ ...request, caller: '', operation: { type: 'watch' } });
    void this.#watchers
      .poll(request.operation, read)
      .then(settle, (error) => settle({ retry: describeError(error), definite: true }));
  }

  progressed(): void {
    this.#watchers.progressed();
  }

  inTurn(work: NumberedRequest | (() => unknown)): Promise<EntityResult> {
    return new Promise((settle) => this.#enqueue(new QueuedWork(work, settle)));
  }

  /** Resolves once it has checked the row in the store, or has closed. */
  confirm(): Promise<unknown> {
    return this.inTurn(() => this.#driver.confirm());
  }

  /** Starts the due work of a row that the store has reported at a revision. */
  wake(revision: number): Promise<unknown> {
    const { row } = this;
    const entity = this.#entity;
    const driver = this.#driver;
    return this.inTurn(async () => {
      await driver.commit();
      if (revision > driver.revision) await driver.confirm();
      if (row.state.error !== null) await resumeIfRepaired(entity);
      if (isParkedAsUnfit(row.state) && (wakeTimeOf(row.state, 0) ?? Infinity) <= row.now + WAKE_AHEAD_MS)
        this.#host.unfit.add(row.id, row.label);
      if (row.state.actor) await entity.startIfDue();
      else if (driver.revision > 0) await expireRow(row);
      await this.#cleanUp();
    });
  }

  /** Finishes the queued requests, stores the last steps, and closes. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#onUnloaded = [...(this.#onUnloaded ?? []), resolve];
      if (this.#driver.isClosed) resolve();
      this.#driver.send({ type: 'Drain' });
    });
  }

  /** Unloads the entity at once. Unanswered requests are retried by their callers, unless `failure` is permanent. */
  close(failure?: unknown): void {
    this.#driver.send({ type: 'Close' }, failure);
  }

  keepFirstRequest(): void {
    this.#turns.keepFirst(MOVING);
  }

  queueStop(): void {
    this.#turns.add(
      new QueuedWork(
        () => this.#entity.stop(),
        () => {},
      ),
    );
  }

  becameIdle(afterLoad: QueuedWork | undefined): void {
    if (!this.#driver.takesWork) return this.#driver.send({ type: 'QueueEmpty' });
    const { isMigration, storesWakeTime, renewsFields } = afterLoad?.request?.operation ?? {};
    const isUnwanted = this.row.state.actor ? isMigration || storesWakeTime || renewsFields : this.row.unsent === 0;
    if (isUnwanted && this.isIdleUntil(0)) this.close();
    else this.#closeIfUnused();
  }

  stepsEnded(): void {
    if (!this.#isInUse) void Promise.resolve().then(() => this.#closeIfUnused());
  }

  unload(failure: unknown): void {
    this.#entity.unloaded();
    this.#cleanUpTimer?.cancel();
    this.#delivery?.endPauses();
    this.#watchers.close();
    this.#host.closed(this, failure);
    const final = isSynodError(failure) && !isTransient(failure) && { error: failure };
    const retry = failure ? { retry: describeError(failure) } : MOVING;
    for (const work of this.#turns.takeAll()) work.settle(final || { ...retry, definite: !work.hasBegun });
    for (const resolve of this.#onUnloaded ?? []) resolve();
  }

  admitted(): void {
    void this.inTurn(() => this.#entity.start());
    // A waiting `entity.undelivered` may be the harmful work, so it must run while the entity is watched.
    this.#delivery?.endPauses();
  }

  /** `isLoaded`: an earlier owner may have tried the messages. */
  publish({ kind, state, messages }: Pick<RowStep, 'kind' | 'state' | 'messages'>, isLoaded = false): void {
    if (kind === 'undo') return this.#watchers.undone(state);
    this.#watchers.add(state);
    if (!this.#cleanUpTimer) this.#setCleanUpTimer();
    this.usedAt = this.#host.context.clock.now();
    this.#entity.stepPublished();
    for (const message of messages) {
      this.#delivery ??= new OutboxDelivery(
        this.#driver,
        reporterOf(this.#entity, (task) => this.inTurn(task)),
      );
      this.#delivery.add(message, isLoaded);
    }
  }

  /** An entity that was loaded only for its own work leaves after that, unless it has more within `idleMs`. */
  #closeIfUnused(): void {
    if (this.#isInUse || !this.#driver.takesWork || this.row.unsent > 0) return;
    const { cell } = this.machine;
    if (this.#hasHadImport ? cell?.mayHaveWork : cell?.isInUse) return;
    if (this.isIdleUntil(this.row.now + Math.max(this.#host.context.idleMs, WAKE_AHEAD_MS))) this.close();
  }

  #enqueue(work: QueuedWork): void {
    if (this.#driver.takesWork) this.#turns.add(work);
    else work.settle(MOVING);
  }

  async #load(remains: Remains | undefined): Promise<void> {
    const { row } = this;
    const entity = this.#entity;
    const driver = this.#driver;
    await driver.activate(remains);
    // An earlier write with an unknown outcome may have been stored.
    if (remains) this.#host.changes.addGap();
    // A row without its fence serves only a deletion.
    if (driver.owesFence) return;
    // The current owner may still undo the step of a message.
    if (driver.isDeposed) return this.#watchers.add(row.state);
    entity.machine.loaded();
    this.publish({ kind: 'step', state: row.state, messages: row.outbox?.messages ?? [] }, true);
    await (row.state.correction ? deliverCorrection(entity) : resumeAfterRollback(entity));
  }

  /** Each further round has its own turn, so that requests get through. */
  async #cleanUp(): Promise<void> {
    if (await cleanUp(this.#entity)) void this.inTurn(() => this.#cleanUp());
    this.#cleanUpTimer?.cancel();
    this.#setCleanUpTimer();
  }

  #setCleanUpTimer(): void {
    const ms = cleanUpDelayOf(this.#entity);
    this.#cleanUpTimer = ms < Infinity ? this.#host.context.clock.setTimer(() => this.wake(0), ms) : undefined;
  }
}
