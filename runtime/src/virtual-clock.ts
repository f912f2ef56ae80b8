import { assert, VirtualTimers } from '@synod/protocol';
import type { Clock } from './clock.ts';

/** A clock that only advances on request, for tests and reproducible runs. */
export interface VirtualClock extends Clock {
  /**
   * Advances the time by `ms` milliseconds and fires the timers that become due, ordered by time and then by when they were set. Promises
   * settle before each timer. A timer of 10 ms that sets itself again fires ten times within `advance(100)`.
   */
  advance(ms: number): Promise<void>;
  /** Number of timers that are set. */
  readonly pending: number;
}

/** Number of microtask turns before time advances, so that promise chains (a storage commit, the release of a step) can finish. */
const SETTLE_TURNS = 16;

async function settle(): Promise<void> {
  for (let turn = 0; turn < SETTLE_TURNS; turn++) await undefined;
}

export function createVirtualClock(start = 0): VirtualClock {
  const timers = new VirtualTimers();
  timers.now = start;
  return {
    now: () => timers.now,
    wall: () => timers.now,
    setTimer(callback, delayMs) {
      const timer = timers.setTimeout(callback, delayMs);
      return { cancel: () => timers.clearTimeout(timer) };
    },
    defer: (callback) => void timers.setTimeout(callback, 0),
    async advance(ms) {
      assert(ms >= 0, 'time does not run backwards');
      const end = timers.now + ms;
      do await settle();
      while (timers.fireNext(end));
      timers.now = end;
    },
    get pending() {
      return timers.pending;
    },
  };
}
