import { type Clock, systemClock, type Timer } from '@synod/runtime';

/** The longest time between two looks of a timer at the clock, and the most that the clock counts between two, in milliseconds. */
const LOOK_MS = 20;
const GAP_MS = 30;

/**
 * Real time, but without the time in which this process stands still. For nodes in one process that serve real sockets: on a busy machine, their
 * leader stays, and their requests do not time out.
 */
export function createRunningClock(): Clock & { stop(): void } {
  let isStopped = false;
  let [time, lookedAt] = [0, performance.now()];
  const now = () => {
    const at = performance.now();
    time += Math.min(at - lookedAt, GAP_MS);
    lookedAt = at;
    return time;
  };
  return {
    now,
    // A timer that is left would go on looking during other tests, some of which count timers.
    stop() {
      isStopped = true;
    },
    defer: systemClock.defer,
    setTimer(callback, delayMs) {
      const due = now() + delayMs;
      const wait = (): Timer => systemClock.setTimer(look, Math.min(due - now(), LOOK_MS));
      const look = () => {
        if (isStopped) return;
        if (now() >= due) callback();
        else timer = wait();
      };
      let timer = wait();
      return { cancel: () => timer.cancel() };
    },
  };
}
