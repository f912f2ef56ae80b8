import type { EventObject } from 'xstate';
import type { Address } from '../authoring/message.ts';
import { defineHidden, withSender } from '../authoring/sender.ts';
import { isDate } from '../base/dates.ts';
import { isBytes, isError, isMap, isPlainObject, isSet } from '../base/realms.ts';
import { isTemporal, temporalFrom } from '../base/temporal.ts';
import type { ActorIdPath } from './record.ts';
import {
  ACTOR,
  ActorLink,
  BUFFER,
  CHILD,
  ERROR,
  errorClassOf,
  type Fields,
  isActor,
  isLink,
  NodeBuffer,
  SENDER,
  type StoredError,
  TEMPORAL,
  unescapeText,
} from './storable.ts';
import { addItems, itemsOf, traitsByKey, type ValueTraits } from './traits.ts';

type PartTraits = ReturnType<typeof traitsByKey>;

/**
 * Decodes stored values into copies, because in-memory storage returns its own objects. Values that one decoder returns
 * share their objects as the originals did, so use it for one record only.
 */
export class StorageDecoder {
  /** Whether a copy contains an `ActorLink`. */
  hasLinks = false;
  #shared: Map<number, unknown> | undefined;
  readonly #marksLinks: boolean;

  /** With `marksLinks`, each link gets a field that no app's value may have, so that a clone of it is still a link. */
  constructor(marksLinks = false) {
    this.#marksLinks = marksLinks;
  }

  /** `owner` is the path of the actor that holds the value. */
  value(value: unknown, owner: ActorIdPath, traits?: ValueTraits): unknown {
    if (typeof value === 'string') return unescapeText(value);
    if (typeof value !== 'object' || value === null) return traits && value === 0 ? -0 : value;
    if (!traits) return this.#object(value, owner, undefined);
    const mark = typeof traits === 'number' ? traits : (traits[0] as number);
    this.#shared ??= new Map();
    const copy = this.#shared.get(mark) ?? this.#object(value, owner, traitsByKey(traits));
    if (mark > 1) this.#shared.set(mark, copy);
    return mark % 2 ? Object.setPrototypeOf(copy, null) : copy;
  }

  #object(value: object, owner: ActorIdPath, parts: PartTraits): unknown {
    if (Array.isArray(value)) return this.#items(value, owner, parts);
    if (value.constructor !== Object) {
      if (isSet(value)) return new Set(this.#items(itemsOf(value), owner, parts));
      if (isMap(value)) return addItems(new Map(), this.#items(itemsOf(value), owner, parts));
      if (isDate(value)) return new Date(value);
      if (isBytes(value)) return new Uint8Array(value);
      if (isTemporal(value)) return value;
    }
    const fields: Fields = {};
    let isMarked = false;
    for (const key in value) {
      // Each marker has `$` in this position.
      if (key.length > 6 && key[6] === '$') isMarked = true;
      fields[unescapeText(key)] = this.value((value as Fields)[key], owner, parts?.get(key));
    }
    return isMarked ? this.#marked(fields, owner) : fields;
  }

  #items(items: readonly unknown[], owner: ActorIdPath, parts: PartTraits): unknown[] {
    const copy = new Array(items.length);
    for (let at = 0; at < items.length; at++) {
      const traits = parts?.get(at);
      if (!traits || items[at] !== undefined) copy[at] = this.value(items[at], owner, traits);
    }
    return copy;
  }

  #marked(fields: Fields, owner: ActorIdPath): unknown {
    if (ERROR in fields) return errorOf(fields as unknown as StoredError);
    if (BUFFER in fields) return NodeBuffer?.from(fields[BUFFER]) ?? fields[BUFFER];
    if (TEMPORAL in fields) return temporalFrom(...(fields[TEMPORAL] as [unknown, unknown]));
    if (SENDER in fields) {
      const { [SENDER]: stamp, ...event } = fields;
      return withSender(event as unknown as EventObject, ...(stamp as [Address, number]));
    }
    if (!(ACTOR in fields || CHILD in fields)) return fields;
    this.hasLinks = true;
    const link = new ActorLink((fields[ACTOR] ?? [...owner, fields.id]) as ActorIdPath, fields.status as string);
    return this.#marksLinks ? Object.assign(link, { [ACTOR]: true }) : link;
  }
}

function errorOf({ [ERROR]: fields, hidden, listed, ...cause }: StoredError): Error {
  const { name, message, stack } = fields;
  const error = Object.assign(Reflect.construct(Error, [], errorClassOf(name)), fields);
  for (const [key, value] of Object.entries({ name, message, stack, ...cause, ...hidden }))
    if (listed?.includes(key)) Object.defineProperty(error, key, { enumerable: true });
    else defineHidden(error, key, value);
  return error;
}

/** A frozen container gets a shallow copy, which keeps the hidden fields of an event. */
function thawed(value: object): object {
  if (!Object.isFrozen(value)) return value;
  if (isSet(value)) return new Set(value);
  if (isMap(value)) return new Map(value);
  if (Array.isArray(value)) return value.slice();
  if (!isPlainObject(value)) return value;
  const copy = Object.assign(Object.create(Object.getPrototypeOf(value)), value);
  for (const key of Reflect.ownKeys(value))
    if (!Object.hasOwn(copy, key)) defineHidden(copy, key, value[key as string]);
  return copy;
}

/**
 * Replaces each marked link in a decoded value, in place. A migration may have frozen parts of the value, and those are
 * copied. `seen` has the results so far, so that a shared object stays one.
 */
export function resolveLinks(
  given: unknown,
  actorOf: (link: ActorLink) => unknown,
  seen: Map<unknown, unknown> = new Map(),
): unknown {
  if (typeof given !== 'object' || given === null || isBytes(given) || isActor(given)) return given;
  if (isLink(given)) return actorOf(given);
  if (seen.has(given)) return seen.get(given);
  const value = thawed(given);
  seen.set(given, value);
  if (isSet(value) || isMap(value)) {
    const items = itemsOf(value);
    const resolved = items.map((item) => resolveLinks(item, actorOf, seen));
    if (resolved.every((item, at) => Object.is(item, items[at]))) return value;
    value.clear();
    return addItems(value, resolved);
  }
  for (const key of isError(value) ? Object.getOwnPropertyNames(value) : Object.keys(value)) {
    const item = (value as Fields)[key];
    const resolved = resolveLinks(item, actorOf, seen);
    if (!Object.is(resolved, item)) (value as Fields)[key] = resolved;
  }
  return value;
}
