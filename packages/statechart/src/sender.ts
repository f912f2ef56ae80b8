import type { EventObject } from 'xstate';
import type { Address } from './message.ts';
import { isPlainObject } from './realms.ts';

// Stores the sender and the receipt time of an app's event in non-enumerable properties, so that the event appears
// unchanged. They are named `from` and `at`, as in a protocol's events, unless the event already has such a field.

const SYMBOLS = { from: Symbol.for('synod.from'), at: Symbol.for('synod.at') } as const;

type Name = keyof typeof SYMBOLS;

/** Whether a hidden property of this name holds a sender or a receipt time. */
export const isSenderKey = (key: PropertyKey): boolean =>
  key === 'from' || key === 'at' || key === SYMBOLS.from || key === SYMBOLS.at;

const isHidden = (event: object, name: string): boolean =>
  Object.hasOwn(event, name) && !Object.prototype.propertyIsEnumerable.call(event, name);

function read(event: object, name: Name): unknown {
  const fields = event as Record<PropertyKey, unknown>;
  return fields[SYMBOLS[name]] ?? (isHidden(event, name) ? fields[name] : undefined);
}

/**
 * The address of the actor or request that sent an event to an app's machine. A sender cannot forge it. Undefined for a
 * copy of the event, and for events from within the machine, such as those of timers and children. Protocols read
 * `event.from`.
 */
export const senderOf = (event: EventObject): Address | undefined => read(event, 'from') as Address | undefined;

/** When an app's machine received a message or a delayed event, in milliseconds on the system's monotonic clock. */
export const receivedAt = (event: EventObject): number | undefined => read(event, 'at') as number | undefined;

/** A shared descriptor, to avoid two allocations per message. */
const HIDDEN: PropertyDescriptor = { value: undefined, writable: true, enumerable: false, configurable: true };

/** Adds a property that `Object.keys`, a spread and JSON skip. */
export function defineHidden(object: object, key: PropertyKey, value: unknown): void {
  HIDDEN.value = value;
  Reflect.defineProperty(object, key, HIDDEN);
}

/**
 * Adds a sender and a receipt time to an event, for example in a test under `createActor`.
 * If `asFields` is false, only `senderOf` and `receivedAt` can read them.
 */
export function withSender<E extends EventObject>(
  event: E,
  from: Address | undefined,
  at?: number,
  asFields = true,
): E {
  // Class instances are modified in place, because a copy would lose their private fields.
  const isInstance = !isPlainObject(event) && Object.isExtensible(event);
  const received: E = isInstance ? withoutSender(event) : Object.assign({}, event);
  if (from !== undefined) defineHidden(received, asFields && !('from' in received) ? 'from' : SYMBOLS.from, from);
  if (at !== undefined) defineHidden(received, asFields && !('at' in received) ? 'at' : SYMBOLS.at, at);
  return received;
}

/** Removes what an earlier delivery of the same instance has added. */
function withoutSender<E extends object>(event: E): E {
  for (const name of ['from', 'at'] as const)
    Reflect.deleteProperty(event, isHidden(event, name) ? name : SYMBOLS[name]);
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

/** The field under which a trace stores an input's non-enumerable properties. */
const HIDDEN_INPUT = 'synod.hidden';

type Fields = Readonly<Record<string, unknown>>;

/** Converts a machine's input for a trace, preserving the non-enumerable `self` and `seed`. */
export function inputForTrace(input: unknown): Fields {
  const given: Fields = Object(input);
  const hidden = (['self', 'seed'] as const).filter((name) => isHidden(given, name));
  return {
    ...given,
    ...(hidden.length > 0 && { [HIDDEN_INPUT]: Object.fromEntries(hidden.map((name) => [name, given[name]])) }),
  };
}

/** The reverse of `inputForTrace`. */
export function inputFromTrace({ [HIDDEN_INPUT]: hidden, ...input }: Fields): Fields {
  for (const [name, value] of Object.entries(hidden ?? {})) defineHidden(input, name, value);
  return input;
}
