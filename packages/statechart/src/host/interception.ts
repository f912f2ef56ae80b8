import type { AnyActorScope, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { isMachine } from '../open/functions.ts';
import { isPromise } from '../realms.ts';
import { describeReturnedAction, isReturnedAction } from '../returned-action.ts';
import { refuseXState6 } from '../supported.ts';
import { type Container, catchRejection, containedLogic } from './contained-logic.ts';
import { type ContextWatcher, runWatched, watchEnqueuing } from './context-watch.ts';
import { hookDelays } from './delays.ts';
import { initWithOwnContext } from './initial-context.ts';
import { type InternalActor, originalMethodsOf, type SystemInternals } from './internals.ts';
import type { ActorDelivery, UndoableScheduler } from './scheduler.ts';

// Redirects methods of XState's actors and of their system to an interceptor.
// All actors share these functions, because closures cost memory.

export interface Interceptor extends Container, ContextWatcher {
  /** Whether the host stores the machine's steps, and so defers their effects. */
  readonly isStored: boolean;
  readonly scheduler: UndoableScheduler;
  onInspection(event: InspectionEvent): void;
  onRelay(delivery: ActorDelivery): void;
  onStart(actor: InternalActor): void;
  onStop(actor: InternalActor): void;
  onUpdate(actor: InternalActor, snapshot: Snapshot<unknown>, event: EventObject): void;
  onError(actor: InternalActor, error: unknown): void;
  onEmit(actor: InternalActor, event: EventObject, emit: AnyActorScope['emit']): void;
  /** Receives a custom action to run later. */
  onAction(actor: InternalActor, run: () => void): void;
  onActionReturned(text: string): void;
  onActionPending(action: Promise<unknown>): void;
}

const INTERCEPTOR = Symbol('interceptor');

type Intercepted = SystemInternals & { [INTERCEPTOR]: Interceptor };

const of = (actor: InternalActor): Interceptor => (actor.system as Intercepted)[INTERCEPTOR];

/** Whether an actor belongs to the machine of `interceptor`. */
export const isInterceptedBy = (actor: InternalActor, interceptor: Interceptor): boolean =>
  '_actorScope' in actor && of(actor) === interceptor;

function relay(this: Intercepted, source: InternalActor | undefined, target: InternalActor, event: EventObject): void {
  // Ignore events from an earlier run of a restarted actor (see `restartLogic`).
  if (!source || source.system === this) this[INTERCEPTOR].onRelay({ source, target, event });
}

function getSnapshot(this: Intercepted): object {
  return this[INTERCEPTOR].scheduler.getSnapshot();
}

function sendInspectionEvent(this: Intercepted, event: InspectionEvent): void {
  this[INTERCEPTOR].onInspection(event);
}

export function interceptSystem(system: SystemInternals, interceptor: Interceptor): void {
  (system as Intercepted)[INTERCEPTOR] = interceptor;
  system.scheduler = interceptor.scheduler;
  system.getSnapshot = getSnapshot;
  system._relay = relay;
  // XState copies each inspection event for its observers. That is only needed once the app adds one.
  const { inspect, _sendInspectionEvent } = system;
  system._sendInspectionEvent = sendInspectionEvent;
  system.inspect = (observer) => {
    system._sendInspectionEvent = _sendInspectionEvent;
    return inspect(observer);
  };
}

const ACTOR_METHODS = {
  start(this: InternalActor): InternalActor {
    of(this).onStart(this);
    return this;
  },
  _stop(this: InternalActor): InternalActor {
    of(this).onStop(this);
    return this;
  },
  /** Called only for events from another XState actor system. */
  _send(this: InternalActor, event: EventObject): void {
    of(this).onRelay({ source: undefined, target: this, event });
  },
  update(this: InternalActor, snapshot: Snapshot<unknown>, event: EventObject): void {
    of(this).onUpdate(this, snapshot, event);
  },
  _error(this: InternalActor, error: unknown): void {
    of(this).onError(this, error);
  },
};

function initState(this: InternalActor, persisted?: unknown): void {
  if (persisted) originalMethodsOf(this)._initState.call(this, persisted);
  else initWithOwnContext(this);
}

/** Undefined for an actor that is not stored, or that runs outside a host. */
function watcherOf({ system }: AnyActorScope): Interceptor | undefined {
  const interceptor: Interceptor | undefined = Object(system)[INTERCEPTOR];
  return interceptor?.isStored ? interceptor : undefined;
}

/** Call this while XState constructs the actor. */
export function interceptActor(actor: InternalActor, defersActions: boolean): void {
  refuseXState6(actor.logic, 'The logic of a child');
  Object.assign(actor, ACTOR_METHODS);
  const scope = actor._actorScope;
  const { emit, actionExecutor } = scope;
  scope.emit = (event) => of(actor).onEmit(actor, event, emit);
  if (isMachine(actor.logic)) hookDelays(actor.logic);
  if (defersActions) {
    if (isMachine(actor.logic)) watchEnqueuing(actor.logic, watcherOf);
    actor.logic = containedLogic(actor.logic, of);
    actor._initState = initState;
  }
  scope.actionExecutor = (action) => {
    const { exec, type, info, params } = action;
    if (!exec || type.startsWith('xstate.')) return actionExecutor(action);
    const check = (result: unknown) => {
      if (isReturnedAction(result)) of(actor).onActionReturned(describeReturnedAction(type, Object(actor.logic).id));
    };
    const run = () => {
      const { logic } = actor;
      const call = (): unknown => exec(info, params);
      const result =
        defersActions && isMachine(logic) ? runWatched(logic, exec, type, info.context, call, of(actor)) : call();
      // A rejection passes on to the new promise. Without deferred actions it stays unhandled, as under `createActor`.
      const checked = isPromise(result) ? result.then(check) : check(result);
      if (defersActions) catchRejection(checked, (error) => of(actor).onStrayError(actor, error, false));
      if (isPromise(checked)) of(actor).onActionPending(checked);
    };
    actionExecutor({ ...action, exec: defersActions ? () => of(actor).onAction(actor, asOfNow(actor, run)) : run });
  };
}

/** Wraps a deferred action, so that `self.getSnapshot()` inside it returns the snapshot from when it was deferred. */
function asOfNow(actor: InternalActor, action: () => void): () => void {
  const seen = actor._snapshot;
  return () => {
    const latest = actor._snapshot;
    actor._snapshot = seen;
    try {
      action();
    } finally {
      actor._snapshot = latest;
    }
  };
}

/**
 * Runs a stopped promise, callback or observable again.
 * The new run gets its own view of the system, so late events of the old run are ignored.
 */
export function restartLogic(actor: InternalActor): void {
  actor.system = Object.create((actor._parent as InternalActor).system);
  actor._actorScope = { ...actor._actorScope, system: actor.system as never };
  actor.logic.start?.(actor._snapshot, actor._actorScope);
}
