import type { Clock, Timer } from '@synod/runtime';
import { wallTime } from '@synod/runtime/internal/hosting';
import { WAKE_AHEAD_MS, WAKE_SCAN_MS } from '../../row/retention.ts';
import type { RowLocation } from '../context.ts';

/** The longest time that a stalled sender stays out of memory, in milliseconds. */
const STALLED_MS = 30_000;

/**
 * The entities that have left memory because none of their messages can be delivered. Their rows stay due. The time of
 * the next try is not stored, because a clock that is ahead would delay the messages by its whole error.
 */
export class StalledSenders {
  readonly #clock: Clock;
  readonly #wake: (location: RowLocation) => void;
  /** By row id. */
  readonly #timers = new Map<string, Timer>();

  constructor(clock: Clock, wake: (location: RowLocation) => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  /** `wakeAt` is the time of the entity's other work. */
  add(location: RowLocation, wakeAt: number | null): void {
    const leftMs = (wakeAt ?? Infinity) - WAKE_AHEAD_MS - wallTime(this.#clock);
    const wake = () => {
      this.delete(location.id);
      this.#wake(location);
    };
    this.#timers.set(location.id, this.#clock.setTimer(wake, Math.max(WAKE_SCAN_MS, Math.min(STALLED_MS, leftMs))));
  }

  has(id: string): boolean {
    return this.#timers.has(id);
  }

  delete(id: string): void {
    this.#timers.get(id)?.cancel();
    this.#timers.delete(id);
  }

  clear(): void {
    for (const id of this.#timers.keys()) this.delete(id);
  }
}
