import type { EventObject } from 'xstate';
import { processWide } from '../base/copies.ts';
import { isPlainObject } from '../base/realms.ts';
import { markHostReader } from './host-reader.ts';
import type { Address } from './message.ts';

// The sender and the receipt time of an app's event are hidden under symbols, so that the event appears unchanged.

const SENDER = Symbol.for('synod.from');
const RECEIVED_AT = Symbol.for('synod.at');

type Stamped = { readonly [SENDER]?: Address; readonly [RECEIVED_AT]?: number };

/** Returns its argument from `new`, so that a subclass adds its private fields to that object. */
const Given = function (this: unknown, object: object) {
  return object;
} as unknown as new (
  object: object,
) => object;

/** Holds the same values in private fields, which cost a tenth as much. A copy of the event loses them. */
const Receipt = /* @__PURE__ */ processWide(
  'Receipt',
  () =>
    class Receipt extends Given {
      readonly #from: Address;
      readonly #at: number;

      constructor(event: object, from: Address, at: number) {
        super(event);
        this.#from = from;
        this.#at = at;
      }

      static from = (event: object) => (#from in Object(event) ? (event as Receipt).#from : undefined);
      static at = (event: object) => (#at in Object(event) ? (event as Receipt).#at : undefined);
    },
);

/** Whether a hidden property of this name holds a sender or a receipt time. */
export const isSenderKey = (key: PropertyKey): boolean => key === SENDER || key === RECEIVED_AT;

/**
 * The address of the actor or request that sent an event to an app's machine. A sender cannot forge it. Undefined for a
 * copy of the event, and for events from within the machine, such as those of timers and children. Protocols read
 * `event.from`.
 */
export const senderOf: (event: EventObject) => Address | undefined = /* @__PURE__ */ markHostReader(
  'event',
  (event: EventObject) => (event as Stamped)[SENDER] ?? Receipt.from(event),
);

/** When an app's machine received a message or a delayed event, in milliseconds on the system's monotonic clock. */
export const receivedAt: (event: EventObject) => number | undefined = /* @__PURE__ */ markHostReader(
  'event',
  (event: EventObject) => (event as Stamped)[RECEIVED_AT] ?? Receipt.at(event),
);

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

/** A faster `withSender` for a compiled machine, whose host never copies an event. */
export const withReceipt = <E extends EventObject>(event: E, from: Address, at: number): E =>
  isPlainObject(event)
    ? (new Receipt(Object.assign({}, event), from, at) as unknown as E)
    : withSender(event, from, at);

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
