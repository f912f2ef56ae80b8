import type { Payloads, TestSubject } from '../steps/subject.ts';
import type { CoverageTracker } from '../targets/tracker.ts';
import { deadlineOf, type SearchBounds } from './bounds.ts';
import { CoverageExplorer } from './explorer.ts';
import type { CoverageSearchResult, SearchProgress } from './result.ts';
import { runSlice } from './slice.ts';

export type { CoverageSearchResult, SearchEndReason, SearchProgress } from './result.ts';

/**
 * Explores a machine until all targets are covered or a bound is reached. The order is breadth-first, but repeats of a state value get
 * lower priority, so an ever-growing context cannot starve other states. States that add coverage come first. With `sendToChildren`, it
 * then sends events directly to child machines. It yields periodically, so that the caller can show progress or abort.
 */
export function* searchForCoverage(
  subject: TestSubject,
  payloads: Payloads,
  coverage: CoverageTracker,
  bounds: SearchBounds,
  sendToChildren = false,
): Generator<SearchProgress, CoverageSearchResult, boolean | undefined> {
  const explorer = new CoverageExplorer(subject, payloads, coverage, bounds);
  const deadline = deadlineOf(bounds);
  explorer.start();
  let turns = explorer.turns(sendToChildren);
  let hasSkipped = false;
  for (let slice = runSlice(turns, bounds); slice !== 'done'; slice = runSlice(turns, bounds)) {
    // The state that took too long has left the queue, so the search goes on without it.
    if (slice === 'stuck') [turns, hasSkipped] = [explorer.turns(sendToChildren), true];
    if (performance.now() >= deadline && explorer.ended !== 'covered')
      return explorer.result(hasSkipped ? 'slow' : 'time');
    if ((yield explorer.progress) === false) return explorer.result('aborted');
  }
  const { ended = 'aborted' } = explorer;
  return explorer.result(hasSkipped && ended !== 'covered' ? 'slow' : ended);
}
