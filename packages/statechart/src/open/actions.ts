import type { EventObject } from 'xstate';
import type { WaitingDeadline } from '../waiting-deadline.ts';
import { notAnActorError } from './failures.ts';
import type { PureActorRef } from './open-world.ts';

type Params = { readonly [name: string]: unknown };

/** A timer that a machine sets. */
export interface TimerRequest {
  readonly target: PureActorRef;
  readonly event: EventObject;
  readonly delay: number;
  /** Undefined if the chart gives the timer no id. */
  readonly id: string | undefined;
  readonly waiting: WaitingDeadline | undefined;
}

/** The operations that built-in actions perform on actors and timers. */
export interface ActionHost {
  /** Runs a task after the actor's macrostep. */
  defer(ref: PureActorRef, task: () => void): void;
  relay(target: PureActorRef, event: EventObject): void;
  emit(ref: PureActorRef, event: EventObject): void;
  arm(source: PureActorRef, timer: TimerRequest): void;
  cancel(source: PureActorRef, id: string): void;
  begin(child: PureActorRef): void;
  stop(child: PureActorRef): void;
  unregister(child: PureActorRef): void;
  isStarted(child: PureActorRef): boolean;
}

/** Executes an action in the same order as XState 5.33, which defers most effects until after the macrostep. */
export function performAction(
  host: ActionHost,
  ref: PureActorRef,
  type: string,
  params: Params,
  waiting?: WaitingDeadline,
): void {
  switch (type) {
    case 'xstate.emit':
      return host.defer(ref, () => host.emit(ref, params.event as EventObject));
    case 'xstate.raise': {
      const { delay } = params;
      if (typeof delay === 'number') host.defer(ref, () => host.arm(ref, timerRequestOf(params, ref, delay, waiting)));
      return;
    }
    case 'xstate.cancel':
      return host.defer(ref, () => host.cancel(ref, params.sendId as string));
    case 'xstate.sendTo':
      return host.defer(ref, () => sendTo(host, ref, params, waiting));
    case 'xstate.spawnChild': {
      const child = params.actorRef as PureActorRef | undefined;
      if (child) host.defer(ref, () => host.begin(child));
      return;
    }
    case 'xstate.stopChild': {
      const child = params as unknown as PureActorRef | undefined;
      if (!child) return;
      // XState frees the system id immediately, so that another actor can use it, but stops the child later.
      host.unregister(child);
      if (host.isStarted(child)) host.defer(ref, () => host.stop(child));
      else host.stop(child);
      return;
    }
  }
}

const timerRequestOf = (
  { id, event }: Params,
  target: PureActorRef,
  delay: number,
  waiting: WaitingDeadline | undefined,
): TimerRequest => ({
  target,
  event: event as EventObject,
  delay,
  id: id as string | undefined,
  waiting,
});

function sendTo(host: ActionHost, ref: PureActorRef, params: Params, waiting: WaitingDeadline | undefined): void {
  const target = params.to as PureActorRef;
  const { delay } = params;
  if (typeof delay === 'number') return host.arm(ref, timerRequestOf(params, target, delay, waiting));
  const event = params.event as EventObject & { readonly data?: unknown };
  const { id } = ref;
  if (typeof Object(target)._send !== 'function') throw notAnActorError(id, event.type);
  // XState converts an `xstate.error` event to an error of the sending actor.
  if (event.type === 'xstate.error')
    host.relay(target, { type: `xstate.error.actor.${id}`, error: event.data, actorId: id } as EventObject);
  else host.relay(target, event);
}
