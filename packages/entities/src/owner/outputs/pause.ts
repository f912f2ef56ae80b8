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
