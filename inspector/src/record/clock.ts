/** Returns a `Date` whose `Date.now` reads the time from `now`, and whose new dates read it from `made`. */
export const dateWithClock = (real: DateConstructor, now: () => number, made = now): DateConstructor =>
  new Proxy(real, {
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
    apply: () => String(new real(made())),
    construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [made()], subclass),
  });

let zone: { readonly offset: number; readonly name: string | undefined } | undefined;

/** The name of the local time zone, if the engine has `Intl`. A formatter is slow to create, so the name is kept. */
export function currentTimeZone(): string | undefined {
  const offset = new Date(0).getTimezoneOffset();
  if (zone?.offset !== offset) zone = { offset, name: globalThis.Intl?.DateTimeFormat().resolvedOptions().timeZone };
  return zone.name;
}

let depth = 0;

/** Whether the running code is within `withClock`. */
export const hasOtherClock = (): boolean => depth > 0;

/** Runs synchronous code in which `Date` reads the time from `now`. */
export function withClock<T>(now: () => number, run: () => T): T {
  const real = Date;
  globalThis.Date = dateWithClock(real, now);
  depth++;
  try {
    return run();
  } finally {
    depth--;
    globalThis.Date = real;
  }
}
