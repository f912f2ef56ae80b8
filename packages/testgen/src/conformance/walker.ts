import { type RandomStream, streamOf } from '@synod/protocol';
import { stimulusKey } from '../search/stimuli.ts';
import type { SubjectState } from '../subject.ts';
import type { Stimulus } from '../test-case.ts';
import { type ModelEdge, type ModelPath, stimuliOfPath, stimulusKind } from './graph.ts';
import type { ModelSurvey } from './survey.ts';

/** How many repetitions of a step in one run count as different. */
const REPETITIONS = 5;
/** A run ends after this many consecutive steps without a transition, if it cannot take any. */
const FINAL_REFUSALS = 3;

const exactStep = ({ behaviour, stimulus }: ModelEdge): string => `${behaviour} ${stimulusKey(stimulus)}`;

/**
 * Takes random runs of a model. Steps of the model cost little next to requests to a real system, so it draws several continuations each
 * time, and takes the one whose features earlier runs have shown least.
 */
export class BiasedWalker {
  readonly #survey: ModelSurvey;
  readonly #random: RandomStream;
  readonly #goals: readonly ModelPath[];
  /** The goals whose last step no run has taken. */
  readonly #unseen: Map<string, ModelPath>;
  readonly #counts = new Map<string, number>();
  /** Short names for behaviours and labels, which keep the keys of features small. */
  readonly #ids = new Map<string, number>();

  constructor(survey: ModelSurvey, seed: number) {
    this.#survey = survey;
    this.#random = streamOf(seed, 'walks');
    this.#goals = [
      ...survey.behaviours.values(),
      ...survey.cases.values(),
      ...survey.nearValues,
      ...survey.boundaries.sides.flatMap(({ witness }) => witness?.path ?? []),
    ];
    this.#unseen = new Map(this.#goals.map((goal) => [exactStep(goal.edges.at(-1) as ModelEdge), goal]));
  }

  /** Returns the next run. It exceeds `length` only if a behaviour cannot be reached in fewer steps. */
  next(length: number): ModelPath {
    let path = this.#opening();
    this.#count(path, 0);
    while (path.edges.length < length && !this.#isOver(path)) {
      const from = path;
      const candidates = this.#continuations(from)
        .map((stimuli) => this.#survey.graph.follow(from, stimuli.slice(0, length - from.edges.length)))
        .filter(({ edges }) => edges.length > from.edges.length);
      const chosen = this.#best(candidates, (each) => this.#score(each, from.edges.length, length));
      if (!chosen) break;
      this.#count(chosen, from.edges.length);
      path = chosen;
    }
    return path;
  }

  /** Starts with the run to a goal that no run has reached, or else in an initial state. */
  #opening(): ModelPath {
    const unseen = [...this.#unseen.values()];
    if (unseen.length > 0 && this.#random.chance(0.7)) return this.#random.pick(unseen);
    const { starts, states } = this.#survey;
    return starts.length > 0 ? this.#random.pick(starts) : (states.values().next().value as ModelPath);
  }

  #isOver({ edges, world }: ModelPath): boolean {
    if (edges.length < FINAL_REFUSALS || !edges.slice(-FINAL_REFUSALS).every(({ isRefused }) => isRefused))
      return false;
    return this.#survey.handledIn(world).every((each) => this.#survey.graph.step(world, each)?.isRefused !== false);
  }

  #continuations(path: ModelPath): readonly (readonly Stimulus[])[] {
    const { world } = path;
    const handled = this.#survey.handledIn(world);
    const kinds = [...new Set(handled.map((each) => stimulusKind(each, world)))];
    const anyHandled = () => {
      const [kind] = this.#one(kinds);
      return this.#one(handled.filter((each) => stimulusKind(each, world) === kind));
    };
    const anyEvent = () =>
      this.#one(this.#survey.eventTypes).flatMap((type) => this.#one(this.#survey.validEvents(type, world)));
    const atBoundary = () =>
      (this.#random.chance(0.5) ? anyHandled() : anyEvent()).flatMap((stimulus) => {
        const edge = this.#survey.graph.step(world, stimulus);
        return (edge?.comparisons.length && this.#survey.boundaries.nudge(edge, this.#random)) || [];
      });
    const toGoal = () => this.#one(this.#goals).flatMap((goal) => this.#restOf(goal, world));
    const value = `${JSON.stringify(world.value)} `;
    const unseenHere = [...this.#unseen].flatMap(([key, { edges }]) => (key.startsWith(value) ? edges.slice(-1) : []));
    const cycle = this.#restOf(path, world);
    return [
      ...[anyHandled, anyEvent, atBoundary, toGoal].flatMap((draw) => [draw(), draw(), draw()]),
      this.#one([...this.#unseen.values()]).flatMap((goal) => this.#restOf(goal, world)),
      this.#one(unseenHere).map(({ stimulus }) => stimulus),
      cycle,
      [...cycle, ...cycle],
      ...this.#waits(path, this.#random.chance(0.7) ? anyHandled() : anyEvent()),
    ];
  }

  /** Returns the stimuli of a run from a point at which it had the same state value as `world`. */
  #restOf({ edges }: ModelPath, world: SubjectState): readonly Stimulus[] {
    const value = `${JSON.stringify(world.value)} `;
    const points = edges.flatMap(({ behaviour }, at) => (behaviour.startsWith(value) ? [at] : []));
    const [at] = this.#random.chance(0.5) ? points : this.#one(points);
    return at === undefined ? [] : stimuliOfPath({ edges: edges.slice(at) });
  }

  /** Returns waits that expose a timer which fires early, was not cancelled, or is wrongly restarted or kept by `between`. */
  #waits(path: ModelPath, between: readonly Stimulus[]): readonly (readonly Stimulus[])[] {
    const { longestDelayMs, graph } = this.#survey;
    if (longestDelayMs === 0) return [];
    const untilDue = ({ timers: [next] }: SubjectState): readonly Stimulus[] =>
      next && next.dueMs > 1 ? [{ wait: next.dueMs - 1 }, { wait: 1 }] : [{ wait: next?.dueMs ?? longestDelayMs }];
    const half = { wait: Math.ceil((path.world.timers[0]?.dueMs ?? longestDelayMs) / 2) };
    return [
      untilDue(path.world),
      [half],
      [half, ...between, ...untilDue(graph.follow(path, [half, ...between]).world)],
    ];
  }

  /** Rates the steps from `from` on by the rarity of their features. */
  #score({ edges, world }: ModelPath, from: number, length: number): number {
    const features = new Map(edges.slice(from).flatMap((_, at) => this.#features(edges, from + at)));
    let rarity = 4 * edges.slice(from).filter((edge) => this.#unseen.has(exactStep(edge))).length;
    for (const [key, weight] of features) rarity += weight / (1 + (this.#counts.get(key) ?? 0)) ** 2;
    // A final state ends the run, so it is taken less often at the beginning.
    const { subject } = this.#survey.graph;
    const isFinal = world.status !== 'active' || subject.accepts(world).length + subject.pending(world).length === 0;
    const patience = isFinal ? Math.min(1, 0.05 + edges.length / length) : 1;
    return (patience * rarity) / (edges.length - from) ** 0.8;
  }

  /** Returns the features of one step with their weights: its behaviour, alone and with its payload and history. */
  #features(edges: readonly ModelEdge[], at: number): (readonly [string, number])[] {
    const { behaviour, label, stimulus, isRefused, taken } = edges[at] as ModelEdge;
    const [own, before] = [this.#id(behaviour), edges.slice(0, at)];
    const moves = before.filter((each) => !each.isRefused);
    const last = this.#id(moves.at(-1)?.label);
    const features: (readonly [string, number])[] = [
      [`${own}`, 8],
      [`${own} after ${last}`, 1],
    ];
    // Most steps are events that a state does not handle. More features would make the runs consist of them.
    if (isRefused && taken.guards.length === 0 && 'send' in stimulus) return features;
    const times = Math.min(REPETITIONS, before.filter((each) => each.label === label).length);
    const earlier = new Set(moves.map((each) => this.#id(each.label)));
    return [
      ...features,
      [`${own} changes ${Object.keys(taken.seen.context ?? {})}`, 4],
      [`${own} times ${isRefused ? 0 : times}`, 1],
      [`${own} follows ${this.#id(before.at(-1)?.label)} ${this.#id(before.at(-2)?.label)}`, isRefused ? 0.1 : 0.3],
      [`${this.#id(label)} with ${'wait' in stimulus ? '' : stimulusKey(stimulus)}`, 0.3],
      ...[...earlier].map((id) => [`${own} since ${id}`, 0.5] as const),
    ];
  }

  #count({ edges }: ModelPath, from: number): void {
    for (const edge of edges.slice(from)) this.#unseen.delete(exactStep(edge));
    for (let at = from; at < edges.length; at++)
      for (const [key] of this.#features(edges, at)) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }

  #best(paths: readonly ModelPath[], score: (path: ModelPath) => number): ModelPath | undefined {
    const scores = paths.map((path) => score(path) * this.#random.between(0.3, 1));
    return paths[scores.indexOf(Math.max(...scores))];
  }

  #one<T>(items: readonly T[]): readonly T[] {
    return items.length === 0 ? [] : [this.#random.pick(items)];
  }

  #id(name = ''): number {
    if (!this.#ids.has(name)) this.#ids.set(name, this.#ids.size);
    return this.#ids.get(name) as number;
  }
}
