import type { Clock } from '@synod/runtime';
import { setTimerOrStandstill } from '@synod/runtime/internal/hosting';

/** The time between two updates of an entity that keeps changing, in milliseconds. */
const INTERVAL_MS = 250;

/** After a quiet time, so many updates need not wait. A click often causes a few steps. */
const BURST = 4;

/** Limits the rate of an entity's updates. All waits end on the same ticks, so that entities share a batch. */
export class UpdatePace {
  #credit = BURST;
  #tick = Number.NEGATIVE_INFINITY;

  /** Counts an update, and resolves when the next one may follow. */
  async count(clock: Clock): Promise<void> {
    const tick = Math.floor(clock.now() / INTERVAL_MS);
    this.#credit = Math.min(BURST, this.#credit + tick - this.#tick) - 1;
    this.#tick = tick;
    if (this.#credit > 0) return;
    const waitMs = (tick + 1 - this.#credit) * INTERVAL_MS - clock.now();
    await new Promise<void>((resolve) => setTimerOrStandstill(clock, resolve, Math.max(0, Math.ceil(waitMs))));
  }
}
