/** Returns a `Date` that reads the time from `now`. */
export const dateWithClock = (real: DateConstructor, now: () => number): DateConstructor =>
  new Proxy(real, {
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
    apply: () => String(new real(now())),
    construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now()], subclass),
  });

/** Runs synchronous code in which `Date` reads the time from `now`. */
export function withClock<T>(now: () => number, run: () => T): T {
  const real = Date;
  globalThis.Date = dateWithClock(real, now);
  try {
    return run();
  } finally {
    globalThis.Date = real;
  }
}
