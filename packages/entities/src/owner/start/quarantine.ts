import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import { attached } from '../../shared/attached.ts';

/** The suspects are divided into this many groups, so each death of a process clears all but one of them. */
const GROUPS = 8;

/** How often the event loop is checked, and the delay that counts as a blocked process. In milliseconds. */
const TICK_MS = 250;
const BLOCKED_MS = 2_000;

/** An entity whose process has died during several of its starts in a row. */
export interface Suspect {
  readonly deaths: number;
  /** How long a start of it is watched, in milliseconds. */
  readonly watchMs: number;
  /** Lets it start. It stays in quarantine until it calls `leave`. */
  admit(isAlone: boolean): void;
}

/** Starts the suspects of all kinds on one system in separate groups, to tell the culprit from its neighbours. */
export class Quarantine {
  static readonly of = attached('quarantines', (system: System) => new Quarantine(system));
  readonly #clock: Clock;
  readonly #waiting = new Set<Suspect>();
  readonly #running = new Set<Suspect>();
  /** The number of deaths of the suspects that are being started, and the size of their groups. */
  #round: { readonly deaths: number; readonly size: number } | undefined;
  /** The end of the wait before the first group. A process that dies during this wait blames no suspect. */
  #quietUntil = 0;
  #watchedUntil = 0;
  #blockedAt = -Infinity;
  #blockedMs = BLOCKED_MS;
  #tickedAt = 0;
  #timer: Timer | undefined;

  constructor(system: System) {
    this.#clock = internalsOf(system).host.clock;
    void system.closed.then(() => this.#timer?.cancel());
  }

  /** Whether the event loop was blocked during a watch, after a wall-clock time. */
  wasBlockedSince(time: number): boolean {
    this.#checkDelay();
    return this.#blockedAt > time;
  }

  /** Call it when a counted start begins. A delay that can end a short lease counts as blocked too. */
  watch(ms: number, leaseMs: number): void {
    this.#blockedMs = Math.min(this.#blockedMs, Math.max(leaseMs / 2, 1.5 * TICK_MS));
    this.#watchedUntil = Math.max(this.#watchedUntil, this.#clock.now() + ms);
    this.#keepTicking();
  }

  enter(suspect: Suspect): void {
    if (this.#waiting.size + this.#running.size === 0) {
      this.#quietUntil = this.#clock.now() + suspect.watchMs;
      this.#round = undefined;
    }
    this.#waiting.add(suspect);
    this.#keepTicking();
  }

  leave(suspect: Suspect): void {
    this.#waiting.delete(suspect);
    this.#running.delete(suspect);
  }

  #checkDelay(): void {
    const now = this.#clock.now();
    if (this.#timer && now - this.#tickedAt > this.#blockedMs) this.#blockedAt = wallTime(this.#clock);
    this.#tickedAt = now;
  }

  #keepTicking(): void {
    this.#checkDelay();
    this.#timer ??= this.#clock.setTimer(() => this.#tick(), TICK_MS);
  }

  #tick(): void {
    this.#checkDelay();
    this.#timer = undefined;
    const now = this.#clock.now();
    if (this.#waiting.size > 0 || now < this.#watchedUntil) this.#keepTicking();
    if (this.#waiting.size === 0 || this.#running.size > 0 || now < this.#quietUntil) return;
    if (this.#round) return this.#admitGroup();
    // The starts of other entities must be cleared in the store first, or they would share the blame.
    this.#quietUntil = this.#watchedUntil + TICK_MS;
    this.#round = { deaths: 0, size: 0 };
  }

  #admitGroup(): void {
    const deaths = [...this.#waiting].reduce((least, each) => Math.min(least, each.deaths), Infinity);
    const next = [...this.#waiting].filter((each) => each.deaths === deaths);
    const size = Math.max(this.#round?.deaths === deaths ? this.#round.size : 0, Math.ceil(next.length / GROUPS));
    const group = next.slice(0, size);
    this.#round = { deaths, size };
    for (const suspect of group) {
      this.#waiting.delete(suspect);
      this.#running.add(suspect);
      suspect.admit(group.length === 1);
    }
  }
}
