import type { AnyActorScope, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { isSynodError } from '../errors.ts';
import { isMachine } from '../open/functions.ts';
import { isPlainObject, isPromise } from '../realms.ts';
import { describeReturnedAction, isReturnedAction, unusedMessageError, watchMessages } from '../returned-action.ts';
import { catchRejection, KEEPER } from '../returned-promise.ts';
import { refuseXState6 } from '../supported.ts';
import type { ActionCopies } from './action-copies.ts';
import { hookAssigns } from './assign-hook.ts';
import { type Container, containedLogic } from './contained-logic.ts';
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
  onAction(actor: InternalActor, run: () => void, copies: ActionCopies): void;
  /** `isLate` is true for an async action. */
  onActionReturned(text: string, isLate: boolean): void;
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
    if (!isCustom) return actionExecutor(action);
    actionExecutor({
      ...action,
      exec: keeper ? deferred(actor, action, keeper.copies) : () => runAtOnce(actor, action),
    });
  };
}

type Action = Parameters<AnyActorScope['actionExecutor']>[0];

/** Reports a returned action. For an async action, it returns a promise to which a rejection passes on. */
function checkResult(actor: InternalActor, { type }: Action, result: unknown): Promise<void> | undefined {
  const check = (value: unknown, isLate: boolean) => {
    if (isReturnedAction(value))
      of(actor).onActionReturned(describeReturnedAction(type, Object(actor.logic).id), isLate);
  };
  if (!isPromise(result)) return void check(result, false);
  // A returned `sendToEntity` rejects the promise.
  const fail = (error: unknown) => {
    if (!isSynodError(error, 'ACTION_RETURNED')) throw error;
    of(actor).onActionReturned(error.message, true);
  };
  return result.then((value) => check(value, true), fail);
}

/** The rejection of an async action stays unhandled, as under `createActor`. */
function runAtOnce(actor: InternalActor, action: Action): void {
  const pending = checkResult(actor, action, action.exec?.(action.info, action.params));
  if (pending) of(actor).onActionPending(pending);
}

/** Returns the function that XState calls in place of a custom action of a stored machine. */
function deferred(actor: InternalActor, action: Action, copies: ActionCopies): () => void {
  const { type, exec, info, params } = action;
  const machine = actor.logic as AnyStateMachine;
  const placed = copies.place({ machine, type, exec, context: info.context, event: info.event, params });
  const call = () => exec?.({ ...info, context: placed.context, event: copies.begin(placed) }, placed.params as never);
  const refuse = (result: unknown) => {
    const { message } = unusedMessageError(`The action "${type}" of the machine "${machine.id}"`);
    if (!isReturnedAction(result)) of(actor).onActionReturned(message, false);
  };
  const run = () => {
    const checked = checkResult(actor, action, watchMessages(call, refuse));
    if (!checked) return;
    const pending = copies.watch(placed, checked, (text) => of(actor).onLateChange(text));
    catchRejection(pending, (error) => of(actor).onStrayError(actor, error, false));
    of(actor).onActionPending(pending);
  };
  return () => of(actor).onAction(actor, asOfNow(actor, run, copies), copies);
}

/** Wraps a deferred action, so that `self.getSnapshot()` inside it returns the snapshot from when it was deferred. */
function asOfNow(actor: InternalActor, action: () => void, { data }: ActionCopies): () => void {
  const seen = actor._snapshot;
  return () => {
    const latest = actor._snapshot;
    actor._snapshot = {
      ...seen,
      get context() {
        return data.of(Object(seen).context);
      },
    } as never;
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
