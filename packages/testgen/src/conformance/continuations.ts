import type { RandomStream } from '@synod/protocol/internal/values';
import { stimulusKind } from '../explore/stimuli.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { effectOfEdge } from './features.ts';
import { extendPath, type ModelEdge, type ModelPath, pathBefore } from './graph.ts';
import type { ModelSurvey } from './survey.ts';

/** How many other payloads are tried to give a repeated step its earlier effect. */
const REPAIRS = 5;
/** Maximum earlier steps that a continuation repeats. */
const MAX_CYCLE = 14;
/** Maximum unhandled events in one continuation. */
const MAX_UNHANDLED = 4;
/** How many events are tried to leave a state and return to it. */
const DETOUR_TRIES = 6;

/** Draws ways to continue a run. Each is the run with some more steps. */
export class ContinuationSource {
  readonly #survey: ModelSurvey;
  readonly #random: RandomStream;

  constructor(survey: ModelSurvey, random: RandomStream) {
    this.#survey = survey;
    this.#random = random;
  }

  /** Draws single steps, a repetition of a cycle, and waits. */
  draw(path: ModelPath): readonly ModelPath[] {
    const { graph, boundaries, mixer } = this.#survey;
    const { world } = path;
    const accepted = graph.subject.accepts(world);
    const handled = this.#survey.sampleIn(world, this.oneOf(accepted));
    const kinds = [...new Set(handled.map((each) => stimulusKind(each, world)))];
    const anyHandled = () => {
      const [kind] = this.oneOf(kinds);
      const values = handled.filter((each) => stimulusKind(each, world) === kind);
      // The first values are those that give the guards new results.
      return this.oneOf(this.#random.chance(0.6) ? values.slice(0, 4) : values);
    };
    const validEvent = (types = this.#survey.eventTypes) =>
      this.oneOf(types).flatMap((type) => this.oneOf(this.#survey.validEvents(type, world)));
    const types = this.#survey.eventTypes.filter((type) => accepted.includes(type));
    const likely = () =>
      this.#random.chance(kinds.length / (kinds.length + types.length)) ? anyHandled() : validEvent(types);
    const varied = () => likely().map((each) => mixer.vary(each, path, this.#random));
    const atBoundary = () =>
      (this.#random.chance(0.5) ? likely() : varied()).flatMap((stimulus) => {
        const edge = graph.step(world, stimulus);
        return (edge?.comparisons.length && boundaries.nudge(edge, this.#random)) || [];
      });
    const unhandled = this.#random.shuffle(this.#survey.eventTypes.filter((type) => !types.includes(type)));
    const recent = withoutRefusals(path.edges);
    const steps = [
      ...[likely, validEvent, varied, atBoundary].flatMap((draw) => [draw(), draw(), draw()]),
      anyHandled(),
      anyHandled(),
      // Send the last event twice, or retry an earlier one.
      ...[...path.edges.slice(-1), ...this.oneOf(path.edges), ...this.oneOf(recent)].map(({ stimulus }) => [stimulus]),
      [...validEvent(), ...likely()],
      unhandled.slice(0, MAX_UNHANDLED).flatMap((type) => validEvent([type])),
    ];
    return [
      ...steps.map((stimuli) => graph.follow(path, stimuli)),
      this.along(path, recent),
      ...this.#waits(path, this.#random.chance(0.5) ? likely() : [...validEvent(), ...validEvent()], validEvent(types)),
    ];
  }

  /**
   * Now and then, draws waits before a step that reads the clock.
   * A wait alone changes nothing, so it would lose to other continuations.
   */
  timed(path: ModelPath): readonly ModelPath[] {
    const { graph, clock, eventTypes, longestDelayMs } = this.#survey;
    // The waits for a model's delays already change its timestamps.
    const share = clock.hasLimits ? 0.3 : longestDelayMs === 0 ? 0.1 : 0;
    if (!clock.mayWait || !graph.readsClock || share === 0 || !this.#random.chance(share)) return [];
    const earlier = this.oneOf(path.edges.filter(({ readsClock }) => readsClock)).map(({ stimulus }) => stimulus);
    const valid = this.oneOf(eventTypes).flatMap((type) => this.oneOf(this.#survey.validEvents(type, path.world)));
    return [...earlier, ...valid]
      .flatMap((stimulus) => clock.continuations(path, stimulus, this.#random))
      .filter(({ edges }) => !this.#survey.mixer.hasDoubtfulFraction(edges.slice(-1)));
  }

  /** Continues like another run, from a point at which that had the same state value. */
  along(path: ModelPath, edges: readonly ModelEdge[]): ModelPath {
    const value = `${JSON.stringify(path.world.value)} `;
    const points = edges.flatMap(({ behaviour }, at) => (behaviour.startsWith(value) ? [at] : []));
    const [at = edges.length] = this.#random.chance(0.4) ? points : this.oneOf(points);
    return this.repeat(path, edges.slice(at));
  }

  /**
   * Repeats steps, with other payloads where the same ones have another effect now.
   * Ends before a step that is no longer accepted.
   */
  repeat(from: ModelPath, edges: readonly ModelEdge[]): ModelPath {
    const { graph, boundaries, mixer } = this.#survey;
    let path = from;
    for (const earlier of edges) {
      const isAlike = (edge: ModelEdge | undefined) =>
        edge?.label === earlier.label && effectOfEdge(edge) === effectOfEdge(earlier);
      let edge = graph.step(path.world, earlier.stimulus);
      for (let left = REPAIRS; left > 0 && !isAlike(edge); left--) {
        const nudged = left % 2 === 0 && edge?.comparisons.length && boundaries.nudge(edge, this.#random);
        const other = graph.step(path.world, nudged || mixer.vary(earlier.stimulus, path, this.#random));
        if (isAlike(other)) edge = other;
      }
      if (!edge || (edge.isRefused && !earlier.isRefused)) break;
      path = extendPath(path, edge);
    }
    return path;
  }

  /**
   * Changes an earlier payload of a run or inserts a detour, and repeats the rest.
   * The shortest runs all have the same data.
   */
  variant(path: ModelPath): ModelPath {
    const { graph, mixer } = this.#survey;
    const at = this.#random.integer(0, path.edges.length - 1);
    const { from, stimulus } = path.edges[at] as ModelEdge;
    let next = pathBefore(path, at);
    const anyValid = (type: string) =>
      this.oneOf(this.#survey.validEvents(type, next.world)).map((each) =>
        this.#random.chance(0.5) ? each : mixer.vary(each, next, this.#random),
      );
    if ('send' in stimulus && !stimulus.to && this.#random.chance(0.6))
      return this.repeat(graph.follow(next, anyValid(stimulus.send.type)), path.edges.slice(at + 1));
    for (let left = DETOUR_TRIES; left > 0; left--) {
      const types = graph.subject.accepts(next.world).filter((type) => this.#survey.eventTypes.includes(type));
      const [edge] = this.oneOf(types)
        .flatMap(anyValid)
        .map((each) => graph.step(next.world, each));
      if (!edge || edge.taken.world.key === next.world.key) continue;
      next = extendPath(next, edge);
      if (JSON.stringify(next.world.value) === JSON.stringify(from.value))
        return this.repeat(next, path.edges.slice(at));
    }
    return path;
  }

  /** Returns a list of one random item, or of none if there are no items. */
  oneOf<T>(items: readonly T[]): readonly T[] {
    return items.length === 0 ? [] : [this.#random.pick(items)];
  }

  /**
   * Returns waits that expose a timer which fires early or late, is not cancelled by `exit`,
   * or is wrongly restarted or kept by `between`.
   */
  #waits(path: ModelPath, between: readonly Stimulus[], exit: readonly Stimulus[]): readonly ModelPath[] {
    const { longestDelayMs, graph } = this.#survey;
    if (longestDelayMs === 0) return [];
    const dueIn = ({ timers }: SubjectState) => timers[0]?.dueMs ?? longestDelayMs;
    const wait = (from: ModelPath, ...times: number[]) =>
      graph.follow(
        from,
        times.filter((ms) => ms > 0).map((ms) => ({ wait: ms })),
      );
    const untilDue = (from: ModelPath) =>
      from.world.timers.length > 0 ? wait(from, dueIn(from.world) - 1, 1) : wait(from, longestDelayMs);
    const due = dueIn(path.world);
    const partly = wait(path, this.#random.chance(0.7) ? Math.ceil(due / 2) : due - 1);
    return [
      untilDue(path),
      partly,
      untilDue(graph.follow(partly, between)),
      // Return to this state while its first timer may still be running.
      untilDue(this.along(graph.follow(partly, exit), withoutRefusals(path.edges))),
      // A system that checks its deadlines only on a request must catch up with several.
      wait(path, due + Math.ceil(dueIn(wait(path, due).world) / this.#random.integer(1, 2))),
    ];
  }
}

/** Returns the last steps of a run, without its refused events. */
export const withoutRefusals = (edges: readonly ModelEdge[]): readonly ModelEdge[] =>
  edges.filter(({ isRefused, stimulus }) => !isRefused || 'wait' in stimulus).slice(-MAX_CYCLE);
