import { batch, computed, effect, signal } from '@preact/signals';
import { isStatusChart } from '@synod/protocol/internal/observer';
import { type AppEvent, type AppLogEntry, isAppEvent, type LoggedRun } from '../../src/model/app/log.ts';
import {
  actorName,
  didNothing,
  eventLabel,
  hadEffect,
  OUTCOME_LABELS,
  outcomeOf,
} from '../../src/model/app/outcome.ts';
import { narrateAppEntry } from '../../src/model/app/story.ts';
import { successorOf } from '../../src/model/system/replaced.ts';
import { appRuns, isRunConnected, shownRun, showsApp } from './app-runs.ts';
import { hiddenEvents } from './filter.ts';
import {
  cursor,
  follow,
  following,
  goToRecord,
  recentActorsAtOpening,
  selectedActor,
  selectedRecord,
  selectNode,
  storedRecordRange,
  system,
  trace,
} from './store.ts';
import { listsChanges } from './traced-value.ts';

/** For each cleared run, the index of the first record that is still listed. */
const cleared = signal<ReadonlyMap<LoggedRun, number>>(new Map());

/** The index at which the log of the shown run begins. */
export const appLogStart = computed(() => {
  const run = shownRun.value;
  return Math.max(storedRecordRange.value.first, run ? (cleared.value.get(run) ?? run.start) : 0);
});

/** Empties the list and the story. The records stay, because a test has to replay them. */
export function clearAppLog(): void {
  const run = shownRun.value;
  if (!run) return;
  batch(() => {
    const others = [...cleared.value].filter(([each]) => appRuns.value.includes(each));
    cleared.value = new Map([...others, [run, storedRecordRange.value.length]]);
    selectedRecord.value = undefined;
    if (isRunConnected.value) follow(true);
  });
}

const entries = computed((): readonly AppLogEntry[] => {
  void appRuns.value;
  const start = appLogStart.value;
  return shownRun.value?.entries.filter(({ index }) => index >= start) ?? [];
});

/** The events that the list lacks, unless the user has cleared that part. */
export const appEventLoss = computed(() => {
  void appRuns.value;
  const run = shownRun.value;
  return run?.loss && run.loss.index >= (cleared.value.get(run) ?? 0) ? run.loss : undefined;
});

export const appEvents = computed(() => entries.value.filter(isAppEvent));
const effectiveEvents = computed(() => appEvents.value.filter(hadEffect));
export const ineffectiveEvents = computed(() => appEvents.value.filter(didNothing));

/** The filters of the event list, by label. */
export const EVENT_FILTERS = { All: appEvents, 'Had an effect': effectiveEvents, 'Did nothing': ineffectiveEvents };
export const eventFilter = signal<keyof typeof EVENT_FILTERS>('All');
export const eventSearch = signal('');

const payloads = new WeakMap<AppEvent, string>();

function searchTextOf(event: AppEvent): string {
  if (!payloads.has(event) && event.index >= trace.value.first) {
    const record = trace.value.peekRecord(event.index);
    payloads.set(event, JSON.stringify('event' in record ? record.event : ''));
  }
  const { kind, summary } = outcomeOf(event);
  return [eventLabel(event), actorName(event.actor), OUTCOME_LABELS[kind], summary, payloads.get(event)]
    .join(' ')
    .toLowerCase();
}

/** An event that threw stays in the list, even if its type is hidden. */
export const isHideable = (event: AppEvent): boolean => outcomeOf(event).kind !== 'threw';
const isHiddenEntry = (entry: AppLogEntry): boolean =>
  isAppEvent(entry) && hiddenEvents.value.has(entry.type) && isHideable(entry);

/** The events that are not hidden, pass the filter, and have every searched word in their row or payload. */
export const listedEvents = computed(() => {
  const words = eventSearch.value.toLowerCase().split(/\s+/).filter(Boolean);
  return EVENT_FILTERS[eventFilter.value].value.filter(
    (event) => !isHiddenEntry(event) && words.every((word) => searchTextOf(event).includes(word)),
  );
});

const gaps = computed(() => entries.value.filter((entry) => !isAppEvent(entry) && entry.code === 'TRACE_SKIPPED'));

/** Whether the recording has a gap between this row of the list and the one above it. */
export function isRowAfterGap(row: number): boolean {
  const [from = -1, to = -1] = [row - 1, row].map((at) => listedEvents.value[at]?.index);
  return gaps.value.some(({ index }) => from < index && index < to);
}

/** The position in the log of the selected entry, or else of the last event before the cursor. */
export const currentEntryPosition = computed((): number => {
  const all = entries.value;
  const at = cursor.value;
  const record = selectedRecord.value;
  const selected = following.value
    ? -1
    : all.findIndex(({ index, end }) => index === record && index < at && at <= end);
  if (selected >= 0) return selected;
  const event = all.findLastIndex((entry) => entry.index < at && isAppEvent(entry));
  return event >= 0 ? event : all.findLastIndex(({ index }) => index < at);
});

/** The position of the next or previous entry that is not hidden, or -1. */
export function adjacentEntryPosition(by: 1 | -1): number {
  const here = currentEntryPosition.value;
  const fits = (entry: AppLogEntry, at: number) => (at - here) * by > 0 && !isHiddenEntry(entry);
  return by > 0 ? entries.value.findIndex(fits) : entries.value.findLastIndex(fits);
}

export const currentEvent = computed((): AppEvent | undefined => {
  const entry = entries.value[currentEntryPosition.value];
  return entry && isAppEvent(entry) ? entry : undefined;
});

/** Shows the moment after the entry that starts at `index` or next after it, and stays there while the app goes on. */
export function selectAppEntry({ index }: { readonly index: number }): void {
  const run = appRuns.value.findLast(({ node, start }) => start <= index && node === trace.value.node(index));
  const entry = (run ?? shownRun.value)?.entries.find((each) => each.index >= index);
  if (!entry) return;
  batch(() => {
    goToRecord(entry.end, entry.index);
    follow(false);
    selectNode(undefined);
    listsChanges.value = false;
  });
}

/** Selects the next or previous listed event. Returns whether there is one. */
export function stepAppEvent(by: 1 | -1): boolean {
  const here = currentEvent.value?.index ?? cursor.value - 1;
  const all = listedEvents.value;
  const next = by > 0 ? all.find(({ index }) => index > here) : all.findLast(({ index }) => index < here);
  if (next) selectAppEntry(next);
  return next !== undefined;
}

export const appStoryLines = computed(() => entries.value.map(narrateAppEntry));

/** The actors of the shown run at the cursor. After the run's end, they are as the app left them. */
export const appActors = computed(() => {
  void appRuns.value;
  const { node = '', end = cursor.value } = shownRun.value ?? {};
  return Object.values((end < cursor.value ? trace.value.systemAt(end) : system.value)[node]?.actors ?? {});
});

/**
 * The selected actor or that of the selected event. Otherwise, it is the machine that had acted last when the page
 * opened, or else the first root machine, preferably a running one. Such a default gives way to its successor.
 */
export const shownAppActor = computed(() => {
  const all = appActors.value;
  const entry = following.value ? undefined : entries.value[currentEntryPosition.value];
  const wanted = selectedActor.value ?? (entry?.index === selectedRecord.value ? entry?.actor : undefined);
  const machines = new Map(all.filter(({ chart }) => !isStatusChart(chart)).map((actor) => [actor.address, actor]));
  const roots = [...machines.values()].filter(({ parent }) => parent === undefined);
  const first =
    machines.get(recentActorsAtOpening.value?.find((address) => machines.has(address)) ?? '') ??
    roots.find(({ phase }) => phase === 'running') ??
    roots[0] ??
    all[0];
  return all.find(({ address }) => address === wanted) ?? (first && successorOf(first, all));
});

// The selection follows a hot update of its actor. An actor that was selected after its replacement stays selected.
let selectedInUse: string | undefined;
effect(() => {
  const all = showsApp.value && following.value ? appActors.value : [];
  const actor = all.find(({ address }) => address === selectedActor.value);
  const next = actor?.replacedBy !== undefined && actor.address === selectedInUse ? successorOf(actor, all) : actor;
  selectedInUse = next?.replacedBy === undefined ? next?.address : undefined;
  if (next && next !== actor) selectedActor.value = next.address;
});
