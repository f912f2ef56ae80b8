import { isSynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { VirtualEnvironment } from '@synod/statechart/internal';
import { type ConditionListener, failedCopies } from '../conditions/instrument.ts';
import { stimulusKey, stimulusKind } from '../explore/stimuli.ts';
import { classifyStateGrowth } from '../search/growth.ts';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { orderedKey } from '../values/identity.ts';
import { entryOf } from '../values/memoize.ts';
import { subjectLike } from '../world/subject.ts';
import { stepOrError, stepOrErrorCode } from '../world/try-step.ts';
import {
  type ComparisonResult,
  type GuardComparison,
  offsetFromBoundary,
  type ReportedConditions,
  withComparisonListeners,
} from './comparisons.ts';
import { ModelErrors } from './model-errors.ts';

/** One step of the model. */
export interface ModelEdge {
  readonly from: SubjectState;
  readonly stimulus: Stimulus;
  readonly taken: SubjectStep;
  readonly comparisons: readonly ComparisonResult[];
  readonly readsClock: boolean;
  /** Whether the step takes no transition. */
  readonly isRefused: boolean;
  /** Whether the step is refused by the last condition alone, so that a system without that check would accept it. */
  readonly isNearMiss: boolean;
  /** Whether the step sends an event for which the state has no transition, not even a guarded one. */
  readonly isUnhandled: boolean;
  /** The result of `stimulusKind`. */
  readonly kind: string;
  /** The kind and the transitions taken. */
  readonly label: string;
  /** The label, the result of each condition, which comparisons are at their boundary, and `isNearMiss`. */
  readonly decision: string;
  /** The state value and the decision. */
  readonly behaviour: string;
}

/** A run of the model. */
export interface ModelPath {
  readonly input: unknown;
  readonly edges: readonly ModelEdge[];
  /** The state at the end. */
  readonly world: SubjectState;
}

export const extendPath = ({ input, edges }: ModelPath, edge: ModelEdge): ModelPath => ({
  input,
  edges: [...edges, edge],
  world: edge.taken.world,
});

/** The part of a run that precedes one of its steps, by default the last. */
export const pathBefore = ({ input, edges }: ModelPath, at = -1): ModelPath => ({
  input,
  edges: edges.slice(0, at),
  world: (edges.at(at) as ModelEdge).from,
});

export const waitOf = ({ stimulus }: ModelEdge): number => ('wait' in stimulus ? stimulus.wait : 0);

/** The last step of a run that has steps. */
export const lastEdgeOf = ({ edges }: ModelPath): ModelEdge => edges.at(-1) as ModelEdge;

export const stimuliOfPath = ({ edges }: Pick<ModelPath, 'edges'>): Stimulus[] => edges.map(({ stimulus }) => stimulus);

export const keyOfPath = (path: ModelPath): string => canonical([path.input, stimuliOfPath(path)]);

/** Maximum distinct results of comparisons to record in one step, which may run a long loop. */
const MAX_RESULTS = 100;

/** The cache of steps is emptied when it has this many states. */
const MAX_CACHED_STATES = 20_000;

/**
 * The state graph of a model, computed on demand with instrumented guards.
 * It only plans runs: expectations come from the original.
 */
export class ModelGraph {
  readonly subject: TestSubject;
  readonly comparisons: GuardComparison[] = [];
  readonly errors = new ModelErrors();
  /** Whether any step so far has read the clock. */
  readsClock = false;
  /** Cached by object, because the key of a state omits the time, which a guard may read. */
  readonly #edges = new Map<SubjectState, Map<string, ModelEdge | undefined>>();
  readonly #starts = new Map<unknown, ModelPath | undefined>();
  #results: ComparisonResult[] = [];
  #inverted: ComparisonResult | undefined;

  constructor(original: TestSubject, reported?: ReportedConditions) {
    const listen = (comparison: GuardComparison): ConditionListener => {
      this.comparisons.push(comparison);
      return (outcome, distance) => {
        const result = { comparison, outcome, distance };
        if (this.#results.length < MAX_RESULTS && !this.#results.some((each) => isSameResult(each, result)))
          this.#results.push(result);
        return this.#inverted && isSameResult(this.#inverted, result) ? !outcome : outcome;
      };
    };
    const machine = withComparisonListeners(original.machine, listen, reported);
    this.subject = subjectLike(original, machine);
  }

  /** Returns undefined if the machine throws. */
  start(input: unknown): ModelPath | undefined {
    return entryOf(this.#starts, input, () => {
      const taken = stepOrErrorCode(() => this.subject.start(input));
      return typeof taken === 'string' ? undefined : { input, edges: [], world: taken.world };
    });
  }

  /** Returns undefined if the stimulus is not possible, or the machine fails. */
  step(from: SubjectState, stimulus: Stimulus): ModelEdge | undefined {
    if (this.#edges.size >= MAX_CACHED_STATES) this.#edges.clear();
    const known = entryOf(this.#edges, from, () => new Map<string, ModelEdge | undefined>());
    return entryOf(known, stimulusKey(stimulus), () => this.take(from, stimulus));
  }

  /** Like `follow`, from the start. */
  run(input: unknown, stimuli: readonly Stimulus[]): ModelPath | undefined {
    const start = this.start(input);
    return start && this.follow(start, stimuli);
  }

  /** Extends a path, and skips the stimuli that are not possible. */
  follow(path: ModelPath, stimuli: readonly Stimulus[]): ModelPath {
    const edges = [...path.edges];
    let { world } = path;
    for (const stimulus of stimuli) {
      const edge = this.step(world, stimulus);
      if (!edge) continue;
      edges.push(edge);
      world = edge.taken.world;
    }
    return { input: path.input, edges, world };
  }

  /** Whether the opposite result would change the step. Otherwise another condition hides a mistake in this one. */
  decides({ from, stimulus, taken }: Pick<ModelEdge, 'from' | 'stimulus' | 'taken'>, result: ComparisonResult) {
    const other = this.#withOpposite(result, () => this.subject.step(from, stimulus));
    return (
      typeof other === 'string' ||
      transitionsOf(other) !== transitionsOf(taken) ||
      other.world.key !== taken.world.key ||
      orderedKey(other.seen.emitted) !== orderedKey(taken.seen.emitted)
    );
  }

  /** Returns the results of the conditions that a start evaluates. */
  comparisonsAtStart(input: unknown): readonly ComparisonResult[] {
    this.#results = [];
    stepOrErrorCode(() => this.subject.start(input));
    return [...this.#results];
  }

  /**
   * Whether a test of a run's last step, or of its start, would fail if a condition had the opposite result.
   * That includes code that would throw, as in `user && user.name`.
   */
  shows({ input, edges }: ModelPath, result: ComparisonResult): boolean {
    const last = edges.at(-1);
    const take = () => (last ? this.subject.step(last.from, last.stimulus) : this.subject.start(input));
    const { seen } = last?.taken ?? take();
    const { count } = failedCopies;
    const other = this.#withOpposite(result, take);
    return typeof other === 'string' || failedCopies.count > count || orderedKey(other.seen) !== orderedKey(seen);
  }

  #withOpposite(result: ComparisonResult, take: () => SubjectStep): SubjectStep | string {
    this.#inverted = result;
    this.#results = [];
    const other = stepOrErrorCode(take);
    this.#inverted = undefined;
    return other;
  }

  /** Like `step`, without the cache. */
  take(from: SubjectState, stimulus: Stimulus): ModelEdge | undefined {
    this.#results = [];
    const { clockReads } = VirtualEnvironment;
    const taken = stepOrError(() => this.subject.step(from, stimulus));
    const readsClock = VirtualEnvironment.clockReads > clockReads;
    this.readsClock ||= readsClock;
    if (isSynodError(taken) || taken.world.status === 'error') {
      this.errors.add(from, stimulus, isSynodError(taken) ? taken : taken.world.error);
      return undefined;
    }
    if (classifyStateGrowth(from, taken.world, stimulus) === 'flood') return undefined;
    const comparisons = [...this.#results];
    const kind = stimulusKind(stimulus, from);
    const label = `${kind} ${transitionsOf(taken)}`;
    const conditions = new Set([
      ...taken.guards.map(({ transition, condition, outcome }) => `${transition}.${condition}=${outcome}`),
      ...comparisons.map(
        (each) => `${each.comparison.id}=${each.outcome}${offsetFromBoundary(each, each.outcome) === 0 ? '!' : ''}`,
      ),
    ]);
    const isRefused = taken.transitions.length === 0;
    const last = comparisons.at(-1);
    const isNearMiss = isRefused && (last ? this.decides({ from, stimulus, taken }, last) : taken.guards.length > 0);
    const decision = `${label} ${[...conditions].sort().join()} ${isNearMiss}`;
    const isUnhandled = isRefused && taken.guards.length === 0 && 'send' in stimulus;
    const names = { kind, label, decision, behaviour: `${JSON.stringify(from.value)} ${decision}` };
    return { from, stimulus, taken, comparisons, readsClock, isRefused, isNearMiss, isUnhandled, ...names };
  }
}

const isSameResult = (a: ComparisonResult, b: ComparisonResult): boolean =>
  a.comparison === b.comparison && a.outcome === b.outcome && a.distance === b.distance;

const transitionsOf = ({ transitions }: SubjectStep): string =>
  [...new Set(transitions.map(({ transition }) => transition))].join();
