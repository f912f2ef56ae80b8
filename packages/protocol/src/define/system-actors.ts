import {
  type Address,
  checkOptions,
  hostOf,
  type Message,
  markSystemActor,
  type Self,
  SynodError,
} from '@synod/statechart/internal';
import type { AnyEventObject, ObservableActorLogic, PromiseActorLogic, Subscribable } from 'xstate';
import * as xstate from 'xstate';
import { parseAddress } from './address.ts';
import type { AddressOf, MessageTo, Receiver } from './typed-address.ts';

// The actors with which a chart uses the system that runs it.

/** Notifies a watcher that an actor has ended, or that messages may be lost. A supervised restart does not count. */
export interface Terminated extends Message {
  readonly type: 'Terminated';
  readonly actor: Address;
  readonly reason: string;
}

/** The event of `fromRegistry`: all actors that have the name now, sorted. */
export interface RegistryChanged<T extends Receiver = AnyEventObject> extends Message {
  readonly type: 'RegistryChanged';
  readonly name: string;
  readonly actors: readonly AddressOf<T>[];
}

/** The input of `fromAsk`. */
export interface AskInput<T extends Receiver = AnyEventObject> {
  readonly to: AddressOf<T>;
  readonly message: MessageTo<T>;
  /** Milliseconds until the actor fails with `ASK_TIMEOUT`. `Infinity`: never. Default 5,000. */
  readonly timeoutMs?: number | undefined;
}

/** The services that a system gives to the actors of `fromAsk`, `fromWatch` and `fromRegistry`. */
export interface SystemServices {
  /** The request ends when `signal` is aborted. */
  ask(input: AskInput, signal: AbortSignal): Promise<Message>;
  watch(actor: Address): Subscribable<Terminated>;
  follow(name: string): Subscribable<RegistryChanged>;
}

/** Checks the keys of an actor's input, and finds the system that runs it. */
function servicesFor(name: string, { self, input }: { self: Self; input: unknown }, keys: string): SystemServices {
  const services = hostOf(self)?.services as SystemServices | undefined;
  if (!services)
    throw new SynodError(
      'HOST_REQUIRED',
      `${name} works only in a machine that system.spawn or entities() runs; in a test under createActor, replace it with machine.provide({ actors }).`,
    );
  checkOptions(name, input as never, keys as never);
  return services;
}

function checked(address: Address | undefined): Address {
  parseAddress(String(address));
  return address as Address;
}

/**
 * Promise logic that sends a message to an actor on any node, and finishes with the first reply:
 * `invoke: { src: fromAsk(), input: { to: 'stock@b', message: { type: 'Reserve' } }, onDone, onError }`.
 * `fromAsk<typeof stockMachine, Reserved>()` has the types of the receiver and of its reply.
 * It fails as `system.ask` does, and with `HOST_REQUIRED` unless `spawn` or `entities` runs the machine.
 * A persisted actor or an entity that is restored before the reply asks again.
 */
export function fromAsk<
  T extends Receiver = AnyEventObject,
  TReply extends Message = AnyEventObject,
>(): PromiseActorLogic<TReply, AskInput<T>> {
  const ask = async (args: { self: Self; input: AskInput; signal: AbortSignal }) => {
    const services = servicesFor('fromAsk', args, 'to message timeoutMs');
    checked(args.input?.to);
    return services.ask(args.input, args.signal);
  };
  return xstate.fromPromise(markSystemActor('ask', ask)) as never;
}

/**
 * Logic that watches an actor on any node: `invoke: { src: fromWatch(), input: { actor: 'stock@b' }, onDone }`.
 * When that actor has ended or does not exist, or messages to or from its node may have been lost, it sends
 * `Terminated` to its parent, and finishes.
 * It fails with `HOST_REQUIRED` unless `spawn` or `entities` runs the machine.
 */
export function fromWatch(): ObservableActorLogic<Terminated, { readonly actor: Address }> {
  const watch = (args: { self: Self; input: { readonly actor: Address } }) =>
    servicesFor('fromWatch', args, 'actor').watch(checked(args.input?.actor));
  return xstate.fromEventObservable(markSystemActor('watch', watch));
}

/**
 * Logic that follows a name in the cluster's registry: `invoke: { src: fromRegistry(), input: { name: 'worker' } }`.
 * It sends `RegistryChanged` to its parent at once, and after each change.
 * It fails with `MEMBERSHIP_REQUIRED`, or with `HOST_REQUIRED` unless `spawn` or `entities` runs the machine.
 */
export function fromRegistry(): ObservableActorLogic<RegistryChanged, { readonly name: string }> {
  const follow = (args: { self: Self; input: { readonly name: string } }) =>
    servicesFor('fromRegistry', args, 'name').follow(args.input?.name);
  return xstate.fromEventObservable(markSystemActor('registry', follow));
}
