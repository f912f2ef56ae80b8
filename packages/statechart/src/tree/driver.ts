// The interfaces between an actor and the code that runs its tree. `Actor` is `TreeActor`, which imports this file.

import type { AnyActorLogic, AnyActorScope, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';

/** The functions that compute the snapshots of an actor, and start its effects or its children. */
export type ActorSteps = Pick<AnyActorLogic, 'transition' | 'getInitialSnapshot' | 'restoreSnapshot' | 'start'>;

export type CalledAction = Parameters<AnyActorScope['actionExecutor']>[0];

/** An event on its way to an actor. It has no `source` if it comes from outside the tree. */
export interface Delivery<Actor> {
  readonly source: Actor | undefined;
  readonly target: Actor;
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
export interface Driver<Actor> {
  readonly keeper: ContextOwner | undefined;
  /** A new actor has no snapshot yet. */
  onCreate(actor: Actor): void;
  stepsOf(actor: Actor): ActorSteps;
  /** A new actor that is not restored has its first snapshot. */
  onInitialised(actor: Actor): void;
  /** Stands before `begin`. */
  onStart(actor: Actor): void;
  /** Stands before `receive`. The target may belong to another system. */
  onRelay(delivery: Delivery<Actor>): void;
  /** Stands before `update`. */
  onUpdate(actor: Actor, snapshot: Snapshot<unknown>, event: EventObject): void;
  /** Stands before `fail`. */
  onError(actor: Actor, error: unknown): void;
  /** Stands before `halt`. */
  onStop(actor: Actor): void;
  /** Stands before the `emit` of the actor's subscribers. */
  onEmit(actor: Actor, event: EventObject): void;
  /** Called at the place of a custom action in its macrostep. The result runs when XState would run the action.
   * An action that has no implementation lacks `exec`. */
  prepareAction(actor: Actor, action: CalledAction): () => void;
  onInspection(event: InspectionEvent): void;
  /** Receives the arguments of XState's `log`. */
  onLog(values: readonly unknown[]): void;
}

/** Holds the timers of a tree. `TTiming` describes when one is due. */
export interface Scheduler<Actor, TTiming extends { readonly delayMs: number } = { readonly delayMs: number }> {
  /** Computes the `delay` of an action. `args` are for a function. Undefined means that the event is not delayed. */
  timingOf(machine: AnyStateMachine, delay: unknown, args: readonly unknown[], isAfter: boolean): TTiming | undefined;
  /** Sets a timer after its macrostep. `context` is the one for which its timing was computed. */
  start(delivery: Delivery<Actor>, timing: TTiming, id: string | undefined, context: unknown): void;
  /** As `start`, for a delay that XState has computed. */
  schedule(source: Actor, target: Actor, event: EventObject, delayMs: number, id?: string): void;
  cancel(source: Actor, id: string): void;
  cancelAll(source: Actor): void;
  /** The result of `system.getSnapshot()`. */
  getSnapshot(): object;
}

export interface Clock {
  setTimeout(callback: () => void, ms: number): unknown;
  clearTimeout(id: never): void;
}

/** The part of `TreeSystem` that its actors and drivers use. */
export interface System<Actor, Options> {
  readonly driver: Driver<Actor>;
  readonly scheduler: Scheduler<Actor>;
  readonly _clock: Clock;
  readonly _logger: (...values: unknown[]) => void;
  get(systemId: string): Actor | undefined;
  createActor(logic: AnyActorLogic, options: Options): Actor;
  _bookId(): string;
  _set(systemId: string, actor: Actor): void;
  _unregister(actor: Actor): void;
  _relay(source: Actor | undefined, target: Actor, event: EventObject): void;
  _sendInspectionEvent(event: { type: string; actorRef: object; [field: string]: unknown }): void;
}
