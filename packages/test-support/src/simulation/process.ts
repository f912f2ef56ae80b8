import type { SkewedClock } from '@synod/runtime';
import { type Clock, createSkewedClock } from '@synod/runtime';

/**
 * The minimum timer delay. A skewed clock may fire a timer early by a rounding error, and a timer for that tiny
 * remainder would never advance virtual time.
 */
const SHORTEST_MS = 0.001;

/** A process in virtual time. While it is paused it runs no callbacks, but its clock keeps running. */
export class VirtualProcess {
  readonly clock: SkewedClock;
  isDead = false;
  /** Returns how late a new timer fires, in milliseconds. */
  lateness: (() => number) | undefined;
  /** The difference between this process's time of day and the virtual time, in milliseconds. */
  wallOffsetMs = 0;
  readonly #time: Clock;
  /** The callbacks that became due during a pause, oldest first. */
  readonly #backlog: (() => void)[] = [];
  #pausedUntil = 0;

  constructor(time: Clock) {
    this.#time = time;
    const skewed = createSkewedClock(time);
    this.clock = {
      ...skewed,
      wall: () => time.now() + this.wallOffsetMs,
      defer: (callback) => skewed.defer(() => this.run(callback)),
      setTimer: (callback, delayMs) => {
        let isCancelled = false;
        const fire = () => this.run(() => isCancelled || callback());
        const timer = skewed.setTimer(fire, Math.max(SHORTEST_MS, delayMs) + (this.lateness?.() ?? 0));
        const cancel = () => {
          isCancelled = true;
          timer.cancel();
        };
        return { cancel };
      },
    };
  }

  get isPaused(): boolean {
    return this.#pausedUntil > this.#time.now();
  }

  pause(ms: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#time.now() + ms);
  }

  run(callback: () => void): void {
    if (this.isDead) return;
    if (!this.isPaused && this.#backlog.length === 0) callback();
    else if (this.#backlog.push(callback) === 1) this.#resumeLater();
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.setTimer(resolve, ms));
  }

  /** Runs each callback of the backlog in its own timer, so that promises settle between them. */
  #resumeLater(): void {
    const resume = () => {
      if (this.isDead) return;
      const callback = this.isPaused ? undefined : this.#backlog.shift();
      if (this.#backlog.length > 0) this.#resumeLater();
      callback?.();
    };
    this.#time.setTimer(resume, this.isPaused ? this.#pausedUntil - this.#time.now() + SHORTEST_MS : 0);
  }
}
