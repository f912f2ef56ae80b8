import type { Address, Message } from '@synod/statechart/internal';
import type { AnyActorLogic, EventFromLogic } from 'xstate';
import type { Received } from './envelope.ts';

/** The receiver at an address: a machine, or the union of the messages that it takes. */
export type Receiver = AnyActorLogic | Message;

/** The runtime adds `from` and `at` to the messages of a protocol. */
type AsSent<TEvent> = TEvent extends Received<Message> ? Omit<TEvent, 'from' | 'at'> : TEvent;

export type MessageTo<T extends Receiver> = T extends AnyActorLogic ? AsSent<EventFromLogic<T>> : T;

/** A receiver without types takes any message, and its address fits those of all machines. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` is assignable in both directions.
type OrAny<TMessage> = TMessage extends Message ? (string extends TMessage['type'] ? any : TMessage) : TMessage;

interface Taking<TMessage> {
  /** Exists only as a type. */
  readonly '~takes'?: (message: TMessage) => void;
}

/**
 * An address that carries the type of its machine, so that `sendToActor`, `send` and `ask` check each message:
 * `const stock: AddressOf<typeof stockMachine> = 'stock@b'`. At run time it is a plain string.
 * TypeScript cannot infer types in a cycle of machines, so name the events of one of them: `AddressOf<StockEvent>`.
 */
export type AddressOf<T extends Receiver> = Address & Taking<OrAny<MessageTo<T>>>;

type Declared<TMessage> = unknown extends TMessage ? never : TMessage;

/** The messages that an address, or each address of a list, takes. `never` if it carries no type. */
export type MessageFor<TTo> = TTo extends readonly (infer TItem)[]
  ? MessageFor<TItem>
  : '~takes' extends keyof TTo
    ? TTo extends Taking<infer TMessage>
      ? Declared<TMessage>
      : never
    : never;
