import { withPatchedGlobals } from '@synod/statechart/internal';
import { realTime } from '../values/real-time.ts';

const YIELD_INTERVAL_MS = 50;

/** Runs a task to its end. At intervals, it reports the last value that it yielded and lets the event loop run. */
export async function runPaced<TProgress, TResult>(
  task: Iterator<TProgress, TResult>,
  onProgress?: (progress: TProgress) => void,
): Promise<TResult> {
  for (; ; await realTime.nextTurn()) {
    const end = realTime.now() + YIELD_INTERVAL_MS;
    const last = withPatchedGlobals(() => {
      let next = task.next();
      while (!next.done && realTime.now() < end) next = task.next();
      return next;
    });
    if (last.done) return last.value;
    onProgress?.(last.value);
  }
}
