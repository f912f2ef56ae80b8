/**
 * A timer that fires this many milliseconds late means that this process was stalled and received nothing.
 * Timers are often late by less.
 */
export const LATE_MS = 100;
