import { partitionPoint } from '../partition-point.ts';
import type { EventIndex } from './event-index.ts';

// Maps records to positions (`place`) on the vertical axis.
// Its unit is milliseconds, steps or records; idle time may be shortened.

/** An idle period that is shortened on the axis. */
export interface AxisBreak {
  /** The start of the break. This and `length` are in axis units. */
  readonly place: number;
  readonly length: number;
  /** The real duration. */
  readonly ms: number;
}

export interface AxisScale {
  /** The position of the first record. `end` is that of the last. */
  readonly start: number;
  readonly end: number;
  /** A record's position. Pass its time `at` if it may have been evicted. */
  place(index: number, at?: number): number;
  /** A record's sort key. Comparing it with `keyOf(place)` is cheaper than computing the record's position. */
  key(index: number): number;
  keyOf(place: number): number;
  /** A range of record indexes that includes at least all records between two positions. */
  range(from: number, to: number): readonly [from: number, to: number];
  /** The time at a position, in milliseconds. */
  moment(place: number): number;
  breaks(from: number, to: number): readonly AxisBreak[];
}

/** Idle periods are shortened to this multiple of the typical gap between records. */
const IDLE = 10;
/** The quantile that defines the typical gap, and the sample size for estimating it. */
const TYPICAL_GAP = { share: 0.9, looked: 1_000 } as const;

/** An idle period: its start, the time removed from it, and the total removed before it. */
interface IdlePeriod {
  readonly start: number;
  readonly own: number;
  readonly before: number;
}

/** Maps between real time and time with idle periods shortened. */
export class IdleCompression {
  readonly #limit: number;
  readonly #periods: IdlePeriod[] = [];
  #last = Number.NaN;
  #next = 0;
  #gone = 0;

  constructor(marks: EventIndex) {
    this.#limit = limitOf(marks);
  }

  /** Processes newly added records. */
  grow({ all, trace }: EventIndex): void {
    if (all.length === 0) return;
    let place = this.#next === 0 ? 0 : all.placeOf(this.#next);
    for (; place < all.length; place++) {
      const index = all.at(place);
      const at = trace.at(index);
      if (at - this.#last > this.#limit && this.#limit > 0) {
        const own = at - this.#last - this.#limit;
        this.#periods.push({ start: this.#last, own, before: this.#gone });
        this.#gone += own;
      }
      this.#last = Number.isNaN(this.#last) ? at : Math.max(this.#last, at);
      this.#next = index + 1;
    }
  }

  shorten(ms: number): number {
    const period = this.#periods[this.#lastAt(ms)];
    if (!period) return ms;
    const { start, own, before } = period;
    const length = this.#limit + own;
    return ms - before - (own * Math.min(length, ms - start)) / length;
  }

  lengthen(place: number): number {
    const next = partitionPoint(0, this.#periods.length, (at) => placeOf(this.#periods[at] as IdlePeriod) <= place);
    const period = this.#periods[next - 1];
    if (!period) return place;
    const { start, own, before } = period;
    const into = place - placeOf(period);
    return into >= this.#limit ? place + before + own : start + (into * (this.#limit + own)) / this.#limit;
  }

  between(from: number, to: number): AxisBreak[] {
    const found: AxisBreak[] = [];
    for (let at = Math.max(0, this.#lastAt(this.lengthen(from))); at < this.#periods.length; at++) {
      const period = this.#periods[at] as IdlePeriod;
      if (placeOf(period) > to) break;
      found.push({ place: placeOf(period), length: this.#limit, ms: this.#limit + period.own });
    }
    return found;
  }

  /** The index of the last idle period that starts at or before `ms`, or -1. */
  #lastAt(ms: number): number {
    return partitionPoint(0, this.#periods.length, (at) => (this.#periods[at] as IdlePeriod).start <= ms) - 1;
  }
}

const placeOf = ({ start, before }: IdlePeriod): number => start - before;

function limitOf({ all, trace }: EventIndex): number {
  if (all.length < 2) return Number.POSITIVE_INFINITY;
  const step = Math.max(1, Math.floor(all.length / TYPICAL_GAP.looked));
  const apart: number[] = [];
  for (let place = 0; place + 1 < all.length; place += step)
    apart.push(trace.at(all.at(place + 1)) - trace.at(all.at(place)));
  apart.sort((a, b) => a - b);
  const mean = Math.max(0, trace.at(all.at(all.length - 1)) - trace.at(all.at(0))) / all.length;
  return Math.max(mean, IDLE * (apart[Math.floor(apart.length * TYPICAL_GAP.share)] as number));
}

/** A scale by time. With `idle`, idle periods are shortened. */
export function timeScale({ trace, all, disorderMs, latest }: EventIndex, idle?: IdleCompression): AxisScale {
  const shorten = (ms: number) => (idle ? idle.shorten(ms) : ms);
  const lengthen = (place: number) => (idle ? idle.lengthen(place) : place);
  /** The index of the first displayed record at or after a time. */
  const indexAt = (ms: number): number => {
    const place = partitionPoint(0, all.length, (at) => trace.at(all.at(at)) < ms);
    return place < all.length ? all.at(place) : trace.length;
  };
  return {
    start: all.length === 0 ? 0 : shorten(trace.at(all.at(0))),
    end: all.length === 0 ? 0 : shorten(latest),
    place: (index, at = trace.at(index)) => shorten(at),
    key: trace.at,
    keyOf: lengthen,
    // Widen the range by `disorderMs` to include records that are out of time order.
    range: (from, to) => [indexAt(lengthen(from) - disorderMs), indexAt(lengthen(to) + disorderMs + 1e-6)],
    moment: lengthen,
    breaks: (from, to) => idle?.between(from, to) ?? [],
  };
}

/** A scale that spaces records evenly. */
export function recordOrderScale({ trace, all }: EventIndex): AxisScale {
  const indexOfPlace = (place: number): number => {
    const at = Math.ceil(place);
    return at < 0 ? 0 : at < all.length ? all.at(at) : trace.length;
  };
  return {
    start: 0,
    end: Math.max(0, all.length - 1),
    place: (index) => all.placeOf(index),
    key: (index) => index,
    keyOf: indexOfPlace,
    range: (from, to) => [indexOfPlace(from), indexOfPlace(Math.floor(to) + 1)],
    moment(place) {
      if (all.length === 0) return 0;
      return trace.at(all.at(Math.max(0, Math.min(all.length - 1, Math.round(place)))));
    },
    breaks: () => [],
  };
}
