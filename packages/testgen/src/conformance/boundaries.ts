import { streamOf } from '@synod/protocol';
import { isPlainObject, type RandomStream } from '@synod/protocol/internal/values';
import { isDate } from '@synod/statechart/internal';
import type { Stimulus } from '../steps/test-case.ts';
import { type GuardComparison, offsetFromBoundary } from './comparisons.ts';
import type { GivenValues } from './given.ts';
import { extendPath, type ModelEdge, type ModelGraph, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { PAYLOAD_KEYS } from './parts.ts';

/** A run whose last step evaluates a comparison, and how far the result is from one side of the boundary. */
interface Approach {
  readonly path: ModelPath;
  readonly offset: number;
  readonly decides: boolean;
}

/** One outcome of a comparison. */
export interface BoundarySide {
  readonly comparison: GuardComparison;
  readonly outcome: boolean;
  /**
   * The run nearest to the boundary in which the comparison has this outcome.
   * Runs in which it decides the step are preferred.
   */
  witness?: Approach;
  /** The nearest run with either outcome. The search continues from it. */
  nearest?: Approach;
  /** The nearest run, even if other conditions hide the result. The search continues from it too. */
  masked?: Approach;
}

/** The last result of a comparison in the last step of a run. */
export const lastResultOf = (path: ModelPath | undefined, wanted: GuardComparison) =>
  path?.edges.at(-1)?.comparisons.findLast(({ comparison }) => comparison === wanted);

/** Maximum runs to try for one side. */
const MAX_TRIES = 1_500;
/** Maximum steps of a cycle that the search repeats or removes. */
const MAX_CYCLE = 6;
const NUDGES = 20;
const MAX_NUDGED_FIELDS = 4;
/** Maximum length to which a string or an array is extended. */
const MAX_LENGTH = 5_000;

/**
 * Drives each comparison to both sides of its boundary by hill climbing (Korel, *Automated Software Test Data
 * Generation*). It changes the numbers and lengths in a run's payloads, and repeats or removes steps.
 */
export class BoundarySearch {
  readonly #graph: ModelGraph;
  readonly #given: GivenValues;
  readonly #depth: number;
  readonly #sides: ReadonlyMap<GuardComparison, readonly BoundarySide[]>;
  readonly #tried = new WeakSet<Approach>();

  constructor(graph: ModelGraph, given: GivenValues, depth: number) {
    this.#graph = graph;
    this.#given = given;
    this.#depth = depth;
    this.#sides = new Map(
      graph.comparisons.map((comparison) => [comparison, [true, false].map((outcome) => ({ comparison, outcome }))]),
    );
  }

  get sides(): readonly BoundarySide[] {
    return [...this.#sides.values()].flat();
  }

  /** Keeps a run for each side that its last step comes nearer to than earlier runs. */
  record(path: ModelPath): void {
    const edge = path.edges.at(-1);
    if (!edge || path.edges.length > this.#depth) return;
    for (const result of edge.comparisons)
      for (const side of this.#sides.get(result.comparison) ?? []) {
        const hoped = { path, offset: offsetFromBoundary(result, side.outcome), decides: true };
        if (isNearer(hoped, side.masked)) side.masked = hoped;
        const isWitness = result.outcome === side.outcome && isNearer(hoped, side.witness);
        if (!isWitness && !isNearer(hoped, side.nearest)) continue;
        const approach = { ...hoped, decides: this.#graph.decides(edge, result) };
        if (isWitness && isNearer(approach, side.witness)) side.witness = approach;
        if (isNearer(approach, side.nearest)) side.nearest = approach;
      }
  }

  /**
   * Improves the runs to one side until it is reached, or no change helps.
   * `alternatives` lists stimuli to try in place of a last step.
   */
  climb(
    side: BoundarySide,
    alternatives: (before: ModelPath, last: ModelEdge, random: RandomStream) => readonly Stimulus[],
  ): void {
    this.#climbFrom('nearest', side);
    if (side.witness?.offset === 0 && side.witness.decides) return;
    this.#climbFrom('masked', side);
    const { path } = side.masked ?? {};
    const last = path?.edges.at(-1);
    if (!path || !last) return;
    // The context is now near the boundary. Look for a last step in which the comparison decides.
    const before = pathBefore(path);
    const random = streamOf(0, side.comparison.id);
    for (const first of alternatives(before, last, random)) {
      let edge = this.#graph.step(last.from, first);
      for (let left = NUDGES; edge && left > 0; left--) {
        this.record(extendPath(before, edge));
        const next = this.nudge(edge, random);
        edge = next && this.#graph.step(last.from, next);
      }
    }
  }

  #climbFrom(best: 'nearest' | 'masked', side: BoundarySide): void {
    let tries = 0;
    for (let from = side[best]; from && from.offset !== 0 && !this.#tried.has(from); from = side[best]) {
      this.#tried.add(from);
      if (lastResultOf(from.path, side.comparison)?.distance === undefined) return;
      for (const path of this.#neighbours(from, side)) {
        if (path) this.record(path);
        if (++tries > MAX_TRIES) return;
        if (side[best] !== from) break;
      }
    }
  }

  /**
   * Changes the payload of a step so that one of its comparisons is at the boundary in this context,
   * or somewhere on the way there.
   */
  nudge({ from, stimulus, comparisons }: ModelEdge, random: RandomStream): Stimulus | undefined {
    for (const resize of random.shuffle(stimulusResizers(stimulus)).slice(0, MAX_NUDGED_FIELDS)) {
      const unit = random.pick([1, -1]);
      const probed = this.#graph.step(from, resize(unit) as Stimulus)?.comparisons ?? [];
      for (const result of random.shuffle(comparisons)) {
        const other = probed.find(({ comparison }) => comparison === result.comparison);
        const slope = (Number(other?.distance) - Number(result.distance)) / unit;
        if (!slope) continue;
        const share = random.chance(0.7) ? 1 : random.next();
        const changed = resize(
          Math.round((-share * offsetFromBoundary(result, random.chance(0.5))) / slope),
        ) as Stimulus;
        if (this.#given.allows(changed, from)) return changed;
      }
    }
    return undefined;
  }

  *#neighbours(from: Approach, side: BoundarySide): Generator<ModelPath | undefined> {
    const { input, edges } = from.path;
    const stimuli = stimuliOfPath(from.path);
    const run = (steps: readonly Stimulus[], first = input) => this.#graph.run(first, steps);
    // Only the last few steps and the first are resized: the others mostly repeat them.
    for (const [at, edge] of [...edges.entries()].reverse().filter(([at], back) => Math.min(at, back) < MAX_CYCLE))
      for (const resize of stimulusResizers(edge.stimulus))
        yield* solve(from, side, (by) => {
          const changed = resize(by) as Stimulus;
          return this.#given.allows(changed, edge.from) ? run(stimuli.with(at, changed)) : undefined;
        });
    for (const resize of resizers(input))
      yield* solve(from, side, (by) => (this.#given.allowsInput(resize(by)) ? run(stimuli, resize(by)) : undefined));
    for (let size = 1; size <= MAX_CYCLE; size++)
      for (let at = stimuli.length - size; at >= 0; at--) {
        const cycle = stimuli.slice(at, at + size);
        const copies = (times: number) => Array.from({ length: Math.min(times, this.#depth) }, () => cycle).flat();
        yield* solve(from, side, (times) => run(stimuli.toSpliced(at, times < 0 ? size : 0, ...copies(times))));
      }
  }
}

function isNearer(a: Approach, b: Approach | undefined): boolean {
  if (!b || a.decides !== b.decides) return !b || a.decides;
  return (Math.abs(a.offset) - Math.abs(b.offset) || a.path.edges.length - b.path.edges.length) < 0;
}

/** Measures the effect of a change by one, and yields the change that would reach the boundary, then smaller ones. */
function* solve(
  from: Approach,
  side: BoundarySide,
  change: (by: number) => ModelPath | undefined,
): Generator<ModelPath | undefined> {
  const distance = (path: ModelPath | undefined) => lastResultOf(path, side.comparison)?.distance ?? Number.NaN;
  for (const unit of [1, -1]) {
    const probe = change(unit);
    const exact = (-from.offset * unit) / (distance(probe) - distance(from.path));
    if (Number.isFinite(exact)) for (let by = Math.round(exact); by !== 0; by = Math.trunc(by / 2)) yield change(by);
    yield probe;
  }
}

type Resize = (by: number) => unknown;

const stimulusResizers = (stimulus: Stimulus): readonly Resize[] =>
  fieldResizers(stimulus, (key) => key === 'wait' || PAYLOAD_KEYS.includes(key));

const fieldResizers = (value: object, isVaried: (key: string) => boolean): readonly Resize[] =>
  Object.entries(value).flatMap(([key, part]) =>
    isVaried(key) ? resizers(part).map((resize) => (by: number) => ({ ...value, [key]: resize(by) })) : [],
  );

/**
 * Returns one function for each number, date and length in a value.
 * It returns a copy in which that part is larger by some amount.
 */
function resizers(value: unknown): readonly Resize[] {
  if (typeof value === 'number') return [(by) => value + by];
  if (typeof value === 'bigint') return [(by) => value + BigInt(by)];
  if (isDate(value)) return [(by) => new Date(value.getTime() + by)];
  if (typeof value === 'string') return [(by) => resized([...value], by, 'a').join('')];
  if (!Array.isArray(value)) return isPlainObject(value) ? fieldResizers(value, (key) => key !== 'type') : [];
  if (value.length === 0) return [];
  return [(by) => resized(value, by), ...resizers(value[0]).map((resize) => (by: number) => value.with(0, resize(by)))];
}

const resized = (items: readonly unknown[], by: number, filler?: unknown): unknown[] =>
  Array.from({ length: Math.min(items.length + by, MAX_LENGTH) }, (_, at) => items[at] ?? items.at(-1) ?? filler);
