// XState's `SimulatedClock` is not used, because it fires a repeating timer only once in each `increment`.

import { assert } from '@synod/protocol';
import { VirtualTimers } from '@synod/statechart/internal';
import { afterMicrotasks } from '#platform';
import { type Clock, VIRTUAL } from './clock.ts';

/** A clock that only advances on request, for tests and reproducible runs. */
export interface VirtualClock extends Clock {
  /**
   * Advances the time by `ms` milliseconds and fires the timers that become due, ordered by time and then by when they
   * were set. All messages and promises that need neither time nor I/O settle before each timer.
   * A timer of 10 ms that sets itself again fires ten times within `advance(100)`.
   */
  advance(ms: number): Promise<void>;
  /** Number of timers that are set. */
  readonly pending: number;
}

/** Creates a clock for tests. Its time begins at `start`, and passes only when the test advances it. */
export function createVirtualClock(start = 0): VirtualClock {
  const timers = new VirtualTimers();
  timers.now = start;
  return {
    ...{ [VIRTUAL]: true },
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
      do await afterMicrotasks();
      while (timers.fireNext(end));
      timers.now = end;
    },
    get pending() {
      return timers.pending;
    },
  };
}
