import { type CheckConfiguration, nextRandom, type Roles, SynodError } from '@synod/protocol';
import { type Counterexample, tell } from './counterexample.ts';
import { type StateGraph, StateGraphs } from './graph.ts';
import { Judgement } from './search/judgement.ts';
import { type Action, actionOf, ancestry, type Path, retrace, successor, withLastStep } from './search/path.ts';
import { Search } from './search/search.ts';
import { inWords, type Wording } from './words.ts';
import { Expansion } from './world/expansion.ts';
import { type Row, World } from './world/world.ts';

/** A possible next step. */
export interface ModelChoice extends Wording {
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
export interface LookBounds {
  /** Maximum number of distinct states. Default 200,000. */
  readonly maxWorlds?: number;
}

/** A run of a model. It is immutable, so several runs can continue from it. */
export type ModelRun = Path & { readonly run: 'of a model' };

/**
 * Explores a model step by step: it lists the possible next steps of a state and executes the chosen one. It does not use symmetry or
 * other reductions.
 * @throws SynodError `MODEL_INVALID`, `PROPERTY_FAILED` as the checker does.
 */
export class ModelBrowser {
  readonly #world: World;
  readonly #judgement: Judgement;
  readonly #expansion: Expansion;
  readonly #graphs: StateGraphs;

  constructor(configuration: CheckConfiguration, roles: Roles) {
    this.#world = new World(configuration, roles);
    this.#judgement = new Judgement(this.#world);
    this.#expansion = new Expansion(this.#world);
    this.#graphs = new StateGraphs(this.#world);
  }

  /** The empty run, at the initial state. */
  get start(): ModelRun {
    return runOf({ rows: [this.#world.initial()], actions: [] });
  }

  /** Returns the run as a trace, with its steps as text. */
  tell(run: ModelRun): Counterexample {
    return tell(this.#world, run, undefined);
  }

  /** Returns the possible next steps after the first `steps` steps of a run. */
  choices(run: ModelRun, steps: number): ModelChoices {
    const { next, ended } = this.#after(run, steps);
    const choices = next.map(({ action }) => ({ id: idOf(action), ...inWords(this.#world, action) }));
    return { choices, ...(ended !== undefined && { ended }) };
  }

  /**
   * Returns the run that continues with a choice after the first `steps` steps.
   * @throws SynodError `CHOICE_UNKNOWN`.
   */
  take(run: ModelRun, steps: number, choice: string): ModelRun {
    const chosen = this.#after(run, steps).next.find(({ action }) => idOf(action) === choice);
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
      walked = extended(walked, at, next[Math.floor(drawn * next.length)] as Next);
    }
    return at === steps ? upTo(run, steps) : walked;
  }

  /**
   * Finds a shortest run that violates an `always` or `step` property or an assertion of a machine. Returns undefined if there is none within
   * the limits.
   */
  counterexample({
    maxWorlds = 200_000,
  }: LookBounds = {}): { readonly property: string; readonly run: ModelRun } | undefined {
    const search = new Search(this.#world);
    const found = () => [...search.findings].find(([sought]) => sought === 'assertions' || sought.kind !== 'sometimes');
    while (!found() && search.distinct < maxWorlds && search.advance()) {}
    const [sought, finding] = found() ?? [];
    if (!sought || !finding) return undefined;
    const property = sought === 'assertions' ? '' : sought.name;
    const path = retrace(search, ancestry(search, finding.at), undefined);
    return { property, run: runOf(finding.step ? withLastStep(this.#world, path, finding.step) : path) };
  }

  /**
   * Returns all states of a small model and the steps between them.
   * @throws SynodError `GRAPH_TOO_LARGE` for a model with more than `limit` states.
   */
  graph(limit: number): StateGraph {
    return this.#graphs.graph(limit);
  }

  /** Returns the number, in the graph, of the state after the first `steps` steps of a run; undefined before `graph` was called. */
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

  #after(run: Path, steps: number): { readonly next: readonly Next[]; readonly ended?: string } {
    const row = rowOf(run, steps);
    if (run.actions[steps - 1]?.outcome?.failure !== undefined)
      return { next: [], ended: 'A machine failed in the last step, so the run ends here.' };
    if (!Judgement.isWithin(this.#judgement.of(row)))
      return {
        next: [],
        ended: 'This world is outside the bounds of the model, so the checker does not continue from here.',
      };
    const next: Next[] = [];
    this.#expansion.each(row, () =>
      next.push({ row: successor(row, this.#expansion), action: actionOf(this.#expansion) }),
    );
    return next.length > 0 ? { next } : { next, ended: 'No further step is possible.' };
  }
}

interface Next {
  readonly row: Row;
  readonly action: Action;
}

const runOf = ({ rows, actions }: Path): ModelRun => ({ run: 'of a model', rows, actions });

/** @throws SynodError `STEP_UNKNOWN`. */
function rowOf(run: Path, steps: number): Row {
  const row = run.rows[steps];
  if (row) return row;
  throw new SynodError(
    'STEP_UNKNOWN',
    `The run has ${run.actions.length} steps, so there is no step ${steps}; use a number from 0 to ${run.actions.length}.`,
  );
}

const upTo = (run: Path, steps: number): ModelRun =>
  runOf({ rows: run.rows.slice(0, steps + 1), actions: run.actions.slice(0, steps) });

const extended = (run: Path, steps: number, { row, action }: Next): ModelRun =>
  runOf({ rows: [...run.rows.slice(0, steps + 1), row], actions: [...run.actions.slice(0, steps), action] });

const idOf = ({ kind, actor, event, sent }: Action): string => [kind, actor, event, sent].join('.');
