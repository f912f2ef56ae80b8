import { withPatchedGlobals } from '@synod/protocol/internal';
import { runPaced } from '../explore/pace.ts';
import { DEFAULT_BOUNDS, DEFAULT_SEARCH_WORK } from '../search/bounds.ts';
import { searchForCoverage } from '../search/search.ts';
import { runPhase } from '../search/slice.ts';
import type { Payloads, TestSubject } from '../steps/subject.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import type { ModelPath } from './graph.ts';
import { ModelSurvey } from './survey.ts';
import { BiasedWalker } from './walker.ts';

/** The bounds of each of the two phases of the search. */
const BOUNDS = { ...DEFAULT_BOUNDS, work: DEFAULT_SEARCH_WORK };

const SLOW_STEPS =
  'Some steps of the model took too long and were skipped, so the same seed may give other runs next time.';

interface PlannerOptions {
  readonly seed: number;
  readonly signal?: AbortSignal | undefined;
  /** Whether the system has a `wait`. It is asked only if the model reads the clock. Default: no. */
  readonly canWait?: () => Promise<boolean>;
  /** Called at intervals during a long search, with the number of states found. */
  readonly onSearch?: (worlds: number) => void;
}

/** Plans the random runs that are played on a system. The same seed gives the same runs. */
export class RunPlanner {
  /** What the search has found so far. */
  readonly survey: ModelSurvey;
  readonly notes: string[] = [];
  readonly #options: PlannerOptions;
  readonly #search: Generator<{ readonly worlds: number }, void>;
  #walker: BiasedWalker | undefined;

  constructor(subject: TestSubject, payloads: Payloads, options: PlannerOptions) {
    this.#options = options;
    this.survey = withPatchedGlobals(() => new ModelSurvey(subject, payloads, BOUNDS));
    this.#search = this.#searchModel(subject, payloads);
  }

  /** Returns the next run. It exceeds `length` only if a behaviour cannot be reached in fewer steps. */
  async next(length: number): Promise<ModelPath> {
    await runPaced(this.#search, ({ worlds }) => this.#options.onSearch?.(worlds));
    await this.#searchTime();
    const walker = this.#walker ?? new BiasedWalker(this.survey, this.#options.seed);
    this.#walker = walker;
    return withPatchedGlobals(() => walker.next(length));
  }

  async #searchTime(): Promise<void> {
    const [{ survey }, { canWait, signal, onSearch }] = [this, this.#options];
    if (!survey.graph.readsClock || survey.clock.mayWait || !(await canWait?.())) return;
    await runPaced(
      runPhase(survey.exploreWithWaits(), BOUNDS, () => survey.states.size, signal),
      onSearch,
    );
  }

  *#searchModel(subject: TestSubject, payloads: Payloads) {
    const { signal } = this.#options;
    const coverage = new CoverageTracker(subject, ['transitions', 'guards']);
    const { witnesses, worlds, ended } = yield* searchForCoverage(subject, payloads, coverage, BOUNDS, { signal });
    const progress = () => ({ worlds: Math.max(worlds, this.survey.states.size) });
    const stop = yield* runPhase(this.survey.explore(witnesses.values()), BOUNDS, progress, signal);
    if ([ended, stop].includes('slow')) this.notes.push(SLOW_STEPS);
  }
}
