import { streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import { stimulusKey } from '../explore/stimuli.ts';
import { walk } from '../explore/walk.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { ContinuationSource, withoutRefusals } from './continuations.ts';
import type { StepDependency } from './dependencies.ts';
import { addStepFeatures, effectOfEdge, type StepFeatures } from './features.ts';
import { extendPath, lastEdgeOf, type ModelEdge, type ModelPath } from './graph.ts';
import { keepShortest, type ModelSurvey } from './survey.ts';
import { SwarmSteps } from './swarm.ts';

/** One in this many runs repeats single steps often, to fill lists and to exhaust counters that only the system has. */
const REPEATING_RUNS = 3;
/** A run gives up repeating a step after this many other steps. */
const MAX_DETOUR = 8;
/** A run ends after this many consecutive steps without a transition, if it cannot take any. */
const FINAL_REFUSALS = 3;

/** How many variants of the beginning of a run are tried. */
const VARIANTS = 30;
/** A transition counts as rare if it is the least used of this many. */
const RARE_SAMPLE = 8;

const isAlike = (a: ModelEdge, b: ModelEdge): boolean => effectOfEdge(a) === effectOfEdge(b) && !a.isUnhandled;

/**
 * This feature includes the effect, because a step that happens to change nothing does not show whether the system has
 * accepted it.
 */
const exactStep = memoizeWeak(
  (edge: ModelEdge) => `${edge.decision} ${effectOfEdge(edge)} ${stimulusKey(edge.stimulus)}`,
);

function showsDependency({ edges }: ModelPath, { path, cause, isTimed }: StepDependency): boolean {
  if (isTimed) {
    const labelsOf = (steps: readonly ModelEdge[]) => steps.map(({ label }) => `${label};`).join('');
    return labelsOf(edges).includes(labelsOf(path.edges.slice(path.edges.lastIndexOf(cause) - 1)));
  }
  const at = edges.findIndex((edge) => exactStep(edge) === exactStep(cause));
  const wanted = exactStep(lastEdgeOf(path));
  return at >= 0 && edges.slice(at + 1).some((edge) => exactStep(edge) === wanted);
}

/**
 * Takes random runs of a model. Steps of the model cost little next to requests to a real system, so it draws several
 * continuations each time, and takes the one whose features earlier runs have shown least.
 */
export class BiasedWalker {
  readonly #survey: ModelSurvey;
  readonly #random: RandomStream;
  #goals: readonly ModelPath[] = [];
  /** The goals whose last step no run has taken. */
  #unseen = new Map<string, ModelPath>();
  /** The last steps of the goals that the runs have reached, by `exactStep`. */
  readonly #seen = new Set<string>();
  readonly #continuations: ContinuationSource;
  /** How often the runs have shown each feature. */
  readonly #counts = new Map<number, number>();
  /** How often the runs have set out to repeat each effect. */
  readonly #repeated = new Map<string, number>();
  /** How often the runs have taken a step with each label. */
  readonly #uses = new Map<string, number>();
  /** The dependencies that no run has shown. */
  #dependencies: readonly StepDependency[] = [];
  #runs = 0;

  constructor(survey: ModelSurvey, seed: number) {
    this.#survey = survey;
    this.#random = streamOf(seed, 'walks');
    this.#continuations = new ContinuationSource(survey, this.#random);
    this.updateGoals();
  }

  /** Reads the goals from the survey. Call it when the survey has grown. */
  updateGoals(): void {
    const survey = this.#survey;
    this.#dependencies = survey.dependencies;
    const decisions = new Map<string, ModelPath>();
    for (const path of survey.behaviours.values()) keepShortest(decisions, lastEdgeOf(path).decision, path);
    this.#goals = [
      ...decisions.values(),
      ...survey.effects.values(),
      ...survey.cases.values(),
      ...survey.nearValues,
      ...survey.boundaries.sides.flatMap(({ witness }) => witness?.path ?? []),
    ];
    this.#unseen = new Map(this.#goals.map((goal) => [exactStep(lastEdgeOf(goal)), goal]));
    for (const step of this.#seen) this.#unseen.delete(step);
  }

  /** Returns the next run. It exceeds `length` only if a behaviour cannot be reached in fewer steps. */
  next(length: number): ModelPath {
    let path = this.#opening(length / 2);
    this.#count(path, 0);
    const repeats = ++this.#runs % REPEATING_RUNS === 0;
    const movesAfter = (last: ModelPath) => {
      const from = repeats ? this.#repeatLastStep(last, length) : last;
      return [...this.#advance(from, length), from].filter((each) => each !== last);
    };
    for (const next of walk(path, length, movesAfter)) path = next;
    this.#dependencies = this.#dependencies.filter((each) => !showsDependency(path, each));
    return path;
  }

  /** Like `next`, but many times faster. The run goes straight to a goal, and continues with unrated steps. */
  nextUnrated(length: number): ModelPath {
    const { starts, clock } = this.#survey;
    const source = this.#continuations;
    const missing = [...this.#unseen.values(), ...this.#dependencies.map(({ path }) => path)];
    const goals = missing.length > 0 ? missing : this.#random.chance(0.5) ? this.#goals : starts;
    const opening = (this.#random.chance(0.5) && clock.nextOpening()) || source.oneOf(goals)[0];
    if (!opening) return this.next(length);
    const swarm = new SwarmSteps(this.#survey, this.#random, length);
    const movesAfter = (last: ModelPath) => {
      const at = last.edges.length;
      if (at >= length) return [];
      const timed = source.timed(last).filter(({ edges }) => edges.length > at && edges.length <= length);
      if (timed.length > 0) return source.oneOf(timed);
      const edge = swarm.after(last);
      return edge ? [extendPath(last, edge)] : this.#advance(last, length);
    };
    let path = opening;
    for (const next of walk(path, length, movesAfter)) path = next;
    if (this.#unseen.size > 0) for (const edge of path.edges) this.#unseen.delete(exactStep(edge));
    this.#dependencies = this.#dependencies.filter((each) => each.path !== opening);
    return path;
  }

  /** Takes the best of several continuations, if the run can go on. Prefers those repeating the effect of `wanted`. */
  *#advance(path: ModelPath, length: number, wanted?: ModelEdge): Generator<ModelPath> {
    const from = path.edges.length;
    if (from >= length || this.#isOver(path)) return;
    let best = { path, score: -1 };
    for (const { edges: all } of [...this.#candidates(path), ...(wanted ? this.#repetitions(path, wanted) : [])]) {
      if (all.length === from || this.#survey.mixer.hasDoubtfulFraction(all.slice(from))) continue;
      const edges = all.slice(0, length);
      const next = { input: path.input, edges, world: (edges.at(-1) as ModelEdge).taken.world };
      let score = this.#score(edges, from) * this.#random.between(0.3, 1);
      if (wanted) {
        const added = edges.slice(from);
        const progress = 100 * added.filter((edge) => isAlike(edge, wanted)).length;
        score = (progress + added.filter(({ isRefused }) => !isRefused).length) / added.length + score / (1 + score);
      }
      // A step with no way back, such as one to a final state, is taken less often at the beginning.
      const left = this.#survey.transitionsAhead(next.world) / Math.max(1, this.#survey.transitionsAhead(path.world));
      score *= Math.min(1, 0.03 + left ** 2 + (edges.length / length) ** 2);
      if (score > best.score) best = { path: next, score };
    }
    this.#count(best.path, from);
    if (best.path !== path) yield best.path;
  }

  /** Takes the last step of a run many more times, unless other steps have been repeated less. */
  #repeatLastStep(from: ModelPath, length: number): ModelPath {
    const wanted = from.edges.at(-1);
    if (!wanted || wanted.isUnhandled || (wanted.isRefused && 'wait' in wanted.stimulus)) return from;
    const turns = this.#repeated.get(effectOfEdge(wanted)) ?? 0;
    if (!this.#random.chance((wanted.isRefused ? 0.5 : 1) / (1 + turns) ** 3)) return from;
    // A turn near the end of a run has room for few repetitions, so it counts less.
    this.#repeated.set(effectOfEdge(wanted), turns + Math.max(0, 1 - from.edges.length / length));
    const times = Math.ceil(length * (wanted.isRefused ? 0.12 : this.#random.between(0.2, 0.5)));
    let path = from;
    for (path of walk(from, length, (last) => this.#advance(last, length, wanted))) {
      const hits = path.edges.slice(from.edges.length - 1).map((edge) => isAlike(edge, wanted));
      if (hits.filter(Boolean).length > times || !hits.slice(-MAX_DETOUR).includes(true)) break;
    }
    return path;
  }

  /** Starts with a run to a dependency or a goal not yet reached, to a rare transition, or in an initial state. */
  #opening(maxLength: number): ModelPath {
    const random = this.#random;
    const timed = this.#runs % 2 === 0 && this.#survey.clock.nextOpening();
    if (timed) return timed;
    if (this.#dependencies.length > 0 && random.chance(0.35)) {
      const dependency = random.pick(this.#dependencies);
      return this.#varied(dependency.path, maxLength, (path) => showsDependency(path, dependency));
    }
    if (this.#unseen.size > 0 && random.chance(0.4)) {
      const [step, goal] = random.pick([...this.#unseen]);
      return this.#varied(goal, maxLength, (path) => exactStep(lastEdgeOf(path)) === step);
    }
    const usesOf = (goal: ModelPath) => this.#uses.get(lastEdgeOf(goal).label) ?? 0;
    const [rare] = random
      .shuffle([...this.#survey.effects.values()])
      .slice(0, RARE_SAMPLE)
      .sort((a, b) => usesOf(a) - usesOf(b));
    if (rare && random.chance(0.6))
      return this.#varied(rare, maxLength, (path) => lastEdgeOf(path).label === lastEdgeOf(rare).label);
    const { starts, states } = this.#survey;
    return starts.length > 0 ? this.#random.pick(starts) : (states.values().next().value as ModelPath);
  }

  /** Improves a run by hill climbing: each variant that has rarer features and still `arrives` replaces it. */
  #varied(goal: ModelPath, maxLength: number, arrives: (path: ModelPath) => boolean): ModelPath {
    let best = { path: goal, score: this.#score(goal.edges, 0) };
    for (let left = VARIANTS; left > 0; left--) {
      const path = this.#continuations.variant(best.path);
      const { edges } = path;
      if (edges.length === 0 || edges.length > Math.max(maxLength, goal.edges.length) || !arrives(path)) continue;
      const score = this.#score(edges, 0);
      if (score > best.score && !this.#survey.mixer.hasDoubtfulFraction(edges)) best = { path, score };
    }
    return best.path;
  }

  #isOver({ edges, world }: ModelPath): boolean {
    if (edges.length < FINAL_REFUSALS || !edges.slice(-FINAL_REFUSALS).every(({ isRefused }) => isRefused))
      return false;
    return this.#survey.handledIn(world).every((each) => {
      const edge = this.#survey.graph.step(world, each);
      return !edge || (edge.isRefused && !(edge.readsClock && this.#survey.clock.hasLimits));
    });
  }

  #candidates(path: ModelPath): readonly ModelPath[] {
    const source = this.#continuations;
    const timed = source.timed(path);
    if (timed.length > 0) return timed;
    const value = `${JSON.stringify(path.world.value)} `;
    const unseenHere = [...this.#unseen.values()]
      .map(lastEdgeOf)
      .filter(({ behaviour }) => behaviour.startsWith(value));
    const goals = [this.#goals, this.#goals, this.#goals, [...this.#unseen.values()]];
    return [
      ...source.draw(path),
      ...goals.flatMap((each) => source.oneOf(each)).map((goal) => source.along(path, goal.edges)),
      ...source.oneOf(unseenHere).map(({ stimulus }) => this.#survey.graph.follow(path, [stimulus])),
    ];
  }

  /** Returns continuations that may repeat a step: directly, as this run did before, or as a goal does. */
  #repetitions(path: ModelPath, wanted: ModelEdge): readonly ModelPath[] {
    const source = this.#continuations;
    const edges = path.edges.slice(0, path.edges.findLastIndex((edge) => isAlike(edge, wanted)) + 1);
    const goals = this.#goals.map((goal) => goal.edges).filter((goal) => goal.at(-1)?.label === wanted.label);
    const runs = [withoutRefusals(edges), ...goals.slice(0, 1), ...source.oneOf(goals)];
    return [source.repeat(path, edges.slice(-1)), ...runs.map((run) => source.along(path, run))];
  }

  /** Rates the steps from `from` on by the rarity of their features. */
  #score(edges: readonly ModelEdge[], from: number): number {
    const features = this.#featuresOf(edges, from, edges.length);
    let rarity = 10 * edges.slice(from).filter((edge) => this.#unseen.has(exactStep(edge))).length;
    for (const [key, weight] of features) rarity += weight / (1 + (this.#counts.get(key) ?? 0)) ** 2;
    // An event with a rich payload always has new features, so each use makes a step more expensive.
    const cost = edges.slice(from).reduce((sum, edge) => sum + (10 + (this.#uses.get(edge.label) ?? 0)) ** 0.7, 0);
    return rarity / cost ** 0.8;
  }

  #featuresOf(edges: readonly ModelEdge[], from: number, to: number): StepFeatures {
    const features: StepFeatures = new Map();
    for (let at = from; at < to; at++)
      addStepFeatures(features, edges, at, this.#survey.mixer.choicesOf(edges[at] as ModelEdge));
    return features;
  }

  #count({ edges }: ModelPath, from: number): void {
    for (const edge of edges.slice(from)) {
      if (this.#unseen.delete(exactStep(edge))) this.#seen.add(exactStep(edge));
      this.#uses.set(edge.label, (this.#uses.get(edge.label) ?? 0) + 1);
    }
    for (let at = from; at < edges.length; at++)
      for (const key of this.#featuresOf(edges, at, at + 1).keys())
        this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}
