import { type ContextChange, changesWithin } from './changes.ts';
import { type AppEvent, isAppEvent } from './log.ts';
import { outcomeOf } from './outcome.ts';
import type { RunSteps } from './run-steps.ts';
import { lastWriteOf } from './value-history.ts';
import { decodeFieldName, encodeFieldName } from './values.ts';

export interface RefusalCause {
  readonly step: AppEvent;
  readonly change: ContextChange;
}

/** For each value for which a guard refused an event, the step that is known to have set it. */
export function refusalCausesOf(steps: RunSteps, event: AppEvent): readonly RefusalCause[] {
  const paths = (outcomeOf(event).decidedBy ?? []).flatMap(({ path: [root, ...path] }) =>
    root === 'context' && path.length > 0 ? [path] : [],
  );
  return [...new Map(paths.map((path) => [JSON.stringify(path), path])).values()].flatMap((path) => {
    const write = lastWriteOf(steps, event.actor, path.map(encodeFieldName), event.index);
    if (!write || write.isUncertain || !isAppEvent(write.step)) return [];
    // Other code may have made a change in place.
    if (write.step.inPlace?.includes(path[0] as string)) return [];
    const [change] = changesWithin(write.path.map(decodeFieldName), write.before, write.after, 1);
    return change ? { step: write.step, change } : [];
  });
}
