import type { EventObject } from 'xstate';
import type { Address } from './message.ts';
import { isPlainObject } from './realms.ts';

// The sender and the receipt time of an app's event are hidden under symbols, so that the event appears unchanged.

const SENDER = Symbol.for('synod.from');
const RECEIVED_AT = Symbol.for('synod.at');

type Stamped = { readonly [SENDER]?: Address; readonly [RECEIVED_AT]?: number };

/** Whether a hidden property of this name holds a sender or a receipt time. */
export const isSenderKey = (key: PropertyKey): boolean => key === SENDER || key === RECEIVED_AT;

/**
 * The address of the actor or request that sent an event to an app's machine. A sender cannot forge it. Undefined for a
 * copy of the event, and for events from within the machine, such as those of timers and children. Protocols read
 * `event.from`.
 */
export const senderOf = (event: EventObject): Address | undefined => (event as Stamped)[SENDER];

/** When an app's machine received a message or a delayed event, in milliseconds on the system's monotonic clock. */
export const receivedAt = (event: EventObject): number | undefined => (event as Stamped)[RECEIVED_AT];

/** A shared descriptor, to avoid two allocations per message. */
const HIDDEN: PropertyDescriptor = { value: undefined, writable: true, enumerable: false, configurable: true };

/** Adds a property that `Object.keys`, a spread and JSON skip. */
export function defineHidden(object: object, key: PropertyKey, value: unknown): void {
  HIDDEN.value = value;
  Reflect.defineProperty(object, key, HIDDEN);
}

/** Gives an event the values of `senderOf` and `receivedAt`, for example in a test under `createActor`. */
export function withSender<E extends EventObject>(event: E, from: Address | undefined, at?: number): E {
  // Class instances are modified in place, because a copy would lose their private fields.
  const isInstance = !isPlainObject(event) && Object.isExtensible(event);
  const received: E = isInstance ? withoutSender(event) : Object.assign({}, event);
  if (from !== undefined) defineHidden(received, SENDER, from);
  if (at !== undefined) defineHidden(received, RECEIVED_AT, at);
  return received;
}

/** Removes what an earlier delivery of the same instance has added. */
function withoutSender<E extends object>(event: E): E {
  for (const key of [SENDER, RECEIVED_AT]) Reflect.deleteProperty(event, key);
  return event;
}

const CALLER = Symbol.for('synod.by');

/**
 * The option `by` of the request that sent an event to an entity. No payload can set it.
 * Undefined for a copy of the event, and for the initial event, timers and messages of other entities.
 */
export const callerOf = <TCaller = unknown>(event: EventObject): TCaller | undefined =>
  (event as { [CALLER]?: TCaller })[CALLER];

/** A copy of an event for which `callerOf` returns `by`. Use it in `snapshot.can`, and in tests under `createActor`. */
export function withCaller<const E extends EventObject>(event: E, by: unknown): E {
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(event);
  properties[CALLER] = { value: by, configurable: true };
  return Object.create(Object.getPrototypeOf(event), properties);
}
