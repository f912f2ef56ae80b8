import { isLasting } from './errors.ts';
import type { Settings } from './settings.ts';
import { GRACE_MS, type ResultTask } from './step.ts';

/** The longest pause before the next try, in milliseconds. */
const MAX_PAUSE_MS = 1_000;

/**
 * Stores the result of a promise, so that the promise need not be called again. If `store` throws, it tries again while
 * the claim lasts. The database may be refusing the result itself, so it then stores a failure, with the result if it
 * can.
 */
export async function storeResult(
  { now }: Settings,
  task: ResultTask,
  store: (task: ResultTask) => Promise<unknown>,
  report: (error: unknown) => void,
): Promise<void> {
  // The rest of the claim is for the failure.
  const endsAt = task.run.dueAt - GRACE_MS / 2;
  // The pauses count on their own, because the clock of a test may stand still.
  let leftMs = Infinity;
  let next = task;
  for (let tries = 1; ; tries++) {
    try {
      return void (await store(next));
    } catch (cause) {
      const isLast = isLasting(cause) || next.unsaved?.keepsOutput === false;
      if (tries === 1 || isLast) report(cause);
      if (isLast) return;
      leftMs = Math.min(leftMs, endsAt - now());
      if (next.unsaved) next = { ...task, unsaved: { ...next.unsaved, keepsOutput: false } };
      else if (leftMs <= 0 && tries > 1) next = { ...task, unsaved: { cause, keepsOutput: 'output' in task.result } };
      else {
        const ms = Math.max(0, Math.min(10 * 2 ** tries, MAX_PAUSE_MS, leftMs));
        leftMs -= ms;
        await new Promise((resolve) => setTimeout(resolve, ms));
      }
    }
  }
}
