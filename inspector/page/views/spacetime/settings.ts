import { computed, signal } from '@preact/signals';
import { type DiagramSettings, defaultSettings } from '../../../src/model/spacetime/settings.ts';
import { shownRun, shownRunEnd } from '../../state/app-runs.ts';
import { showsActorsAsNodes } from '../../state/single-node.ts';

/** The user's settings, kept while other views are shown. */
const chosen = signal<Partial<DiagramSettings>>({});

/** The effective diagram settings. A single-node run defaults to one lane per actor. */
export const diagramSettings = computed(
  (): DiagramSettings => ({
    ...defaultSettings,
    by: showsActorsAsNodes.value ? 'actor' : 'node',
    ...(shownRun.value && {
      node: shownRun.value.node,
      start: shownRun.value.start,
      end: shownRunEnd.value,
      axis: 'order',
      isApp: true,
    }),
    ...chosen.value,
  }),
);

export function changeDiagramSettings(change: Partial<DiagramSettings>): void {
  chosen.value = { ...chosen.value, ...change };
}
