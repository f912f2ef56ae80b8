import type { Timer } from '@synod/runtime';
import { wallTime } from '@synod/runtime/internal/hosting';
import { firstTimerOf } from '../../row/state.ts';
import type { CachedRow } from '../commit/row.ts';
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

/**
 * One repetition of work that an earlier process has not finished. It is stored as a death before the work starts,
 * and cleared once the process has outlived it.
 */
export class Attempt implements Suspect {
  readonly deaths: number;
  readonly watchMs: number;
  isOver = false;
  readonly #row: CachedRow;
  readonly #machine: EntityMachine;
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

  constructor(row: CachedRow, machine: EntityMachine, onAdmitted: () => void) {
    const { system, clock, instance } = row.host.context;
    const { deaths = 0, deathsAlone = 0, watchMs = WATCH_MS / 2, at = 0, by } = row.state.attempts ?? {};
    this.#row = row;
    this.#machine = machine;
    this.#onAdmitted = onAdmitted;
    this.#isRestore = !machine.isRunning;
    this.#quarantine = Quarantine.of(system, clock);
    // This process has outlived its own attempt, which a failure of the store has ended.
    const forgiven = Number(by === instance && !this.#quarantine.wasBlockedSince(at));
    this.deaths = Math.max(0, deaths - forgiven);
    this.#deathsAlone = Math.max(0, deathsAlone - forgiven);
    this.#growingMs = deaths === 0 && wallTime(clock) > at + FORGET_MS ? WATCH_MS / 2 : watchMs;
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

  /** Stores the attempt, or parks the entity. `isForMessage`: the work comes from outside, so the machine may look idle. */
  async count(isForMessage: boolean): Promise<void> {
    if (isForMessage) this.#mayEndEarly = false;
    if (this.#phase !== 'admitted') return;
    if (this.#deathsAlone >= PARKING_DEATHS) {
      this.close();
      return this.#machine.parked(
        new Error(`its process ended or was blocked during each of its last ${this.deaths} starts.`),
      );
    }
    this.#phase = 'counted';
    await this.#store(this.deaths + 1, this.#deathsAlone + Number(this.#isAlone), this.#growingMs);
    if (!this.isOver) this.#watch(this.watchMs);
  }

  /** Call it after each step. A first attempt ends as soon as its work is done. */
  progressed(): void {
    const { state, host } = this.#row;
    const isIdle = !state.isBusy && firstTimerOf(state) > wallTime(host.context.clock) + MAX_PROMISE_WATCH_MS;
    if (!state.actor || state.error !== null || (isIdle && this.#mayEndEarly && this.#timer)) this.clear();
  }

  /** Records that the process has outlived the attempt. With `nextWatchMs`, the work goes on. */
  clear(nextWatchMs?: number): void {
    if (this.#phase !== 'counted') return this.close();
    this.#timer?.cancel();
    this.isOver = true;
    if (nextWatchMs) void this.#store(0, 0, nextWatchMs);
    else if (this.#row.state.attempts) void this.#row.update({ attempts: undefined });
    // The next group may end the process.
    void this.#row.stored.then(() => this.close());
  }

  close(): void {
    this.isOver = true;
    this.#timer?.cancel();
    this.#quarantine.leave(this);
  }

  #store(deaths: number, deathsAlone: number, watchMs: number): Promise<void> {
    const { clock, instance } = this.#row.host.context;
    return this.#row.update({ attempts: { deaths, deathsAlone, watchMs, at: wallTime(clock), by: instance } });
  }

  #watch(leftMs: number): void {
    const { clock } = this.#row.host.context;
    this.#quarantine.watch(leftMs);
    const begunAt = wallTime(clock);
    this.#timer = clock.setTimer(() => {
      // A blocked process may have lost its lease without knowing it yet.
      if (this.#quarantine.wasBlockedSince(begunAt)) return this.#watch(this.watchMs);
      const { repeatedEffects, promises } = this.#machine;
      if (repeatedEffects.length === 0) return this.clear();
      if (leftMs > WATCH_MS) return this.#watch(leftMs - WATCH_MS);
      const hasPromise = repeatedEffects.some((actor) => promises.includes(actor));
      const maxMs = hasPromise ? MAX_PROMISE_WATCH_MS : MAX_CALLBACK_WATCH_MS;
      this.clear(Math.min((this.#isRestore ? 2 : 1) * this.#growingMs, maxMs));
    }, WATCH_MS);
  }
}
