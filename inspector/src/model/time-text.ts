// Time formatting for the page, exported images and the terminal.

export type TimeUnit = 'ms' | 'step' | 'record';

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
/** Durations above this are formatted in seconds. */
const SHORT_MS = 500;

/** Formats a time like a stopwatch, with `digits` decimals: `1:56.5`, `2:01:56.500`. In untimed runs: `step 12`. */
export function formatTime(at: number, unit: TimeUnit = 'ms', digits = 1): string {
  if (unit !== 'ms') return `${unit} ${Math.round(at)}`;
  if (at < 0) return `−${formatTime(-at, unit, digits)}`;
  const perSecond = 10 ** digits;
  // Truncate instead of rounding, so that `1:56.5` is a prefix of `1:56.580`.
  const parts = Math.floor((at * perSecond) / SECOND + 1e-6);
  const seconds = Math.floor(parts / perSecond);
  const hours = Math.floor(seconds / 3_600);
  const minutes = Math.floor(seconds / 60) % 60;
  const head = hours > 0 ? `${hours}:${padded(minutes, 2)}` : minutes;
  return `${head}:${padded(seconds % 60, 2)}${digits > 0 ? `.${padded(parts % perSecond, digits)}` : ''}`;
}

/** Formats a record's time to the millisecond. */
export const formatExactTime = (at: number, unit: TimeUnit = 'ms'): string => formatTime(at, unit, 3);

/** A length of time: `340 µs`, `12.3 ms`, `0.7 s`, `3 min 20 s`. In a run without time: `3 steps`. */
export function formatDuration(ms: number, unit: TimeUnit = 'ms'): string {
  if (unit !== 'ms') return `${Number(ms.toFixed(1))} ${unit}${ms === 1 ? '' : 's'}`;
  if (ms < 0) return `−${formatDuration(-ms)}`;
  if (ms > 0 && ms < 0.9995) return `${Number((ms * 1_000).toPrecision(3))} µs`;
  if (ms <= SHORT_MS) return `${Number(ms.toPrecision(3))} ms`;
  if (ms < MINUTE - 50) return `${Number((ms / SECOND).toFixed(1))} s`;
  const seconds = Math.round(ms / SECOND);
  const hours = Math.floor(seconds / 3_600);
  const minutes = Math.floor(seconds / 60) % 60;
  if (hours > 0) return `${hours} h ${minutes} min`;
  return seconds % 60 === 0 ? `${minutes} min` : `${minutes} min ${seconds % 60} s`;
}

/** A long time, rounded down: `40 s`, `59 min`, `2 h 4 min`, `3 days`. */
export function formatAge(ms: number): string {
  if (ms < MINUTE) return `${Math.max(0, Math.floor(ms / SECOND))} s`;
  const hours = Math.floor(ms / MINUTE / 60);
  const minutes = Math.floor(ms / MINUTE) % 60;
  if (hours >= 48) return `${Math.floor(hours / 24).toLocaleString('en')} days`;
  return [hours > 0 && `${hours} h`, minutes > 0 && `${minutes} min`].filter(Boolean).join(' ');
}

/** A timer's delay, to the millisecond: `750 ms`, `1.25 s`, `10 min`, `1 h 30 min`. */
export function formatDelay(ms: number): string {
  if (ms < SECOND || !Number.isFinite(ms)) return `${Number(ms.toFixed(3))} ms`;
  const minutes = Math.floor(ms / MINUTE);
  const parts = {
    d: Math.floor(minutes / 1_440),
    h: Math.floor(minutes / 60) % 24,
    min: minutes % 60,
    s: Math.round(ms % MINUTE) / SECOND,
  };
  return Object.entries(parts)
    .flatMap(([unit, count]) => (count > 0 ? `${count} ${unit}` : []))
    .join(' ');
}

/** A key of `after`: a number as a length of time, and a name as it is. */
export const delayLabel = (key: string): string => (/^\d+(\.\d+)?$/.test(key) ? formatDelay(Number(key)) : key);

const padded = (value: number, digits: number): string => String(value).padStart(digits, '0');
