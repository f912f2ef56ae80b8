import type { AnyActorScope, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { nameOfAction } from '../changed-in-place.ts';
import { isMachine } from '../open/functions.ts';
import { isPlainObject, isPromise } from '../realms.ts';
import { describeIdleCall, describeReturnedAction, isReturnedAction, watchMadeActions } from '../returned-action.ts';
import { KEEPER } from '../returned-promise.ts';
import { refuseXState6 } from '../supported.ts';
import { hookAssigns } from './assign-hook.ts';
import { type Container, catchRejection, containedLogic } from './contained-logic.ts';
import type { ContextKeeper } from './context-keeper.ts';
import { hookDelays } from './delays.ts';
import { initWithOwnContext } from './initial-context.ts';
import { type InternalActor, isMachineSnapshot, originalMethodsOf, type SystemInternals } from './internals.ts';
import type { ActorDelivery, UndoableScheduler } from './scheduler.ts';
import { hookGuards, withCheckedGuards } from './synchronous-guards.ts';

// Redirects methods of XState's actors and of their system to an interceptor.
// All actors share these functions, because closures cost memory.

export interface Interceptor extends Container {
  /** Set if the host stores the machine's steps, and so defers their effects. */
  readonly keeper: ContextKeeper | undefined;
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
  /** `isLate` is true for an async action. */
  onActionReturned(text: string, isLate: boolean): void;
  /** Receives the text that reports a change in place which no step has stored. */
  onLateChange(text: string): void;
  onActionPending(action: Promise<unknown>): void;
}

const INTERCEPTOR = Symbol('interceptor');

type Intercepted = SystemInternals & { [INTERCEPTOR]: Interceptor; [KEEPER]?: ContextKeeper };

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
  if (interceptor.keeper) (system as Intercepted)[KEEPER] = interceptor.keeper;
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

function initState(this: InternalActor, persisted?: object): void {
  if (!persisted) {
    const start = () => initWithOwnContext(this, of(this).keeper as ContextKeeper);
    return isMachine(this.logic) ? withCheckedGuards(this.logic, start) : start();
  }
  const init = (snapshot: unknown) => originalMethodsOf(this)._initState.call(this, snapshot);
  if (!isMachine(this.logic) || isPlainObject(this.logic)) return init(persisted);
  // XState would search the whole context for references to children, which a host resolves itself.
  init({ ...Object(persisted), context: {} });
  if (isMachineSnapshot(this._snapshot)) this._snapshot.context = Object(persisted).context;
}

/** Call this while XState constructs the actor. */
export function interceptActor(actor: InternalActor, keeper: ContextKeeper | undefined): void {
  refuseXState6(actor.logic, 'The logic of a child');
  Object.assign(actor, ACTOR_METHODS);
  const scope = actor._actorScope;
  const { emit, actionExecutor } = scope;
  scope.emit = (event) => of(actor).onEmit(actor, event, emit);
  if (isMachine(actor.logic)) hookDelays(actor.logic);
  if (keeper) {
    if (isMachine(actor.logic)) {
      hookAssigns(actor.logic);
      hookGuards(actor.logic);
    }
    actor.logic = containedLogic(actor.logic, of);
    actor._initState = initState;
  }
  scope.actionExecutor = (action) => {
    const isCustom = !!action.exec && !action.type.startsWith('xstate.');
    const passed = keeper && (isCustom ? action.params : dataOf(action));
    if (passed !== undefined) keeper?.noteRead(actor);
    if (!isCustom) return actionExecutor(action);
    actionExecutor({ ...action, exec: keeper ? deferred(actor, action, keeper) : () => runAtOnce(actor, action) });
  };
}

type Action = Parameters<AnyActorScope['actionExecutor']>[0];

/** The input of a built-in action, or its event if that has further fields. These may come from the context. */
function dataOf({ params }: Action): unknown {
  const { event = {}, input } = Object(params);
  return Object.keys(event).length > 1 ? event : input;
}

const call = ({ exec, info, params }: Action): unknown => exec?.(info, params);

/** Reports a returned action. For an async action, it returns a promise to which a rejection passes on. */
function checkResult(actor: InternalActor, { type }: Action, result: unknown): Promise<void> | undefined {
  const check = (value: unknown, isLate: boolean) => {
    if (isReturnedAction(value))
      of(actor).onActionReturned(describeReturnedAction(type, Object(actor.logic).id), isLate);
  };
  return isPromise(result) ? result.then((value) => check(value, true)) : void check(result, false);
}

/** The rejection of an async action stays unhandled, as under `createActor`. */
function runAtOnce(actor: InternalActor, action: Action): void {
  const pending = checkResult(actor, action, call(action));
  if (pending) of(actor).onActionPending(pending);
}

/** Returns the function that XState calls in place of a custom action of a stored machine. */
function deferred(actor: InternalActor, action: Action, keeper: ContextKeeper): () => void {
  const place = keeper.placeOf(actor, action.info.context, action.info.event);
  keeper.track(actor, action.info.context);
  const nameOf = () => nameOfAction(actor.logic as AnyStateMachine, action.exec, action.type);
  const run = () => {
    const onIdle = (name: string) =>
      of(actor).onActionReturned(describeIdleCall(action.type, Object(actor.logic).id, name), false);
    const result = keeper.run(place, nameOf, () => watchMadeActions(() => call(action), onIdle));
    const checked = checkResult(actor, action, result);
    if (!checked) return;
    const pending = keeper.watchAsync(place, nameOf, checked, (text) => of(actor).onLateChange(text));
    catchRejection(pending, (error) => of(actor).onStrayError(actor, error, false));
    of(actor).onActionPending(pending);
  };
  return () => of(actor).onAction(actor, asOfNow(actor, run));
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
