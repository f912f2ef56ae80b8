import { streamOf } from '@synod/protocol';
import { guessOf } from '../app/guesses/guesses.ts';
import type { App } from '../app/model/app.ts';
import { AppCoverage } from '../app/model/coverage.ts';
import { followSteps, lastOf } from '../app/search/confirm.ts';
import { goalOf, NO_DEADLOCK, NO_LOOPS } from '../app/search/goals.ts';
import { lookaheadOf } from '../app/search/lookahead.ts';
import { RandomAppRuns } from '../app/search/random-runs.ts';
import { openSuspectsOf, type SearchOutcome, type Suspect } from '../app/search/search.ts';
import { tryOtherValues, type ValueRounds } from '../app/solve/untried.ts';
import { noteUncontrolled } from '../app/steps/uncontrolled.ts';
import { runPaced } from '../explore/pace.ts';
import { stepsTo } from '../explore/search.ts';
import { Budget } from '../world/work.ts';
import { addPauses, needsDraws, needsPauses, restsOnEarlyReading, samplesTime } from './ambient.ts';
import { ChartSearch } from './chart-search.ts';
import { repeat, searchCompletely, settleDoubts, withoutSuspects } from './complete.ts';
import { Quantities, type Sizes } from './quantities.ts';
import { type CompleteModel, SmallModel } from './small-model.ts';
import type { CheckProgress } from './work.ts';

const MAX_RUNS = 1_000;

export interface StagedOutcome extends SearchOutcome {
  /** Undefined if the search has covered all runs. */
  readonly extent?: {
    readonly quantities: Quantities;
    /** The bounds of the small model, or else the largest sizes of the quantities that have no end. */
    readonly sizes: Sizes;
    readonly isComplete: boolean;
  };
}

/** Searches an app of any size with a fixed amount of work. */
export async function searchInStages(app: App, check: CheckProgress): Promise<StagedOutcome> {
  const { isPartial } = check;
  for (;;) {
    const outcome = await new Stages(app, check).run();
    const mustPin =
      !app.time.pinsReadings && [...outcome.suspects.values()].some((each) => restsOnEarlyReading(app, each));
    if (!app.hasImpossibleRuns && !mustPin) return outcome;
    if (app.options.signal?.aborted) return withoutSuspects(outcome);
    if (mustPin) app.time.pinReadings();
    check.isPartial = isPartial;
    app.forgetRuns();
  }
}

/**
 * 1. A complete search ends the check of a small app.
 * 2. The search of the chart reaches as many transitions as it can.
 * 3. A small model is searched completely. It counts if it has all of those transitions.
 * 4. Otherwise, random runs follow.
 */
class Stages {
  readonly #app: App;
  readonly #check: CheckProgress;
  readonly #quantities: Quantities;
  readonly #rounds: ValueRounds = { used: 0 };
  readonly #outcome = { suspects: new Map<string, Suspect>(), states: 0 };

  constructor(app: App, check: CheckProgress) {
    this.#app = app;
    this.#check = check;
    this.#quantities = new Quantities(app);
  }

  async run(): Promise<StagedOutcome> {
    const app = this.#app;
    const quantities = this.#quantities;
    app.time.resetWaits();
    const first = await this.#check.withWork(app, 'complete', () => searchCompletely(app, this.#check));
    this.#include(first);
    if (this.#isStopped) return first;
    const lacksRuns = app.dropCutOffs() || app.time.pinsReadings || needsPauses(app) || needsDraws(app);
    if (!lacksRuns && !(await this.#check.withWork(app, 'values', () => this.#canFillForm()))) return first;
    app.undecided.clear();
    const chart = new ChartSearch(app, quantities, this.#outcome.suspects);
    await this.#check.withWork(app, 'chart', () => this.#searchChart(chart));
    const model = this.#goesOn() ? await this.#check.withWork(app, 'model', () => this.#searchModel(chart)) : undefined;
    const isComplete =
      model !== undefined && !needsDraws(app) && !samplesTime(app) && this.#undecidedBuiltIns.length === 0;
    const runs =
      isComplete || !this.#goesOn() ? 0 : await this.#check.withWork(app, 'random', () => this.#takeRuns(chart));
    if (!isComplete) await this.#settleStuckRuns();
    app.dropCutOffs();
    this.#assumeUndecided();
    if (this.#isStopped) app.gaps.add('The search was cut off.');
    noteUncontrolled(app);
    this.#check.isPartial ||= !isComplete;
    const sizes = isComplete ? model.bounds : chart.grown;
    return {
      ...this.#outcome,
      ...(isComplete && { states: model.states }),
      ...(runs > 0 && { runs }),
      extent: { quantities, sizes, isComplete },
    };
  }

  /** Whether the search of the chart opens a guard that stays closed in all runs with the samples. */
  async #canFillForm(): Promise<boolean> {
    const app = this.#app;
    const closed = app.coverage.missingOutcomes.filter(
      ({ isRuledOut, record }) => !isRuledOut && record.fields.size > 0,
    );
    if (closed.length === 0) return false;
    const own = new AppCoverage();
    const chart = app.offRecord(() => new ChartSearch(app, new Quantities(app), new Map()), own);
    const isOpen = () => closed.some(({ decision }) => own.decisions.get(decision)?.outcomes.size === 2);
    await this.#repeat(() => !isOpen() && app.offRecord(() => chart.advance('value'), own));
    return isOpen();
  }

  get #undecidedBuiltIns(): readonly string[] {
    return [NO_DEADLOCK, NO_LOOPS].filter((name) => this.#app.undecided.has(name));
  }

  /** The user's own properties stay undecided. A pass does not promise a proof of those that nobody has asked for. */
  #assumeUndecided(): void {
    const { assumptions, undecided } = this.#app;
    for (const name of this.#undecidedBuiltIns) {
      assumptions.add('bounds', undecided.get(name) as string);
      undecided.delete(name);
    }
  }

  get #isStopped(): boolean {
    const { signal, first } = this.#app.options;
    const isFound = first && openSuspectsOf(this.#app, this.#outcome).length > 0;
    return Boolean(signal?.aborted || this.#app.hasImpossibleRuns || isFound);
  }

  /** The last two stages are left out once the verdict is known. */
  #goesOn(): boolean {
    const app = this.#app;
    const isGuessed = (suspect: Suspect) => app.offRecord(() => guessOf(app, suspect));
    app.dropCutOffs();
    if (this.#isStopped || this.#check.isPartial || app.hasOpenGaps) return false;
    return openSuspectsOf(app, this.#outcome).every(isGuessed);
  }

  #include({ suspects, states }: SearchOutcome): void {
    const outcome = this.#outcome;
    outcome.states = Math.max(outcome.states, states);
    // The seed of a run means nothing to `synod sim`.
    for (const [key, suspect] of suspects)
      if (suspect.steps.length < (outcome.suspects.get(key)?.steps.length ?? Infinity))
        outcome.suspects.set(key, { ...suspect, seed: undefined });
  }

  /** Calls `work` until it returns false, the stage has no work left, or the app is stale. */
  #repeat(work: () => boolean, progress: SearchOutcome = this.#outcome): Promise<void> {
    return repeat(this.#app, progress, () => !this.#app.budget.exceeded && work());
  }

  /**
   * Adopts new keys, values and pauses. Returns whether there were any.
   * The runs so far stay possible, but a run that was stuck may now have a way out.
   */
  #refresh(): boolean {
    const app = this.#app;
    const { suspects } = this.#outcome;
    app.updateKeys();
    if (needsPauses(app) && !app.time.waits) {
      addPauses(app, []);
      app.markStale();
    }
    if (app.hasImpossibleRuns || !app.refresh()) return false;
    const decide = lookaheadOf(app, suspects);
    const restore = app.useBudget(new Budget({}));
    for (const [key, { violation, input, steps }] of [...suspects].filter(([, { isStuck }]) => isStuck)) {
      suspects.delete(key);
      const { state } = lastOf(followSteps(app, input, steps));
      const goal = goalOf(app, state, violation.property);
      if (goal) decide(state, goal, () => steps);
    }
    restore();
    return true;
  }

  #tryOtherValues(forAllGuards: boolean): Promise<void> {
    const app = this.#app;
    const trials = tryOtherValues(app, this.#outcome.suspects, forAllGuards, this.#rounds);
    const charged = { next: () => app.budget.charge(() => trials.next()) };
    return this.#check.withWork(app, 'values', () =>
      runPaced(charged, () => app.options.onProgress?.(this.#outcome.states)),
    );
  }

  async #searchChart(chart: ChartSearch): Promise<void> {
    const app = this.#app;
    const advance = (least: 'value' | 'goal') => {
      this.#outcome.states = Math.max(this.#outcome.states, chart.visits.size);
      return chart.advance(least);
    };
    this.#refresh();
    let conditions = -1;
    for (const least of ['value', 'goal'] as const)
      while (!this.#isStopped) {
        await this.#repeat(() => advance(least));
        app.updateKeys();
        if (!app.isStale && !app.budget.exceeded && conditions < chart.conditions) {
          conditions = chart.conditions;
          await this.#tryOtherValues(true);
        }
        if (!this.#refresh()) break;
        chart.revisit();
      }
  }

  /** Returns the largest model that was searched completely, unless it lacks a transition of another run. */
  async #searchModel(chart: ChartSearch): Promise<CompleteModel | undefined> {
    const app = this.#app;
    while (!app.budget.exceeded && !this.#isStopped) {
      const model = new SmallModel(app, this.#quantities, chart.largest);
      const { search } = model;
      await this.#repeat(() => model.advance(), search);
      search.findStuck();
      const { complete } = model;
      const counts = complete?.transitions === app.coverage.chart.countTaken(app.machines);
      app.updateKeys();
      // A model without bounds has every way out, however long it is.
      if (counts && complete?.bounds.size === 0) app.undecided.clear();
      if (counts) await this.#check.withWork(app, 'values', () => settleDoubts(app, search));
      this.#include(search);
      if (counts) await this.#tryOtherValues(true);
      if (!this.#refresh()) return counts && !app.dropCutOffs() ? complete : undefined;
    }
    return undefined;
  }

  /** Every second run begins in a state of the chart's search. Returns the number of runs. */
  async #takeRuns(chart: ChartSearch): Promise<number> {
    const app = this.#app;
    const visits = [...chart.visits];
    let runs = 0;
    do {
      const random = new RandomAppRuns(app, needsDraws(app));
      for (const [key, suspect] of this.#outcome.suspects) random.suspects.set(key, suspect);
      await this.#repeat(() => {
        const visit = ++runs % 2 === 0 && visits.length > 0 ? streamOf(runs, 'start').pick(visits) : undefined;
        random.take(runs, visit && followSteps(app, visit.state.input, stepsTo(visit)));
        return runs < MAX_RUNS;
      });
      this.#include(random);
    } while (this.#refresh() && runs < MAX_RUNS);
    return runs;
  }

  /** Withdraws the stuck runs that another value might continue. */
  async #settleStuckRuns(): Promise<void> {
    do await this.#tryOtherValues(false);
    while (this.#refresh());
  }
}
