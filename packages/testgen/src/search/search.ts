import type { Payloads, TestSubject } from '../steps/subject.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { Budget } from '../world/work.ts';
import type { SearchBounds } from './bounds.ts';
import { CoverageExplorer } from './explorer.ts';
import { SearchObservations } from './notes.ts';
import type { CoverageSearchResult, SearchProgress } from './result.ts';
import { runPhase } from './slice.ts';

/**
 * Explores a machine until all targets are covered or a bound is reached. The order is breadth-first, but repeats of a
 * state value get lower priority, so an ever-growing context cannot starve other states. States that add coverage come
 * first. With `sendToChildren`, it then sends events directly to child machines. It yields periodically, so that the
 * caller can show progress.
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
