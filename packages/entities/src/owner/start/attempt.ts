import type { Timer } from '@synod/runtime';
import { firstTimerOf } from '../../row/unfinished.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import type { Driver } from '../driver/driver.ts';
import type { EntityMachine } from '../driver/machine.ts';
import { Quarantine, type Suspect } from './quarantine.ts';

/** After this many deaths in a row, an entity starts only in quarantine. After this many deaths alone, it is parked. */
const SUSPECT_DEATHS = 2;
const PARKING_DEATHS = 3;

/**
 * How long a process must outlive a start to clear the entity, in milliseconds. If processes keep dying later than
 * that while the repeated work still runs, the time doubles up to a limit. The limit is lower without a promise,
 * because a callback never finishes.
 */
const WATCH_MS = 2_000;
const MAX_PROMISE_WATCH_MS = 64_000;
const MAX_CALLBACK_WATCH_MS = 8_000;

/** A start that was cleared this many milliseconds ago no longer lengthens the watch. */
const FORGET_MS = 300_000;

interface WatchedEntity {
  readonly row: CachedRow;
  readonly machine: EntityMachine;
  readonly driver: Driver;
  readonly repeatedEffects: WeakSet<object> | undefined;
}

/**
 * One repetition of work that an earlier process has not finished. It is stored as a death before the work starts,
 * and cleared once the process has outlived it.
 */
export class Attempt implements Suspect {
  readonly deaths: number;
  readonly watchMs: number;
  isOver = false;
  readonly #row: CachedRow;
  readonly #entity: WatchedEntity;
  readonly #quarantine: Quarantine;
  readonly #onAdmitted: () => void;
  /** `watchMs` before its lower limit. It starts below that, so that two failovers in a row change nothing. */
  readonly #growingMs: number;
  readonly #deathsAlone: number;
  /** False for a message to a running machine, which is no sign of a further death. */
  readonly #isRestore: boolean;
  #isAlone = false;
  #phase: 'waiting' | 'admitted' | 'counted' = 'admitted';
  #mayEndEarly: boolean;
  #timer: Timer | undefined;

  constructor(entity: WatchedEntity, onAdmitted: () => void) {
    const { row, machine } = entity;
    const { system, instance } = row.host.context;
    const { deaths = 0, deathsAlone = 0, watchMs = WATCH_MS / 2, at = 0, by } = row.state.attempts ?? {};
    this.#row = row;
    this.#entity = entity;
    this.#onAdmitted = onAdmitted;
    this.#isRestore = !machine.isRunning;
    this.#quarantine = Quarantine.of(system);
    // This process has outlived its own attempt, which a failure of the store has ended.
    const forgiven = Number(by === instance && !this.#quarantine.wasBlockedSince(at));
    this.deaths = Math.max(0, deaths - forgiven);
    this.#deathsAlone = Math.max(0, deathsAlone - forgiven);
    this.#growingMs = deaths === 0 && row.now > at + FORGET_MS ? WATCH_MS / 2 : watchMs;
    this.watchMs = Math.max(WATCH_MS, this.#growingMs);
    this.#mayEndEarly = this.deaths === 0;
    if (this.deaths < SUSPECT_DEATHS || this.#deathsAlone >= PARKING_DEATHS) return;
    this.#phase = 'waiting';
    this.#quarantine.enter(this);
  }

  get isWaiting(): boolean {
    return this.#phase === 'waiting' && !this.isOver;
  }

  admit(isAlone: boolean): void {
    this.#phase = 'admitted';
    this.#isAlone = isAlone;
    this.#onAdmitted();
  }

  /** Stores the attempt or parks the entity. `isForMessage`: the work is from outside, so the machine may look idle. */
  async count(isForMessage: boolean): Promise<void> {
    const { machine, driver } = this.#entity;
    if (isForMessage) this.#mayEndEarly = false;
    if (this.#phase !== 'admitted') return;
    if (this.#deathsAlone >= PARKING_DEATHS) {
      this.close();
      machine.park(new Error(`its process ended or was blocked during each of its last ${this.deaths} starts.`));
      return driver.commit();
    }
    this.#phase = 'counted';
    // A process that the work kills can store nothing afterwards. So the death is committed in advance, and the caller
    // starts the work only then.
    this.#store(this.deaths + 1, this.#deathsAlone + Number(this.#isAlone), this.#growingMs);
    await driver.commit();
    if (!this.isOver) this.#watch(this.watchMs);
  }

  /** Call it after each step. A first attempt ends as soon as its work is done. */
  progressed(): void {
    const { state, now } = this.#row;
    const isIdle = !state.isBusy && firstTimerOf(state) > now + MAX_PROMISE_WATCH_MS;
    if (!state.actor || state.error !== null || (isIdle && this.#mayEndEarly && this.#timer)) this.clear();
  }

  /** Records that the process has outlived the attempt. With `nextWatchMs`, the work goes on. */
  clear(nextWatchMs?: number): void {
    if (this.#phase !== 'counted') return this.close();
    this.#timer?.cancel();
    this.isOver = true;
    if (nextWatchMs) this.#store(0, 0, nextWatchMs);
    else if (this.#row.state.attempts) this.#row.note({ attempts: undefined });
    // The next group may end the process, so this change must be stored first.
    void this.#entity.driver.commit().then(() => this.close());
  }

  close(): void {
    this.isOver = true;
    this.#timer?.cancel();
    this.#quarantine.leave(this);
  }

  #store(deaths: number, deathsAlone: number, watchMs: number): void {
    const row = this.#row;
    row.note({ attempts: { deaths, deathsAlone, watchMs, at: row.now, by: row.host.context.instance } });
  }

  #watch(leftMs: number): void {
    const { clock, leaseMs } = this.#row.host.context;
    this.#quarantine.watch(leftMs, leaseMs);
    const begunAt = this.#row.now;
    this.#timer = clock.setTimer(() => {
      // A blocked process may have lost its lease without knowing it yet.
      if (this.#quarantine.wasBlockedSince(begunAt)) return this.#watch(this.watchMs);
      const { machine, repeatedEffects } = this.#entity;
      const running = machine.effects.filter((actor) => repeatedEffects?.has(actor));
      if (running.length === 0) return this.clear();
      if (leftMs > WATCH_MS) return this.#watch(leftMs - WATCH_MS);
      const hasPromise = running.some((actor) => machine.promises.includes(actor));
      const maxMs = hasPromise ? MAX_PROMISE_WATCH_MS : MAX_CALLBACK_WATCH_MS;
      this.clear(Math.min((this.#isRestore ? 2 : 1) * this.#growingMs, maxMs));
    }, WATCH_MS);
  }
}
