import { type Clock, systemClock, type Timer } from '@synod/runtime';

/** The polling interval of timers, and the most that the clock advances between two polls, in milliseconds. */
const LOOK_MS = 20;
const GAP_MS = 30;

/**
 * Creates a real-time clock that stands still while this process is stalled. On a busy machine, it prevents spurious
 * elections and timeouts among in-process nodes that serve real sockets.
 */
export function createRunningClock(): Clock & { stop(): void } {
  let isStopped = false;
  let time = 0;
  let lookedAt = performance.now();
  const now = () => {
    const at = performance.now();
    time += Math.min(at - lookedAt, GAP_MS);
    lookedAt = at;
    return time;
  };
  return {
    now,
    // A leftover timer would keep polling during other tests, some of which count timers.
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
