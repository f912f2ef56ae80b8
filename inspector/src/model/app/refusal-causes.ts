import { shapeOf } from '../values/shape.ts';
import { type ContextChange, changesWithin } from './changes.ts';
import { type AppEvent, isAppEvent } from './log.ts';
import { outcomeOf } from './outcome.ts';
import type { RunSteps } from './run-steps.ts';
import { lastWriteOf, type ValueWrite, valueHistoryOf } from './value-history.ts';
import { decodeFieldName, encodeFieldName } from './values.ts';

export interface RefusalCause {
  readonly step: AppEvent;
  readonly change: ContextChange;
}

/** The most changes of an object that are searched for its creation. */
const MAX_WRITES = 200;

/** The last write of a value. If a field was never there, it is the write that created the object without it. */
function writeOf(steps: RunSteps, { actor, index }: AppEvent, path: readonly string[]): ValueWrite | undefined {
  const write = lastWriteOf(steps, actor, path, index);
  if (write || path.length < 2) return write;
  const { writes } = valueHistoryOf(actor, path.slice(0, -1))(steps, index, MAX_WRITES);
  return writes.find(({ before }) => !shapeOf(before).content && typeof before !== 'string');
}

/** For each value for which a guard refused an event, the step that is known to have set it. */
export function refusalCausesOf(steps: RunSteps, event: AppEvent): readonly RefusalCause[] {
  const paths = (outcomeOf(event).decidedBy ?? []).flatMap(({ path: [root, ...path] }) =>
    root === 'context' && path.length > 0 ? [path] : [],
  );
  return [...new Map(paths.map((path) => [JSON.stringify(path), path])).values()].flatMap((path) => {
    const write = writeOf(steps, event, path.map(encodeFieldName));
    if (!write || write.isUncertain || !isAppEvent(write.step)) return [];
    // Other code may have made a change in place.
    if (write.step.inPlace?.includes(path[0] as string)) return [];
    const [change] = changesWithin(write.path.map(decodeFieldName), write.before, write.after, 1);
    return change ? { step: write.step, change } : [];
  });
}
