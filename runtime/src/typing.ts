import type { Address, HostInput, HostValues, Message, Protocol } from '@synod/protocol';
import type { MessageFor } from '@synod/protocol/internal/define';
import type { EventOutcome } from '@synod/statechart/internal/host';
import type { AnyStateMachine, EmittedFrom, EventFrom, InputFrom, SnapshotFrom } from 'xstate';
import type { CellOptions } from './cells/types.ts';

// The types of an actor's events and input, derived from its machine.

/** A message with any fields. Unlike `Message`, it accepts an object literal with extra fields. */
export type AnyMessage = Message | { readonly type: string; readonly [field: string]: unknown };

/** The fields of an event that the runtime can supply. */
type Stamp<TEvent> =
  | (TEvent extends { readonly from: Address } ? 'from' : never)
  | (TEvent extends { readonly at: number } ? 'at' : never)
  | (TEvent extends HostValues ? keyof HostValues : never);

type Unstamped<TEvent> = TEvent extends unknown
  ? string extends keyof TEvent
    ? TEvent
    : Optional<TEvent, Stamp<TEvent>>
  : never;

/** An event of a machine as it is sent: the fields that the runtime can supply are optional. */
export type EventOf<TMachine extends AnyStateMachine> = Unstamped<EventFrom<TMachine>> & Message;

/** `TMessage` if its type is only known at run time, as for a message that is passed on; otherwise `never`. */
export type UntypedMessage<TMessage extends Message> = string extends TMessage['type'] ? TMessage : never;

/** The message for an address: one that it takes if it is an `AddressOf`, and otherwise `TMessage`. */
export type MessageAt<TTo, TMessage> = [MessageFor<TTo>] extends [never]
  ? TMessage
  : Unstamped<MessageFor<TTo>> & Message;

/** `any` for the snapshot of an unknown machine, so that each `Actor` is still an `Actor<AnyStateMachine>`. */
type AnyIfUntyped<TSnapshot> = TSnapshot extends { value: infer TValue }
  ? 0 extends 1 & TValue
    ? TValue
    : unknown
  : unknown;

/** The snapshot after an event, with the `outcome` of that event. */
export type DispatchedSnapshot<TMachine extends AnyStateMachine> = SnapshotFrom<TMachine> &
  AnyIfUntyped<SnapshotFrom<TMachine>> & { readonly outcome: EventOutcome };

/** The type of an actor's `on` method, as in XState. */
export type EmitSubscriber<TMachine extends AnyStateMachine> = <TType extends EmittedFrom<TMachine>['type'] | '*'>(
  type: TType,
  handler: (emitted: EmittedFrom<TMachine> & (TType extends '*' ? unknown : { readonly type: TType })) => void,
) => { unsubscribe(): void };

type Optional<TInput, TKey extends PropertyKey> = Omit<TInput, TKey> & Partial<Pick<TInput, TKey & keyof TInput>>;

/** A protocol's input as the app passes it to `spawn`. The fields that the runtime adds are optional. */
export type InputOf<TMachine extends AnyStateMachine> = Optional<InputFrom<TMachine>, keyof HostInput>;

/** Whether the machine declares its input. */
type HasInput<TMachine extends AnyStateMachine> =
  unknown extends InputFrom<TMachine> ? false : null extends InputFrom<TMachine> ? false : true;

/** Infers `TName` from a protocol. For a machine, which gets no `HostInput`, it keeps its default `never`. */
export type Spawnable<TMachine extends AnyStateMachine, TName extends string> =
  TMachine | (Protocol<TMachine> & { readonly name: TName });

type WithInput<TInput> =
  Record<never, never> extends TInput
    ? [options?: Omit<CellOptions, 'input'> & { readonly input?: TInput | undefined }]
    : [options: Omit<CellOptions, 'input'> & { readonly input: TInput }];

/** The last argument of `spawn`. It can be left out unless the machine needs input. */
export type SpawnArguments<TMachine extends AnyStateMachine, TName extends string = string> =
  HasInput<TMachine> extends false
    ? [options?: CellOptions]
    : WithInput<[TName] extends [never] ? Optional<InputFrom<TMachine>, never> : InputOf<TMachine>>;

/** `TOptions` if the fields of its input are only known at run time; otherwise `never`. */
export type UntypedInput<TOptions extends CellOptions> = string extends keyof NonNullable<TOptions['input']>
  ? TOptions
  : never;

declare const nothing: unique symbol;

interface UntypedMachine {
  getInitialSnapshot(scope: never, input: { readonly [nothing]: true }): unknown;
}

/** A machine whose input is not declared, or not known, as in a function that is generic in its machine. */
export type UntypedLogic = UntypedMachine | { readonly machine: UntypedMachine };
