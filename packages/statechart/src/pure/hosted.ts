import type { EventObject } from 'xstate';
import { markPunctual } from '../time/due-time.ts';

/**
 * Adds the timestamp `at` to an `after` event, as hosts do for protocols.
 * It counts from the timer's deadline, because explored states are compared by the remaining time of their timers.
 */
export const withTimerTimestamp = (event: EventObject, lateMs: number): EventObject =>
  event.type.startsWith('xstate.after.') ? ({ ...event, at: lateMs } as EventObject) : event;

/** The event of a timer that has fallen due. Only the timer of a hosted machine can be late. */
export const dueEventOf = (event: EventObject, isHosted: boolean, lateMs: number): EventObject =>
  isHosted ? withTimerTimestamp(event, lateMs) : markPunctual(event);
