import { isSynodError, VirtualEnvironment } from '@synod/statechart/internal';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { follow, stepOrErrorCode } from '../world/try-step.ts';
import { isNewStep, type SharedSearch } from './run.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const series = (length: number, of: (at: number) => number) => Array.from({ length }, (_, at) => of(at));

/** The waits to try, ascending. They reach every hour of a day, every day of a month and every month of a year. */
export const WAITS = [
  ...series(16, (at) => 100 * 2 ** at),
  ...series(23, (at) => (at + 1) * HOUR),
  ...series(31, (at) => (at + 1) * DAY),
  ...series(11, (at) => (at + 2) * 31 * DAY),
  ...series(7, (at) => 2 ** (at + 1) * 366 * DAY),
];

/** Finds by bisection the least wait above `short` that has an effect. `long` is known to have it. */
export function leastWait(short: number, long: number, hasEffect: (ms: number) => boolean): number {
  if (long - short <= 1) return long;
  const middle = Math.floor((short + long) / 2);
  return hasEffect(middle) ? leastWait(short, middle, hasEffect) : leastWait(middle, long, hasEffect);
}

/** No longer wait is tried once timers take this many transitions during one. */
const MAX_TRANSITIONS = 4_000;
/** A wait is tried before this many of the last steps that read the clock. */
const MAX_PLACES = 3;
/** The budget of a search, in steps and transitions of timers. */
const MAX_WORK = 200_000;

/**
 * Finds the waits that change the result of a guard.
 * The search itself only waits for timers, and ignores the time when it compares states.
 */
export class ClockProbe {
  readonly #search: SharedSearch;
  #work = 0;

  constructor(search: SharedSearch) {
    this.#search = search;
  }

  /** Yields the run with one more wait, before a step that reads the clock, for each wait that adds coverage. */
  *withWaits(input: unknown, stimuli: readonly Stimulus[]): Generator<readonly Stimulus[]> {
    for (const [at, world] of this.#readers(input, stimuli).slice(-MAX_PLACES).reverse())
      for (const wait of this.#waits(world, stimuli.slice(at))) yield stimuli.toSpliced(at, 0, { wait });
  }

  /** Returns the positions of the steps that read the clock, each with the state before it. */
  #readers(input: unknown, stimuli: readonly Stimulus[]): (readonly [number, SubjectState])[] {
    let taken = stepOrErrorCode(() => this.#search.subject.start(input));
    return stimuli.flatMap((stimulus, at) => {
      if (typeof taken === 'string') return [];
      const { world } = taken;
      const { clockReads } = VirtualEnvironment;
      taken = stepOrErrorCode(() => this.#search.subject.step(world, stimulus));
      return VirtualEnvironment.clockReads > clockReads ? [[at, world] as const] : [];
    });
  }

  /** Yields waits after which `rest` adds coverage, each shortened to the millisecond by bisection. */
  *#waits(world: SubjectState, rest: readonly Stimulus[]): Generator<number> {
    let short = 0;
    for (const wait of WAITS) {
      let before = this.#work;
      while (short < wait && this.#adds(world, [{ wait }, ...rest])) {
        const long = leastWait(short, wait, (ms) => this.#adds(world, [{ wait: ms }, ...rest]));
        yield long;
        [short, before] = [long, this.#work];
      }
      if (this.#work - before > MAX_TRANSITIONS) return;
      short = wait;
    }
  }

  #adds(from: SubjectState, stimuli: readonly Stimulus[]): boolean {
    if (this.#work > MAX_WORK || from.status !== 'active') return false;
    for (const taken of follow(this.#search.subject, from, stimuli)) {
      this.#work++;
      if (isSynodError(taken, 'MACHINE_LOOPS')) this.#work += MAX_TRANSITIONS;
      if (isSynodError(taken)) break;
      this.#work += taken.transitions.length;
      if (isNewStep(this.#search, taken)) return true;
      if (taken.world.status !== 'active') break;
    }
    return false;
  }
}
