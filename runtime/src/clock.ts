import { nextTurn } from '#platform';

/** The node's clock. It is injected, so that a test can simulate a day in a second. */
export interface Clock {
  /** Monotonic milliseconds since an arbitrary start. */
  now(): number;
  /**
   * Calls `callback` once, `delayMs` milliseconds from now. `Infinity`: never.
   * With `isWeak`, the timer need not keep the process alive.
   */
  setTimer(callback: () => void, delayMs: number, isWeak?: boolean): Timer;
  /** Calls `callback` soon, after pending I/O. */
  defer(callback: () => void): void;
  /**
   * The time of day in milliseconds since 1970, for delays that outlast the process. Default: `Date.now()`.
   * In the steps of an app's machine, `Date.now()` and `new Date()` follow it.
   */
  wall?(): number;
}

/** The key that marks a virtual clock, and the clocks that are made from one. */
export const VIRTUAL = Symbol.for('synod.virtualClock');

/** The time of day of a clock. */
export const wallTime = (clock: Clock): number => clock.wall?.() ?? Date.now();

/** The time of day for `Date` in a machine's step. Undefined if it is the real time. */
export const wallClockOf = (clock: Clock): (() => number) | undefined => clock.wall?.bind(clock);

/** How often a timer for a time of day reads that time. The clock may have been set, or the computer suspended. */
const RECHECK_MS = 3_600_000;

/** Calls `callback` once the time of day has reached `dueAt`. */
export function setTimerAt(clock: Clock, dueAt: number, callback: () => void): Timer {
  const wait = (leftMs: number) => clock.setTimer(check, Math.min(Math.ceil(leftMs), RECHECK_MS));
  const check = () => {
    const leftMs = dueAt - wallTime(clock);
    if (leftMs > 0) timer = wait(leftMs);
    else callback();
  };
  let timer: Timer = wait(Math.max(0, dueAt - wallTime(clock)));
  return { cancel: () => timer.cancel() };
}

/** A pending callback of a `Clock`. */
export interface Timer {
  cancel(): void;
}

/** A timer that fires this many milliseconds late means that the process was stalled. */
const LATE_MS = 20;

/** The longest delay that `setTimeout` accepts. It treats a longer one as 1 ms. */
const LONGEST_MS = 2 ** 31 - 1;

/** Late timers whose callbacks have not run yet. Later timers wait for them, to keep the order. */
const held = new Set<unknown>();

/**
 * The monotonic clock of the process or page. After a stall, Node fires overdue timers before it reads pending I/O, so
 * a reply that has already arrived would look like a timeout. This clock therefore lets pending I/O run before late
 * timers.
 */
export const systemClock: Clock = {
  now: () => performance.now(),
  setTimer(callback, delayMs, isWeak) {
    const due = performance.now() + delayMs;
    const wallDue = Date.now() + delayMs;
    let timer: ReturnType<typeof setTimeout>;
    const fire = () => {
      // Node measures delays from the start of the event loop turn, so a timer set after long work fires early.
      const restMs = due - performance.now();
      // The fake timers of `node:test` move `Date`, but not `performance`.
      if (restMs >= 1 && (restMs < 2 || Date.now() < wallDue)) return wait(restMs);
      if (held.size === 0 && performance.now() < due + LATE_MS) return callback();
      held.add(fire);
      nextTurn(() => held.delete(fire) && callback());
    };
    const wait = (restMs: number) => {
      timer = restMs > LONGEST_MS ? setTimeout(() => wait(restMs - LONGEST_MS), LONGEST_MS) : setTimeout(fire, restMs);
      if (isWeak) Object(timer).unref?.();
    };
    // The delay may be negative if a deadline has passed.
    wait(Math.max(0, delayMs));
    return {
      cancel() {
        clearTimeout(timer);
        held.delete(fire);
      },
    };
  },
  defer: (callback) => nextTurn(callback),
};
