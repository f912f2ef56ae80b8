import { ambientState } from './current.ts';
import type { GlobalPatch } from './replacement.ts';

// Fixes the time zone to UTC and the locale to English.
// `process.env.TZ` would not work: Node ignores changes to it in worker threads.

type Method = (this: Date, ...args: never[]) => unknown;

const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];

const dates = Date.prototype as unknown as Record<string, Method>;

/** Patches a `Date` method to use `virtual` during a step. */
function method(key: string, virtual: Method): GlobalPatch {
  const own = dates[key] as Method;
  return {
    of: dates,
    key,
    by: function (this: Date, ...args: never[]) {
      return (ambientState.environment ? virtual : own).apply(this, args);
    },
  };
}

/** Redirects the local getters and setters to their UTC versions. */
const fields = FIELDS.flatMap((field) =>
  [`get${field}`, `set${field}`]
    .filter((key) => key in dates)
    .map((key) => method(key, dates[key.replace('et', 'etUTC')] as Method)),
);

/** Formats a date as `Wed Jan 07 2026` and `12:00:00 GMT+0000 (Coordinated Universal Time)`. */
function written(date: Date): readonly [day: string, time: string] {
  const [weekday = '', day, month, year, time] = date.toUTCString().split(' ');
  return [`${weekday.slice(0, 3)} ${month} ${day} ${year}`, `${time} GMT+0000 (Coordinated Universal Time)`];
}

const text = (key: string, of: (parts: readonly [string, string]) => string): GlobalPatch =>
  method(key, function (this: Date) {
    return Number.isNaN(this.getTime()) ? 'Invalid Date' : of(written(this));
  });

type Options = Intl.DateTimeFormatOptions;

/** Applies the defaults `en-US` and UTC to the arguments of a date format. */
export const withDefaultLocale = (
  locales?: Intl.LocalesArgument,
  options?: Options,
): [Intl.LocalesArgument, Options] => [locales ?? 'en-US', { ...options, timeZone: options?.timeZone ?? 'UTC' }];

const local = (key: 'toLocaleString' | 'toLocaleDateString' | 'toLocaleTimeString'): GlobalPatch => {
  const own = Date.prototype[key] as (locales: Intl.LocalesArgument, options: Options) => string;
  return method(key, function (this: Date, locales?: Intl.LocalesArgument, options?: Options) {
    return own.apply(this, withDefaultLocale(locales, options));
  });
};

export const timeZonePatches: readonly GlobalPatch[] = [
  ...fields,
  method('getTimezoneOffset', () => 0),
  text('toString', (parts) => parts.join(' ')),
  text('toDateString', ([day]) => day),
  text('toTimeString', ([, time]) => time),
  local('toLocaleString'),
  local('toLocaleDateString'),
  local('toLocaleTimeString'),
];

const trueParse = Date.parse;
const DATE_TIME = /^[+-]?\d{4,6}-\d\d-\d\dT[\d:.,]+$/;
const ZONE = /(?:Z|UTC?|GMT|[ECMP][SD]T|[+-]\d\d:?\d\d)\s*(?:\(.*\))?$/i;
const DAY = /^[+-]?\d{4,6}(?:-\d\d){0,2}$/;

/** Like `Date.parse`, but assumes UTC if the string has no time zone. */
export function parseDateAsUtc(written: string): number {
  if (DATE_TIME.test(written)) return trueParse(`${written}Z`);
  return trueParse(DAY.test(written) || ZONE.test(written) ? written : `${written} UTC`);
}
