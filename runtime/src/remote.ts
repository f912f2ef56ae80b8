import { type Address, type AddressOf, address, type Message } from '@synod/protocol';
import type { Observable } from 'rxjs';
import type { AnyStateMachine, ContextFrom, OutputFrom, StateValueFrom } from 'xstate';
import type { AskOptions } from './asks.ts';
import type { EventOf, UntypedMessage } from './typing.ts';

/** A snapshot that came from another node. It has each value that can be stored. */
export interface RemoteSnapshot<TMachine extends AnyStateMachine = AnyStateMachine> {
  readonly status: 'active' | 'done' | 'error' | 'stopped';
  readonly value: StateValueFrom<TMachine>;
  readonly context: ContextFrom<TMachine>;
  readonly output?: OutputFrom<TMachine>;
  /** The text of the error with which the machine ended or was parked. */
  readonly error?: string;
  /** The paths of up to 20 values that were omitted because they cannot be stored, such as `context.socket`. */
  readonly omitted: readonly string[];
}

/** An actor by its address, on this or another node. */
export interface RemoteActor<TMachine extends AnyStateMachine = AnyStateMachine> {
  readonly address: AddressOf<TMachine>;
  /**
   * Emits the current snapshot, then each new one; a slow or disconnected reader skips to the latest. Completes when
   * the actor ends. Continues after an outage or a restart of the actor's node. Fails with `ACTOR_UNKNOWN` if there is
   * no such actor. While the actor is parked, its snapshot has the status `error`.
   */
  readonly snapshots$: Observable<RemoteSnapshot<TMachine>>;
  /** Sends a message whose type is only known at run time. */
  send<const TMessage extends Message>(message: UntypedMessage<TMessage>): void;
  /** As `System.send`. */
  // This overload is last, because the compiler reports errors against the last overload.
  send(message: EventOf<TMachine>): void;
  /** As `System.room`. */
  room(): Promise<void>;
  /** As `System.ask`. */
  ask<TReply extends Message = Message>(message: EventOf<TMachine>, options?: AskOptions): Promise<TReply>;
}

/** A handle for another node. */
export interface RemoteNode {
  readonly node: string;
  /**
   * An actor of the node. `actor<typeof orderMachine>('order')` is typed from its machine.
   * @throws SynodError `ADDRESS_INVALID`.
   */
  actor<TMachine extends AnyStateMachine = AnyStateMachine>(name: string): RemoteActor<TMachine>;
}

/** Builds the handle for a node. */
export function remoteNode(
  system: {
    send(to: Address, message: Message, options?: unknown): void;
    room(to: Address): Promise<void>;
    ask<TReply extends Message>(to: Address, message: Message, options?: AskOptions): Promise<TReply>;
  },
  snapshots: { of(actor: Address): Observable<RemoteSnapshot> },
  node: string,
): RemoteNode {
  return {
    node,
    actor: <TMachine extends AnyStateMachine>(name: string) => {
      const to = address(name, node);
      const actor: RemoteActor = {
        address: to,
        snapshots$: snapshots.of(to),
        send: (message: Message, options?: unknown) => system.send(to, message, options),
        room: () => system.room(to),
        ask: (message, options) => system.ask(to, message, options),
      };
      return actor as unknown as RemoteActor<TMachine>;
    },
  };
}
