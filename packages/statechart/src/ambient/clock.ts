import { clockPatchesFor } from './clock-patches.ts';
import { ambientState } from './current.ts';
import type { GlobalPatch } from './replacement.ts';
import { parseDateAsUtc, withDefaultLocale } from './zone.ts';

const TrueDate = Date;
const trueNow = Date.now;
const trueParse = Date.parse;
const { performance } = globalThis;
const trueUptime = performance.now;

const now = (): number => ambientState.environment?.time ?? trueNow();

/** Converts the arguments of `new Date()` to virtual time and UTC. */
function virtualDateArguments(args: readonly unknown[]): readonly unknown[] {
  const [first] = args;
  if (args.length === 0) return [now()];
  if (args.length > 1) return [TrueDate.UTC(...(args as [number, number]))];
  return typeof first === 'string' ? [parseDateAsUtc(first)] : args;
}

/** Formats the virtual time when `format` is called without a date. */
const VirtualFormat = new Proxy(Intl.DateTimeFormat, {
  apply: (_, __, args) => new VirtualFormat(...(args as [])),
  construct: (target, args, made) => {
    const [locales, options] = args as Parameters<typeof withDefaultLocale>;
    const format = Reflect.construct(
      target,
      ambientState.environment ? withDefaultLocale(locales, options) : args,
      made,
    ) as Intl.DateTimeFormat;
    const { format: written } = format;
    return Object.defineProperty(format, 'format', { value: (date: Date | number = now()) => written(date) });
  },
});

export const clockPatches: readonly GlobalPatch[] = [
  ...clockPatchesFor({
    now,
    dateArguments: (args) => (ambientState.environment ? virtualDateArguments(args) : args),
    timeZone: () => ambientState.environment && 'UTC',
  }),
  {
    of: TrueDate,
    key: 'parse',
    by: (text: string) => (ambientState.environment ? parseDateAsUtc(String(text)) : trueParse(text)),
  },
  { of: Intl, key: 'DateTimeFormat', by: VirtualFormat },
  {
    of: performance,
    key: 'now',
    by: () => ambientState.environment?.uptime ?? trueUptime.call(performance),
  },
];
