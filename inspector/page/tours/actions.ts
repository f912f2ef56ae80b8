import { batch } from '@preact/signals';
import { noFaults } from '../../src/model/system/controls.ts';
import type { TourAction } from '../../src/model/system/tours.ts';
import { connectToServer, disconnectFromServer, requestControl, sendEvent } from '../state/connection.ts';
import { liveFaults } from '../state/faults.ts';
import { openAtFirstViolation } from '../state/first-violation.ts';
import { lab } from '../state/lab.ts';
import {
  explanation,
  goToOutage,
  goToStoryLine,
  nodesMeetingHealthCondition,
  outages,
  storyLines,
} from '../state/narration.ts';
import { chosenViews } from '../state/panes.ts';
import { beginRun } from '../state/run.ts';
import { controls, follow, loading, notice, recording, selectNode, trace } from '../state/store.ts';
import { tourId, tourStep, wantsStartPage } from '../state/tours.ts';

/** Starts a tour, or without an id returns to the server's own run. */
export function switchTour(id: string | undefined): void {
  disconnectFromServer();
  batch(() => {
    [tourId.value, tourStep.value, wantsStartPage.value] = [id, 0, false];
    [chosenViews.middle.value, chosenViews.side.value] = [undefined, undefined];
    [recording.value, lab.value, notice.value] = [undefined, undefined, undefined];
    [controls.value, liveFaults.value, loading.value] = [[], noFaults, false];
    selectNode(undefined);
    beginRun();
  });
  openAtFirstViolation();
  connectToServer();
}

/** Returns the handler for a tour step's action; undefined until the run is ready for it. */
export function tourActionHandler(action: TourAction | undefined): (() => void) | undefined {
  if (!action) return () => {};
  if ('show' in action) {
    if (action.show === 'outage') {
      const outage = outages.value.findLast(({ cause, to }) => cause && to !== undefined);
      return outage && (() => goToOutage(outage));
    }
    const line =
      action.show === 'start'
        ? storyLines.value[0]
        : explanation.value?.reasons.find(({ role }) => role === action.show);
    return line && (() => goToStoryLine(line));
  }
  void storyLines.value;
  const nodes = Object.values(trace.value.systemAt(Number.POSITIVE_INFINITY));
  const now = (handler: () => void) => () => {
    follow(true);
    handler();
  };
  if ('send' in action) {
    const [actor] = nodes.flatMap(({ actors }) => Object.keys(actors));
    return actor === undefined ? undefined : now(() => sendEvent(actor, { type: action.send }));
  }
  const { control } = action;
  if (control === 'heal') return now(() => requestControl({ control }));
  if (control === 'restart')
    return now(() => requestControl(...nodes.flatMap(({ node, up }) => (up ? [] : { control, node }))));
  const node = nodesMeetingHealthCondition.value[0]?.node;
  if (node === undefined) return undefined;
  return now(() => requestControl(control === 'kill' ? { control, node } : { control: 'partition', groups: [[node]] }));
}
