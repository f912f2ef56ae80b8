import type { Address, Message } from '@synod/protocol';
import type { Observable, Subscription } from 'rxjs';
import type { AnyStateMachine, EmittedFrom, Observer, SnapshotFrom, Subscribable } from 'xstate';
import type { Cell } from './cell.ts';
import type { EventOf, On, Untyped } from './typing.ts';

/** A running actor, as its embedder uses it. `subscribe`, `on` and `getSnapshot` are those of XState's actors, so `@xstate/react` takes it. */
export interface Actor<TMachine extends AnyStateMachine = AnyStateMachine>
  extends Subscribable<SnapshotFrom<TMachine>> {
  readonly address: Address;
  /** Emits the current snapshot, then each new one. A snapshot may not be durable yet; messages and emitted events wait until it is. */
  readonly snapshots$: Observable<SnapshotFrom<TMachine>>;
  /** The events that the machine emits, each after its step is durable. */
  readonly emitted$: Observable<EmittedFrom<TMachine>>;
  getSnapshot(): SnapshotFrom<TMachine>;
  /** Calls `handler` with each emitted event of this type; `*` means all. */
  readonly on: On<TMachine>;
  /** Sends a message whose type is only known at run time. */
  send<const TMessage extends Message>(event: Untyped<TMessage>): void;
  /** Sends the actor an event from the embedder, for example `client.propose`. `from` is the node's `system` address. */
  // The last one, because the compiler reports its errors.
  send(event: EventOf<TMachine>): void;
  /** Stops the actor gracefully. */
  stop(): Promise<void>;
}

/** A subscription as XState's are: callers take `unsubscribe` out of it. */
const detachable = (subscription: Subscription) => ({ unsubscribe: () => subscription.unsubscribe() });

/** Builds the embedder's handle for a cell. */
export function actorHandle<TMachine extends AnyStateMachine>(
  cell: Cell,
  send: (event: Message) => void,
): Actor<TMachine> {
  const { changes$ } = cell.snapshots;
  const subscribe = (
    next?: Observer<unknown> | Observer<unknown>['next'],
    error?: (error: unknown) => void,
    complete?: () => void,
  ) => {
    const observer = next && typeof next === 'object' ? next : { next, error, complete };
    // Without a handler for errors, a subscriber sees only the end. The log has the failure.
    const end = () => (cell.failure && observer.error ? observer.error(cell.failure.error) : observer.complete?.());
    return detachable(changes$.subscribe({ next: (snapshot) => observer.next?.(snapshot), complete: end }));
  };
  const on = (type: string, handler: (event: never) => void) =>
    detachable(
      cell.emitted$.subscribe((event) => {
        if (type === '*' || type === event.type) handler(event as never);
      }),
    );
  return {
    address: cell.address,
    snapshots$: cell.snapshots.all$ as Observable<SnapshotFrom<TMachine>>,
    emitted$: cell.emitted$.asObservable() as Observable<unknown> as Observable<EmittedFrom<TMachine>>,
    getSnapshot: () => cell.snapshots.latest as SnapshotFrom<TMachine>,
    subscribe: subscribe as Actor<TMachine>['subscribe'],
    on: on as On<TMachine>,
    send,
    stop: () => cell.stop(),
  };
}
