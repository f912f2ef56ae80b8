import { createContext, Script } from 'node:vm';
import { withRealEnvironment } from '@synod/statechart/internal';
import { withContextRollback } from '../in-place/as-assign.ts';
import { withGuardResults } from '../world/guard-stubs.ts';
import { deadlineOf, type SearchBounds } from './bounds.ts';

/** A slice ends after this many units of work or milliseconds. */
const SLICE_UNITS = 200;
const SLICE_MS = 200;

/** A unit of work may take this share of the time limit, or `MIN_UNIT_SECONDS` if that is more, but never more than the limit. */
const UNIT_SHARE = 1 / 6;
const MIN_UNIT_SECONDS = 10;

/** Runs one phase of a search until it ends or must stop, and yields its progress. */
export function* runPhase<T>(
  work: Iterator<unknown>,
  bounds: SearchBounds,
  progress: () => T,
  signal?: AbortSignal,
  deadline = deadlineOf(bounds),
): Generator<T, 'time' | 'slow' | 'aborted' | undefined> {
  for (let slice = runSlice(work, bounds); slice !== 'done'; slice = runSlice(work, bounds)) {
    yield progress();
    if (signal?.aborted) return 'aborted';
    if (slice === 'stuck') return 'slow';
    if (performance.now() >= deadline) return 'time';
  }
  return undefined;
}

/**
 * Advances `work` for a moment. With a time limit, a unit that takes too long is interrupted, such as a game's search for a move on a huge
 * board. The result is then `stuck`, and `work` cannot continue.
 */
function runSlice(work: Iterator<unknown>, { seconds }: SearchBounds): 'more' | 'done' | 'stuck' {
  const slice = () => {
    const end = performance.now() + SLICE_MS;
    for (let units = 0; units < SLICE_UNITS && performance.now() < end; units++) if (work.next().done) return 'done';
    return 'more';
  };
  if (seconds === undefined) return slice();
  const limit = Math.min(seconds, Math.max(MIN_UNIT_SECONDS, Math.ceil(seconds * UNIT_SHARE)));
  return withTimeout(slice, Math.min(SLICE_MS + 1_000 * limit, 2 ** 31)) ?? 'stuck';
}

const CALL = new Script('run()');
let scope: { run?: () => unknown } | undefined;

/** Returns undefined if `run` was interrupted. V8 then skips its `finally` blocks, so this function resets what those would. */
function withTimeout<T>(run: () => T, timeout: number): T | undefined {
  const { stackTraceLimit } = Error;
  scope ??= createContext({});
  const context = Object.assign(scope, { run });
  try {
    return withRealEnvironment(() =>
      withGuardResults({}, () => CALL.runInContext(context, { timeout, displayErrors: false })),
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    Error.stackTraceLimit = stackTraceLimit;
    return withContextRollback(undefined, () => undefined);
  } finally {
    delete scope.run;
  }
}
