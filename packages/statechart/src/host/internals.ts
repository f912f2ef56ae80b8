import type { AnyActorLogic, AnyActorRef, AnyActorScope, AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';

// The private parts of XState's actors that a host uses (5.19 to 5.33). runtime/test/differential.test.ts fails if they
// change.

/** Values of `_processingStatus`. */
export const RUNNING = 1;
export const STOPPED = 2;
const NOT_STARTED = 0;

export interface SystemInternals {
  scheduler: object;
  get(systemId: string): InternalActor | undefined;
  getSnapshot(): object;
  inspect(observer: unknown): unknown;
  _relay(source: InternalActor | undefined, target: InternalActor, event: EventObject): void;
  _sendInspectionEvent(event: object): void;
  _set(systemId: string, actor: InternalActor): void;
  _unregister(actor: InternalActor): void;
}

export interface InternalActor extends Omit<AnyActorRef, 'system' | '_parent'> {
  logic: AnyActorLogic;
  options: {
    readonly input?: unknown;
    readonly systemId?: string;
    readonly syncSnapshot?: boolean;
    snapshot?: unknown;
    owner?: string;
  };
  readonly mailbox: { readonly _active: boolean; start(): void; clear(): void };
  readonly _parent: InternalActor | undefined;
  readonly _deferred: unknown[];
  system: SystemInternals;
  observers: Set<unknown>;
  eventListeners: Map<string, unknown>;
  _actorScope: AnyActorScope;
  _processingStatus: number;
  _snapshot: Snapshot<unknown>;
  update(snapshot: Snapshot<unknown>, event: EventObject): void;
  _initState(persisted?: unknown): void;
  _send(event: EventObject): void;
  _stop(): void;
  _error(error: unknown): void;
}

/** XState's own methods of an actor, which a host shadows. */
export const originalMethodsOf = (actor: InternalActor): InternalActor => Object.getPrototypeOf(actor);

export const isMachineSnapshot = (snapshot: object): snapshot is AnyMachineSnapshot => '_nodes' in snapshot;

/**
 * Whether an actor's logic can have side effects: a promise, a callback, an observable, or custom logic with `start`.
 */
export const hasEffects = (actor: InternalActor): boolean => !!actor.logic.start && !isMachineSnapshot(actor._snapshot);

/**
 * Starts an actor whose start was deferred.
 * If the same step stopped it, its `systemId` is not registered, because another actor may have it now.
 */
export function startDeferredActor(actor: InternalActor): void {
  const { systemId } = actor.options;
  if (systemId && actor.system.get(systemId) !== actor)
    Object.assign(actor, { systemId: undefined, _systemId: undefined });
  actor._processingStatus = NOT_STARTED;
  originalMethodsOf(actor).start.call(actor);
}

/** The method by which XState's `sendTo` delivers an event to an actor. */
export const DELIVER = '_send';

/** The ids from the root actor to `actor`. */
export const idPathOf = ({ _parent, id }: InternalActor): readonly string[] =>
  _parent ? [...idPathOf(_parent), id] : [];

/** Gives a child the result that an event reports, without running it. */
export function settleChild(child: InternalActor, status: string, { output, error }: Record<string, unknown>): void {
  child._snapshot = { ...child._snapshot, status, output, error } as never;
}

/** Gives a promise its output, as its logic does. */
export const resolvePromise = (actor: InternalActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.resolve', data } as EventObject);

export const rejectPromise = (actor: InternalActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.reject', data } as EventObject);
