import { computed } from '@preact/signals';
import type { RecordingHeader } from '../../src/model/system/wire.ts';
import { singleNode } from './single-node.ts';
import { controls, recording } from './store.ts';

/** The kind of run, which determines the initial views. */
export type RunKind = 'counterexample' | 'model' | 'cluster' | 'app';

/** The header of the opened run. Lab branches have the same metadata, so they do not change the views. */
let opened: RecordingHeader | undefined;

export const runKind = computed((): RunKind => {
  const head = recording.value;
  if (JSON.stringify(head?.about) !== JSON.stringify(opened?.about)) opened = head;
  if (opened?.verdict !== undefined) return 'counterexample';
  if (opened?.unit === 'step' && opened.about.file === undefined) return 'model';
  // A store of one node also opens on the story, which has the form for keys.
  return singleNode.value === undefined || controls.value.includes('write') ? 'cluster' : 'app';
});
