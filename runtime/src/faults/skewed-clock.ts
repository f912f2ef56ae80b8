import { assert } from '@synod/protocol';
import { type Clock, systemClock, type Timer, VIRTUAL, wallTime } from '../clock.ts';

/** The error of a clock. */
export interface Skew {
  /** Speed, from 0.1 to 10: 1 is correct, 1.5 is fast, 0.5 is slow. */
  readonly rate: number;
  /** Jump ahead, in milliseconds. The clock never goes back. Default 0. */
  readonly jumpMs?: number;
}

/** A clock that can run fast or slow, or jump ahead. */
export interface SkewedClock extends Clock {
  readonly rate: number;
  /** Changes the skew. Timers that are already set fire when this clock reaches their time. */
  skew(skew: Skew): void;
}

interface Waiting {
  /** Time on this clock. */
  readonly dueAt: number;
  readonly callback: () => void;
  timer: Timer;
}

/** Creates a clock that equals `inner` until it is skewed. */
export function createSkewedClock(inner: Clock = systemClock): SkewedClock {
  const waiting = new Set<Waiting>();
  let rate = 1;
  let since = 0;
  let base = 0;
  const now = (): number => base + (inner.now() - since) * rate;

  const arm = (each: Waiting): Timer =>
    inner.setTimer(
      () => {
        waiting.delete(each);
        each.callback();
      },
      Math.max(0, each.dueAt - now()) / rate,
    );

  return {
    ...(VIRTUAL in inner && { [VIRTUAL]: true }),
    now,
    wall: () => wallTime(inner),
    defer: (callback) => inner.defer(callback),
    setTimer(callback, delayMs) {
      const each: Waiting = { dueAt: now() + delayMs, callback, timer: { cancel: () => {} } };
      waiting.add(each);
      each.timer = arm(each);
      return {
        cancel() {
          waiting.delete(each);
          each.timer.cancel();
        },
      };
    },
    get rate() {
      return rate;
    },
    skew({ rate: next, jumpMs = 0 }) {
      assert(next >= 0.1 && next <= 10, 'a clock runs at 0.1 to 10 times the true speed');
      assert(jumpMs >= 0, 'a clock never goes back');
      base = now() + jumpMs;
      since = inner.now();
      rate = next;
      // Sorted, so that timers that are due at once fire in order.
      for (const each of [...waiting].sort((a, b) => a.dueAt - b.dueAt)) {
        each.timer.cancel();
        each.timer = arm(each);
      }
    },
  };
}
