import type {
  AnyActorLogic,
  AnyStateMachine,
  EventObject,
  InspectionEvent,
  Observer,
  Snapshot,
  Subscription,
} from 'xstate';
import { toObserver } from '../base/xstate.ts';
import { type ActorOptions, type ActorSteps, type CalledAction, newSessionId, TreeActor } from './actor.ts';

/** An event on its way to an actor. It has no `source` if it comes from outside the tree. */
export interface ActorDelivery {
  readonly source: TreeActor | undefined;
  readonly target: TreeActor;
  readonly event: EventObject;
}

/** Watches the contexts of a tree that is stored. Such a tree also refuses promises in the place of results. */
export interface ContextOwner {
  /** Returns a copy of an initial context. */
  adopt<T>(context: T): T;
  /** Receives the new context of an `assign`, before the next action can change it in place. */
  assigned(before: object, context: object): void;
  /** Called after a function that may have changed a context in place. */
  noteCode(): void;
}

/**
 * Decides what the actors of a tree do, and when. Each `on…` stands before one method of `TreeActor`, which the driver
 * calls at once, later, or never.
 */
export interface TreeDriver {
  readonly keeper: ContextOwner | undefined;
  /** A new actor has no snapshot yet. */
  onCreate(actor: TreeActor): void;
  stepsOf(actor: TreeActor): ActorSteps;
  /** A new actor that is not restored has its first snapshot. */
  onInitialised(actor: TreeActor): void;
  /** Stands before `begin`. */
  onStart(actor: TreeActor): void;
  /** Stands before `receive`. The target may belong to another system. */
  onRelay(delivery: ActorDelivery): void;
  /** Stands before `update`. */
  onUpdate(actor: TreeActor, snapshot: Snapshot<unknown>, event: EventObject): void;
  /** Stands before `fail`. */
  onError(actor: TreeActor, error: unknown): void;
  /** Stands before `halt`. */
  onStop(actor: TreeActor): void;
  /** Stands before the `emit` of the actor's subscribers. */
  onEmit(actor: TreeActor, event: EventObject): void;
  /** Called at the place of a custom action in its macrostep. The result runs when XState would run the action.
   * An action that has no implementation lacks `exec`. */
  prepareAction(actor: TreeActor, action: CalledAction): () => void;
  onInspection(event: InspectionEvent): void;
  /** Receives the arguments of XState's `log`. */
  onLog(values: readonly unknown[]): void;
}

/** Holds the timers of a tree. `TTiming` describes when one is due. */
export interface TreeScheduler<TTiming extends { readonly delayMs: number } = { readonly delayMs: number }> {
  /** Computes the `delay` of an action. `args` are for a function. Undefined means that the event is not delayed. */
  timingOf(machine: AnyStateMachine, delay: unknown, args: readonly unknown[], isAfter: boolean): TTiming | undefined;
  /** Sets a timer after its macrostep. `context` is the one for which its timing was computed. */
  start(delivery: ActorDelivery, timing: TTiming, id: string | undefined, context: unknown): void;
  /** As `start`, for a delay that XState has computed. */
  schedule(source: TreeActor, target: TreeActor, event: EventObject, delayMs: number, id?: string): void;
  cancel(source: TreeActor, id: string): void;
  cancelAll(source: TreeActor): void;
  /** The result of `system.getSnapshot()`. */
  getSnapshot(): object;
}

type Inspector = Observer<InspectionEvent>;

/** The `system` of the actors of one tree. As in `TreeActor`, the names with an underscore are XState's. */
export class TreeSystem {
  driver: TreeDriver;
  readonly scheduler: TreeScheduler;
  readonly Actor: typeof TreeActor = TreeActor;
  /** The actors that have a `systemId`. */
  readonly named = new Map<string, TreeActor>();
  readonly inspectors: Inspector[] = [];
  rootId = '';
  // The app's code may take these from the system, as in `({ system: { get } }) => …`.
  readonly get = (systemId: string): TreeActor | undefined => this.named.get(systemId);
  readonly getAll = (): Record<string, TreeActor> => Object.fromEntries(this.named);
  readonly _logger = (...values: unknown[]): void => this.driver.onLog(values);

  constructor(driver: TreeDriver, scheduler: TreeScheduler) {
    this.driver = driver;
    this.scheduler = scheduler;
  }

  /** Creates an actor with its first snapshot. It does not start it. */
  createActor(logic: AnyActorLogic, options: ActorOptions): TreeActor {
    return new this.Actor(logic, options, this);
  }

  getSnapshot(): object {
    return this.scheduler.getSnapshot();
  }

  inspect(given: Inspector | Inspector['next']): Subscription {
    const inspector = toObserver(given);
    const { inspectors } = this;
    inspectors.push(inspector);
    return {
      unsubscribe: () => void (inspectors.includes(inspector) && inspectors.splice(inspectors.indexOf(inspector), 1)),
    };
  }

  _bookId(): string {
    const id = newSessionId();
    this.rootId ||= id;
    return id;
  }

  _set(systemId: string, actor: TreeActor): void {
    if ((this.named.get(systemId) ?? actor) !== actor)
      throw new Error(`Actor with system ID '${systemId}' already exists.`);
    this.named.set(systemId, actor);
  }

  _unregister(actor: TreeActor): void {
    const systemId = actor.options?.systemId;
    if (systemId && this.named.get(systemId) === actor) this.named.delete(systemId);
  }

  _relay(source: TreeActor | undefined, target: TreeActor, event: EventObject): void {
    // A restarted logic has a new view of the system, so this drops the events of its earlier run.
    if (!source || source.system === this) this.driver.onRelay({ source, target, event });
  }

  _sendInspectionEvent(event: { type: string; actorRef: object; [field: string]: unknown }): void {
    if (event.type === '@xstate.actor') this.driver.onCreate(TreeActor.adopt(event.actorRef, this));
    event.rootId = this.rootId;
    this.driver.onInspection(event as unknown as InspectionEvent);
    if (this.inspectors.length > 0)
      for (const inspector of [...this.inspectors]) inspector.next?.(event as unknown as InspectionEvent);
  }
}

/** Runs a stopped promise, callback or observable again. */
export function restartLogic(actor: TreeActor): void {
  actor.system = Object.create((actor._parent as TreeActor).system);
  actor._actorScope = { ...actor._actorScope, system: actor.system as never };
  actor.logic.start?.(actor._snapshot, actor._actorScope);
}
