import { effect } from '@preact/signals';
import { mainViolation } from '../../src/model/system/verdicts.ts';
import type { RecordingHeader } from '../../src/model/system/wire.ts';
import { showsApp } from './app-runs.ts';
import { following, goToRecord, goToStep, loading, recording, selectedRecord, storedRecordRange } from './store.ts';
import { verdicts } from './verdicts.ts';

/** Moves to the first step that violates a property. Returns false if there is none. */
export function goToFirstViolation(): boolean {
  const first = mainViolation(verdicts.peek())?.at;
  if (!first || first[1] > storedRecordRange.peek().length) return false;
  // The range of a liveness violation is a whole cycle, of which the last step is selected.
  const [from, to] = first;
  const steps = verdicts.peek()?.steps;
  // The range of an app's violation begins with the event that breaks the rule.
  if (showsApp.peek()) goToRecord(to, from);
  else goToStep(steps?.find(({ records }) => records[0] > from && records[1] === to)?.records ?? first);
  return true;
}

/**
 * Moves the cursor to the first violation once the recording has loaded, unless the user has already moved it. Does
 * not apply to lab branches opened later.
 */
export function openAtFirstViolation(): void {
  let opened: RecordingHeader | undefined;
  const stop = effect(() => {
    if (!recording.value || loading.value || storedRecordRange.value.length === 0) return;
    opened ??= recording.value;
    const isUntouched = recording.value === opened && following.peek() && selectedRecord.peek() === undefined;
    // Verdicts arrive separately, possibly after the records.
    if (isUntouched && !verdicts.value) return;
    if (isUntouched) goToFirstViolation();
    // An effect cannot dispose of itself during its first run.
    queueMicrotask(() => stop());
  });
}
