import type { EventObject } from 'xstate';

/**
 * Adds the timestamp `at` to an `after` event, as hosts do for protocols.
 * It counts from the timer's deadline, because explored states are compared by the remaining time of their timers.
 */
export const withTimerTimestamp = (event: EventObject, lateMs: number): EventObject =>
  event.type.startsWith('xstate.after.') ? ({ ...event, at: lateMs } as EventObject) : event;
