import { computed, signal } from '@preact/signals';
import { FaultScan } from '../../src/model/spacetime/fault-scan.ts';
import { faultsAt } from '../../src/model/spacetime/faults-at.ts';
import { type FaultState, noFaults } from '../../src/model/system/controls.ts';
import { runInSlices } from './slices.ts';
import { cursor, following, nodeNames, recording, trace } from './store.ts';

/** The faults that are active now, as reported by the server. */
export const liveFaults = signal<FaultState>(noFaults);

/** Whether the page shows the live state. Actions are allowed only then. */
export const isShowingLive = computed(() => recording.value === undefined && following.value);

/** The message that explains why actions are disabled. */
export const ACTIONS_DISABLED_TEXT = 'Actions are disabled while the page shows the past.';

const scan = computed(() => new FaultScan(trace.value));
const read = runInSlices(scan);

let last: { readonly text: string; readonly found: FaultState } = { text: '', found: noFaults };

/** The faults active at the cursor. An unchanged value keeps its identity. */
export const faults = computed((): FaultState => {
  if (isShowingLive.value) return liveFaults.value;
  void read.value;
  const found = faultsAt(scan.value.history.all, cursor.value, nodeNames.value);
  const text = JSON.stringify(found);
  if (text !== last.text) last = { text, found };
  return last.found;
});
