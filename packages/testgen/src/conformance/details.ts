import { canonical } from '@synod/protocol/internal/values';
import { minimiseSteps } from '../explore/minimise.ts';
import { StateSearch } from '../explore/search.ts';
import type { PreviousTest } from '../previous/file.ts';
import type { SearchBounds } from '../search/bounds.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import type { UncoveredTarget } from '../search/reasons.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { type ChartIndex, chartIndexOf } from '../targets/chart-index.ts';
import type { CoverageKind, CoverageTarget } from '../targets/target.ts';
import { titleOfRef } from '../targets/titles.ts';
import { fieldsOf, isFilled } from '../values/filled.ts';
import { distinctByValue } from '../values/identity.ts';
import { entryOf } from '../values/memoize.ts';
import { type CandidateRun, targetOf } from './candidate-runs.ts';
import type { GuardComparison } from './comparisons.ts';
import { effectOfEdge } from './features.ts';
import { lastEdgeOf, type ModelEdge, ModelGraph, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { itemChangesOf, missedCollectionsOf } from './item-changes.ts';
import { NearbyRuns } from './nearby-runs.ts';
import { previousRunOf } from './previous-runs.ts';
import { StepTargets } from './step-targets.ts';
import { ModelSurvey } from './survey.ts';

/** A step that covers a target, or comes near to it. */
interface Attempt {
  readonly target: CoverageTarget;
  /** The targets for which a changed run to this step may succeed. */
  readonly near: readonly CoverageTarget[];
  /** Only the first attempt with each target, situation and success is changed. */
  readonly situation: number | string;
  /** How far a comparison is from its other outcome. An attempt that comes nearer than all before it is changed too. */
  readonly distance?: number | undefined;
  /** The texts that a condition names. */
  readonly texts?: readonly string[];
  succeeds(): boolean;
}

/** Maximum states to expand for the targets that changed runs have not covered. */
const MAX_STATES = 150;
/** Larger collections count as the same situation. */
const MAX_SIZE = 3;
/** Maximum situations, and maximum nearer attempts, whose runs are changed for one target. */
const MAX_SITUATIONS = 4;
const MAX_APPROACHES = 12;

const NOT_FOUND = 'no run was found that shows it';

const prefixesOf = (run: ModelPath | undefined): readonly ModelPath[] =>
  run ? [...run.edges.map((_, at) => pathBefore(run, at)), run] : [];

/** The last step of a run, or its initial state. Runs with the same beginning share these objects. */
const endOf = ({ edges, world }: ModelPath): object => edges.at(-1) ?? world;

/**
 * Searches for the runs of `DETAIL_KINDS`. It adds steps to the known runs, or changes those to a condition or a
 * collection in one respect at a time. If targets remain, it explores the states around those runs.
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
  readonly #steps: StepTargets;
  /** The first run in which a guard refuses each case, and the cases for which no better run was found. */
  readonly #refusedCases = new Map<CoverageTarget, ModelPath>();
  readonly #neverAccepted = new Set<CoverageTarget>();
  /** The outcomes that count only if a run has them, because the event of a transition mostly decides them. */
  readonly #narrowing = new Set<CoverageTarget>();
  /** Whether each step of a target of `items` has changed all of several items. Such a reset has no item to keep. */
  readonly #resets = new Map<CoverageTarget, boolean>();
  /** For each comparison, the runs that repeat steps of its nearest run. They come before all other sources. */
  readonly #approaches = new Map<CoverageTarget, Iterator<ModelPath | undefined>>();
  readonly #changed = new Map<CoverageTarget, { readonly situations: Set<unknown>; readonly distances: number[] }>();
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
    this.#steps = new StepTargets(this.#index, payloads, kinds);
    for (const comparison of kinds.includes('conditions') ? this.#survey.graph.comparisons : [])
      this.#targetsOf(comparison);
    for (const target of this.#steps.all) this.#targets.set(target.id, target);
  }

  /** Takes the known runs, and from their states the steps of `cases` and `inherited`. Yields between states. */
  *extend(known: Iterable<StimulusScript>): Generator<void> {
    const { graph } = this.#survey;
    for (const { input, stimuli } of known) {
      const path = graph.run(input, stimuli);
      if (path) this.#known.push(path);
      yield this.#record(path);
    }
    for (const start of this.#survey.starts) if (this.#steps.ofStart(start.input)) yield this.#record(start);
    const prefixes = this.#known.flatMap(prefixesOf).toSorted((a, b) => a.edges.length - b.edges.length);
    for (const first of distinctByValue(prefixes, ({ world }) => world.key)) {
      if (!this.#steps.possibleIn(first.world).some(this.#isOpen)) continue;
      let path = first;
      for (const stimulus of this.#survey.handledIn(first.world)) {
        const open = this.#steps.ofStep(path.world, stimulus).filter(({ target }) => this.#isOpen(target));
        if (open.length === 0) continue;
        const next = graph.follow(path, [stimulus]);
        this.#record(next);
        // Steps that stay in a state share one test.
        const stays = canonical(next.world.value) === canonical(first.world.value) && next.world.status === 'active';
        if (open.some(({ target }) => this.#isOpen(target))) this.#record(graph.follow(first, [stimulus]));
        else if (stays) path = next;
      }
      yield;
    }
  }

  /** Searches for the targets that `extend` has left. Yields after each unit of work. */
  *explore(): Generator<void> {
    const { graph } = this.#survey;
    yield* this.#improve();
    for (const path of this.#states.nodes(Math.min(MAX_STATES, this.#bounds.worlds))) {
      if (![...this.#targets.values()].some(this.#isOpen) && [...this.#hits.values()].every(Boolean)) return;
      for (const stimulus of this.#survey.handledIn(path.world)) this.#record(graph.follow(path, [stimulus]));
      yield;
      yield* this.#improve();
    }
  }

  readonly #isOpen = (target: CoverageTarget): boolean => !this.#witnesses.has(target) && !this.#narrowing.has(target);

  /**
   * Returns runs for the targets that the runs of other tests leave, the targets that those cover, and the others.
   * A previous test in `allowed` stays while it covers its target.
   */
  runsBeside(allowed: readonly PreviousTest[], tests: readonly StimulusScript[]) {
    for (const [target, path] of this.#refusedCases)
      if (this.#isOpen(target)) {
        this.#neverAccepted.add(target);
        this.#witnesses.set(target, path);
      }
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
    const lengthOf = (target: CoverageTarget) => this.#witnesses.get(target)?.edges.length ?? 0;
    // A longer run may cover the targets of shorter ones.
    const longestFirst = [...this.#targets.values()].sort((a, b) => lengthOf(b) - lengthOf(a));
    const runs = longestFirst.flatMap((target): CandidateRun[] => {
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
    const order = [...this.#targets.values()];
    const placeOf = ({ target, targets }: CandidateRun) => order.indexOf((target ?? targets[0]) as CoverageTarget);
    const missed = order.filter(
      (target) => !covered.has(target) && !this.#narrowing.has(target) && !this.#resets.get(target),
    );
    const unreached = missed.map((target): UncoveredTarget => ({ target, code: 'bounds', reason: NOT_FOUND }));
    return { runs: runs.sort((a, b) => placeOf(a) - placeOf(b)), tested, unreached };
  }

  /** Changes the runs so far, and drives the numbers of the remaining comparisons to the other side. */
  *#improve(): Generator<void> {
    const { boundaries } = this.#survey;
    do {
      yield* this.#changeRuns();
      for (const side of this.#kinds.includes('conditions') ? boundaries.sides : []) {
        if (!side.nearest || side.comparison.isValue || !this.#isOpen(this.#targetOf(side.comparison, side.outcome)))
          continue;
        boundaries.climb(side, () => []);
        yield this.#record(side.witness?.path);
      }
    } while (this.#sources.length > 0);
  }

  *#changeRuns(): Generator<void> {
    for (let source = this.#sources.shift(); source; source = this.#sources.shift()) {
      yield* this.#approach();
      if (source.isDone()) continue;
      const { done, value } = source.runs.next();
      if (done) continue;
      this.#sources.push(source);
      yield this.#record(value);
    }
  }

  *#approach(): Generator<void> {
    for (const [target, runs] of this.#approaches)
      while (this.#approaches.get(target) === runs) {
        const { done, value } = runs.next();
        if (done) this.#approaches.delete(target);
        else yield this.#record(value);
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

  #judge(attempt: Attempt, found: ModelPath): void {
    const { target, near, succeeds } = attempt;
    const isFirst = !this.#witnesses.has(target) && succeeds();
    const isOfStep = target.kind === 'cases' || target.kind === 'inherited';
    if (isFirst) this.#witnesses.set(target, isOfStep ? found : this.#shortened(found, target));
    else if (target.kind === 'cases' && found.edges.at(-1)?.isUnhandled === false)
      entryOf(this.#refusedCases, target, () => found);
    const isDone = () => !near.some(this.#isOpen);
    if (isDone()) return;
    const { isNew, isNearer } = this.#note(attempt);
    if (isNearer && found.edges.length > 0) {
      this.#approaches.delete(target);
      this.#approaches.set(target, this.#nearby.withMoreItems(found));
    }
    if (!isNew && !isNearer && !isFirst) return;
    const path = isFirst ? (this.#witnesses.get(target) as ModelPath) : found;
    this.#sources.push({ isDone, runs: this.#runsNear(path, attempt) });
  }

  /** Notes an attempt. Returns whether it is in a new situation, or nearer to its boundary than all before it. */
  #note({ target, situation, distance }: Attempt): { readonly isNew: boolean; readonly isNearer: boolean } {
    const { situations, distances } = entryOf(this.#changed, target, () => ({ situations: new Set(), distances: [] }));
    const gap = Math.abs(distance ?? Infinity);
    const isNearer = distances.length < MAX_APPROACHES && gap < (distances.at(-1) ?? Infinity);
    const isNew = situations.size < MAX_SITUATIONS && !situations.has(situation);
    if (isNearer) distances.push(gap);
    if (isNew) situations.add(situation);
    return { isNew, isNearer };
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

  *#runsNear(path: ModelPath, { target, near, texts = [] }: Attempt): Generator<ModelPath | undefined> {
    yield* this.#nearby.withTexts(path, texts);
    if (target.kind === 'items') yield* this.#nearby.withMoreItems(path);
    yield* this.#nearby.withOneChange(path);
    for (const other of near.flatMap((target) => this.#witnesses.get(target) ?? [])) {
      yield* this.#nearby.joined(path, other);
      yield* this.#nearby.joined(other, path);
    }
    for (const known of this.#known) yield this.#survey.graph.follow(known, stimuliOfPath(path));
  }

  #targetsOf(comparison: GuardComparison): readonly CoverageTarget[] {
    return (comparison.isValue ? [true] : [true, false]).map((outcome) => this.#targetOf(comparison, outcome));
  }

  #targetOf({ id, text, title, isValue, isNarrowing }: GuardComparison, outcome: boolean): CoverageTarget {
    const key = `${id}=${outcome}`;
    return entryOf(this.#targets, key, () => {
      const target = targetOf('conditions', key, `${text} is ${isValue ? 'used' : outcome}: ${title}`);
      if (isNarrowing) this.#narrowing.add(target);
      return target;
    });
  }

  #attemptsAt(path: ModelPath): readonly Attempt[] {
    return entryOf(this.#attempts, endOf(path), () => [
      ...this.#atConditions(path),
      ...this.#atStep(path),
      ...path.edges.slice(-1).flatMap((edge) => this.#atItems(edge)),
    ]);
  }

  #atConditions(path: ModelPath): readonly Attempt[] {
    if (!this.#kinds.includes('conditions')) return [];
    const results = path.edges.at(-1)?.comparisons ?? this.#survey.graph.comparisonsAtStart(path.input);
    const context = fieldsOf(path.edges.at(-1)?.from.context);
    const filled = results.length > 0 ? Object.keys(context).filter((field) => isFilled(context[field])) : [];
    return results.map((result) => {
      const { comparison, outcome, distance } = result;
      const { isValue, text, operator } = comparison;
      return {
        target: this.#targetOf(comparison, isValue || outcome),
        near: this.#targetsOf(comparison),
        situation: filled.filter((field) => text.includes(field)).join(),
        distance: /[<>]/.test(operator) ? distance : undefined,
        texts: [...text.matchAll(/(['"])(.+?)\1/g)].map(([, , inner = '']) => inner),
        succeeds: () => (outcome || !isValue) && this.#survey.graph.shows(path, result),
      };
    });
  }

  #atStep({ input, edges }: ModelPath): readonly Attempt[] {
    const edge = edges.at(-1);
    const attempt = (target: CoverageTarget, succeeds: () => boolean) => ({
      target,
      near: [target],
      situation: 0,
      succeeds,
    });
    if (!edge) return [this.#steps.ofStart(input) ?? []].flat().map((target) => attempt(target, () => true));
    return this.#steps
      .ofStep(edge.from, edge.stimulus)
      .map(({ target, isCoveredBy }) =>
        attempt(target, () => isCoveredBy(edge.taken) || (this.#neverAccepted.has(target) && !edge.isUnhandled)),
      );
  }

  #atItems(edge: ModelEdge): readonly Attempt[] {
    const taken = new Set(edge.taken.transitions.map(({ transition }) => transition));
    const refs = [...taken].filter((ref) => this.#index.transitions.has(ref));
    const [first] = refs;
    if (!this.#kinds.includes('items') || first === undefined) return [];
    return itemChangesOf(edge).flatMap(({ title, size, isWhole, keeps }) =>
      Object.entries(keeps).map(([item, isKept]) => {
        const effect = `${title}, and keeps ${item}`;
        const key = `${refs} ${effect}`;
        const create = () => targetOf('items', key, `${titleOfRef(this.#index, first)}: ${effect}`);
        const target = entryOf(this.#targets, key, create);
        if (size > 1) this.#resets.set(target, isWhole && this.#resets.get(target) !== false);
        return { target, near: [target], situation: Math.min(size, MAX_SIZE), succeeds: () => isKept };
      }),
    );
  }
}
