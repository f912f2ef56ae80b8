// Under `createActor`, XState passes a delay to `setTimeout`. That fires at once for more than 24.8 days, and can be a
// millisecond early, so that a schedule would get the same time again.

import { markPunctual } from './due-time.ts';

const LONGEST_MS = 2 ** 31 - 1;
const EARLY_MS = 2;

type Schedule = (source: unknown, target: unknown, event: object, delay: number, id?: string) => void;

const corrected = new WeakSet<object>();

/** Corrects the timers that XState's own scheduler sets with `setTimeout`. Other clocks stay as they are. */
export function correctTimers(scheduler: { schedule: Schedule } | undefined): void {
  if (!scheduler || corrected.has(scheduler)) return;
  corrected.add(scheduler);
  const { schedule } = scheduler;
  scheduler.schedule = (...args) => {
    markPunctual(args[2]);
    const own = globalThis.setTimeout;
    globalThis.setTimeout = ((callback: () => void, ms: number) => setExactTimer(own, callback, ms)) as never;
    try {
      schedule.apply(scheduler, args);
    } finally {
      globalThis.setTimeout = own;
    }
  };
}

function setExactTimer(own: typeof setTimeout, callback: () => void, ms: number): unknown {
  const dueAt = Date.now() + ms;
  const fire = () => {
    const leftMs = dueAt - Date.now();
    if (leftMs > 0 && leftMs <= EARLY_MS && ms > EARLY_MS) own(callback, EARLY_MS);
    else callback();
  };
  if (!(ms > LONGEST_MS)) return own(fire, ms);
  // An interval keeps its handle, and `clearTimeout` cancels it too.
  let parts = Math.ceil(ms / LONGEST_MS);
  const tick = () => {
    if (--parts > 0) return;
    clearInterval(timer);
    fire();
  };
  const timer = setInterval(tick, Math.ceil(ms / parts) || LONGEST_MS);
  return timer;
}
