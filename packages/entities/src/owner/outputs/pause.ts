import type { Clock } from '@synod/runtime';

/** Waits for `ms` milliseconds. Meanwhile, `ends` has a function that ends the wait early. */
export const pause = (clock: Clock, ms: number, ends: Set<() => void>): Promise<unknown> =>
  new Promise((resolve) => {
    const end = () => {
      timer.cancel();
      resolve(ends.delete(end));
    };
    const timer = clock.setTimer(end, ms);
    ends.add(end);
  });

export async function pauseUnlessAborted(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  if (ms <= 0 || signal.aborted) return;
  const ends = new Set<() => void>();
  const paused = pause(clock, ms, ends);
  const [end] = [...ends] as [() => void];
  signal.addEventListener('abort', end);
  await paused;
  signal.removeEventListener('abort', end);
}
