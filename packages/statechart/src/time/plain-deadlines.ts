// Moves the waiting deadlines of actors that run under XState's own `createActor`.

import type { AnyActorScope, EventObject } from 'xstate';
import {
  type ComputedDeadline,
  followDeadline,
  isNamedIn,
  type WaitingDeadline,
  watchDeadline,
} from './waiting-deadline.ts';

/** XState's record of a timer. It is listed as long as the timer can be cancelled. */
interface Scheduled {
  readonly source: never;
  readonly target: never;
  readonly event: EventObject;
  readonly id: string;
}

type System = AnyActorScope['system'];

const scheduledIn = (system: System): Record<string, Scheduled> => Object(system)._snapshot._scheduledEvents;

const watchedSystems = new WeakSet<System>();
const deadlinesByActor = new WeakMap<object, Map<Scheduled, WaitingDeadline>>();

/** Follows the timer of the next action, whose delay of `delayMs` has just been computed from `context`. */
export function followNextTimer(started: ComputedDeadline, context: unknown, delayMs: number): void {
  const scope: AnyActorScope = Object(started.self)._actorScope;
  const { actionExecutor, system, self } = scope;
  const watch = (id: string | undefined) => {
    const { machine } = self.getSnapshot();
    if (!machine || !isNamedIn(machine, started)) return;
    const scheduled = scheduledIn(system);
    const timer = id === undefined ? Object.values(scheduled).at(-1) : scheduled[`${self.sessionId}.${id}`];
    const deadlines = deadlinesByActor.get(self) ?? new Map();
    if (timer) deadlinesByActor.set(self, deadlines.set(timer, watchDeadline(started, context)));
  };
  scope.actionExecutor = (action) => {
    scope.actionExecutor = actionExecutor;
    const { delay, id } = Object(action.params);
    const exec: typeof action.exec = (...args) => {
      action.exec?.(...args);
      // XState sets the timer in the deferred task before this one.
      scope.defer(() => watch(id));
    };
    actionExecutor(delay === delayMs ? { ...action, exec } : action);
  };
  if (watchedSystems.has(system)) return;
  watchedSystems.add(system);
  system.inspect({
    next: (event) => event.type === '@xstate.snapshot' && move(system, event.actorRef, Object(event.snapshot).context),
  });
}

function move(system: System, actor: { readonly sessionId: string }, context: unknown): void {
  const deadlines = deadlinesByActor.get(actor);
  if (!deadlines) return;
  for (const [timer, before] of [...deadlines]) {
    const { source, target, event, id } = timer;
    const listed = () => scheduledIn(system)[`${actor.sessionId}.${id}`] as Scheduled;
    deadlines.delete(timer);
    if (listed() !== timer) continue;
    const [after, time] = followDeadline(before, context);
    if (time !== undefined) {
      system.scheduler.cancel(source, id);
      system.scheduler.schedule(source, target, event, Math.max(0, time - Date.now()), id);
    }
    deadlines.set(listed(), after);
  }
}
