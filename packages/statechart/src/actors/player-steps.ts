import type { AnyEventObject, EventObject } from 'xstate';
import type { Address } from '../authoring/message.ts';
import { withCaller, withSender } from '../authoring/sender.ts';

/** Any event. The index signature lets event literals in tests have extra fields. */
export type AnyEvent = EventObject | { readonly type: string; readonly [field: string]: unknown };

/**
 * Identifies an actor: the empty path is the machine under test, `pay` is its child with this id,
 * and `pay/retry` is a child of `pay`.
 */
export type ActorPath = string;

/** A step that one actor takes. Generated, saved and copied tests all use it. */
export type ActorStep =
  /** Sends an event to the machine, or to the child machine `to`. `callerOf` returns `by`, and `senderOf` `sender`. */
  | { readonly send: AnyEvent; readonly to?: ActorPath; readonly by?: unknown; readonly sender?: Address | undefined }
  /** Finishes an actor with an output, as when a promise resolves or an observable completes. */
  | { readonly done: ActorPath; readonly output?: unknown }
  /** Makes an actor fail. */
  | { readonly fail: ActorPath; readonly error?: unknown }
  /** Makes a callback or an event observable send an event to its parent. */
  | { readonly relay: ActorPath; readonly event: AnyEvent }
  /** Makes an observable yield a value. */
  | { readonly next: ActorPath; readonly value: unknown };

/** Returns the event of a step as its machine receives it. `at` is the time of a step that has a sender. */
export function eventWithCaller(
  { send, by, sender }: { readonly send: AnyEvent; readonly by?: unknown; readonly sender?: Address | undefined },
  at?: number,
): AnyEvent {
  const event = sender === undefined ? send : withSender(send, sender, at);
  return by === undefined ? event : withCaller(event, by);
}

/**
 * Advances time by this many milliseconds. Due timers fire in order.
 * With `late`, the process is first suspended for that long.
 */
export type WaitStep = { readonly wait: number; readonly late?: number };

/** The timer that sends this event type fires, or ends while its node is down. */
export type TimerStep = { readonly fire: string; readonly of?: ActorPath };

/**
 * Returns the step in which an actor gets an event.
 * XState's internal events deliver the results of promises and observables.
 */
export function stepOfEvent(event: AnyEventObject, to: ActorPath): ActorStep {
  const { type, data } = event;
  if (type === 'xstate.promise.resolve' || type === 'xstate.observable.complete') return { done: to, output: data };
  if (type === 'xstate.promise.reject' || type === 'xstate.observable.error') return { fail: to, error: data };
  return type === 'xstate.observable.next' ? { next: to, value: data } : { send: event, to };
}
