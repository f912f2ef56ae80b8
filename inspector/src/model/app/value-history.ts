import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { ActionPlace } from '@synod/protocol/internal/trace';
import { isOmitted } from '../values/shape.ts';
import { childValuesOf, isJsonEqual, isKnownToDiffer } from '../values/tree.ts';
import { type AppLogEntry, isAppEvent } from './log.ts';
import type { RunSteps } from './run-steps.ts';
import { decodeFieldName } from './values.ts';

export interface ValueWrite {
  readonly step: AppLogEntry;
  /** The values are undefined where the context had none. */
  readonly before?: unknown;
  readonly after: unknown;
  /** Whether a hidden or omitted part leaves it open if the value changed. */
  readonly isUncertain?: boolean;
  /** The actions that can have written the value, or else the transitions. */
  readonly places: readonly ActionPlace[];
}

export interface ValueHistory {
  /** The newest first. */
  readonly writes: readonly ValueWrite[];
  /** The value at the actor's start. It is absent if earlier steps are unknown, or were not asked for. */
  readonly initial?: ValueWrite;
  readonly hasMore?: true;
}

const isUnreadable = (value: unknown): boolean => value === SECRET_PLACEHOLDER || isOmitted(value);

/** The part of a value at a path, or the marker that stands in its place. */
const valueAt = (whole: unknown, path: readonly string[]): unknown =>
  path.reduce((value, name) => {
    if (isUnreadable(value)) return value;
    const children = childValuesOf(value);
    return children.has(name) ? children.get(name) : children.get('…');
  }, whole);

function writersOf(places: readonly ActionPlace[], [key = '']: readonly string[]): readonly ActionPlace[] {
  const writers = places.filter(
    ({ kind, field }) =>
      ['assign', 'enqueueActions', 'context'].includes(kind) && (field === undefined || field === decodeFieldName(key)),
  );
  return writers.length > 0 ? writers : places.filter(({ kind }) => kind === 'transition');
}

/** The values that an actor's microsteps wrote at a path, from the record `until` back to `first`. */
function* assignments(steps: RunSteps, actor: string, path: readonly string[], first: number, until: number) {
  const [key = ''] = path;
  for (const step of steps.run.entries.toReversed()) {
    if (step.index < first) return;
    if (step.index >= until || step.actor !== actor || !isAppEvent(step) || !step.written.includes(key)) continue;
    for (const [at, index] of [...step.steps.entries()].reverse()) {
      const { changed = {} } = Object(steps.trace.peekRecord(index));
      if (Object.hasOwn(changed, key)) yield { step, at, value: valueAt(changed[key], path.slice(1)) };
    }
  }
}

/** The assignments that changed the value, or may have. */
function* writesIn(steps: RunSteps, actor: string, path: readonly string[], first: number, until: number) {
  const all = assignments(steps, actor, path, first, until);
  const contextAt = (index: number) => steps.trace.systemAt(index)[steps.run.node]?.actors[actor]?.context;
  for (let later = all.next().value; later; ) {
    const { step, at, value: after } = later;
    later = all.next().value;
    const before = later ? later.value : valueAt(contextAt(step.index), path);
    if (!isUnreadable(before) && !isUnreadable(after) && isJsonEqual(before, after)) continue;
    const places = writersOf(steps.placesOf(step, step.microsteps.slice(at, at + 1)), path);
    yield { step, before, after, places, isUncertain: !isKnownToDiffer(before, after) };
  }
}

/**
 * Returns a function that lists at most `most` changes of one value of an actor's context, before the record `until`.
 * When the run has grown, the function reads only the new steps.
 */
export function valueHistoryOf(actor: string, path: readonly string[]) {
  let known: { first: number; latest: number; most: number; writes: readonly ValueWrite[] } | undefined;
  return (steps: RunSteps, until: number, most: number): ValueHistory => {
    const step = steps.entryAt(steps.startIndexOf(actor, until - 1));
    const first = step?.index ?? steps.knownFrom(until - 1);
    if (known && (known.most !== most || known.first > first || known.latest >= until)) known = undefined;
    // The latest step is read again, because it may have grown.
    const from = Math.max(first, known?.latest ?? 0);
    const writes: ValueWrite[] = [];
    for (const write of writesIn(steps, actor, path, from, until)) if (writes.push(write) > most) break;
    writes.push(...(known?.writes.filter(({ step: { index } }) => first <= index && index < from) ?? []));
    const latest = steps.run.entries.findLast((each) => each.index < until && each.actor === actor && isAppEvent(each));
    known = { first, latest: latest?.index ?? first, most, writes: writes.slice(0, most + 1) };
    if (writes.length > most) return { writes: writes.slice(0, most), hasMore: true };
    const start = step && steps.startOf(actor, step.index);
    if (!step || !start || start.resumed) return { writes };
    const places = writersOf(steps.placesOf(step), path);
    return { writes, initial: { step, after: valueAt(start.context, path), places } };
  };
}
