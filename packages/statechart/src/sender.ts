import type { EventObject } from 'xstate';
import type { Address } from './message.ts';

// The sender and the time of receipt of an app's event. They are in properties that are not enumerable, so the event has the fields that were sent.
// Programs of 0.2.0 read them as `from` and `at`, so they have these names unless the event has such a field.

const SYMBOLS = { from: Symbol.for('synod.from'), at: Symbol.for('synod.at') } as const;

type Name = keyof typeof SYMBOLS;

const isHidden = (event: object, name: Name): boolean =>
  Object.hasOwn(event, name) && !Object.prototype.propertyIsEnumerable.call(event, name);

function read(event: object, name: Name): unknown {
  const fields = event as Record<PropertyKey, unknown>;
  return fields[SYMBOLS[name]] ?? (isHidden(event, name) ? fields[name] : undefined);
}

/**
 * The address of the actor or request that sent an event to an app's machine. A sender cannot forge it. Undefined for a copy of the event, and for
 * events from within the machine, such as those of timers and children. Protocols read `event.from`.
 */
export const senderOf = (event: EventObject): Address | undefined => read(event, 'from') as Address | undefined;

/** When an app's machine took a message or a delayed event, in milliseconds on the system's monotonic clock. */
export const receivedAt = (event: EventObject): number | undefined => read(event, 'at') as number | undefined;

/** Adds a property that `Object.keys`, a spread and JSON skip. */
export const hideIn = (object: object, key: PropertyKey, value: unknown): void =>
  void Object.defineProperty(object, key, { value, configurable: true, writable: true });

/**
 * The event as a machine receives it from `from`, for example in a test under `createActor`. Without `asFields`, only `senderOf` and `receivedAt`
 * can read the sender and the time.
 */
export function withSender<E extends EventObject>(event: E, from: Address | undefined, at = 0, asFields = true): E {
  // A copy of an instance would lack its private fields.
  const prototype: unknown = Object.getPrototypeOf(event);
  const isInstance = prototype !== Object.prototype && prototype !== null && Object.isExtensible(event);
  const received = isInstance ? event : Object.assign({}, event);
  if (from !== undefined) stamp(received, 'from', from, asFields);
  stamp(received, 'at', at, asFields);
  return received;
}

function stamp(event: object, name: Name, value: unknown, asField: boolean): void {
  const isFree = asField && (!(name in event) || isHidden(event, name));
  if (isFree) hideIn(event, name, value);
  if (!isFree || SYMBOLS[name] in event) hideIn(event, SYMBOLS[name], value);
}
