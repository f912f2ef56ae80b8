import type { AnyActorLogic, EventObject, InspectionEvent, Observer, Subscription } from 'xstate';
import { toObserver } from '../base/xstate.ts';
import { type ActorOptions, newSessionId, TreeActor } from './actor.ts';
import type { Clock, Delivery, Driver, Scheduler } from './driver.ts';

export type ActorDelivery = Delivery<TreeActor>;
export type TreeDriver = Driver<TreeActor>;
export type TreeScheduler<TTiming extends { readonly delayMs: number } = { readonly delayMs: number }> = Scheduler<
  TreeActor,
  TTiming
>;

const REAL_CLOCK: Clock = {
  setTimeout: (callback, ms) => setTimeout(callback, ms),
  clearTimeout: (id) => clearTimeout(id),
};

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
  /** The app's code may set timers of its own with it. The tree does not use it. */
  readonly _clock: Clock = REAL_CLOCK;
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
    if (event.type === '@xstate.actor') this.driver.onCreate(TreeActor.adopt(event.actorRef, this.Actor));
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
