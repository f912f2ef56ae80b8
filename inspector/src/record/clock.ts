import { replaceClock } from '@synod/statechart/internal';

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

/** Runs synchronous code in which `Date` and `Temporal.Now` read the time from `now`. */
export function withClock<T>(now: () => number, run: () => T): T {
  const restore = replaceClock({ now });
  depth++;
  try {
    return run();
  } finally {
    depth--;
    restore();
  }
}
