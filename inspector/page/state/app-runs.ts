import { batch, computed, effect, signal, untracked } from '@preact/signals';
import { AppLog, type LoggedRun } from '../../src/model/app/log.ts';
import { hasOnlyApps } from '../../src/model/app/story.ts';
import { runInSlices } from './slices.ts';
import {
  cursor,
  finalSystem,
  following,
  recording,
  seek,
  selectedRecord,
  selectNode,
  storedRecordRange,
  trace,
} from './store.ts';

/** Whether all nodes are plain XState apps. The page then shows one run of one app at a time. */
export const showsApp = computed(() => hasOnlyApps(finalSystem.value));

const log = computed(() => (showsApp.value ? new AppLog(trace.value, recording.value?.unit) : undefined));
const slices = runInSlices(log);

/** While the log lags behind the trace, the page renders it only after this many time slices. */
const SLICES_PER_RENDER = 32;
let rendered = 0;
const progress = computed(() => {
  if (slices.value >= rendered + SLICES_PER_RENDER || log.value?.isDone) rendered = slices.value;
  return rendered;
});

/** All runs, oldest first. The list is new whenever a run has grown. */
export const appRuns = computed((): readonly LoggedRun[] => {
  void progress.value;
  return [...(log.value?.runs ?? [])];
});

/** The node of the app or browser tab that the user chose. */
const chosenAppNode = signal<string | undefined>(undefined);

/** The newest run of a page or process, or else of a worker. */
const defaultRun = (runs: readonly LoggedRun[]) => runs.findLast(({ about }) => !about.worker) ?? runs.at(-1);

/** The run at the cursor. While live, a connected app is preferred to a closed one. */
export const shownRun = computed((): LoggedRun | undefined => {
  const begun = appRuns.value.filter(({ start }) => start <= cursor.value);
  const open = begun.filter(({ end = cursor.value }) => end >= cursor.value);
  const isChosen = ({ node }: LoggedRun) => node === chosenAppNode.value;
  return (
    open.findLast(isChosen) ??
    (following.value ? undefined : begun.findLast(isChosen)) ??
    defaultRun(open) ??
    defaultRun(begun)
  );
});

/** Whether the app of the shown run is still connected. */
export const isRunConnected = computed(() =>
  appRuns.value.some((run) => run === shownRun.value && run.end === undefined),
);

/** The index at which the shown run ended, if it has. */
export const shownRunEnd = computed(() => appRuns.value.find((run) => run === shownRun.value)?.end);

/** The time on the trace's axis that the page shows as 0:00. */
export const timeOrigin = computed(() => appRuns.value.find((run) => run === shownRun.value)?.startedAt ?? 0);

/** A record's time. In an app, it counts from the start of the record's run. */
export function recordTime(index: number): number {
  const at = trace.value.at(index);
  const run = appRuns.value.findLast(({ node, start }) => start <= index && node === trace.value.node(index));
  return run ? Math.max(0, at - (run.startedAt ?? at)) : at;
}

/** Goes to the end of a run. */
export function showRun({ node, end }: LoggedRun): void {
  batch(() => {
    chosenAppNode.value = node;
    selectedRecord.value = undefined;
    selectNode(undefined);
    seek(end ?? storedRecordRange.value.length);
  });
}

// Selecting a record in any view shows its app.
effect(() => {
  const index = selectedRecord.value;
  const store = trace.peek();
  if (index !== undefined && index >= store.first && index < store.length) chosenAppNode.value = store.node(index);
});

// A reload of the shown app leads to its new run, even from a selected event.
let knownRuns: readonly LoggedRun[] = [];
effect(() => {
  const added = appRuns.value.filter((run) => !knownRuns.includes(run));
  untracked(() => {
    const shown = knownRuns.find((run) => run === shownRun.value);
    const next = added.findLast(({ node, end }) => node === shown?.node && end === undefined);
    knownRuns = appRuns.value;
    if (next && !recording.value) showRun(next);
  });
});
