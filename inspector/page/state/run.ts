import { batch } from '@preact/signals';
import type { Chart } from '@synod/protocol';
import type { PackedGap } from '../../src/model/saved-page.ts';
import { unpackSystem } from '../../src/model/system/packed.ts';
import { TraceLineError } from '../../src/model/system/read.ts';
import { emptySystem, type SystemState } from '../../src/model/system/state.ts';
import type { RecordingHeader } from '../../src/model/system/wire.ts';
import { nextTask } from './next-task.ts';
import { beginTrace, loading, notice, notifyTraceChanged, recording, trace } from './store.ts';
import { verdicts } from './verdicts.ts';

// Loads a run from any source: the server, a file or a saved page.

/** Time slice for loading, after which the page handles input. */
const BUSY_MS = 50;
/** Minimum time between renders while loading. One render costs as much as a few hundred records. */
const DRAW_MS = 400;

/** The charts received so far, without duplicates. */
export const chartCache = new Map<string, Chart>();

/** Whether an invalid line was found. Later lines are ignored. */
let broken = false;

/** Switches to a new, empty run. */
export function beginRun(...about: Parameters<typeof beginTrace>): void {
  broken = false;
  verdicts.value = undefined;
  beginTrace(...about);
}

/** Switches to a new recording. `base` is the system state before its first record. */
export function beginRecording(head: RecordingHeader, base: SystemState = emptySystem): void {
  batch(() => {
    recording.value = head;
    loading.value = true;
    beginRun({ base });
  });
}

/** Marks the recording as loaded. Batched, so that effects that wait for the end see the full length. */
export function endRecording(): void {
  batch(() => {
    notifyTraceChanged();
    loading.value = false;
  });
}

/** Appends trace lines. At the first invalid line, shows an error and ignores the rest. */
export function appendLines(lines: readonly string[]): void {
  if (broken || lines.length === 0) return;
  try {
    trace.value.append(lines);
  } catch (error) {
    if (!(error instanceof TraceLineError)) throw error;
    broken = true;
    const line = (trace.value.length + 1).toLocaleString('en');
    notice.value = {
      ok: false,
      text: `${error.code}: record ${line} ${error.message}. The page shows the records before it.`,
    };
  }
}

/**
 * Appends trace lines, and restores the saved system state wherever records were skipped. Returns the gaps not yet
 * reached.
 */
export function appendLinesWithGaps(gaps: readonly PackedGap[], lines: readonly string[]): readonly PackedGap[] {
  const [gap, ...others] = gaps;
  const before = gap ? gap.after - trace.value.length : lines.length;
  if (!gap || before > lines.length) {
    appendLines(lines);
    return gaps;
  }
  appendLines(lines.slice(0, before));
  trace.value.jump(unpackSystem(gap.world, chartCache));
  return appendLinesWithGaps(others, lines.slice(before));
}

/**
 * Returns a function that a loading loop awaits, so that the page can handle input and render periodically. Calls
 * `before` ahead of each render.
 */
export function createEventLoopYielder(before: () => void = () => {}): () => Promise<void> {
  let busyFrom = performance.now();
  // A short run is rendered only once, at the end.
  let drawnAt = busyFrom;
  return async () => {
    if (performance.now() - busyFrom < BUSY_MS) return;
    if (performance.now() - drawnAt > DRAW_MS) {
      before();
      notifyTraceChanged();
      drawnAt = performance.now();
    }
    await nextTask();
    busyFrom = performance.now();
  };
}
