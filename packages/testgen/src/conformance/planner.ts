import { withPatchedGlobals } from '@synod/statechart/internal';
import { runPaced } from '../explore/pace.ts';
import { DEFAULT_BOUNDS, DEFAULT_SEARCH_WORK } from '../search/bounds.ts';
import { searchForCoverage } from '../search/search.ts';
import { runPhase } from '../search/slice.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import { Budget } from '../world/work.ts';
import type { ModelPath } from './graph.ts';
import { ModelSurvey } from './survey.ts';
import { BiasedWalker } from './walker.ts';

/** The bounds of each phase of the search. */
const BOUNDS = { ...DEFAULT_BOUNDS, work: DEFAULT_SEARCH_WORK };

/**
 * How many parts of the search precede the first run.
 * A part is, for example, all steps from one state. The number doubles with each run.
 */
const FIRST_PARTS = 200;

/**
 * Rating steps pays while some sequences of three behaviours have not occurred. So a model gets one rated run for this
 * many such sequences, but at least `MIN_RATED_RUNS`. Of the later runs, one in `RATED_INTERVAL` is rated.
 */
const SEQUENCES_PER_RUN = 300;
const MIN_RATED_RUNS = 3;
const RATED_INTERVAL = 40;

const UNFINISHED = 'The runs ended before the search of the model did; take more runs to aim at all that it finds.';

const SLOW_STEPS =
  'Some steps of the model took too long and were skipped, so the same seed may give other runs next time.';

type SearchPhase = Generator<{ readonly worlds: number }, void>;

interface PlannerOptions {
  readonly seed: number;
  readonly signal?: AbortSignal | undefined;
  /** Whether the system has a `wait`. It is asked only if the model reads the clock. Default: no. */
  readonly canWait?: () => Promise<boolean>;
  /** Called at intervals during a long search, with the number of states found. */
  readonly onSearch?: (worlds: number) => void;
}

/**
 * Plans the random runs that are played on a system, and searches the model between them.
 * The same seed gives the same runs.
 */
export class RunPlanner {
  /** The states and runs that the search has found so far. */
  readonly survey: ModelSurvey;
  readonly notes: string[] = [];
  readonly #options: PlannerOptions;
  /** The remaining phases of the search. */
  readonly #phases: SearchPhase[];
  readonly #walker: BiasedWalker;
  readonly #budget = new Budget(BOUNDS);
  #nextParts = FIRST_PARTS;
  #runsAfterSearch = 0;

  constructor(subject: TestSubject, payloads: Payloads, options: PlannerOptions) {
    this.#options = options;
    this.survey = withPatchedGlobals(() => new ModelSurvey(subject, payloads, BOUNDS));
    this.#walker = new BiasedWalker(this.survey, options.seed);
    this.#phases = [this.#searchModel(subject, payloads)];
  }

  /** The notes for the report of a pass, about the search and the steps that were left out. */
  get gaps(): readonly string[] {
    return [...(this.#isSearching ? [UNFINISHED] : []), ...this.survey.graph.errors.notes];
  }

  /** Returns the next run. It exceeds `length` only if a behaviour cannot be reached in fewer steps. */
  async next(length: number): Promise<ModelPath> {
    // If no inferred input starts the machine, only the search can find one.
    await this.search(this.survey.starts.length > 0 ? this.#nextParts : Infinity);
    this.#nextParts *= 2;
    const run = this.#isSearching ? 0 : ++this.#runsAfterSearch;
    const rated = Math.max(MIN_RATED_RUNS, this.survey.behaviours.size ** 3 / SEQUENCES_PER_RUN);
    // Only rated runs aim at timers.
    const isRated = run <= rated || run % RATED_INTERVAL === 0 || this.survey.longestDelayMs > 0;
    return withPatchedGlobals(() => (isRated ? this.#walker.next(length) : this.#walker.nextUnrated(length)));
  }

  /** Continues the search for some parts, or to its end. */
  async search(parts = Infinity): Promise<void> {
    const { graph, clock } = this.survey;
    this.#budget.partsUntilPause = parts;
    await this.#resume();
    if (!graph.readsClock || clock.mayWait || !(await this.#options.canWait?.())) return;
    clock.mayWait = true;
    this.#phases.push(this.#surveyPhase(this.survey.exploreWithWaits({ endsEarly: true })));
    await this.#resume();
  }

  async #resume(): Promise<void> {
    if (!this.#isSearching) return;
    await runPaced(this.#untilPause(), ({ worlds }) => this.#options.onSearch?.(worlds));
    this.#walker.updateGoals();
  }

  get #isSearching(): boolean {
    return this.#phases.length > 0;
  }

  *#untilPause(): SearchPhase {
    while (this.#phases[0] && this.#budget.partsUntilPause > 0) {
      const next = this.#phases[0].next();
      if (next.done) this.#phases.shift();
      else yield next.value;
    }
  }

  *#searchModel(subject: TestSubject, payloads: Payloads): SearchPhase {
    const control = { signal: this.#options.signal, budget: this.#budget };
    const coverage = new CoverageTracker(subject, ['transitions', 'guards']);
    const { witnesses, worlds, ended } = yield* searchForCoverage(subject, payloads, coverage, BOUNDS, control);
    if (ended === 'slow') this.notes.push(SLOW_STEPS);
    yield* this.#surveyPhase(this.survey.explore(witnesses.values(), { endsEarly: true }), worlds);
  }

  *#surveyPhase(parts: Iterator<void>, worldsBefore = 0): SearchPhase {
    const progress = () => ({ worlds: Math.max(worldsBefore, this.survey.states.size) });
    this.#budget.spent = 0;
    const stop = yield* runPhase(parts, BOUNDS, progress, this.#options.signal, this.#budget);
    if (stop === 'slow' && !this.notes.includes(SLOW_STEPS)) this.notes.push(SLOW_STEPS);
  }
}
