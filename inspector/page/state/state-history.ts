import { computed } from '@preact/signals';
import { TopStateScan } from '../../src/model/spacetime/top-state-scan.ts';
import { showsApp } from './app-runs.ts';
import { runInSlices } from './slices.ts';
import { trace } from './store.ts';

const scan = computed(() => new TopStateScan(trace.value, showsApp.value));
const read = runInSlices(scan);

/**
 * The top-level states of all actors over time, and their colours. An app's actors have their whole states. Updates as
 * more records are scanned.
 */
export const stateHistory = computed(() => {
  void read.value;
  const { history, hues } = scan.value;
  return { history, hues };
});
