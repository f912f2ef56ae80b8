import { StateSearch, stepsTo } from '../explore/search.ts';
import { possibleInputs, possibleStimuli, stimuliFor, stimulusKey, stimulusKind } from '../explore/stimuli.ts';
import type { SearchBounds } from '../search/bounds.ts';
import type { SearchNode } from '../search/run.ts';
import { sendStepsOf } from '../steps/step.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { entryOf } from '../values/memoize.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { BoundarySearch } from './boundaries.ts';
import { findDependencies, type StepDependency } from './dependencies.ts';
import { effectOfEdge } from './features.ts';
import { GivenValues } from './given.ts';
import { extendPath, lastEdgeOf, type ModelEdge, ModelGraph, type ModelPath, pathBefore } from './graph.ts';
import { PayloadMixer } from './mixer.ts';
import { runsWithFractions, runsWithOtherLimits, stepsWithNearValues } from './near-values.ts';
import { TimeLimits } from './time-limits.ts';

/** Each round explores the model, and then climbs to the boundaries, which may open further states. */
const ROUNDS = 3;
/** Maximum states to expand in a round. */
const ROUND_STATES = 300;
/** How many states in a row may show nothing new before a round ends early. */
const patienceFor = (behaviours: number): number => Math.max(20, behaviours ** 2 / 3);
/** Maximum accepted events to remember for each type. */
const MAX_ACCEPTED = 12;
const MAX_ELSEWHERE = 4;
/** Maximum lengths to test for a computed delay. */
const MAX_DELAYS = 6;
/** How many new payloads are tried to make a hidden comparison decide. */
const MIXED_PAYLOADS = 24;

/** Explores a model to find a short run to each of its behaviours, boundaries and given cases. */
export class ModelSurvey {
  readonly graph: ModelGraph;
  readonly given: GivenValues;
  readonly boundaries: BoundarySearch;
  readonly clock: TimeLimits;
  readonly mixer: PayloadMixer;
  readonly starts: readonly ModelPath[];
  /** The event types that some state of the root machine handles. */
  readonly eventTypes: readonly string[];
  /** The shortest run found for each behaviour, by `ModelEdge.behaviour`. */
  readonly behaviours = new Map<string, ModelPath>();
  /** The shortest run found for each way in which a transition changes the context. */
  readonly effects = new Map<string, ModelPath>();
  /** A run for each of the user's cases. If possible, the model accepts the case in it. */
  readonly cases = new Map<string, ModelPath>();
  /** Runs that end with a slightly changed payload of an accepted event, or near the end of a computed delay. */
  readonly nearValues: ModelPath[] = [];
  readonly #search = new StateSearch<ModelPath>();
  /** The shortest run found to each state, by its key. */
  readonly states = this.#search.known;
  dependencies: readonly StepDependency[] = [];
  longestDelayMs = 0;
  readonly #payloads: Payloads;
  readonly #bounds: SearchBounds;
  readonly #accepted = new Map<string, Map<string, Stimulus>>();
  /** How many states each behaviour has led to. The first states of all behaviours are expanded first. */
  readonly #arrivals = new Map<string, number>();
  /** The next state value, by state value and label. */
  readonly #targets = new Map<string, Map<string, string>>();
  readonly #delays = new Map<string, readonly number[]>();
  readonly #ahead = new Map<string, number>();
  /** How many states have been expanded since the last new behaviour or effect. */
  #idleStates = 0;

  constructor(subject: TestSubject, payloads: Payloads, bounds: SearchBounds, graph = new ModelGraph(subject)) {
    this.#payloads = payloads;
    this.#bounds = bounds;
    this.graph = graph;
    this.given = new GivenValues(subject, payloads);
    this.boundaries = new BoundarySearch(this.graph, this.given, bounds.depth);
    this.clock = new TimeLimits(this.graph);
    this.mixer = new PayloadMixer(this.graph, this.given);
    this.starts = possibleInputs(subject, payloads).flatMap((input) => this.graph.start(input) ?? []);
    this.eventTypes = eventDescriptorsOf(subject.machine).filter((type) => !/^xstate\.|\*$/.test(type));
  }

  /**
   * Explores from the initial states and from the runs of a coverage search.
   * Yields after each unit of work. With `endsEarly`, it expands states only while they show something new.
   */
  *explore(known: Iterable<SearchNode>, { endsEarly = false } = {}): Generator<void> {
    for (const start of this.starts) this.#reach(start, '');
    for (const run of known) this.#recordAll(run.origin.input, stepsTo(run));
    for (let round = 0; round < ROUNDS; round++) {
      for (const { world } of this.#search.nodes(Math.min(ROUND_STATES, this.#bounds.worlds))) {
        const path = this.states.get(world.key) as ModelPath;
        for (const stimulus of this.handledIn(path.world)) this.#record(path, stimulus);
        yield;
        if (endsEarly && ++this.#idleStates > patienceFor(this.behaviours.size)) break;
      }
      yield* this.#exploreTime();
      for (const side of this.boundaries.sides) {
        yield this.boundaries.climb(side, (before, last, random) => [
          ...this.alternativesTo(last),
          ...new Set(Array.from({ length: MIXED_PAYLOADS }, () => this.mixer.vary(last.stimulus, before, random))),
        ]);
        for (const each of [side.witness, side.nearest, side.masked])
          if (each) this.#recordAll(each.path.input, each.path.edges);
      }
    }
    yield* this.#exploreTime();
    const labels = new Set<string>();
    for (const path of this.behaviours.values()) {
      const edge = lastEdgeOf(path);
      if (edge.isRefused || labels.has(edge.label)) continue;
      labels.add(edge.label);
      const steps = [...stepsWithNearValues(this, edge), ...this.#validOnlyElsewhere(edge)];
      this.nearValues.push(...[...new Set(steps)].map((near) => extendPath(pathBefore(path), near)));
      yield;
    }
    for (const side of this.boundaries.sides) {
      this.nearValues.push(...runsWithFractions(this, side), ...runsWithOtherLimits(this, side));
      yield;
    }
    const changes = [...this.effects.values()];
    const witnesses = this.boundaries.sides.flatMap(({ witness }) => witness?.path ?? []);
    this.dependencies = yield* findDependencies(this.graph, changes, [...new Set([...changes, ...witnesses])]);
  }

  /** Looks only for the sides of comparisons, and only near the runs of a coverage search. */
  *findBoundaries(known: Iterable<SearchNode>): Generator<void> {
    for (const run of known) yield this.#recordAll(run.origin.input, stepsTo(run));
    for (const side of this.boundaries.sides) yield this.boundaries.climb(side, (_, last) => this.alternativesTo(last));
  }

  /** Adds waits to what `explore` has found, and explores the states behind the time limits. */
  *exploreWithWaits({ endsEarly = false } = {}): Generator<void> {
    this.clock.mayWait = true;
    yield* this.#exploreTime();
    if (this.clock.hasLimits) yield* this.explore([], { endsEarly });
  }

  /** Finds the time limits of the steps that have read the clock so far. */
  *#exploreTime(): Generator<void> {
    const eventsAfter = ({ world }: ModelPath) =>
      this.eventTypes.flatMap((type) => this.validEvents(type, world).slice(0, 2));
    for (const paths of this.clock.explore(eventsAfter)) {
      for (const { input, edges } of paths) this.#recordAll(input, edges);
      yield;
    }
  }

  /** Returns the stimuli for which a state has a transition, a timer or an actor. */
  handledIn(world: SubjectState): readonly Stimulus[] {
    return possibleStimuli(this.graph.subject, this.#payloads, world, this.#bounds.values);
  }

  /** Returns the stimuli of the same kind that could take the place of a step. */
  alternativesTo({ from, kind }: ModelEdge): readonly Stimulus[] {
    return this.handledIn(from).filter((each) => stimulusKind(each, from) === kind);
  }

  /**
   * Like `handledIn`, with more payloads but only for some event types. Inferring payloads for a new context is slow.
   */
  sampleIn(world: SubjectState, types: readonly string[]): readonly Stimulus[] {
    const subject: TestSubject = { ...this.graph.subject, accepts: () => types };
    return possibleStimuli(subject, this.#payloads, world, 4 * this.#bounds.values);
  }

  /**
   * Returns events of a type that the model accepts in some state.
   * A system that checks only the payload would accept them anywhere.
   */
  validEvents(type: string, world: SubjectState): readonly Stimulus[] {
    const accepted = this.#accepted.get(type);
    return accepted ? [...accepted.values()] : stimuliFor(this.#payloads, world, 1, type);
  }

  /** Repeats the event of a step with each caller, and without one. Empty if events have no callers. */
  byEachCaller({ from, stimulus }: ModelEdge): readonly ModelEdge[] {
    if (!this.#payloads.callers || !('send' in stimulus) || stimulus.to) return [];
    const { by: _, ...rest } = stimulus;
    const steps = sendStepsOf(this.#payloads, [stimulus.send], from);
    return steps.flatMap((step) => this.graph.step(from, { ...step, ...rest }) ?? []);
  }

  /** Counts the known transitions that can still be taken from a state value, whatever the context. */
  transitionsAhead(world: SubjectState): number {
    const start = JSON.stringify(world.value);
    // The survey may not have expanded every combination of parallel states.
    if (!this.#targets.has(start))
      return world.status === 'active' && this.graph.subject.accepts(world).length > 0 ? this.behaviours.size : 0;
    return entryOf(this.#ahead, start, () => {
      const values = new Set([start]);
      const labels = new Set<string>();
      for (const each of values)
        for (const [label, target] of this.#targets.get(each) ?? []) {
          labels.add(label);
          values.add(target);
        }
      return labels.size;
    });
  }

  /** Returns refused steps with payloads that the model accepts in another state, such as another role's approval. */
  #validOnlyElsewhere({ from, stimulus }: ModelEdge): readonly ModelEdge[] {
    const events = 'send' in stimulus ? this.validEvents(stimulus.send.type, from) : [];
    return events
      .flatMap((each) => this.graph.step(from, each) ?? [])
      .filter(({ isRefused }) => isRefused)
      .slice(0, MAX_ELSEWHERE);
  }

  #recordAll(input: unknown, steps: readonly { readonly stimulus: Stimulus }[]): void {
    let path = this.graph.start(input);
    if (path) this.#reach(path, '');
    for (const { stimulus } of steps) path &&= this.#record(path, stimulus);
  }

  #record(before: ModelPath, stimulus: Stimulus): ModelPath | undefined {
    const edge = this.graph.step(before.world, stimulus);
    if (!edge) return undefined;
    const path = extendPath(before, edge);
    const { behaviour, isRefused, from } = edge;
    const key = stimulusKey(stimulus);
    if ('send' in stimulus && !stimulus.to && !isRefused) {
      const accepted = entryOf(this.#accepted, stimulus.send.type, () => new Map<string, Stimulus>());
      if (accepted.size < MAX_ACCEPTED || !this.behaviours.has(behaviour)) accepted.set(key, stimulus);
    }
    if ('wait' in stimulus && !isRefused) this.longestDelayMs = Math.max(this.longestDelayMs, stimulus.wait);
    const usedIn = this.cases.get(key)?.edges.at(-1);
    if ((!usedIn || (usedIn.isRefused && !isRefused)) && this.given.hasCases(stimulus, from)) this.cases.set(key, path);
    if (!isRefused && !this.behaviours.has(behaviour)) {
      const source = JSON.stringify(from.value);
      const target = JSON.stringify(path.world.value);
      this.#targets.set(source, (this.#targets.get(source) ?? new Map()).set(edge.label, target));
      this.#ahead.clear();
    }
    if (!this.behaviours.has(behaviour) || !(isRefused || this.effects.has(effectOfEdge(edge)))) this.#idleStates = 0;
    keepShortest(this.behaviours, behaviour, path);
    if (!isRefused) keepShortest(this.effects, effectOfEdge(edge), path);
    this.#recordDelay(path, edge);
    this.boundaries.record(path);
    this.clock.record(path);
    this.mixer.record(edge);
    this.#reach(path, `${behaviour} ${effectOfEdge(edge)}`);
    return path;
  }

  /** Keeps runs to both sides of each new length of a delay, such as the steps of a back-off. */
  #recordDelay(path: ModelPath, { from }: ModelEdge): void {
    const [timer] = path.world.timers;
    if (!timer || timer.dueMs <= 1 || from.timers.some(({ id }) => id === timer.id)) return;
    const known = this.#delays.get(timer.id) ?? [];
    if (known.length === MAX_DELAYS || known.includes(timer.dueMs)) return;
    this.#delays.set(timer.id, [...known, timer.dueMs]);
    // The coverage of delays has the first length.
    if (known.length > 0)
      for (const wait of [timer.dueMs - 1, timer.dueMs]) this.nearValues.push(this.graph.follow(path, [{ wait }]));
  }

  #reach(path: ModelPath, behaviour: string): void {
    const { key, timers } = path.world;
    this.#search.reach(key, path, () => {
      if (path.edges.length >= this.#bounds.depth) return undefined;
      const rank = this.#arrivals.get(behaviour) ?? 0;
      this.#arrivals.set(behaviour, rank + 1);
      this.longestDelayMs = Math.max(this.longestDelayMs, timers.at(-1)?.dueMs ?? 0);
      return rank;
    });
    keepShortest(this.states, key, path);
  }
}

export function keepShortest(paths: Map<string, ModelPath>, key: string, path: ModelPath): void {
  if (path.edges.length < (paths.get(key)?.edges.length ?? Infinity)) paths.set(key, path);
}
