import type { EventObject, Observer, Snapshot, Subscription } from 'xstate';

type SnapshotObserver = Observer<Snapshot<unknown>>;

interface Listener {
  readonly type: string;
  readonly handle: (event: EventObject) => void;
}

/** As under XState, the error of a subscriber does not end the actor, but is an uncaught exception. */
function throwLater(error: unknown): void {
  setTimeout(() => {
    throw error;
  });
}

function tell(work: () => void): void {
  try {
    work();
  } catch (error) {
    throwLater(error);
  }
}

/** The callers of an actor's `subscribe` and `on`. An actor drops them when it ends, and an undo gives them back. */
export class Subscribers {
  readonly #observers = new Set<SnapshotObserver>();
  readonly #listeners = new Set<Listener>();

  /** Answers a `subscribe` to an actor that has ended. */
  static tellEnd(observer: SnapshotObserver, { status, error }: Snapshot<unknown>): Subscription {
    const late = new Subscribers();
    const subscription = late.subscribe(observer);
    if (status === 'done') late.complete();
    if (status === 'error') late.error(error, true);
    return subscription;
  }

  get isEmpty(): boolean {
    return this.#observers.size + this.#listeners.size === 0;
  }

  subscribe(observer: SnapshotObserver): Subscription {
    this.#observers.add(observer);
    return { unsubscribe: () => void this.#observers.delete(observer) };
  }

  on(type: string, handle: Listener['handle']): Subscription {
    const listener = { type, handle };
    this.#listeners.add(listener);
    return { unsubscribe: () => void this.#listeners.delete(listener) };
  }

  next(snapshot: Snapshot<unknown>): void {
    for (const observer of this.#observers) tell(() => observer.next?.(snapshot));
  }

  /** The listeners for the event's own type come before those for `*`. */
  emit(event: EventObject): void {
    const listeners = [event.type, '*'].flatMap((type) => [...this.#listeners].filter((each) => each.type === type));
    for (const { handle } of listeners) tell(() => handle(event));
  }

  complete(): void {
    for (const observer of this.#observers) tell(() => observer.complete?.());
  }

  /** With `isStrict`, the error is an uncaught exception if an observer has no handler for it. */
  error(error: unknown, isStrict: boolean): void {
    for (const observer of this.#observers) tell(() => observer.error?.(error));
    if (isStrict && this.#observers.values().some((observer) => !observer.error)) throwLater(error);
  }
}
