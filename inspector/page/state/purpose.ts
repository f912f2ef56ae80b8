import { computed } from '@preact/signals';
import type { RecordingHead } from '../../src/pure/world/wire.ts';
import { loneNode } from './lone.ts';
import { recording } from './store.ts';

/** Why a person has opened the page, as far as what it shows tells. */
export type Purpose = 'counterexample' | 'model' | 'cluster' | 'app';

/** The head of the run that was opened. The branches of its lab have the same facts, and do not change the views. */
let opened: RecordingHead | undefined;

export const purpose = computed((): Purpose => {
  const head = recording.value;
  if (JSON.stringify(head?.about) !== JSON.stringify(opened?.about)) opened = head;
  if (opened?.verdict !== undefined) return 'counterexample';
  if (opened?.unit === 'step' && opened.about.file === undefined) return 'model';
  return loneNode.value === undefined ? 'cluster' : 'app';
});
