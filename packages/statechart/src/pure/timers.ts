import type { PureActorRef, PureTimer } from './open-world.ts';

type Timers = readonly PureTimer[];

const isOf = (timer: PureTimer, source: PureActorRef, id: string): boolean =>
  timer.source === source && timer.id === id;

/** A timer that can no longer be cancelled. */
const forgotten = (timer: PureTimer): PureTimer => ({ ...timer, current: false });

/** Adds a timer. As in XState, an earlier timer with the same id still fires, but can no longer be cancelled. */
export function withTimerAdded(timers: Timers, timer: PureTimer): Timers {
  const others = timers.map((each) => (isOf(each, timer.source, timer.id) ? forgotten(each) : each));
  const later = others.findIndex((each) => each.dueMs > timer.dueMs);
  const at = later === -1 ? others.length : later;
  return [...others.slice(0, at), timer, ...others.slice(at)];
}

export const withTimerCancelled = (timers: Timers, source: PureActorRef, id: string): Timers =>
  timers.filter((timer) => !(timer.current && isOf(timer, source, id)));

/** Removes the cancellable timers of an actor that has ended. */
export const withoutTimersOf = (timers: Timers, source: PureActorRef): Timers =>
  timers.some((timer) => timer.source === source)
    ? timers.filter((timer) => timer.source !== source || !timer.current)
    : timers;

/** Removes the first timer after it has fired. */
export const withFirstTimerFired = ([first, ...others]: Timers): Timers =>
  others.map((timer) => (first && isOf(timer, first.source, first.id) ? forgotten(timer) : timer));

export const withTimeElapsed = (timers: Timers, ms: number): Timers =>
  ms === 0 ? timers : timers.map((timer) => ({ ...timer, dueMs: timer.dueMs - ms }));
