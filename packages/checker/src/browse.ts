import { type CheckConfiguration, nextRandom, SynodError } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { Roles } from '@synod/protocol/internal/verify';
import { checkOptions } from '@synod/statechart/internal';
import type { ActorChange } from '@synod/trace/internal';
import { actorChangesOf, type Counterexample, counterexampleOf } from './counterexample.ts';
import { describeAction, type StepDescription } from './describe.ts';
import { type StateGraph, StateGraphCache } from './graph.ts';
import { actionIdOf, findNearestPassing, type ModelSuccessor } from './nearest-passing.ts';
import { PropertyEvaluator } from './search/evaluator.ts';
import {
  ancestorStates,
  appendViolatingStep,
  type ModelPath,
  modelActionOf,
  retracePath,
  successorState,
} from './search/path.ts';
import { StateSearch } from './search/search.ts';
import { StateExpansion } from './space/expansion.ts';
import { LazyNetworkView } from './space/network-view.ts';
import { StateSpace, type StateVector } from './space/state-space.ts';
import { propertyTracksOf } from './tracks.ts';

/** A possible next step. */
export interface ModelChoice extends StepDescription {
  /** Identifies the choice among those of the same state. */
  readonly id: string;
}

/** All possible next steps of a state. */
export interface ModelChoices {
  readonly choices: readonly ModelChoice[];
  /** Why there are no choices, if the model's bounds exclude further steps. */
  readonly ended?: string;
}

/** Limits for `ModelBrowser.counterexample`. */
export interface CounterexampleBounds {
  /** Maximum number of distinct states. Default 200,000. */
  readonly maxWorlds?: number;
}

/** A run of a model. It is immutable, so several runs can continue from it. */
export type ModelRun = ModelPath & { readonly run: 'of a model' };

/**
 * Explores a model step by step: it lists the possible next steps of a state and executes the chosen one.
 * It does not use symmetry or other reductions.
 * @throws SynodError `MODEL_INVALID`, `PROPERTY_FAILED` as the checker does.
 */
export class ModelBrowser {
  readonly #space: StateSpace;
  readonly #evaluator: PropertyEvaluator;
  readonly #expansion: StateExpansion;
  readonly #graphs: StateGraphCache;

  constructor(configuration: CheckConfiguration, roles: Roles) {
    this.#space = new StateSpace(configuration, roles);
    this.#evaluator = new PropertyEvaluator(this.#space);
    this.#expansion = new StateExpansion(this.#space);
    this.#graphs = new StateGraphCache(this.#space);
  }

  /** The empty run, at the initial state. */
  get start(): ModelRun {
    return runOf({ rows: [this.#space.initial()], actions: [] });
  }

  /** Returns the run as a trace, with its steps as text. */
  tell(run: ModelRun): Counterexample {
    return counterexampleOf(this.#space, run, undefined);
  }

  /** Returns the state of an actor after each of its starts, steps and crashes. */
  changes(run: ModelRun): readonly ActorChange[] {
    return actorChangesOf(this.#space, run);
  }

  /**
   * Finds a run that satisfies the property which `run` violates, and shares as many of its first steps as possible.
   * The search is bounded, so it may find none. Without a property of this name, a run passes if no machine fails.
   */
  nearestPassing(run: ModelRun, name: string): { readonly shared: number; readonly run: ModelRun } | undefined {
    const property = this.#space.properties.find((each) => each.name === name);
    const successors = (row: StateVector) => this.#after({ rows: [row], actions: [] }, 0).next;
    // A run that passes `leadsTo` must answer the same `when`.
    const track =
      property?.kind === 'leadsTo' ? propertyTracksOf(this.#space, run).find((each) => each.name === name) : undefined;
    const fixed = track?.changes.at(-1)?.[0] ?? 0;
    const found = findNearestPassing(run, { property, fixed, successors, evaluator: this.#evaluator });
    return found && { shared: found.shared, run: runOf(found.path) };
  }

  /** Returns the network after the first `steps` steps of a run. */
  network(run: ModelRun, steps: number): NetworkView {
    return new LazyNetworkView(this.#space, rowOf(run, steps));
  }

  /** Returns the possible next steps after the first `steps` steps of a run. */
  choices(run: ModelRun, steps: number): ModelChoices {
    const { next, ended } = this.#after(run, steps);
    const choices = next.map(({ action }) => ({ id: actionIdOf(action), ...describeAction(this.#space, action) }));
    return { choices, ...(ended !== undefined && { ended }) };
  }

  /**
   * Returns the run that continues with a choice after the first `steps` steps.
   * @throws SynodError `CHOICE_UNKNOWN`.
   */
  take(run: ModelRun, steps: number, choice: string): ModelRun {
    const chosen = this.#after(run, steps).next.find(({ action }) => actionIdOf(action) === choice);
    if (chosen) return extended(run, steps, chosen);
    throw new SynodError(
      'CHOICE_UNKNOWN',
      `Unknown choice "${choice}" after step ${steps}; call choices() for the possible ones.`,
    );
  }

  /** Continues with up to `count` random steps, chosen uniformly. The same seed gives the same steps. */
  walk(run: ModelRun, steps: number, { count, seed }: { readonly count: number; readonly seed: number }): ModelRun {
    let walked = run;
    let at = steps;
    let random = seed;
    for (; at < steps + count; at++) {
      const { next } = this.#after(walked, at);
      if (next.length === 0) break;
      const [drawn, rest] = nextRandom(random);
      random = rest;
      walked = extended(walked, at, next[Math.floor(drawn * next.length)] as ModelSuccessor);
    }
    return at === steps ? upTo(run, steps) : walked;
  }

  /**
   * Finds a shortest run that violates a safety property or an assertion of a machine.
   * Returns undefined if there is none within the limits.
   */
  counterexample(bounds: CounterexampleBounds = {}): { readonly property: string; readonly run: ModelRun } | undefined {
    checkOptions('counterexample', bounds, 'maxWorlds');
    const { maxWorlds = 200_000 } = bounds;
    const search = new StateSearch(this.#space);
    const found = () => [...search.findings].find(([sought]) => sought === 'assertions' || sought.kind !== 'sometimes');
    while (!found() && search.distinct < maxWorlds && search.advance()) {}
    const [sought, finding] = found() ?? [];
    if (!sought || !finding) return undefined;
    const property = sought === 'assertions' ? '' : sought.name;
    const path = retracePath(search, ancestorStates(search, finding.at), undefined);
    return { property, run: runOf(finding.step ? appendViolatingStep(this.#space, path, finding.step) : path) };
  }

  /**
   * Returns all states of a small model and the steps between them.
   * @throws SynodError `GRAPH_TOO_LARGE` for a model with more than `limit` states.
   */
  graph(limit: number): StateGraph {
    return this.#graphs.graph(limit);
  }

  /**
   * Returns the number, in the graph, of the state after the first `steps` steps of a run;
   * undefined before `graph` was called.
   */
  stateOf(run: ModelRun, steps: number): number | undefined {
    return this.#graphs.stateOf(rowOf(run, steps));
  }

  /**
   * Returns a shortest run to a state of the graph.
   * @throws SynodError `STATE_UNKNOWN`.
   */
  visit(state: number): ModelRun {
    return runOf(this.#graphs.pathTo(state));
  }

  #after(run: ModelPath, steps: number): { readonly next: readonly ModelSuccessor[]; readonly ended?: string } {
    const row = rowOf(run, steps);
    if (run.actions[steps - 1]?.outcome?.failure !== undefined)
      return { next: [], ended: 'A machine failed in the last step, so the run ends here.' };
    if (!PropertyEvaluator.isWithin(this.#evaluator.of(row)))
      return {
        next: [],
        ended: 'This state is outside the bounds of the model, so the checker does not continue from here.',
      };
    const next: ModelSuccessor[] = [];
    this.#expansion.each(row, () =>
      next.push({ row: successorState(row, this.#expansion), action: modelActionOf(this.#expansion) }),
    );
    return next.length > 0 ? { next } : { next, ended: 'No further step is possible.' };
  }
}

const runOf = ({ rows, actions }: ModelPath): ModelRun => ({ run: 'of a model', rows, actions });

/** @throws SynodError `STEP_UNKNOWN`. */
function rowOf(run: ModelPath, steps: number): StateVector {
  const row = run.rows[steps];
  if (row) return row;
  throw new SynodError(
    'STEP_UNKNOWN',
    `The run has ${run.actions.length} steps, so there is no step ${steps}; use a number from 0 to ${run.actions.length}.`,
  );
}

const upTo = (run: ModelPath, steps: number): ModelRun =>
  runOf({ rows: run.rows.slice(0, steps + 1), actions: run.actions.slice(0, steps) });

const extended = (run: ModelPath, steps: number, { row, action }: ModelSuccessor): ModelRun =>
  runOf({ rows: [...run.rows.slice(0, steps + 1), row], actions: [...run.actions.slice(0, steps), action] });
