// An actor of a tree. It takes its steps in the same order as an actor of XState 5.33, but it asks the driver of its
// tree before it does anything that a host may have to hold back or undo.
//
// Take `sendTo('mailer', event)`. XState's action calls `system._relay`, which tells the driver. A driver that stores
// its steps calls `receive` of a machine at once, and that of a callback only after the save.
//
// The members that begin with an underscore have XState's names. Its own actions and logic use them, and so do the
// actors of other systems. The class has no private members, so that `adopt` can turn one of XState's actors into one.

import type { AnyActorLogic, AnyActorRef, AnyActorScope, EventObject, Observer, Snapshot, Subscription } from 'xstate';
import type { StepWrapper } from '../actors/actor-hooks.ts';
import { toObserver } from '../base/xstate.ts';
import type { StepListener } from '../guards/guard-hooks.ts';
import type { ActorSteps, CalledAction, Clock, System } from './driver.ts';
import { Subscribers } from './subscribers.ts';

/** Values of `_processingStatus`. */
export const NOT_STARTED = 0;
export const RUNNING = 1;
export const STOPPED = 2;

export const STOP: EventObject = { type: 'xstate.stop' };

export interface ActorOptions {
  readonly id?: string | undefined;
  readonly src?: string | AnyActorLogic | undefined;
  readonly parent?: TreeActor | undefined;
  readonly input?: unknown;
  readonly systemId?: string | undefined;
  readonly syncSnapshot?: boolean | undefined;
  /** The persisted snapshot to restore. It is dropped once the actor has it. */
  snapshot?: unknown;
  /** Identifies the fields that migrations have dropped from its context. */
  owner?: string;
}

type AnySnapshot = Snapshot<unknown>;

/** An `id` from XState's own counter begins with `x:`. */
let sessions = 0;

export const newSessionId = (): string => `s:${sessions++}`;

export class TreeActor {
  logic: AnyActorLogic;
  id: string;
  readonly sessionId: string;
  readonly src: string | AnyActorLogic;
  readonly options: ActorOptions;
  systemId: string | undefined;
  system: System<TreeActor, ActorOptions>;
  readonly ref: TreeActor = this;
  readonly _parent: TreeActor | undefined;
  /** XState's `getPersistedSnapshot` reads these two. Its later versions read `systemId` in place of the first. */
  readonly _systemId: string | undefined;
  readonly _syncSnapshot: boolean | undefined;
  _snapshot!: AnySnapshot;
  _processingStatus = NOT_STARTED;
  _actorScope: AnyActorScope;
  steps: ActorSteps;
  /** Whether it takes events. Those that arrive before its start has ended wait in `queue`. */
  isOpen = false;
  isBusy = false;
  queue: EventObject[] | undefined;
  /** The work that follows its current macrostep, or its start. */
  deferred: (() => void)[] | undefined;
  subscribers: Subscribers | undefined;
  /** Lets a driver show the app's code another snapshot than the current one. */
  shownSnapshot: (() => AnySnapshot | undefined) | undefined;
  /** These two belong to inspectors. */
  guardListeners: Set<StepListener> | undefined;
  stepWrapper: StepWrapper | undefined;

  constructor(logic: AnyActorLogic, options: ActorOptions, system: System<TreeActor, ActorOptions>) {
    this.logic = this.steps = logic;
    this.sessionId = system._bookId();
    this.id = options.id ?? this.sessionId;
    this.src = options.src ?? logic;
    this.options = options;
    this.systemId = this._systemId = options.systemId;
    this._syncSnapshot = options.syncSnapshot;
    this.system = system;
    this._parent = options.parent;
    this._actorScope = scopeOf(this);
    this.send = this.send.bind(this);
    system._sendInspectionEvent({ type: '@xstate.actor', actorRef: this });
    if (this.systemId) system._set(this.systemId, this);
    this._initState(options.snapshot);
    if (this.systemId && this._snapshot.status !== 'active') system._unregister(this);
  }

  /**
   * Takes over an actor that XState is constructing within a tree. That happens if the app's own logic lets XState
   * take the steps of a machine, or calls `createActor` with a `parent`.
   */
  static adopt(ref: object, Actor: typeof TreeActor): TreeActor {
    if (ref instanceof TreeActor) return ref;
    const actor: TreeActor = Object.setPrototypeOf(ref, Actor.prototype);
    return Object.assign(actor, { _actorScope: scopeOf(actor), isOpen: false, guardListeners: undefined });
  }

  // --- XState's interface of an actor --------------------------------------------------------------------------------

  get clock(): Clock {
    return this.system._clock;
  }

  send(event: EventObject): void {
    this.system._relay(undefined, this, event);
  }

  start(): this {
    this.system.driver.onStart(this);
    return this;
  }

  stop(): void {
    if (this._parent) throw new Error('A non-root actor cannot be stopped directly.');
    this._stop();
  }

  // biome-ignore lint/suspicious/noExplicitAny: the type of XState's `AnyActorRef`
  getSnapshot(): any {
    return this.shownSnapshot?.() ?? this._snapshot;
  }

  getPersistedSnapshot(options?: unknown): AnySnapshot {
    return this.logic.getPersistedSnapshot(this.getSnapshot(), options);
  }

  subscribe(...listeners: Parameters<typeof toObserver<AnySnapshot>>): Subscription {
    const observer = toObserver(...listeners);
    if (this._processingStatus === STOPPED) return Subscribers.tellEnd(observer, this._snapshot);
    this.subscribers ??= new Subscribers();
    return this.subscribers.subscribe(observer);
  }

  on(type: string, listener: (event: EventObject) => void): Subscription {
    this.subscribers ??= new Subscribers();
    return this.subscribers.on(type, listener);
  }

  select<T>(selector: (snapshot: AnySnapshot) => T, isEqual: (a: T, b: T) => boolean = Object.is) {
    const get = () => selector(this.getSnapshot());
    const subscribe = (listener: Observer<T> | ((selected: T) => void)) => {
      const observer = toObserver(listener);
      let last = get();
      return this.subscribe((snapshot) => {
        const selected = selector(snapshot);
        if (isEqual(last, selected)) return;
        last = selected;
        observer.next?.(selected);
      });
    };
    return { get, subscribe };
  }

  toJSON(): object {
    return { xstate$$type: 1, id: this.id };
  }

  [(Symbol as { observable?: symbol }).observable ?? '@@observable'](): this {
    return this;
  }

  /** Called only for the events of another system. */
  _send(event: EventObject): void {
    this.system._relay(undefined, this, event);
  }

  _stop(): void {
    this.system.driver.onStop(this);
  }

  _initState(persisted: unknown): void {
    const { _actorScope: scope, options, system } = this;
    try {
      const steps = system.driver.stepsOf(this);
      this.steps = steps;
      const start = () => steps.getInitialSnapshot(scope, options.input);
      if (persisted) this._snapshot = steps.restoreSnapshot?.(persisted as AnySnapshot, scope) ?? persisted;
      else this._snapshot = this.stepWrapper ? this.stepWrapper(this, start, true, [scope, options.input]) : start();
    } catch (error) {
      this._snapshot = { status: 'error', output: undefined, error };
    }
    if (persisted) options.snapshot = undefined;
    else system.driver.onInitialised(this);
  }

  // --- For the driver ------------------------------------------------------------------------------------------------

  /** Starts the actor, with its logic and its children, and then handles the events that have waited. */
  begin(): void {
    if (this._processingStatus === RUNNING) return;
    const { system, _snapshot: snapshot } = this;
    if (this.systemId) system._set(this.systemId, this);
    this._processingStatus = RUNNING;
    const event = { type: 'xstate.init', input: this.options.input };
    system._sendInspectionEvent({ type: '@xstate.event', sourceRef: this._parent, actorRef: this, event });
    if (snapshot.status === 'done') return system.driver.onUpdate(this, snapshot, event);
    if (snapshot.status === 'error') return system.driver.onError(this, snapshot.error);
    try {
      this.steps.start?.(snapshot, this._actorScope);
    } catch (error) {
      return this.crash(error);
    }
    system.driver.onUpdate(this, this._snapshot, event);
    this.isOpen = this._processingStatus === RUNNING;
    this.drain(this.queue?.shift());
  }

  /**
   * As `begin`, for an actor that its step has counted as running.
   * If that step has also stopped it, its `systemId` is not registered, because another actor may have it now.
   */
  beginLate(): void {
    if (this.systemId && this.system.get(this.systemId) !== this) this.systemId = undefined;
    this._processingStatus = NOT_STARTED;
    this.begin();
  }

  /** Handles an event now, or after the current and the waiting ones. */
  receive(event: EventObject): void {
    if (this._processingStatus === STOPPED) return;
    if (this.isOpen && !this.isBusy) return this.drain(event);
    this.queue ??= [];
    this.queue.push(event);
  }

  /** Stops the actor after the event that it is handling, and drops those that wait. */
  halt(): void {
    // During its start, XState counts the first waiting event as the current one.
    this.queue?.splice(this.isOpen ? 0 : 1);
    if (this._processingStatus === NOT_STARTED) this._processingStatus = STOPPED;
    else this.receive(STOP);
  }

  /** Makes a snapshot the current one, does the deferred work, and tells the subscribers and the parent. */
  update(snapshot: AnySnapshot, event: EventObject): void {
    const { system, _parent: parent, id } = this;
    this._snapshot = snapshot;
    try {
      for (let work = this.deferred?.shift(); work; work = this.deferred?.shift()) work();
    } catch (error) {
      this.deferred = undefined;
      this._snapshot = { ...snapshot, status: 'error', error } as AnySnapshot;
    }
    const { status, output, error } = this._snapshot;
    if (status === 'active' || status === 'done') this.subscribers?.next(snapshot);
    if (status === 'active' && parent && this._syncSnapshot)
      system._relay(this, parent, { type: `xstate.snapshot.${id}`, snapshot } as EventObject);
    if (status === 'done') {
      this.end()?.complete();
      if (parent) system._relay(this, parent, { type: `xstate.done.actor.${id}`, output, actorId: id } as EventObject);
    } else if (status === 'error') system.driver.onError(this, error);
    system._sendInspectionEvent({ type: '@xstate.snapshot', actorRef: this, event, snapshot });
  }

  /** Gives the actor an error, as if its own code had thrown it. */
  crash(error: unknown): void {
    this._snapshot = { ...this._snapshot, status: 'error', error } as AnySnapshot;
    this.system.driver.onError(this, error);
  }

  /** Ends an actor that has an error, and tells its parent. With `isStrict`, each subscriber must handle the error. */
  fail(error: unknown, isStrict: boolean): void {
    const { _parent: parent, id } = this;
    this.end()?.error(error, isStrict);
    const event = { type: `xstate.error.actor.${id}`, error, actorId: id };
    if (parent) this.system._relay(this, parent, event);
  }

  stopChild(child: TreeActor): void {
    if (child._parent !== this)
      throw new Error(`Cannot stop child actor ${child.id} of ${this.id} because it is not a child`);
    child._stop();
  }

  /** Adds work that follows the current macrostep. Before the start, it follows that. */
  defer(work: () => void): void {
    this.deferred ??= [];
    this.deferred.push(work);
  }

  drain(first: EventObject | undefined): void {
    this.isBusy = true;
    try {
      for (let event = first; event; event = this.queue?.shift()) this.process(event);
    } finally {
      this.isBusy = false;
    }
  }

  process(event: EventObject): void {
    const { steps, stepWrapper, _snapshot: before, _actorScope: scope } = this;
    let snapshot: AnySnapshot;
    try {
      snapshot = stepWrapper
        ? stepWrapper(this, () => steps.transition(before, event, scope), false, [before, event, scope])
        : steps.transition(before, event, scope);
    } catch (error) {
      return this.crash(error);
    }
    this.system.driver.onUpdate(this, snapshot, event);
    if (event.type === STOP.type) this.end()?.complete();
  }

  /** Frees the timers and the system id of an actor that has ended. Returns its subscribers, which it no longer has. */
  end(): Subscribers | undefined {
    const { subscribers } = this;
    this.subscribers = undefined;
    this.queue = undefined;
    if (this._processingStatus !== RUNNING) return subscribers;
    this.system.scheduler.cancelAll(this);
    this.system._unregister(this);
    this._processingStatus = STOPPED;
    this.isOpen = false;
    return subscribers;
  }
}

/** Returns the actor under the type that XState's functions take. */
export const asRef = (actor: TreeActor): AnyActorRef => actor as unknown as AnyActorRef;

/** The object through which a logic acts. Its users take it apart, so each function is bound. */
function scopeOf(actor: TreeActor): AnyActorScope {
  const { system } = actor;
  return {
    self: asRef(actor),
    id: actor.id,
    sessionId: actor.sessionId,
    system: system as never,
    logger: system._logger,
    defer: (work) => actor.defer(work),
    emit: (event) => system.driver.onEmit(actor, event),
    stopChild: (child) => actor.stopChild(child as unknown as TreeActor),
    actionExecutor: (action) => execute(actor, action),
  };
}

/** The actions of an actor's first macrostep wait for its start. */
function execute(actor: TreeActor, action: CalledAction): void {
  const { type, params, exec, info } = action;
  const prepared = type.startsWith('xstate.') ? undefined : actor.system.driver.prepareAction(actor, action);
  const run = () => {
    actor.system._sendInspectionEvent({ type: '@xstate.action', actorRef: actor, action: { type, params } });
    if (prepared) prepared();
    else exec?.(info, params);
  };
  if (actor._processingStatus === RUNNING) run();
  else actor.defer(run);
}
