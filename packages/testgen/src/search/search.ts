import type { Payloads, TestSubject } from '../steps/subject.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { Budget } from '../world/work.ts';
import type { SearchBounds } from './bounds.ts';
import { CoverageExplorer } from './explorer.ts';
import { SearchObservations } from './notes.ts';
import type { SearchNode } from './run.ts';
import { runPhase } from './slice.ts';

export interface SearchProgress {
  readonly worlds: number;
  readonly covered: number;
  readonly targets: number;
}

/**
 * Why a search ended: everything is covered, nothing is left to explore, the named bound was reached, or it was aborted.
 * `clock` is like `exhausted`, except that a guard may have another result at a time that was not tried. `slow` means
 * that states were skipped, because their steps took too long.
 */
export type SearchEndReason =
  | 'covered'
  | 'exhausted'
  | 'clock'
  | 'worlds'
  | 'depth'
  | 'patience'
  | 'work'
  | 'time'
  | 'slow'
  | 'aborted';

export interface CoverageSearchResult {
  /** The shortest run found for each target. */
  readonly witnesses: ReadonlyMap<string, SearchNode>;
  readonly notes: SearchObservations;
  readonly worlds: number;
  /** The number of steps taken, including steps to already visited states. */
  readonly steps: number;
  readonly ended: SearchEndReason;
}

/**
 * Explores a machine until all targets are covered or a bound is reached. The order is breadth-first, but repeats of a state value get
 * lower priority, so an ever-growing context cannot starve other states. States that add coverage come first. With `sendToChildren`, it
 * then sends events directly to child machines. It yields periodically, so that the caller can show progress.
 */
export function* searchForCoverage(
  subject: TestSubject,
  payloads: Payloads,
  coverage: CoverageTracker,
  bounds: SearchBounds,
  {
    sendToChildren = false,
    signal,
    budget = new Budget(bounds),
  }: { readonly sendToChildren?: boolean; readonly signal?: AbortSignal | undefined; readonly budget?: Budget } = {},
): Generator<SearchProgress, CoverageSearchResult> {
  const explorer = new CoverageExplorer({ subject, payloads, coverage, bounds, notes: new SearchObservations() });
  explorer.start();
  const run = () => runPhase(explorer.turns(sendToChildren), bounds, () => explorer.progress, signal, budget);
  const first = yield* run();
  let stop = first;
  // The state that took too long has left the queue, so the search goes on without it.
  while (stop === 'slow' && !budget.exceeded) stop = yield* run();
  const { ended = 'aborted' } = explorer;
  return explorer.result(stop === 'aborted' ? stop : ended === 'covered' ? ended : (first ?? ended));
}
