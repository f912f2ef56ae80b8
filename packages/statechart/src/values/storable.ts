import type { TreeActor } from '../tree/actor.ts';
import type { ActorIdPath } from './record.ts';

// The stored form of an actor's values: plain data, Maps, Sets, Dates and bytes, with marked objects for the rest.

export type Fields = Record<string, unknown>;

export function hasKeys(object: object | undefined): boolean {
  for (const _ in object) return true;
  return false;
}

/** Marks a reference to a child in records of 0.2.0. */
export const CHILD = 'xstate$$type';
/** Marks a reference to any actor of the machine. */
export const ACTOR = 'synod$$actor';
/** Marks an error. Machines often keep a promise's error in their context. */
export const ERROR = 'synod$$error';
/** The key for the sender and receipt time of a stored event. A machine may keep an event in order to reply later. */
export const SENDER = 'synod$$sender';
/** Marks the bytes of a Node Buffer. */
export const BUFFER = 'synod$$buffer';
/** Marks a Temporal value. The field has its type and its text, as a pair. */
export const TEMPORAL = 'synod$$temporal';

/** Replaces a text that has been erased. */
export const ERASED = '(erased)';

/** Field names that cannot be stored. `toJSON` is one, because the MessagePack encoder would call it. */
export const RESERVED = new Set([CHILD, ACTOR, ERROR, SENDER, BUFFER, TEMPORAL, '__proto__', 'toJSON']);

export const NodeBuffer = (
  globalThis as {
    Buffer?: {
      isBuffer(value: unknown): boolean;
      from(bytes: unknown): unknown;
      compare(a: unknown, b: unknown): number;
    };
  }
).Buffer;

const ERROR_CLASSES = [TypeError, RangeError, SyntaxError, ReferenceError, URIError, EvalError, AggregateError];

/** The class with which an error of this name is restored. */
export const errorClassOf = (name: unknown) => ERROR_CLASSES.find((each) => each.name === name) ?? Error;

/** A stored error. */
export interface StoredError {
  /** The name, the message, the stack and the enumerable fields. */
  [ERROR]: Fields;
  cause?: unknown;
  /** The other fields that are not enumerable. */
  hidden?: Fields;
  /** Those of the name, the message and the stack that are enumerable. */
  listed?: string[];
}

/**
 * A placeholder for a stored actor reference until the actor is restored. `status` is set only if the actor had
 * ended.
 */
export class ActorLink {
  readonly path: ActorIdPath;
  readonly status: string | undefined;

  constructor(path: ActorIdPath, status?: string) {
    this.path = path;
    this.status = status;
  }
}

/** Whether a value is a marked link, or a clone of one; see `StorageDecoder`. */
export const isLink = (value: unknown): value is ActorLink => typeof value === 'object' && !!value && ACTOR in value;

export const isActor = (value: object): value is TreeActor =>
  'sessionId' in value && typeof (value as Partial<TreeActor>)._send === 'function';

/** Two noncharacters that begin an escape. */
const ESCAPE = '\ufdd0\ufdef';

/** UTF-8 has no form for half a surrogate pair, so its code is stored in hexadecimal. */
export const escapeText = (text: string): string =>
  text.isWellFormed() && !hasEscape(text)
    ? text
    : text.replace(/[\ud800-\udfff]|\ufdd0(?=\ufdef)/gu, (unit) => ESCAPE + unit.charCodeAt(0).toString(16));

/** PostgreSQL refuses NUL in JSON. `text` is a result of `escapeText`. */
export const escapeNul = (text: string): string =>
  text.includes('\0') ? text.replaceAll('\0', `${ESCAPE}0000`) : text;

export const unescapeText = (text: string): string =>
  hasEscape(text)
    ? text.replace(/\ufdd0\ufdef(d[89a-f][\da-f]{2}|fdd0|0000)/g, (_, code) => String.fromCharCode(Number(`0x${code}`)))
    : text;

/** An escape has six characters. The test of the length is faster than the search. */
export const hasEscape = (text: string): boolean => text.length >= 6 && text.includes(ESCAPE);

/** As `escapeText`, for an id or a key that may be no text. */
export const escapeId = <T>(id: T): T => (typeof id === 'string' ? (escapeText(id) as T) : id);
