/// <reference lib="esnext.temporal" />

// The one replacement of `Date` and `Temporal.Now`. Hosts use it for a virtual clock, and the tools for their own time.

import { replaceProperty } from '../base/replace-property.ts';
import type { GlobalPatch } from './replacement.ts';

export interface OtherClock {
  /** Returns the time in whole milliseconds since 1970. */
  readonly now: () => number;
  /** Converts the arguments of `new Date()`. By default, a date without arguments gets the time of `now`. */
  readonly dateArguments?: (args: readonly unknown[]) => readonly unknown[];
  /** Returns the zone of `Temporal.Now`, or undefined for the local one. */
  readonly timeZone?: () => string | undefined;
}

/**
 * The patches that let `Date` and `Temporal.Now` read `clock`. They wrap the present globals, which may be those of a
 * test. New dates are instances of the present class, so that they are alike inside and outside a step.
 */
export function clockPatchesFor(clock: OtherClock): GlobalPatch[] {
  const { now, dateArguments = (args) => (args.length > 0 ? args : [now()]) } = clock;
  const patched: DateConstructor = new Proxy(Date, {
    apply: () => new patched().toString(),
    construct: (target, args, made) => Reflect.construct(target, dateArguments(args), made),
  });
  const patches: GlobalPatch[] = [
    { of: globalThis, key: 'Date', by: patched },
    { of: Date, key: 'now', by: now },
    { of: Date.prototype, key: 'constructor', by: patched },
  ];
  // Some browsers lack it.
  if (globalThis.Temporal)
    patches.push({ of: globalThis, key: 'Temporal', by: Temporal }, { of: Temporal, key: 'Now', by: nowOf(clock) });
  return patches;
}

/** Lets `Date` and `Temporal.Now` read `clock`. Returns a function that restores them. */
export function replaceClock(clock: OtherClock): () => void {
  const undoes = clockPatchesFor(clock).map(({ of, key, by }) => replaceProperty(of as object, key, by));
  return () => {
    for (const undo of undoes) undo();
  };
}

function nowOf({ now, timeZone }: OtherClock): typeof Temporal.Now {
  const { Instant, Now } = Temporal;
  const timeZoneId = () => timeZone?.() ?? Now.timeZoneId();
  const instant = () => Instant.fromEpochMilliseconds(now());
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
