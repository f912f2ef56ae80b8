import type { AnyActorRef, EventObject } from 'xstate';
import { childStatesOf, type TransitionNode } from '../chart/nodes.ts';
import { removeConflictingTransitions } from '../chart/sets.ts';

// Reads data from XState's inspection events and actors that the public types do not include.

/**
 * The transitions selected in an `@xstate.microstep` event, as defined in the machine.
 * `transitionRefs` returns their names.
 */
export const transitionsOf = (microstep: object): readonly object[] =>
  (microstep as { readonly _transitions?: readonly object[] })._transitions ?? [];

/** The transitions that a microstep took. XState also reports those that another region's transition preempted. */
export function takenTransitionsOf(microstep: object): readonly object[] {
  const selected = transitionsOf(microstep) as readonly TransitionNode[];
  if (selected.length < 2) return selected;
  // If two transitions exit a common state, they also both exit one of these.
  const states = selected.flatMap(({ source }) => [source, ...childStatesOf(source)]);
  return removeConflictingTransitions(selected, states);
}

/** An active timer. */
export interface RunningTimer {
  readonly id: string;
  readonly event: EventObject;
  /** The delay in milliseconds. */
  readonly delay: number;
  /** Wall-clock time in milliseconds. */
  readonly startedAt: number;
}

/** The active timers of an actor. */
export const timersOf = (actor: Pick<AnyActorRef, 'system'>): readonly RunningTimer[] =>
  Object.values(actor.system.getSnapshot()._scheduledEvents).filter(({ source }) => source === actor);

/** The external effect of a built-in XState action. */
export type ActionEffect =
  /** `id` is absent if the chart does not define one. */
  | {
      readonly kind: 'setTimer';
      readonly id: string | undefined;
      readonly delayMs: number;
      readonly event: EventObject;
    }
  | { readonly kind: 'cancelTimer'; readonly id: string }
  | { readonly kind: 'emit'; readonly event: EventObject };

/** The effect of an `@xstate.action` event if it sets or cancels a timer or emits an event; otherwise undefined. */
export function effectOf({
  type,
  params,
}: {
  readonly type: string;
  readonly params: unknown;
}): ActionEffect | undefined {
  switch (type) {
    case 'xstate.raise':
    case 'xstate.sendTo': {
      const { id, delay, event } = params as {
        readonly id?: string;
        readonly delay?: number;
        readonly event: EventObject;
      };
      return delay === undefined ? undefined : { kind: 'setTimer', id, delayMs: delay, event };
    }
    case 'xstate.cancel':
      return { kind: 'cancelTimer', id: (params as { readonly sendId: string }).sendId };
    case 'xstate.emit':
      return { kind: 'emit', event: (params as { readonly event: EventObject }).event };
    default:
      return undefined;
  }
}
