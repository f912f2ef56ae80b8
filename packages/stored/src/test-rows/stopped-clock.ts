import { replaceClock } from '@synod/statechart/internal';

let users = 0;
let restore: () => void;

/** Runs `work` while the clock stands still, as if it took less than a millisecond. Calls may overlap. */
export async function withStoppedClock<T>(work: () => Promise<T>): Promise<T> {
  if (users++ === 0) {
    const time = Date.now();
    restore = replaceClock({ now: () => time });
  }
  try {
    return await work();
  } finally {
    if (--users === 0) restore();
  }
}
