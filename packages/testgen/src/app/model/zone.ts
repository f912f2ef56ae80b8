/** A running timer, or the time limit of a property. */
export interface Deadline {
  readonly token: object;
  readonly delayMs: number;
  /** The machine of a timer. Its timers fire in the order in which they were set, if they are due together. */
  readonly owner?: string;
  /** How late the timer may fire. Default: 0. */
  readonly lateMs?: number;
}

/**
 * When a step happens: at the deadline with the index `fires`, at least `afterMs` after the last step,
 * or at the time `atMs`.
 */
export interface StepTiming {
  readonly fires?: number | undefined;
  readonly afterMs?: number | undefined;
  readonly atMs?: number | undefined;
}

/** The delay that Node's `setTimeout` uses. */
export const effectiveDelay = (ms: number): number => Math.max(1, Math.trunc(ms) || 0);

// The variables of a zone: the start of the run, the last step, and then the deadlines.
const START = 0;
const NOW = 1;
const FIRST = 2;

/**
 * All possible times of the last step and of the deadlines, in whole milliseconds, as a difference-bound matrix (Dill,
 * 1989). One zone stands for every way in which time can have passed between the steps of a run.
 */
export class TimeZone {
  static readonly initial = new TimeZone([], [0, 0, 0, 0]);
  readonly deadlines: readonly Deadline[];
  /** The tightest upper bound of `a - b` is at `a * size + b`. */
  readonly #bounds: number[];
  readonly #size: number;

  constructor(deadlines: readonly Deadline[], bounds: number[]) {
    this.deadlines = deadlines;
    this.#bounds = bounds;
    this.#size = FIRST + deadlines.length;
  }

  /** The earliest time of the last step. */
  get nowMs(): number {
    return 0 - this.#bound(START, NOW);
  }

  /**
   * Identifies the zone without the time since the start, and without how late the last step can have been.
   * Neither affects later steps.
   */
  get key(): string {
    let key = '';
    for (let a = FIRST; a < this.#size; a++) for (let b = NOW; b < this.#size; b++) key += `${this.#bound(a, b)},`;
    return key;
  }

  /** Lets time pass until the next step. Returns undefined if another deadline must come first. */
  advance({ fires, afterMs = 0, atMs }: StepTiming): TimeZone | undefined {
    const isUnbounded = this.#size === FIRST && this.#bound(NOW, START) === Infinity;
    if (isUnbounded && afterMs === 0 && atMs === undefined) return this;
    const next = new TimeZone(this.deadlines, [...this.#bounds]);
    for (let other = 0; other < this.#size; other++) {
      if (other === NOW) continue;
      next.#bounds[NOW * this.#size + other] = Infinity;
      next.#bounds[other * this.#size + NOW] = this.#bound(other, NOW) - afterMs;
    }
    const isPossible =
      this.deadlines.every(({ lateMs = 0 }, index) => {
        const margin = this.marginBefore(index, fires);
        return (
          next.#limit(NOW, FIRST + index, lateMs) &&
          (margin === undefined || next.#limit(FIRST + (fires as number), FIRST + index, -margin))
        );
      }) &&
      (fires === undefined || next.#limit(FIRST + fires, NOW, 0)) &&
      (atMs === undefined || (next.#limit(NOW, START, atMs) && next.#limit(START, NOW, -atMs)));
    return isPossible ? next : undefined;
  }

  /**
   * How many milliseconds the deadline that `fires` must precede another of its owner: 1 if the other wins a tie,
   * otherwise 0.
   */
  marginBefore(index: number, fires: number | undefined): number | undefined {
    const other = this.deadlines[index];
    const firing = this.deadlines[fires ?? -1];
    if (!other || !firing || other.owner === undefined || other.owner !== firing.owner) return undefined;
    // Of two timers that are due together, the longer one was set first.
    return Number(other.delayMs === firing.delayMs ? index < (fires as number) : other.delayMs > firing.delayMs);
  }

  /** Returns the part of the zone in which the last step has happened at its earliest time. */
  atEarliest(): TimeZone {
    const part = new TimeZone(this.deadlines, [...this.#bounds]);
    part.#limit(NOW, START, this.nowMs);
    return part;
  }

  /** Replaces the deadlines. Those that are new start now. */
  with(deadlines: readonly Deadline[]): TimeZone {
    if (deadlines.length + this.deadlines.length === 0) return this;
    const variables: [number, number][] = [
      [START, 0],
      [NOW, 0],
    ];
    for (const { token, delayMs } of deadlines) {
      const index = this.indexOf(token);
      variables.push(index < 0 ? [NOW, delayMs] : [FIRST + index, 0]);
    }
    const bounds: number[] = [];
    for (const [a, plus] of variables)
      for (const [b, minus] of variables) bounds.push(this.#bound(a, b) + plus - minus);
    return new TimeZone(deadlines, bounds);
  }

  indexOf(token: object | undefined): number {
    return this.deadlines.findIndex((each) => each.token === token);
  }

  #bound(a: number, b: number): number {
    return this.#bounds[a * this.#size + b] as number;
  }

  /** Adds the constraint `a - b ≤ most`. Returns false if no times satisfy it. */
  #limit(a: number, b: number, most: number): boolean {
    if (this.#bound(b, a) + most < 0) return false;
    if (this.#bound(a, b) <= most) return true;
    for (let x = 0; x < this.#size; x++)
      for (let y = 0; y < this.#size; y++)
        this.#bounds[x * this.#size + y] = Math.min(this.#bound(x, y), this.#bound(x, a) + most + this.#bound(b, y));
    return true;
  }
}

/** Returns the earliest times for the steps of a possible run. Each step has the zone before it. */
export function earliestTimes(
  steps: readonly { readonly zone: TimeZone; readonly timing: StepTiming }[],
): readonly number[] {
  const constraints: [later: number, earlier: number, ms: number][] = [];
  let setAt = new Map<object, number>();
  steps.forEach(({ zone, timing: { fires, afterMs = 0, atMs = 0 } }, last) => {
    setAt = new Map(zone.deadlines.map(({ token }) => [token, setAt.get(token) ?? last]));
    constraints.push([last + 1, last, afterMs], [last + 1, 0, atMs]);
    const firing = zone.deadlines[fires ?? -1];
    zone.deadlines.forEach(({ token, delayMs, lateMs = 0 }, index) => {
      const set = setAt.get(token) as number;
      const margin = zone.marginBefore(index, fires);
      constraints.push([set, last + 1, -delayMs - lateMs]);
      if (firing && margin !== undefined)
        constraints.push([set, setAt.get(firing.token) as number, firing.delayMs + margin - delayMs]);
      if (index === fires) constraints.push([last + 1, set, delayMs]);
    });
  });
  // Bellman-Ford for longest paths.
  const times = Array<number>(steps.length + 1).fill(0);
  for (let round = 0, hasChanged = true; hasChanged && round <= steps.length; round++) {
    hasChanged = false;
    for (const [later, earlier, ms] of constraints) {
      const time = (times[earlier] as number) + ms;
      hasChanged ||= time > (times[later] as number);
      times[later] = Math.max(times[later] as number, time);
    }
  }
  return times.slice(1);
}
