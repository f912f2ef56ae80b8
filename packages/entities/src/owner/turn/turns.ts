import { withoutAsyncContext } from '@synod/runtime/internal';
import type { EntityResult } from '../../requests/requests.ts';
import { mustSpillReceipts, spillReceipts } from '../commit/side-rows.ts';
import type { Watchers } from '../outputs/watchers.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { nextTurn, postponeTurn, type QueuedWork } from './queued-work.ts';
import { hasKey, performWork, prepareTurn, type WorkListener } from './turn.ts';

const NO_WORK: readonly QueuedWork[] = [];
const RESOLVED = Promise.resolve();

export interface TurnsListener {
  /** `afterLoad` is the first work of the last turn, if the entity has not been idle since its load. */
  becameIdle(afterLoad: QueuedWork | undefined): void;
  close(failure: unknown): void;
}

/**
 * Handles the requests and tasks of an entity in groups called turns. One turn runs at a time.
 * Turns and commits serve many callers, so they run in the async context of the call of `entities`.
 */
export class Turns implements WorkListener {
  /** False while it waits for the load, and until its last turn has ended. */
  isIdle = false;
  readonly #entity: LoadedEntity;
  readonly #watchers: Watchers;
  readonly #listener: TurnsListener;
  readonly #queue: QueuedWork[] = [];
  #turn = NO_WORK;
  /** The number of requests or tasks of the turn that have not ended. */
  #open = 0;
  #followsLoad = true;

  constructor(entity: LoadedEntity, watchers: Watchers, listener: TurnsListener) {
    this.#entity = entity;
    this.#watchers = watchers;
    this.#listener = listener;
  }

  get first(): QueuedWork | undefined {
    return this.#queue[0];
  }

  /** No turn begins before `load` has resolved. */
  startAfter(load: () => Promise<void>): void {
    withoutAsyncContext(() => this.#continueAfter(load(), () => this.#next()));
  }

  add(work: QueuedWork): void {
    this.#queue.push(work);
    if (!this.isIdle) return;
    this.isIdle = false;
    // The other requests of the batch join the turn.
    withoutAsyncContext(() => void RESOLVED.then(() => this.#next()));
  }

  /** Answers all queued work but the first. */
  keepFirst(result: EntityResult): void {
    for (const work of this.#queue.splice(1)) work.settle(result);
  }

  /** Removes the queued work, and returns it after that of the current turn. */
  takeAll(): QueuedWork[] {
    return [...this.#turn, ...this.#queue.splice(0)];
  }

  workEnded(): void {
    if (--this.#open === 0) this.#endTurn();
  }

  workFailed(error: unknown): void {
    this.#listener.close(error);
  }

  #next(): void {
    if (this.#queue.length === 0) return this.#becomeIdle();
    const { isRunning } = this.#entity.machine;
    const isFresh = this.#followsLoad && this.#turn === NO_WORK;
    const turn = nextTurn(this.#queue, isRunning && !this.#entity.heldTimers?.timers.size);
    const first = turn[0] as QueuedWork;
    first.isFresh = isFresh;
    first.isAlone = turn.length === 1;
    this.#turn = turn;
    if (isRunning && !turn.some(hasKey)) this.#perform(undefined);
    else this.#continueAfter(prepareTurn(this.#entity, turn), (obstacle) => this.#perform(obstacle));
  }

  #perform(obstacle: string | undefined): void {
    const { driver, heldTimers } = this.#entity;
    if (driver.isClosed) return;
    // Only messages from SQL have a time, which says whether they may pass a timer.
    if (heldTimers?.timers.size && this.#turn.some(({ request }) => request && request.operation.sentAt === undefined))
      obstacle ??= 'its overdue timer waits for older messages from SQL.';
    if (obstacle) {
      postponeTurn(this.#turn, this.#queue, obstacle);
      return this.#endTurn();
    }
    this.#open = this.#turn.length;
    for (const work of this.#turn) performWork(this.#entity, work, this.#watchers, this);
  }

  #endTurn(): void {
    const { row, driver } = this.#entity;
    if (!(mustSpillReceipts(row.state) && this.#turn.some(hasKey) && driver.takesWork)) return this.#next();
    const spilled = spillReceipts(row, row.now).then((change) => {
      row.note(change);
      driver.flush();
    });
    this.#continueAfter(spilled, () => this.#next());
  }

  #becomeIdle(): void {
    const afterLoad = this.#followsLoad ? this.#turn[0] : undefined;
    this.#turn = NO_WORK;
    this.#followsLoad = false;
    this.isIdle = true;
    this.#listener.becameIdle(afterLoad);
  }

  #continueAfter<T>(promise: Promise<T>, next: (result: T) => void): void {
    void promise.then(next, (error: unknown) => this.workFailed(error));
  }
}
