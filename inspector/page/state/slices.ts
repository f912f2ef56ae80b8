import { effect, type ReadonlySignal, signal } from '@preact/signals';
import type { IncrementalTask } from '../../src/model/store/scan.ts';
import { storedRecordRange } from './store.ts';

/** Length of a time slice. */
const BUSY_MS = 10;

/**
 * Runs a task in time slices so that the page can render in between. Resumes when the task changes or records arrive.
 * Returns a signal that increments after each slice. If the task throws, it stops and `failed` gets the error.
 */
export function runInSlices(
  work: ReadonlySignal<IncrementalTask | undefined>,
  failed?: (error: unknown) => void,
): ReadonlySignal<number> {
  const done = signal(0);
  let timer: ReturnType<typeof setTimeout> | undefined;
  let broken: IncrementalTask | undefined;
  const runSlice = (): void => {
    clearTimeout(timer);
    const present = work.peek();
    if (!present || present === broken) return;
    const until = performance.now() + BUSY_MS;
    try {
      present.go(() => performance.now() > until);
    } catch (error) {
      if (!failed) throw error;
      broken = present;
      failed(error);
    }
    done.value = done.peek() + 1;
    if (!present.isDone && present !== broken) timer = setTimeout(runSlice);
  };
  effect(() => {
    void [work.value, storedRecordRange.value];
    runSlice();
  });
  return done;
}
