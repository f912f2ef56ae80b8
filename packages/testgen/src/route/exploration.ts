import type { App, AppHooks } from '../app/model/app.ts';
import type { AppState, AppTransition } from '../app/model/state.ts';
import { followSteps, lastOf } from '../app/search/confirm.ts';
import { AppSearch, tryAppStep } from '../app/search/search.ts';
import { tryOtherValues } from '../app/solve/untried.ts';
import { omittedSteps } from '../app/steps/playable.ts';
import { startsOf } from '../app/steps/transition.ts';
import { ChartSearch, type Visit } from '../check/chart-search.ts';
import { isOffered } from '../check/position.ts';
import { Quantities } from '../check/quantities.ts';
import type { AppStep } from '../steps/app-step.ts';
import { structuralKey } from '../values/identity.ts';
import { entryOf } from '../values/memoize.ts';
import { Budget } from '../world/work.ts';
import { Arrivals } from './arrivals.ts';

/** The units of work for the first breadth-first search, for each later one, and for the whole exploration. */
const WORK = { first: 1_500, later: 10_000, all: 120_000 };

export interface GivenRun {
  readonly input: unknown;
  readonly steps: readonly AppStep[];
}

/** Runs the searches of the check piece by piece, and notes where their steps arrive. */
export class Exploration {
  readonly arrivals = new Arrivals();
  readonly app: App;
  /** The steps with which each run begins. */
  readonly prefix: readonly AppStep[];
  isInFirstSearch = true;
  isOver = false;
  #isAside = false;
  readonly #work: Generator<void>;
  /** For each input, the results of the runs that were repeated with it. */
  readonly #repeated = new Map<string, Map<AppState['run'], Visit | undefined>>();

  /** From the `start`, it also goes on from each state of `run`, whose values a search may never find. */
  constructor(createApp: (hooks: AppHooks) => App, { input, steps }: GivenRun, from: 'start' | 'end') {
    const app: App = createApp({
      extend: (state, listed) => omittedSteps(app, state, listed),
      onStep: (before, taken) => {
        if (!this.#isAside) this.arrivals.add(before, taken);
      },
    });
    this.app = app;
    this.prefix = from === 'end' ? steps : [];
    app.useBudget(new Budget({ work: WORK.all, countsOverhead: true }));
    // A guard that the run has opened may have to be opened again.
    const run = this.aside(() => followSteps(app, input, steps));
    const given = from === 'end' ? [{ ...lastOf(run), step: undefined, members: [] }] : run;
    for (const [at, taken] of given.entries()) this.arrivals.add(given[at - 1]?.state, taken);
    const starts = () => (from === 'end' ? given : [...run.slice(0, 1), ...startsOf(app)]);
    this.#work = this.#search(starts, given);
  }

  get spent(): number {
    return this.app.budget.spent;
  }

  advance(): void {
    const { budget } = this.app;
    this.isOver = budget.charge(() => this.#work.next()).done === true || budget.exceeded !== undefined;
  }

  /** Takes steps that are no part of the exploration. */
  aside<T>(takeSteps: () => T): T {
    const wasAside = this.#isAside;
    this.#isAside = true;
    try {
      return this.app.offRecord(takeSteps);
    } finally {
      this.#isAside = wasAside;
    }
  }

  *#search(starts: () => readonly AppTransition[], given: readonly AppTransition[]): Generator<void> {
    const { app } = this;
    yield* this.#breadthFirst(starts(), WORK.first);
    this.isInFirstSearch = false;
    this.#refresh();
    const chart = new ChartSearch(app, new Quantities(app), new Map(), starts);
    let visit: Visit | undefined;
    for (const taken of given) visit = chart.add(taken, visit);
    let conditions = -1;
    for (const least of ['value', 'pair'] as const)
      for (;;) {
        while (!app.isStale && chart.advance(least)) yield;
        if (!app.isStale && (yield* this.#repeatWithInputs(starts(), chart))) continue;
        app.updateKeys();
        if (!app.isStale && conditions < chart.conditions) {
          conditions = chart.conditions;
          // Only the work limits the rounds, because each page of a long form can need one.
          yield* tryOtherValues(app, new Map(), true, { used: 0 });
        }
        if (!this.#refresh()) break;
        chart.revisit();
      }
    do yield* this.#breadthFirst(starts(), WORK.later);
    while (this.#refresh());
  }

  /**
   * Repeats the known runs with each input, because a flag in the input may decide only after many steps.
   * Returns whether that has reached a new state.
   */
  *#repeatWithInputs(starts: readonly AppTransition[], chart: ChartSearch): Generator<void, boolean> {
    const { app, arrivals } = this;
    const { runs } = arrivals;
    const inputs = new Map(
      starts.filter(({ isFatal }) => !isFatal).map((start) => [structuralKey(start.state.input), start]),
    );
    for (const [key, start] of inputs.size > 1 ? inputs : []) {
      const known = entryOf(this.#repeated, key, () => new Map<AppState['run'], Visit | undefined>());
      const repeat = (run: AppState['run']): Visit | undefined => {
        if (!run.parent || !run.step) return { state: start.state };
        if (known.has(run)) return known.get(run);
        const before = repeat(run.parent);
        const isPossible = before && isOffered(app, before.state, run.step);
        const taken = isPossible ? tryAppStep(app, before.state, run.step).taken : undefined;
        known.set(run, taken && chart.add(taken, before));
        return known.get(run);
      };
      for (const run of runs) repeat(run);
      yield;
    }
    return arrivals.runs.length > runs.length;
  }

  *#breadthFirst(starts: readonly AppTransition[], work: number): Generator<void> {
    this.#refresh();
    const search = new AppSearch(this.app, starts);
    for (const end = this.spent + work; search.depth !== undefined && this.spent < end; yield) search.expand();
  }

  /** Adopts new keys and values. Returns whether there were any. */
  #refresh(): boolean {
    this.app.updateKeys();
    return this.app.refresh();
  }
}
