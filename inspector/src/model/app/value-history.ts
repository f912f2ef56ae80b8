import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { ActionPlace } from '@synod/protocol/internal/trace';
import { isOmitted } from '../values/shape.ts';
import { childValuesOf, isJsonEqual, isKnownToDiffer } from '../values/tree.ts';
import { type AppEvent, type AppLogEntry, isAppEvent } from './log.ts';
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

function writersOf(places: readonly ActionPlace[], key: string): readonly ActionPlace[] {
  const writers = places.filter(
    ({ kind, field }) =>
      ['assign', 'enqueueActions', 'context'].includes(kind) && (field === undefined || field === decodeFieldName(key)),
  );
  return writers.length > 0 ? writers : places.filter(({ kind }) => kind === 'transition');
}

/**
 * Returns a function that lists at most `most` changes of one value of an actor's context, before the record `until`.
 * The function reads each record once, so it can be called again as the run grows.
 */
export function valueHistoryOf(actor: string, path: readonly string[]) {
  const [key = '', ...inner] = path;
  const read = new Map<number, { readonly value: unknown } | undefined>();

  function* assignments(steps: RunSteps, first: number, until: number) {
    for (const step of steps.run.entries.toReversed()) {
      if (step.index < first) return;
      if (step.index >= until || step.actor !== actor || !isAppEvent(step) || !step.written.includes(key)) continue;
      for (const [at, index] of [...step.steps.entries()].reverse()) {
        if (!read.has(index)) {
          const { changed = {} } = Object(steps.trace.peekRecord(index));
          read.set(index, Object.hasOwn(changed, key) ? { value: valueAt(changed[key], inner) } : undefined);
        }
        const written = read.get(index);
        if (written) yield { step, at, value: written.value };
      }
    }
  }

  return (steps: RunSteps, until: number, most: number): ValueHistory => {
    const writes: ValueWrite[] = [];
    const add = ({ step, at, value: after }: { step: AppEvent; at: number; value: unknown }, before: unknown) => {
      const isOpaque = isUnreadable(before) || isUnreadable(after);
      if (!isOpaque && isJsonEqual(before, after)) return;
      const places = writersOf(steps.placesOf(step, step.microsteps.slice(at, at + 1)), key);
      writes.push({ step, before, after, places, isUncertain: !isKnownToDiffer(before, after) });
    };
    const step = steps.entryAt(steps.startIndexOf(actor, until - 1));
    let later: Parameters<typeof add>[0] | undefined;
    for (const each of assignments(steps, step?.index ?? steps.knownFrom(until - 1), until)) {
      if (later) add(later, each.value);
      if (writes.length > most) return { writes: writes.slice(0, most), hasMore: true };
      later = each;
    }
    const contextAt = (index: number) => steps.trace.systemAt(index)[steps.run.node]?.actors[actor]?.context;
    if (later) add(later, valueAt(contextAt(later.step.index), path));
    const start = step && steps.startOf(actor, step.index);
    if (!step || !start || start.resumed) return { writes };
    const places = writersOf(steps.placesOf(step), key);
    return { writes, initial: { step, after: valueAt(start.context, path), places } };
  };
}
