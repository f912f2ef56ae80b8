import type { ExploreResult } from '@synod/testgen';
import type { ExploreProgress, PropertyFailure } from '@synod/testgen/internal';

/** The result of runs that an endless loop has ended. `first` is the index of the first run. */
export function blockedResult(
  blocked: Omit<PropertyFailure, 'path'>,
  { runs = 0, steps = 0, worlds = 0, shortening }: Partial<ExploreProgress>,
  { seed, first, complete }: { readonly seed: number; readonly first: number; readonly complete: boolean },
): ExploreResult {
  // The progress already counts a run that is being shrunk.
  const counts = shortening ? { runs, steps } : { runs: runs + 1, steps: steps + blocked.steps.length };
  const failure = { ...blocked, path: String(first + counts.runs - 1) };
  return {
    ...{ seed, ...counts, worlds, complete, failure, failures: [failure] },
    ...{ checked: [], unchecked: [], unseen: [], undecided: {}, lostTimers: [] },
    notes: ['The run was not shrunk, and the system may not have stopped.'],
  };
}
