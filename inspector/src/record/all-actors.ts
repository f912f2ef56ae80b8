import { asInspectionEvent, reportingSystemOf } from '@synod/protocol/internal/observer';
import { isProcessingEvents, isXState6 } from '@synod/statechart/internal';
import type { AnyActor, AnyActorRef, InspectionEvent, Subscription } from 'xstate';
import { watchDraws } from './step-draws.ts';

/** The name of the symbol under which the Vite plugin's modules find the function that attaches to an actor. */
export const ATTACH = 'synod.attach';

/** The inspector for the actors to which the app passes none. */
export interface DefaultInspector {
  next(event: InspectionEvent): void;
  release(system: object, reason?: string): void;
}

/** The systems that the app inspects itself, or that cannot be recorded. */
const released = new WeakSet<object>();
const detachers = new WeakMap<object, (reason?: string) => void>();

/** Takes the system that reported an event away from the default inspector, for good. */
export function claimSystem(event: InspectionEvent): void {
  const system = reportingSystemOf(asInspectionEvent(event));
  if (system) release(system);
}

function release(system: object, reason?: string): void {
  if (released.has(system)) return;
  released.add(system);
  detachers.get(system)?.(reason);
}

/** Early versions of XState 5, which a library may contain, ignore a function and return no subscription. */
function subscribe(inspect: AnyActorRef['system']['inspect'], next: DefaultInspector['next']): () => void {
  let isSubscribed = true;
  const subscription: Subscription | undefined = inspect({ next: (event) => isSubscribed && next(event) });
  return () => {
    isSubscribed = false;
    subscription?.unsubscribe();
  };
}

/** Whether a machine has handled an event. From 5.7 on, XState has reported a microstep by then. */
const endsMachineStep = (event: InspectionEvent): boolean =>
  event.type === '@xstate.snapshot' &&
  event.event.type !== 'xstate.init' &&
  ['active', 'done'].includes(event.snapshot.status) &&
  'machine' in event.snapshot;

/** An actor computes its first snapshot before it starts, and so before the inspector opens. */
function watchFirstDraws(actor: AnyActor): void {
  try {
    watchDraws(actor);
  } catch {
    // The observer meets the same error at the actor's start, and reports it.
  }
}

/** Inspects an actor's system until the app claims it. `open` is called at the first event. */
export function attachByDefault(actor: AnyActorRef, open: () => DefaultInspector): void {
  const { system } = actor;
  // The plugin reports XState 6 when it serves it.
  if (released.has(system) || detachers.has(system) || isXState6(Object(actor).logic)) return;
  let inspector: DefaultInspector | undefined;
  // Each version that returns a subscription also reports microsteps.
  const probe: Subscription | undefined = system.inspect({});
  probe?.unsubscribe();
  let hasMicrosteps = probe !== undefined;
  const next = (event: InspectionEvent): void => {
    if (event.type === '@xstate.actor') watchFirstDraws(event.actorRef as AnyActor);
    if (event.type === '@xstate.actor' && !isProcessingEvents(actor)) return;
    hasMicrosteps ||= event.type === '@xstate.microstep';
    inspector ??= open();
    if (hasMicrosteps || !endsMachineStep(event)) inspector.next(event);
    else release(system, 'this actor and its children are not recorded: XState before 5.7 reports no transitions');
  };
  const { inspect } = system;
  let unsubscribe = subscribe(inspect, next);
  // This observer stays the last, so that the app's inspector claims the system before an event is recorded here.
  system.inspect = (observer) => {
    const added = inspect(observer);
    unsubscribe();
    if (!released.has(system)) unsubscribe = subscribe(inspect, next);
    return added;
  };
  detachers.set(system, (reason) => {
    unsubscribe();
    inspector?.release(system, reason);
  });
  if (isProcessingEvents(actor)) next({ type: '@xstate.actor', actorRef: actor, rootId: actor.sessionId });
}
