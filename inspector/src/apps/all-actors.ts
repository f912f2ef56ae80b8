import { asInspectionEvent, reportingSystemOf } from '@synod/protocol/internal';
import { isProcessingEvents } from '@synod/statechart/internal';
import type { AnyActorRef, InspectionEvent } from 'xstate';

/** The name of the symbol under which the Vite plugin's modules find the function that attaches to an actor. */
export const ATTACH = 'synod.attach';

/** The inspector for the actors to which the app passes none. */
export interface DefaultInspector {
  next(event: InspectionEvent): void;
  release(system: object): void;
}

/** The systems that the app inspects itself, with its own options. */
const claimed = new WeakSet<object>();
const detachers = new WeakMap<object, () => void>();

/** Takes the system that reported an event away from the default inspector, for good. */
export function claimSystem(event: InspectionEvent): void {
  const system = reportingSystemOf(asInspectionEvent(event));
  if (!system || claimed.has(system)) return;
  claimed.add(system);
  detachers.get(system)?.();
}

/** Inspects an actor's system until the app claims it. `open` is called at the first event. */
export function attachByDefault(actor: AnyActorRef, open: () => DefaultInspector): void {
  const { system } = actor;
  if (claimed.has(system) || detachers.has(system)) return;
  let inspector: DefaultInspector | undefined;
  const next = (event: InspectionEvent): void => {
    if (claimed.has(system) || (event.type === '@xstate.actor' && !isProcessingEvents(actor))) return;
    inspector ??= open();
    inspector.next(event);
  };
  const { inspect } = system;
  let subscription = inspect(next);
  // This observer stays the last, so that the app's inspector claims the system before an event is recorded here.
  system.inspect = (observer) => {
    const added = inspect(observer);
    // Early versions of XState 5, which a library may contain, return no subscription.
    if (!subscription) return added;
    subscription.unsubscribe();
    if (!claimed.has(system)) subscription = inspect(next);
    return added;
  };
  detachers.set(system, () => {
    subscription?.unsubscribe();
    inspector?.release(system);
  });
  if (isProcessingEvents(actor)) next({ type: '@xstate.actor', actorRef: actor, rootId: actor.sessionId });
}
