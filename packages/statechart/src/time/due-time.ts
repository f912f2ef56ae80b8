import type { EventObject } from 'xstate';
import { defineHidden } from '../authoring/sender.ts';
import { processWide } from '../base/copies.ts';

const DUE_TIME = Symbol.for('synod.dueTime');

/** The events of timers under `createActor` and in checks. Those have no downtime, and so fire on time. */
const punctual = processWide('punctualEvents', () => new WeakSet<object>());

/**
 * The time for which the timer of an event was due, in milliseconds since 1970, however late it has fired.
 * Read it in the timer's step: it is undefined for a copy of the event, and for all other events.
 * In a check, it is the current time. So it is under `createActor`, but only for a `deadline` or a `cron`.
 */
export const dueAt = (event: EventObject): number | undefined =>
  (event as { [DUE_TIME]?: number })[DUE_TIME] ?? (punctual.has(event) ? Date.now() : undefined);

/** Adds the due time to the event itself, so pass a copy of the timer's event. */
export function setDueTime<E extends EventObject>(event: E, time: number): E {
  defineHidden(event, DUE_TIME, time);
  return event;
}

export function markPunctual<E extends object>(event: E): E {
  punctual.add(event);
  return event;
}
