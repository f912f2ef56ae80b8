import { canonical } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { leastWait, WAITS } from '../search/clock.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { lastEdgeOf, type ModelEdge, type ModelGraph, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { partsOfValue } from './parts.ts';

/** A moment at which the result of a step changes. */
export interface TimeLimit {
  /** The wait that reaches the limit. */
  readonly ms: number;
  /** The run that waits a millisecond less. */
  readonly before: ModelPath;
  readonly at: ModelPath;
}

/** No longer wait is tried once timers take this many transitions during one. */
const MAX_TIMER_TRANSITIONS = 200;
const MAX_WAIT = Math.max(...WAITS);

const resultsOf = memoizeWeak(({ taken: { seen, world } }: ModelEdge) =>
  [seen.emitted, [seen.output], world.context].flatMap((each) => partsOfValue(asRecord(each))),
);

function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.length;
  if (isMap(value) || isSet(value)) return value.size;
  return typeof value === 'boolean' || value === null ? value : typeof value;
}

/**
 * The outcome of a step, without the values that may be timestamps.
 * The shapes reveal the conditions that are not instrumented.
 */
const outcomeOf = (edge: ModelEdge): string =>
  `${edge.label} ${edge.comparisons.map(({ outcome }) => outcome)} ${resultsOf(edge).map(({ value }) => shapeOf(value))}`;

const valuesOf = (edge: ModelEdge): readonly unknown[] =>
  resultsOf(edge).map(({ value }) => (/^(number|string)$/.test(typeof value) ? value : undefined));

/**
 * Finds the waits that change the last step of a run.
 * It bisects, so the model may count in any unit and round in any way.
 */
export class TimeProbe {
  readonly #graph: ModelGraph;
  readonly #path: ModelPath;
  /** The part of the run that precedes the wait. The next step is the last one that reads the clock. */
  readonly prefix: ModelPath;
  readonly rest: ReturnType<typeof stimuliOfPath>;

  constructor(graph: ModelGraph, path: ModelPath) {
    const { edges } = path;
    const reader = edges.findLastIndex(({ readsClock }) => readsClock);
    const at = reader < 0 ? edges.length - 1 : reader;
    this.#graph = graph;
    this.#path = path;
    this.prefix = pathBefore(path, at);
    this.rest = stimuliOfPath({ edges: edges.slice(at) });
  }

  /** Returns the run with a wait. Returns undefined if the wait leaves the state, or a step is no longer possible. */
  after(ms: number): ModelPath | undefined {
    if (ms === 0) return this.#path;
    const { world } = this.prefix;
    const taken = this.#graph.step(world, { wait: ms })?.taken;
    if (!taken || taken.transitions.length > MAX_TIMER_TRANSITIONS) return undefined;
    if (taken.transitions.length > 0 && canonical(taken.world.value) !== canonical(world.value)) return undefined;
    const path = this.#graph.follow(this.prefix, [{ wait: ms }, ...this.rest]);
    return path.edges.length > this.#path.edges.length ? path : undefined;
  }

  /**
   * Returns the first `most` limits at which the step decides otherwise.
   * It looks at `waits`, and between those that differ.
   */
  decisions(most: number, waits: Iterable<number> = WAITS): readonly TimeLimit[] {
    // If a comparison is in milliseconds or seconds, its distance gives the limit away.
    const hints = lastEdgeOf(this.#path).comparisons.flatMap(({ distance = 0 }) => Math.ceil(Math.abs(distance)) || []);
    const likely = [1, ...hints.slice(0, 4).flatMap((ms) => [ms - 1, ms, ms + 1, 1_000 * (ms + 1)])];
    return this.#changes(outcomeOf, most, [...likely, ...waits]);
  }

  /** Returns the first `most` limits at which a rounded duration changes, such as a fee for each started hour. */
  roundings(most: number): readonly TimeLimit[] {
    const [first, second] = [1, 2].map((ms) => valuesOf(lastEdgeOf(this.after(ms) ?? this.#path)));
    const steady = (edge: ModelEdge) => String(valuesOf(edge).filter((_, at) => Object.is(first?.[at], second?.[at])));
    const start = this.#graph.start(this.#path.input) as ModelPath;
    // A rounded timestamp also changes if the whole run is later. A duration does not.
    return this.#changes(steady, most, WAITS).filter(({ ms, before, at }) => {
      const later = this.#graph.follow(start, [{ wait: ms }, ...stimuliOfPath(this.#path)]);
      const [was, is, shifted] = [before, at, later].map((path) => valuesOf(lastEdgeOf(path)));
      const firesTimer = at.edges[this.prefix.edges.length]?.isRefused === false;
      return !firesTimer && is?.some((value, part) => value !== was?.[part] && value !== shifted?.[part]);
    });
  }

  #changes(describe: (edge: ModelEdge) => string, most: number, waits: readonly number[]): readonly TimeLimit[] {
    const resultAfter = (ms: number) => {
      const path = this.after(ms);
      return path && describe(lastEdgeOf(path));
    };
    const dueMs = this.prefix.world.timers[0]?.dueMs;
    // A timer may repeat, so the waits must grow gradually.
    const all = dueMs === undefined ? waits : [...waits, dueMs - 1, ...WAITS];
    const limits: TimeLimit[] = [];
    let short = 0;
    let known = resultAfter(0);
    for (const wait of all.filter((ms) => Number.isInteger(ms) && ms > 0 && ms <= MAX_WAIT).sort((a, b) => a - b)) {
      if (!this.after(wait)) break;
      while (short < wait && resultAfter(wait) !== known) {
        const ms = leastWait(short, wait, (each) => resultAfter(each) !== known);
        const before = this.after(ms - 1);
        const at = this.after(ms);
        if (!before || !at || limits.push({ ms, before, at }) === most) return limits;
        [short, known] = [ms, resultAfter(ms)];
      }
      short = wait;
    }
    return limits;
  }
}
