import { type Address, type AddressOf, actorOf, type Message } from '@synod/protocol';
import { DELIVER, type EventOutcome } from '@synod/statechart/internal/host';
import type { Observable, Subscription } from 'rxjs';
import type {
  AnyActorRef,
  AnyMachineSnapshot,
  AnyStateMachine,
  EmittedFrom,
  InteropObservable,
  Observer,
  Snapshot,
  SnapshotFrom,
  Subscribable,
} from 'xstate';
import * as xstate from 'xstate';
import type { Cell } from './cell.ts';
import { inspectableSystem } from './cells/inspection.ts';
import { ProtocolCell } from './cells/protocol-cell.ts';
import type { DurabilityWaiter } from './mailbox.ts';
import { checkNoOptions } from './system-options.ts';
import type { DispatchedSnapshot, EmitSubscriber, EventOf, UntypedMessage } from './typing.ts';

/**
 * The app's handle for a running actor. It is an `ActorRef` of XState, so `waitFor`, `toPromise`, `sendTo` and
 * `@xstate/react` accept it.
 */
export interface Actor<TMachine extends AnyStateMachine = AnyStateMachine>
  extends Subscribable<SnapshotFrom<TMachine>>,
    InteropObservable<SnapshotFrom<TMachine>> {
  readonly address: AddressOf<TMachine>;
  /**
   * Emits the current snapshot, then each new one.
   * A snapshot may not be durable yet; messages and emitted events wait until it is.
   */
  readonly snapshots$: Observable<SnapshotFrom<TMachine>>;
  /** The events that the machine emits, each after its step is durable. */
  readonly emitted$: Observable<EmittedFrom<TMachine>>;
  getSnapshot(): SnapshotFrom<TMachine>;
  /** Calls `handler` with each emitted event of this type; `*` means all. */
  readonly on: EmitSubscriber<TMachine>;
  /** Sends a message whose type is only known at run time. */
  send<const TMessage extends Message>(event: UntypedMessage<TMessage>): void;
  /**
   * Sends the actor an event from the app, for example `client.propose`. Its sender is the node's `system` address.
   * @throws SynodError `MAILBOX_FULL`.
   */
  // This overload is last, because the compiler reports errors against the last overload.
  send(event: EventOf<TMachine>): void;
  /**
   * Sends an event, and resolves with the resulting snapshot once that is stored.
   * Its `outcome` tells whether the machine has taken the event. It does not wait for invoked promises.
   * @throws SynodError `EVENT_REFUSED`, `ACTOR_CRASHED`, `ACTOR_PARKED`, `ACTOR_UNKNOWN`, `MAILBOX_FULL`,
   * `SYSTEM_STOPPED`.
   */
  dispatch<const TMessage extends Message>(event: UntypedMessage<TMessage>): Promise<DispatchedSnapshot<TMachine>>;
  dispatch(event: EventOf<TMachine>): Promise<DispatchedSnapshot<TMachine>>;
  /** Resolves when the mailbox has room for one more `send`. Await it before each send of a burst. */
  room(): Promise<void>;
  /** Stops the actor, once it has taken its waiting messages. */
  stop(): Promise<void>;
  /** The actor's name. */
  readonly id: string;
  /** The actor's address. */
  readonly sessionId: string;
  readonly src: AnyStateMachine;
  /**
   * XState's system of the machine. `system.get(systemId)` finds its children, and `system.inspect(observer)` reports
   * its events and snapshots.
   */
  readonly system: AnyActorRef['system'];
  /** Does nothing, because `spawn` has started the actor. */
  start(): void;
  /** The current snapshot as XState persists it, without timers. */
  getPersistedSnapshot(): Snapshot<unknown>;
  /** A part of the snapshot, and its changes. */
  select<T>(
    selector: (snapshot: SnapshotFrom<TMachine>) => T,
    isEqual?: (a: T, b: T) => boolean,
  ): Subscribable<T> & { get(): T };
}

/** Wraps a subscription so that `unsubscribe` works when destructured, as XState's does. */
const detachable = (subscription: Subscription) => ({ unsubscribe: () => subscription.unsubscribe() });

type Post = (to: Address, event: Message, receipt?: DurabilityWaiter) => void;

type Listener<T> = Observer<T> | ((value: T) => void);

/** Builds the embedder's handle for a cell. */
export const actorHandle = <TMachine extends AnyStateMachine>(cell: Cell, post: Post): Actor<TMachine> =>
  new Handle(cell, post) as unknown as Actor<TMachine>;

/** Implements `Actor`. Some methods are arrow functions because callers destructure them: `const { send } = actor`. */
class Handle {
  readonly address: Address;
  readonly #cell: Cell;
  readonly #post: Post;
  #snapshots$: Observable<unknown> | undefined;
  #emitted$: Observable<unknown> | undefined;
  #system: object | undefined;

  constructor(cell: Cell, post: Post) {
    this.address = cell.address;
    this.#cell = cell;
    this.#post = post;
  }

  readonly send = (event: Message, options?: unknown): void => {
    checkNoOptions('send', options);
    this.#post(this.address, event);
  };

  readonly dispatch = (event: Message, options?: unknown): Promise<AnyMachineSnapshot> =>
    new Promise((resolve, reject) => {
      checkNoOptions('dispatch', options);
      let outcome: EventOutcome = { taken: false, guards: [] };
      this.#post(this.address, event, {
        handled(given) {
          outcome = given;
        },
        // Several events may end in one snapshot. The field is not enumerable, so that the copy still equals that.
        resolve: (snapshot) => resolve(Object.defineProperty({ ...snapshot }, 'outcome', { value: outcome })),
        reject,
      });
    });

  readonly getSnapshot = (): AnyMachineSnapshot => this.#cell.snapshots.latest as AnyMachineSnapshot;

  readonly stop = (): Promise<void> => this.#cell.stop();

  room(): Promise<void> {
    return this.#cell.mailbox.room();
  }

  readonly on = (type: string, handler: (event: unknown) => void) =>
    detachable(this.#cell.emitted$.subscribe((event) => (type === '*' || type === event.type) && handler(event)));

  readonly subscribe = (
    next?: Listener<AnyMachineSnapshot>,
    error?: (error: unknown) => void,
    complete?: () => void,
  ) => {
    const cell = this.#cell;
    const observer = next && typeof next === 'object' ? next : { next, error, complete };
    // A subscriber without an error handler sees a normal completion. The failure is logged.
    const end = () => (cell.failure && observer.error ? observer.error(cell.failure.error) : observer.complete?.());
    const subscription = cell.snapshots.changes$.subscribe({ next: (each) => observer.next?.(each), complete: end });
    const parked = (cause: unknown) => {
      subscription.unsubscribe();
      observer.error?.(cause);
    };
    if (observer.error && cell.isParked) parked(cell.failure?.error);
    else if (observer.error) subscription.add(cell.snapshots.parked$.subscribe(parked));
    return detachable(subscription);
  };

  get snapshots$(): Observable<unknown> {
    this.#snapshots$ ??= this.#cell.snapshots.all$;
    return this.#snapshots$;
  }

  get emitted$(): Observable<unknown> {
    this.#emitted$ ??= this.#cell.emitted$;
    return this.#emitted$;
  }

  get id(): string {
    return actorOf(this.address);
  }

  get sessionId(): string {
    return this.address;
  }

  get src(): AnyStateMachine {
    return this.#cell.protocol.machine;
  }

  get system(): object {
    const cell = this.#cell;
    if (cell instanceof ProtocolCell) this.#system ??= inspectableSystem(this, cell.protocol, cell.steps$);
    return this.#system ?? (cell as { system?: object }).system ?? xstate.createEmptyActor().system;
  }

  start(): void {}

  getPersistedSnapshot(): Snapshot<unknown> {
    return this.src.getPersistedSnapshot(this.getSnapshot());
  }

  select<T>(selector: (snapshot: AnyMachineSnapshot) => T, isEqual: (a: T, b: T) => boolean = Object.is) {
    const get = () => selector(this.getSnapshot());
    const subscribe = (listener: Listener<T>) => {
      let last = get();
      return this.subscribe((snapshot) => {
        const selected = selector(snapshot);
        if (isEqual(last, selected)) return;
        last = selected;
        xstate.toObserver(listener).next?.(selected);
      });
    };
    return { get, subscribe };
  }

  /** XState's `sendTo` calls this. Its step must not fail for lack of room. */
  [DELIVER](event: Message): void {
    this.#cell.mailbox.reserve();
    this.send(event);
  }

  [Symbol.observable ?? '@@observable'](): this {
    return this;
  }
}
