import type { AnyActorRef, EventObject } from 'xstate';

/** XState's own name for the parent of an actor. */
export const PARENT = '#_parent';

const noSubscription = () => ({ unsubscribe: () => {} });

/** An actor that does not run. It is in no state, and never notifies a listener. */
export abstract class StandIn {
  static #read: StandIn[] | undefined;
  abstract readonly id: string;

  /** Lists the stand-ins whose snapshots `work` reads, once for each read. */
  static readDuring(work: () => void): readonly StandIn[] {
    StandIn.#read = [];
    try {
      work();
      return StandIn.#read;
    } finally {
      StandIn.#read = undefined;
    }
  }

  get system(): { get(id: string): StandIn } {
    return STAND_IN_SYSTEM;
  }
  start(): this {
    return this;
  }
  stop(): this {
    return this;
  }
  getSnapshot(): object {
    StandIn.#read?.push(this);
    const context = Reflect.get(this, 'context') ?? {};
    const snapshot = { status: 'active', output: undefined, error: undefined, context };
    const no = () => false;
    const ofMachine = {
      value: {},
      children: {},
      tags: new Set(),
      matches: no,
      hasTag: no,
      can: no,
      getMeta: () => ({}),
    };
    // These are not enumerable, so that a test can write a snapshot that a context holds.
    for (const [key, value] of Object.entries(ofMachine)) Object.defineProperty(snapshot, key, { value });
    return snapshot;
  }
  getPersistedSnapshot(): object {
    return { ...this.getSnapshot() };
  }
  on(): { unsubscribe(): void } {
    return noSubscription();
  }
  subscribe(): { unsubscribe(): void } {
    return noSubscription();
  }
}

const STAND_IN_SYSTEM = { get: (id: string) => new ActorStandIn(id) };

/** A fake parent for a child machine that is tested alone. It reports the events that the machine sends to it. */
export class ParentStandIn extends StandIn {
  readonly id = PARENT;
  readonly sessionId = PARENT;
  readonly #hear: (event: EventObject) => void;

  constructor(hear: (event: EventObject) => void) {
    super();
    this.#hear = hear;
  }

  send(event: EventObject): void {
    this._send(event);
  }

  /**
   * XState calls this to deliver an event.
   * Its own `xstate.*` notifications are ignored, because tests check the status directly.
   */
  _send(event: EventObject): void {
    if (!event.type.startsWith('xstate.')) this.#hear(event);
  }
}

/** A fake actor to pass to a machine in its input or in an event. It ignores all events. */
export class ActorStandIn extends StandIn {
  readonly id: string;
  readonly sessionId: string;
  /** The context that `getSnapshot` returns. */
  readonly context: unknown;

  constructor(id: string, context?: unknown) {
    super();
    this.context = context;
    this.id = id;
    this.sessionId = id;
  }

  send(_event: EventObject): void {}
  _send(_event: EventObject): void {}
  toJSON(): { readonly actor: string; readonly context?: unknown } {
    return { actor: this.id, ...(this.context !== undefined && { context: this.context }) };
  }
}

/** The field by which an app's own code can reach an actor's parent. */
export const PARENT_FIELD = '_parent';

/** The parent of an actor; undefined for an actor that the application started, or that is tested alone. */
export const parentOf = (ref: AnyActorRef): AnyActorRef | undefined =>
  (ref._parent as unknown) instanceof ParentStandIn ? undefined : ref._parent;

/**
 * Whether XState has started an actor and not stopped it.
 * The snapshot of one that was stopped before its start stays active.
 */
export const isProcessingEvents = (ref: AnyActorRef): boolean => Object(ref)._processingStatus === 1;

/** Whether an actor has been stopped, even before its start. */
export const hasBeenStopped = (ref: AnyActorRef): boolean => Object(ref)._processingStatus === 2;

/** Whether an actor has completed its start, and is not handling an event. */
export function isIdle(ref: AnyActorRef): boolean {
  const { mailbox, isOpen, isBusy } = Object(ref);
  // An actor that a tree has adopted still has XState's mailbox, and does not use it.
  return isOpen === undefined ? mailbox._active && !mailbox._current : isOpen && !isBusy;
}

/** Sets or removes a fake parent. XState's own `parent` option requires a real actor system. */
export function setParentStandIn(ref: AnyActorRef, parent: ParentStandIn | undefined): void {
  Object.assign(ref, { _parent: parent });
}

/** Returns the ids from the root to an actor, such as `pay/retry`. The root's path is empty. */
export function pathOf(ref: AnyActorRef): string {
  let path = '';
  for (let each: AnyActorRef | undefined = ref, parent = parentOf(ref); parent; each = parent, parent = parentOf(each))
    path = path === '' ? each.id : `${each.id}/${path}`;
  return path;
}

/** Builds an id for an actor that was spawned without one, from the name of its logic and a counter. */
export const unnamedId = (parentPath: string, src: unknown, count: (kind: string) => number): string => {
  const name = typeof src === 'string' ? src : 'actor';
  return `${name}#${count(`${parentPath}/${name}`)}`;
};

/** Replaces the id of an actor spawned without one by `unnamedId`, because XState's own depends on a global counter. */
export function nameUnnamed(ref: AnyActorRef, count: (kind: string) => number): void {
  const parent = parentOf(ref);
  if (parent && ref.id === ref.sessionId) Object.assign(ref, { id: unnamedId(pathOf(parent), ref.src, count) });
}
