import { formatTime, type TimeUnit } from '../time-text.ts';

// Positions and labels of axis ticks.

export interface AxisTick {
  readonly value: number;
  readonly label: string;
  /** Whether this is a major tick. Minor ticks are labelled relative to it. */
  readonly isMain: boolean;
}

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;

/** Round tick intervals, in milliseconds. */
const STEPS: readonly number[] = [
  ...[0.001, 0.01, 0.1, 1, 10, 100, SECOND].flatMap((power) => [power, 2 * power, 5 * power]),
  ...[10, 15, 30].map((seconds) => seconds * SECOND),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 6, 12, 24].map((hours) => hours * HOUR),
];

/** The smallest round interval of at least `least`. For steps and records, it is at least 1. */
export function tickInterval(least: number, unit: TimeUnit): number {
  if (unit === 'ms') {
    const step = STEPS.find((each) => each >= least);
    if (step !== undefined) return step;
  }
  const bound = Math.max(unit === 'ms' ? 24 * HOUR : 1, least);
  const power = 10 ** Math.floor(Math.log10(bound));
  return power * ([1, 2, 5, 10].find((each) => each * power >= bound * 0.999_999) ?? 10);
}

/** The ticks between two values, at least `least` apart. */
export function axisTicks(from: number, to: number, least: number, unit: TimeUnit): AxisTick[] {
  const step = tickInterval(least, unit);
  const found: AxisTick[] = [];
  // Adding 0 turns −0 into 0, so that it has no sign.
  for (let count = Math.ceil(from / step - 1e-9) + 0; count * step <= to && found.length < 500; count++) {
    const value = count * step;
    const isMain = unit === 'ms' && step < 1 ? Math.abs(value - Math.round(value)) < 1e-7 : true;
    found.push({ value, label: unit === 'ms' ? tickLabel(value, step, isMain) : `${count * step}`, isMain });
  }
  return found;
}

function tickLabel(ms: number, step: number, isMain: boolean): string {
  // Label sub-millisecond ticks as offsets, since the full time would be too long.
  if (step < 1 && !isMain) return `+${Math.round((ms - Math.floor(ms + 1e-9)) * 1_000)} µs`;
  return formatTime(ms, 'ms', Math.max(0, Math.min(3, 3 - Math.floor(Math.log10(step)))));
}
