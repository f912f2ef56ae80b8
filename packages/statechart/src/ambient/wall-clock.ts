// Lets `Date` and `Temporal.Now` show the time of a host's clock while a machine's own functions run.

import { replaceClock } from './clock-patches.ts';

type WallClock = () => number;

let current: WallClock | undefined;
let isPatched = false;

/** Runs synchronous `work` while `Date.now()`, `new Date()` and `Temporal.Now` follow `wall`, or else the real time. */
export function withWallClock<T>(wall: WallClock | undefined, work: () => T): T {
  const outer = current;
  if (wall === outer) return work();
  const restore = isPatched ? undefined : patchClock();
  current = wall;
  try {
    return work();
  } finally {
    current = outer;
    restore?.();
  }
}

/** Promises and callbacks see the real time, because they go on after their step. */
export const inRealTime = <T>(work: () => T): T => withWallClock(undefined, work);

function patchClock(): () => void {
  const { now: ownNow } = Date;
  // A clock may itself read `Date.now()`.
  const restore = replaceClock({ now: () => (current ? Math.floor(inRealTime(current)) : ownNow()) });
  isPatched = true;
  return () => {
    isPatched = false;
    restore();
  };
}
