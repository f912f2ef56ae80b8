import type { RandomStream } from '@synod/protocol/internal/values';
import { stimulusKey } from '../explore/stimuli.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { entryOf } from '../values/memoize.ts';
import { lastEdgeOf, type ModelGraph, type ModelPath } from './graph.ts';
import { type TimeLimit, TimeProbe } from './time-probe.ts';

/** A run that lets time pass for a step that reads the clock. */
export interface TimedRun {
  readonly path: ModelPath;
  readonly title: string;
  /** Set if the run shows one side of a limit. The runs for different lengths of a limit share it. */
  readonly side?: string;
}

/** Maximum runs to probe for each decision, and in all. */
const MAX_PROBES_PER_DECISION = 8;
const MAX_PROBES = 200;
/** Maximum successive limits of one step, such as "stale" and "expired". */
const MAX_LIMITS = 3;
/** Maximum lengths to test for a limit, such as a lifetime from a payload. */
const MAX_LENGTHS = 3;
/** Maximum events to try halfway to a limit. */
const MAX_BETWEEN = 12;
const MAX_BURST = 20;
/** The wait before a step that has no limit. It changes a timestamp in seconds too. */
const TICK_MS = 1_001;

/**
 * Plans the waits for a model that reads the clock.
 * Unlike a delay, such a limit has no timer that tells how long to wait.
 */
export class TimeLimits {
  /** Whether the system can wait. Otherwise no waits are planned. */
  mayWait = false;
  readonly runs: TimedRun[] = [];
  readonly #graph: ModelGraph;
  readonly #waiting: ModelPath[] = [];
  /** The situations that are probed, by decision. */
  readonly #situations = new Map<string, Set<string>>();
  /** The waits that reach each limit, by its name. */
  readonly #lengths = new Map<string, Set<number>>();
  readonly #ticked = new Set<string>();
  readonly #opened = new Set<TimedRun>();
  #probes = 0;

  constructor(graph: ModelGraph) {
    this.#graph = graph;
  }

  get hasLimits(): boolean {
    return this.#lengths.size > 0;
  }

  /** Keeps a run for `explore` if its last step reads the clock, or may judge a time that an earlier step stored. */
  record(path: ModelPath): void {
    if (!this.#graph.readsClock) return;
    const { readsClock, comparisons, taken, decision } = lastEdgeOf(path);
    const reader = path.edges.findLast((edge) => edge.readsClock);
    if (!reader || 'wait' in reader.stimulus || !(readsClock || comparisons.length + taken.guards.length > 0)) return;
    const known = entryOf(this.#situations, decision, () => new Set<string>());
    if (known.size >= (readsClock && this.#probes < MAX_PROBES ? MAX_PROBES_PER_DECISION : 1)) return;
    const previous = path.edges[path.edges.lastIndexOf(reader) - 1];
    // A probe would only find the rest of a known wait.
    if (known.size > 0 && previous && 'wait' in previous.stimulus && previous.isRefused) return;
    const situation = comparisons.map(({ distance }) => distance).join() || (previous?.label ?? '');
    if (known.size === known.add(situation).size) return;
    this.#probes++;
    this.#waiting.push(path);
  }

  /**
   * Probes the kept runs, and yields the runs to the new limits of each.
   * `eventsAfter` lists the events to try halfway to a limit.
   */
  *explore(eventsAfter: (path: ModelPath) => readonly Stimulus[]): Generator<readonly ModelPath[]> {
    for (const path of this.mayWait ? this.#waiting.splice(0) : []) {
      const probe = new TimeProbe(this.#graph, path);
      const { length } = this.runs;
      const decisions = probe.decisions(MAX_LIMITS);
      for (const limit of [...decisions, ...probe.roundings(2)]) this.#add(probe, limit, eventsAfter);
      const found = this.runs.slice(length).map((run) => run.path);
      const edge = lastEdgeOf(path);
      const later = decisions.length === 0 && edge.readsClock && !this.#ticked.has(edge.label) && probe.after(TICK_MS);
      if (later) {
        this.#ticked.add(edge.label);
        this.runs.push({ path: later, title: `${edge.kind} after a wait` });
      }
      yield found;
    }
  }

  /** Returns each of `runs` once, first those to a side that has had no turn. */
  nextOpening(): ModelPath | undefined {
    const sides = new Set([...this.#opened].map(({ side }) => side));
    const left = this.runs.filter((run) => !this.#opened.has(run));
    const next = left.find(({ side }) => side && !sides.has(side)) ?? left[0];
    if (next) this.#opened.add(next);
    return next?.path;
  }

  /** Returns continuations that take `stimulus` on each side of a limit, on the way there, and long after it. */
  continuations(path: ModelPath, stimulus: Stimulus, random: RandomStream): readonly ModelPath[] {
    if ('wait' in stimulus || !this.#graph.step(path.world, stimulus)?.readsClock) return [];
    const probe = new TimeProbe(this.#graph, this.#graph.follow(path, [stimulus]));
    const lengths = [...this.#lengths.values()].flatMap((each) => [...each]);
    // A long wait is slow if a timer repeats.
    const usual = Math.min(
      this.hasLimits ? random.pick(lengths) : TICK_MS,
      20 * Math.ceil(path.world.timers[0]?.dueMs || Infinity),
    );
    const limits = this.hasLimits ? probe.decisions(random.integer(1, 2), [usual, Math.max(...lengths)]) : [];
    const ms = limits.at(-1)?.ms ?? usual;
    const waits =
      limits.length > 0 && random.chance(0.6) ? [ms - 1, ms] : [random.integer(1, random.pick([ms, ms, 3 * usual]))];
    return waits.flatMap((wait) => probe.after(wait) ?? []);
  }

  #add(probe: TimeProbe, limit: TimeLimit, eventsAfter: (path: ModelPath) => readonly Stimulus[]): void {
    const name = nameOf(limit);
    const key = `${name} ${lastEdgeOf(limit.before).label} ${lastEdgeOf(limit.at).label}`;
    const lengths = entryOf(this.#lengths, key, () => new Set<number>());
    // A very short limit leaves no room for other events.
    const isFirstLong = limit.ms >= 4 && Math.max(...lengths) < 4;
    if (lengths.has(limit.ms) || (lengths.size >= MAX_LENGTHS && !isFirstLong)) return;
    lengths.add(limit.ms);
    this.#addSides(limit, `, after ${limit.ms} ms`, true);
    const half = Math.floor(limit.ms / 2);
    if (!isFirstLong) return;
    // An event halfway may restart the time, or must not.
    const halfway = this.#graph.follow(probe.prefix, [{ wait: half }]);
    const own = [...probe.rest, ...probe.prefix.edges.map(({ stimulus }) => stimulus), ...eventsAfter(probe.prefix)];
    const events = new Map(own.filter((each) => 'send' in each).map((each) => [stimulusKey(each), each]));
    for (const event of [...events.values()].slice(0, MAX_BETWEEN)) {
      const path = this.#graph.follow(halfway, [event, ...probe.rest]);
      const later = new TimeProbe(this.#graph, path);
      const isSame = (each: TimeLimit) => nameOf(each) === name;
      const moved =
        later.decisions(MAX_LIMITS, [limit.ms - half, limit.ms]).find(isSame) ?? later.roundings(1).find(isSame);
      if (moved) this.#addSides(moved, `, with ${event.send.type} halfway`, false);
    }
  }

  #addSides(limit: TimeLimit, detail: string, isReported: boolean): void {
    for (const [when, path] of Object.entries({ at: limit.at, '1 ms before': limit.before })) {
      const side = `${when} ${nameOf(limit)}`;
      this.runs.push({ title: side + detail, ...(isReported ? { path, side } : { path: this.#withBurst(path) }) });
    }
  }

  /** Repeats the last step until it has another effect, which shows how much of a quota has come back. */
  #withBurst(from: ModelPath): ModelPath {
    const last = lastEdgeOf(from);
    for (let path = from, left = MAX_BURST; left > 0; left--) {
      const { key } = path.world;
      path = this.#graph.follow(path, [last.stimulus]);
      if (lastEdgeOf(path).label !== last.label) return path;
      if (path.world.key === key) return left === MAX_BURST ? from : path;
    }
    return from;
  }
}

function nameOf({ before, at }: TimeLimit): string {
  const early = lastEdgeOf(before);
  const late = lastEdgeOf(at);
  const flipped = late.comparisons.find(({ comparison, outcome, distance }, index) => {
    const earlier = early.comparisons[index];
    // An expired entry also changes which ids a search compares.
    const comparesIdentity = distance === undefined && /^[=!]=/.test(comparison.operator);
    return earlier?.comparison === comparison && earlier.outcome !== outcome && !comparesIdentity;
  });
  return `the time limit of ${late.kind}${flipped ? ` (${flipped.comparison.text})` : ''}`;
}
