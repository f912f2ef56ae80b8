import { createContext, Script } from 'node:vm';
import { withPlace, withRealEnvironment } from '@synod/statechart/internal';
import { withContextRollback } from '../in-place/as-assign.ts';
import { realTime } from '../values/real-time.ts';
import { withGuardResults } from '../world/guard-stubs.ts';
import { Budget } from '../world/work.ts';
import type { SearchBounds } from './bounds.ts';

/** A slice ends after this many units or milliseconds. */
const SLICE_UNITS = 200;
const SLICE_MS = 200;

/**
 * A unit of work, such as the steps from one state, may take this share of the time limit, or `MIN_UNIT_SECONDS` if
 * that is more, but never more than the limit.
 */
const UNIT_SHARE = 1 / 6;
const MIN_UNIT_SECONDS = 10;

/**
 * Runs one phase of a search, and yields its progress. Returns the reason if it stops early. With a limit, a unit that
 * takes too long is interrupted, such as a game's search for a move on a huge board. The reason is then `slow`.
 */
export function* runPhase<T>(
  units: Iterator<unknown>,
  bounds: SearchBounds,
  progress: () => T,
  signal?: AbortSignal,
  budget = new Budget(bounds),
): Generator<T, 'work' | 'time' | 'slow' | 'aborted' | undefined> {
  const { seconds, work = 0 } = bounds;
  const limit = Math.min(seconds ?? Infinity, Math.max(MIN_UNIT_SECONDS, Math.ceil((seconds ?? 0) * UNIT_SHARE)));
  const slice = () => {
    const end = realTime.now() + SLICE_MS;
    for (let count = 1; !budget.charge(() => units.next()).done; count++)
      if (count === SLICE_UNITS || budget.partsUntilPause <= 0 || realTime.now() >= end || budget.exceeded)
        return 'more';
    return 'done';
  };
  do {
    const result = seconds || work ? withTimeout(slice, Math.min(SLICE_MS + 1_000 * limit, 2 ** 31)) : slice();
    if (result === 'done') return undefined;
    yield progress();
    if (signal?.aborted) return 'aborted';
    if (result === undefined) {
      budget.spent += work * UNIT_SHARE;
      return 'slow';
    }
  } while (!budget.exceeded);
  return budget.exceeded;
}

const CALL = new Script('run()');
let scope: { run?: () => unknown } | undefined;

/**
 * Returns undefined if `run` was interrupted.
 * V8 then skips its `finally` blocks, so this function resets what those would.
 */
function withTimeout<T>(run: () => T, timeout: number): T | undefined {
  const { stackTraceLimit } = Error;
  scope ??= createContext({});
  const context = Object.assign(scope, { run });
  try {
    const call = () => CALL.runInContext(context, { timeout, displayErrors: false });
    return withRealEnvironment(() => withPlace(undefined, () => withGuardResults({}, call)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    Error.stackTraceLimit = stackTraceLimit;
    return withContextRollback(undefined, () => undefined);
  } finally {
    delete scope.run;
  }
}
