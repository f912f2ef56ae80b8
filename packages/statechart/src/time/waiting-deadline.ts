// A waiting deadline moves if a step changes the time that its function gives. Hosts, checks and `createActor` each
// move their own timers, and ask this file whether and where to.
//
// The function is called for the contexts before and after the step. Its result is not compared with the timer's own
// time, which may come from the event that started it, or from an earlier release of the app. Both calls see the clock
// of the timer's start and the same random numbers, so only the context can make a difference.

import type { AnyStateMachine, EventObject } from 'xstate';
import { withWallClock } from '../ambient/wall-clock.ts';
import { unlessThrown } from '../base/errors.ts';
import { replaceProperty } from '../base/replace-property.ts';

export const INIT: EventObject = { type: 'xstate.init' };

/** A placeholder for the event that entered a state, which is not stored. */
export const UNKNOWN_EVENT = new Proxy(INIT, {
  get(event, field) {
    if (field in event || typeof field === 'symbol') return event[field as 'type'];
    throw new Error(`it reads event.${field}, but the event that entered the state is not stored`);
  },
});

/** The timer of a deadline. `self` is the actor that has started it. */
interface StartedDeadline {
  readonly until: (args: unknown, now: number) => number;
  readonly self: { readonly system: unknown };
  /** In milliseconds since 1970. */
  readonly startedAt: number;
}

/** A deadline that XState is computing. `delay` is the function that the machine has. */
export interface ComputedDeadline extends StartedDeadline {
  readonly delay: unknown;
}

/** Only a deadline of `delays` moves, because a restore finds its function by that name. */
export const isNamedIn = ({ implementations }: AnyStateMachine, { delay }: ComputedDeadline): boolean =>
  Object.values<unknown>(implementations.delays).includes(delay);

export interface WaitingDeadline extends StartedDeadline {
  /** The time that the function gives for the context before the next step, if any. */
  readonly given: number | undefined;
}

function timeFor({ until, self, startedAt }: StartedDeadline, context: unknown): number | undefined {
  const compute = () => until({ context, event: UNKNOWN_EVENT, self, system: self.system }, startedAt);
  return unlessThrown(() => withWallClock(() => startedAt, compute));
}

/** Notes the time that a deadline gives for a context. Call it before a step, which may change the context in place. */
export function watchDeadline({ until, self, startedAt }: StartedDeadline, context: unknown): WaitingDeadline {
  const restore = replaceProperty(Math, 'random', () => 0.5);
  const given = timeFor({ until, self, startedAt }, context);
  restore();
  return { until, self, startedAt, given };
}

/** Returns a deadline for the context after a step, and the time to which its timer moves, if it does. */
export function followDeadline(
  before: WaitingDeadline,
  context: unknown,
): [WaitingDeadline, time?: number | undefined] {
  const after = watchDeadline(before, context);
  return after.given === before.given ? [before] : [after, timeFor(after, context)];
}
