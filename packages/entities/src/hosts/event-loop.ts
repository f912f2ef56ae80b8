import type { Clock, Timer } from '@synod/runtime';

/** Checks the event loop every `intervalMs`. If a check is late by more than that, `onBlocked` gets the delay. */
export function watchEventLoop(clock: Clock, intervalMs: number, onBlocked: (ms: number) => void): Timer {
  let timer: Timer;
  const schedule = () => {
    const dueAt = clock.now() + intervalMs;
    const check = () => {
      const lateMs = Math.floor(clock.now() - dueAt);
      schedule();
      if (lateMs > intervalMs) onBlocked(lateMs);
    };
    timer = clock.setTimer(check, intervalMs, true);
  };
  schedule();
  return { cancel: () => timer.cancel() };
}
