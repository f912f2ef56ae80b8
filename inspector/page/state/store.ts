import { batch, computed, signal } from '@preact/signals';
import { MAX_LIVE_BYTES, TraceStore, type TraceStoreOptions } from '../../src/model/store/trace-store.ts';
import { byName } from '../../src/model/system/by-name.ts';
import type { Control } from '../../src/model/system/controls.ts';
import { emptySystem, type SystemState, type TracedActor, type TracedNode } from '../../src/model/system/state.ts';
import type { RecordingHeader } from '../../src/model/system/wire.ts';

// State shared by all views: the records, the cursor and the selection.

export const connected = signal(false);
export const controls = signal<readonly Control[]>([]);
/** Whether the page has permission to perform actions. */
export const canPerformActions = signal(false);
/** Whether the host application delivers events to actors. If not, only apps with `acceptEvents` receive them. */
export const hostDeliversEvents = signal(false);
/** The number of records received, including evicted ones. */
export const receivedCount = signal(0);
/** The number of records received before the current store was created. */
let receivedBefore = 0;
export const skippedCount = signal(0);
/** The result of the user's last action. A success disappears after a while; an error stays until the next notice. */
export const notice = signal<{ readonly ok: boolean; readonly text: string } | undefined>(undefined);

/** The header of the current recording; undefined for a live run. */
export const recording = signal<RecordingHeader | undefined>(undefined);
/** Whether a recording is still loading. */
export const loading = signal(false);

// --- Time ------------------------------------------------------------------------------------------------------------

/** The records of the current run. Appending does not trigger the signal; subscribe to `storedRecordRange` for that. */
export const trace = signal(new TraceStore());
/** The range of record indexes in the store. */
export const storedRecordRange = signal({ first: 0, length: 0 });
/** The current position, as the number of records before it. */
export const cursor = signal(0);
/** Whether the cursor follows new records. */
export const following = signal(true);
/** The system state at the cursor, which all views draw. */
export const system = signal<SystemState>(emptySystem);

/** The system state at the end of the run, including ended actors. Independent of the cursor. */
export const finalSystem = computed((): SystemState => {
  void storedRecordRange.value;
  // Ask for the final state, which is cached. An index from `storedRecordRange` may be stale and would force a replay.
  return trace.value.systemAt(Number.POSITIVE_INFINITY);
});

/** Replaces the trace store with an empty one. `before` is the number of this run's records received earlier. */
export function beginTrace(options: TraceStoreOptions = { maxBytes: MAX_LIVE_BYTES }, before = 0): void {
  batch(() => {
    receivedBefore = Math.max(0, before);
    trace.value = new TraceStore(options);
    following.value = true;
    selectedRecord.value = undefined;
    notifyTraceChanged();
  });
}

/** Notifies the views that records were appended or evicted. */
export function notifyTraceChanged(): void {
  batch(() => {
    const { first, length } = trace.value;
    storedRecordRange.value = { first, length };
    receivedCount.value = receivedBefore + length;
    if (following.value) show(length);
    else if (cursor.value < first) show(first);
  });
}

/** Moves the cursor to just after the first `to` records. At the end, it follows new records. */
export function seek(to: number): void {
  batch(() => {
    following.value = to >= storedRecordRange.value.length;
    show(to);
  });
}

/** Turns following on, which jumps to the end, or off. */
export function follow(along: boolean): void {
  batch(() => {
    following.value = along;
    if (along) show(storedRecordRange.value.length);
  });
}

function show(to: number): void {
  const { first, length } = storedRecordRange.value;
  cursor.value = Math.max(first, Math.min(length, Math.floor(to)));
  system.value = trace.value.systemAt(cursor.value);
}

/** The time at the cursor, in milliseconds on the shared axis or in steps. */
export const cursorTime = computed((): number | undefined => {
  const { first } = storedRecordRange.value;
  return cursor.value > first ? trace.value.at(cursor.value - 1) : undefined;
});

// --- Selection -------------------------------------------------------------------------------------------------------

export const selectedNode = signal<string | undefined>(undefined);
/** The address of the selected actor, which is on the selected node. */
export const selectedActor = signal<string | undefined>(undefined);
/** The index of the selected record. */
export const selectedRecord = signal<number | undefined>(undefined);

/** The actors that were running when the page opened, ordered by their last steps, the latest first. */
export const recentActorsAtOpening = signal<readonly string[] | undefined>(undefined);

/** Only the first call counts, so that a new connection does not change the view. */
export function noteOpening(): void {
  if (recentActorsAtOpening.value) return;
  const store = trace.value;
  const recent = new Set<string>();
  for (let at = store.length - 1; at >= store.first; at--)
    if (store.kind(at) === 'transition') recent.add(store.actor(at));
  const nodes = Object.values(store.systemAt(store.length));
  recentActorsAtOpening.value = [...recent].filter((each) =>
    nodes.some(({ actors }) => actors[each]?.phase === 'running'),
  );
}

export function selectNode(node: string | undefined): void {
  batch(() => {
    selectedNode.value = node;
    if (selectedActor.value !== undefined && nodeOfActor(selectedActor.value) !== node) selectedActor.value = undefined;
  });
}

export function selectActor(address: string): void {
  batch(() => {
    selectedActor.value = address;
    selectedNode.value = nodeOfActor(address) ?? selectedNode.value;
  });
}

/** Selects a record and, unless following a live run, moves the cursor just after it. */
export function selectRecord(index: number | undefined): void {
  batch(() => {
    selectedRecord.value = index;
    if (index !== undefined && (recording.value || !following.value)) seek(index + 1);
  });
}

/**
 * Moves the cursor to the end of a step, given as a half-open range of record indexes. Selects the step's
 * `transition` record, which is the most informative, or else its first record.
 */
export function goToStep([from, to]: readonly [from: number, to: number]): void {
  let record = from;
  while (record < to && trace.value.kind(record) !== 'transition') record++;
  goToRecord(to, record < to ? record : from);
}

/** Moves the cursor after `to` records and selects `record`. */
export function goToRecord(to: number, record = to - 1): void {
  batch(() => {
    seek(to);
    selectedRecord.value = record < storedRecordRange.value.first ? undefined : record;
  });
}

const nodeOfActor = (address: string): string | undefined =>
  Object.values(system.value).find(({ actors }) => Object.hasOwn(actors, address))?.node;

// --- Nodes -----------------------------------------------------------------------------------------------------------

export const nodeNames = computed(() => Object.keys(system.value).sort(byName));

/** The actor that represents a node: the first that reports membership, or else the first spawned. */
export function mainActorOf({ actors }: TracedNode): TracedActor | undefined {
  const all = Object.values(actors);
  return all.find(({ members }) => Object.keys(members).length > 0) ?? all[0];
}

export const mainActor = (node: string): TracedActor | undefined => {
  const view = system.value[node];
  return view && mainActorOf(view);
};
