import type { Address } from '@synod/statechart/internal';
import type { AnyEventObject } from 'xstate';
import { address, nodeOf } from './address.ts';
import type { AddressOf, Receiver } from './typed-address.ts';

const PREFIX = 'synod.singleton.';

/** The placeholder for the node in the addresses of a coordination's singletons. */
export const singletonNodeOf = (coordination: string): string => PREFIX + coordination;

export const isSingletonAddress = (to: Address): boolean => to.includes(PREFIX) && nodeOf(to).startsWith(PREFIX);

/**
 * The address of a singleton, on whichever node it runs: `singletonAddress<typeof scheduler>('scheduler')`.
 * It works for `sendToActor`, `fromAsk` and `fromWatch`, and for a system's `send`, `ask` and `watch`, on each node
 * that has called `coordinate`. `coordination` is the option `name` of that call.
 * @throws SynodError `ADDRESS_INVALID`.
 */
export const singletonAddress = <T extends Receiver = AnyEventObject>(
  name: string,
  coordination = 'coordination',
): AddressOf<T> => address(name, singletonNodeOf(coordination));
