/// <reference lib="esnext.temporal" />

// Lets `Date` and `Temporal.Now` show the time of a host's clock while a machine's own functions run.

import { replaceProperty } from '../replace-property.ts';

type WallClock = () => number;

let current: WallClock | undefined;
let isPatched = false;

/** Runs synchronous `work` while `Date.now()`, `new Date()` and `Temporal.Now` follow `wall`, or else the real time. */
export function withWallClock<T>(wall: WallClock | undefined, work: () => T): T {
  const outer = current;
  if (wall === outer) return work();
  const restore = isPatched ? undefined : patchDate();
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

/** Wraps the present `Date`, which may be that of a test. Returns a function that restores it. */
function patchDate(): () => void {
  const own = Date;
  const ownNow = own.now;
  // A clock may itself read `Date.now()`.
  const now = () => (current ? Math.floor(inRealTime(current)) : ownNow.call(own));
  const patched = new Proxy(own, {
    construct: (target, args, made) => Reflect.construct(target, args.length > 0 ? args : [now()], made),
  });
  const undoes = [
    replaceProperty(own, 'now', now),
    replaceProperty(own.prototype, 'constructor', patched),
    replaceProperty(globalThis, 'Date', patched),
  ];
  // Some browsers lack it.
  if (globalThis.Temporal) undoes.push(replaceProperty(Temporal, 'Now', temporalNowAt(now)));
  isPatched = true;
  return () => {
    isPatched = false;
    for (const undo of undoes) undo();
  };
}

function temporalNowAt(now: WallClock): typeof Temporal.Now {
  const { timeZoneId } = Temporal.Now;
  const instant = () => Temporal.Instant.fromEpochMilliseconds(now());
  const zoned = (zone: Temporal.TimeZoneLike = timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return {
    timeZoneId,
    instant,
    zonedDateTimeISO: zoned,
    plainDateTimeISO: (zone) => zoned(zone).toPlainDateTime(),
    plainDateISO: (zone) => zoned(zone).toPlainDate(),
    plainTimeISO: (zone) => zoned(zone).toPlainTime(),
  };
}
