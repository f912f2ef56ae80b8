import { minimiseSteps } from '../explore/minimise.ts';
import { StateSearch } from '../explore/search.ts';
import type { PreviousTest } from '../previous/file.ts';
import type { SearchBounds } from '../search/bounds.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { type ChartIndex, chartIndexOf } from '../targets/chart-index.ts';
import type { CoverageKind, CoverageTarget } from '../targets/target.ts';
import { titleOfRef } from '../targets/titles.ts';
import { entryOf } from '../values/memoize.ts';
import { type CandidateRun, targetOf } from './candidate-runs.ts';
import type { GuardComparison } from './comparisons.ts';
import { effectOfEdge } from './features.ts';
import { lastEdgeOf, type ModelEdge, ModelGraph, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { itemChangesOf, missedCollectionsOf } from './item-changes.ts';
import { NearbyRuns } from './nearby-runs.ts';
import { previousRunOf } from './previous-runs.ts';
import { ModelSurvey } from './survey.ts';

/** A step that covers a target, or comes near to it. */
interface Attempt {
  readonly target: CoverageTarget;
  /** The targets for which a changed run to this step may succeed. */
  readonly near: readonly CoverageTarget[];
  /** Only the first attempt with each target, situation and success is changed. */
  readonly situation: number;
  succeeds(): boolean;
}

/** Maximum states to expand for the targets that changed runs have not covered. */
const MAX_STATES = 150;
/** Larger collections count as the same situation. */
const MAX_SIZE = 3;

const prefixesOf = (run: ModelPath | undefined): readonly ModelPath[] =>
  run ? [...run.edges.map((_, at) => pathBefore(run, at)), run] : [];

/** The last step of a run, or its initial state. Runs with the same beginning share these objects. */
const endOf = ({ edges, world }: ModelPath): object => edges.at(-1) ?? world;

/**
 * Searches for the runs of `conditions` and `items`. It changes the known runs to a condition or a collection in one
 * respect at a time. If targets remain, it explores the states around those runs.
 */
export class DetailSearch {
  readonly #index: ChartIndex;
  readonly #survey: ModelSurvey;
  readonly #nearby: NearbyRuns;
  readonly #kinds: readonly CoverageKind[];
  readonly #bounds: SearchBounds;
  readonly #known: ModelPath[] = [];
  readonly #targets = new Map<string, CoverageTarget>();
  readonly #witnesses = new Map<CoverageTarget, ModelPath>();
  readonly #situations = new Set<string>();
  /** For a kind of step and a field: whether such a step has changed the field, or has only missed it so far. */
  readonly #hits = new Map<string, boolean>();
  readonly #recorded = new WeakSet<object>();
  /** These sources of runs take turns, so that an impossible target cannot use up the work. */
  readonly #sources: { isDone(): boolean; readonly runs: Iterator<ModelPath | undefined> }[] = [];
  readonly #states = new StateSearch<ModelPath>();
  /** How many states each kind of step has led to. The first states of all kinds are expanded first. */
  readonly #arrivals = new Map<string, number>();
  readonly #attempts = new WeakMap<object, readonly Attempt[]>();

  constructor(subject: TestSubject, payloads: Payloads, bounds: SearchBounds, kinds: readonly CoverageKind[]) {
    this.#survey = new ModelSurvey(subject, payloads, bounds, new ModelGraph(subject, 'operands'));
    this.#nearby = new NearbyRuns(this.#survey, payloads);
    this.#index = chartIndexOf(subject.machine);
    this.#kinds = kinds;
    this.#bounds = bounds;
  }

  /** Yields after each unit of work. */
  *explore(known: Iterable<StimulusScript>): Generator<void> {
    const { graph } = this.#survey;
    for (const { input, stimuli } of known) {
      const path = graph.run(input, stimuli);
      if (path) this.#known.push(path);
      yield this.#record(path);
    }
    yield* this.#improve();
    for (const path of this.#states.nodes(Math.min(MAX_STATES, this.#bounds.worlds))) {
      if (this.#witnesses.size === this.#targets.size && [...this.#hits.values()].every(Boolean)) return;
      for (const stimulus of this.#survey.handledIn(path.world)) this.#record(graph.follow(path, [stimulus]));
      yield;
      yield* this.#improve();
    }
  }

  /**
   * Returns runs for the targets that the runs of other tests leave, and the targets that those cover.
   * A previous test in `allowed` stays while it covers its target.
   */
  runsBeside(allowed: readonly PreviousTest[], tests: readonly StimulusScript[]) {
    const covered = new Set<CoverageTarget>();
    const claim = (path: ModelPath | undefined) =>
      prefixesOf(path)
        .flatMap((each) => this.#attemptsAt(each))
        .flatMap(({ target, succeeds }) => {
          if (covered.has(target) || !succeeds()) return [];
          covered.add(target);
          return [target];
        });
    const tested = tests.flatMap(({ input, stimuli }) => claim(this.#survey.graph.run(input, stimuli)));
    const runs = [...this.#targets.values()].flatMap((target): CandidateRun[] => {
      const found = this.#witnesses.get(target);
      if (!found) return [];
      const covers = (run: ModelPath) =>
        this.#attemptsAt(run).some((each) => each.target === target && each.succeeds());
      const old = previousRunOf(found, target, { graph: this.#survey.graph, allowed }, covers);
      if (covered.has(target)) return old ? [{ path: old, target, targets: claim(old) }] : [];
      const path = old ?? found;
      covered.add(target);
      return [{ path, targets: [target, ...claim(path)] }];
    });
    return { runs, tested };
  }

  /** Changes the runs so far, and drives the numbers of the remaining comparisons to the other side. */
  *#improve(): Generator<void> {
    const { boundaries } = this.#survey;
    do {
      yield* this.#changeRuns();
      for (const side of this.#kinds.includes('conditions') ? boundaries.sides : []) {
        if (!side.nearest || this.#witnesses.has(this.#targetOf(side.comparison, side.outcome))) continue;
        boundaries.climb(side, () => []);
        yield this.#record(side.witness?.path);
      }
    } while (this.#sources.length > 0);
  }

  *#changeRuns(): Generator<void> {
    for (let source = this.#sources.shift(); source; source = this.#sources.shift()) {
      if (source.isDone()) continue;
      const { done, value } = source.runs.next();
      if (done) continue;
      this.#sources.push(source);
      yield this.#record(value);
    }
  }

  #record(run: ModelPath | undefined): void {
    for (const path of prefixesOf(run).slice(0, this.#bounds.depth + 1)) {
      if (this.#recorded.has(endOf(path))) continue;
      this.#recorded.add(endOf(path));
      this.#survey.boundaries.record(path);
      for (const attempt of this.#attemptsAt(path)) this.#judge(attempt, path);
      if (this.#kinds.includes('items') && path.edges.length > 0) this.#retryMisses(path);
      this.#states.reach(path.world.key, path, () => {
        const edge = path.edges.at(-1);
        const kind = edge ? `${edge.behaviour} ${effectOfEdge(edge)}` : '';
        const rank = this.#arrivals.get(kind) ?? 0;
        this.#arrivals.set(kind, rank + 1);
        return rank;
      });
    }
  }

  #judge({ target, near, situation, succeeds }: Attempt, found: ModelPath): void {
    if (this.#witnesses.has(target)) return;
    const key = `${target.id} ${situation}`;
    if (succeeds()) this.#witnesses.set(target, this.#shortened(found, target));
    else if (this.#situations.has(key)) return;
    this.#situations.add(key);
    const isDone = () => near.every((each) => this.#witnesses.has(each));
    this.#sources.push({ isDone, runs: this.#runsNear(this.#witnesses.get(target) ?? found, near) });
  }

  /** A collection has no targets until a step changes it, which may need other values than the known ones. */
  #retryMisses(path: ModelPath): void {
    const edge = lastEdgeOf(path);
    for (const field of Object.keys(edge.taken.seen.context ?? {})) this.#hits.set(`${edge.label} ${field}`, true);
    for (const { field, size } of missedCollectionsOf(edge)) {
      const key = `${edge.label} ${field}`;
      const situation = `${key} ${Math.min(size, MAX_SIZE)}`;
      if (entryOf(this.#hits, key, () => false) || this.#situations.has(situation)) continue;
      this.#situations.add(situation);
      const isDone = () => this.#hits.get(key) === true;
      for (const runs of [this.#nearby.withOtherEnd(path), this.#nearby.withOneChange(path)])
        this.#sources.push({ isDone, runs });
    }
  }

  #shortened(path: ModelPath, target: CoverageTarget): ModelPath {
    let shortest = path;
    minimiseSteps(stimuliOfPath(path), (stimuli) => {
      const run = this.#survey.graph.run(path.input, stimuli);
      if (!run || !this.#attemptsAt(run).some((each) => each.target === target && each.succeeds())) return false;
      shortest = run;
      return true;
    });
    return shortest;
  }

  *#runsNear(path: ModelPath, near: Attempt['near']): Generator<ModelPath | undefined> {
    if (near.some(({ kind }) => kind === 'items')) yield* this.#nearby.withMoreItems(path);
    yield* this.#nearby.withOneChange(path);
    for (const other of near.flatMap((target) => this.#witnesses.get(target) ?? [])) {
      yield* this.#nearby.joined(path, other);
      yield* this.#nearby.joined(other, path);
    }
    for (const known of this.#known) yield this.#survey.graph.follow(known, stimuliOfPath(path));
  }

  #targetOf({ id, text, title }: GuardComparison, outcome: boolean): CoverageTarget {
    const key = `${id}=${outcome}`;
    return entryOf(this.#targets, key, () => targetOf('conditions', key, `${text} is ${outcome}: ${title}`));
  }

  #attemptsAt(path: ModelPath): readonly Attempt[] {
    return entryOf(this.#attempts, endOf(path), () => [
      ...this.#atConditions(path),
      ...path.edges.slice(-1).flatMap((edge) => this.#atItems(edge)),
    ]);
  }

  #atConditions(path: ModelPath): readonly Attempt[] {
    if (!this.#kinds.includes('conditions')) return [];
    const results = path.edges.at(-1)?.comparisons ?? this.#survey.graph.comparisonsAtStart(path.input);
    return results.map((result) => ({
      target: this.#targetOf(result.comparison, result.outcome),
      near: [true, false].map((outcome) => this.#targetOf(result.comparison, outcome)),
      situation: 0,
      succeeds: () => this.#survey.graph.shows(path, result),
    }));
  }

  #atItems(edge: ModelEdge): readonly Attempt[] {
    const taken = new Set(edge.taken.transitions.map(({ transition }) => transition));
    const refs = [...taken].filter((ref) => this.#index.transitions.has(ref));
    const [first] = refs;
    if (!this.#kinds.includes('items') || first === undefined) return [];
    return itemChangesOf(edge).flatMap(({ title, size, keeps }) =>
      Object.entries(keeps).map(([item, isKept]) => {
        const effect = `${title}, and keeps ${item}`;
        const key = `${refs} ${effect}`;
        const create = () => targetOf('items', key, `${titleOfRef(this.#index, first)}: ${effect}`);
        const target = entryOf(this.#targets, key, create);
        return { target, near: [target], situation: Math.min(size, MAX_SIZE), succeeds: () => isKept };
      }),
    );
  }
}
