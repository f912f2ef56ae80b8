import { unlessThrown } from '../errors.ts';
import { isPlainObject } from '../realms.ts';
import { copyData } from './copy-data.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { pathsOf } from './schema-result.ts';

// Makes inputs from a context. The fields of the real input that the context has not kept get stand-ins.

/** So many values of a context are tried for a field of the input that it lacks. */
export const MAX_STAND_INS = 32;

/** A URL, an email address, a password, a UUID and a time. */
const TEXTS = [
  'https://a.invalid/',
  'a@a.invalid',
  'Aa1!Aa1!Aa1!Aa1!',
  '00000000-0000-4000-8000-000000000000',
  '2000-01-01T00:00:00.000Z',
];

/** A field of the context may have had another name in the input. */
const valuesOf = (context: object): unknown[] => Object.values(context).slice(0, MAX_STAND_INS);

type OnRead = (key: string) => void;

/** A spread copies only the fields of `listed`. */
function inputOf(fieldAt: (key: string) => unknown, has: (key: PropertyKey) => boolean, listed = {}): object {
  const get = (_: object, key: string | symbol): unknown =>
    typeof key === 'symbol' || key in {} || key === 'then' ? Reflect.get({}, key) : fieldAt(key);
  return new Proxy(listed, { get, has: (_, key) => has(key) });
}

/** Inputs that have copies of the fields of a context, and one stand-in for all other fields. */
export const inputsLike = (context: object, onRead?: OnRead): object[] =>
  [createPlaceholder(), undefined, ...valuesOf(context), ...TEXTS].map((other) =>
    inputOf(
      (key) => {
        onRead?.(key);
        return copyData(key in context ? Reflect.get(context, key) : other);
      },
      (key) => key in context || other !== undefined,
    ),
  );

/** An input with the values of a context, also those of its nested objects. A spread copies nothing at any depth. */
export function flatInputOf(context: object): object {
  const find = (key: string): unknown => {
    const owners = new Set([context]);
    for (const owner of owners) {
      if (key in owner) return Reflect.get(owner, key);
      for (const part of Object.values(owner)) if (isPlainObject(part)) owners.add(part);
    }
    return undefined;
  };
  const fieldAt = (key: string) => {
    const value = find(key);
    return isPlainObject(value) ? flatInputOf(value) : copyData(value);
  };
  return inputOf(fieldAt, (key) => typeof key === 'string' && find(key) !== undefined);
}

const GENERAL = [true, 1, {}, [], ...TEXTS];

/** An input that gives a field its next stand-in whenever the function refuses it. */
class GuidedInput {
  readonly #context: object;
  readonly #values: readonly unknown[];
  readonly #onRead: OnRead;
  readonly #isMinimal: boolean;
  /** By the last key alone, because the path of an issue begins at the parsed part of the input. */
  readonly #refusals = new Map<PropertyKey, number>();
  #lastRead = '';

  constructor(context: object, onRead: OnRead, isMinimal: boolean) {
    this.#context = context;
    this.#values = valuesOf(context);
    this.#onRead = onRead;
    this.#isMinimal = isMinimal;
  }

  like(owner: object): object {
    const isRoot = owner === this.#context;
    const givenAt = (key: PropertyKey): unknown =>
      this.#choicesFor(Reflect.get(owner, key), isRoot)[this.#refusals.get(key) ?? 0];
    const fieldAt = (key: string) => {
      if (isRoot) this.#onRead(key);
      this.#lastRead = key;
      const value = givenAt(key);
      return isPlainObject(value) ? this.like(value) : copyData(value);
    };
    return inputOf(fieldAt, (key) => givenAt(key) !== undefined, isRoot || this.#isMinimal ? {} : { ...owner });
  }

  #choicesFor(own: unknown, isRoot: boolean): unknown[] {
    if (!this.#isMinimal) return [own, ...GENERAL, ...this.#values];
    const object = isPlainObject(own) ? own : undefined;
    return [isRoot ? object : undefined, object, ...GENERAL, own, ...this.#values];
  }

  /** Blames the fields in the `issues` of a schema's error, or else the one read last. False if one has no more. */
  refuse(error: unknown): boolean {
    const named = unlessThrown(() => pathsOf(Object(error)).flatMap((path) => path.slice(-1))) ?? [];
    const keys = [...new Set(named.length > 0 ? named : [this.#lastRead])];
    for (const key of keys) this.#refusals.set(key, (this.#refusals.get(key) ?? 0) + 1);
    return keys.every((key) => (this.#refusals.get(key) ?? 0) < this.#choicesFor(undefined, false).length);
  }
}

const MAX_CALLS = 100;

/**
 * The context that a function makes if each field that it refuses gets a stand-in of its own. Undefined if it always
 * throws. With `isMinimal`, the input has only the fields that the function insists on, and values of the context only
 * where it takes nothing else. The result then has no optional field, and no key that is a user's data.
 */
export function madeWithStandIns(factory: ContextFactory, context: object, onRead: OnRead, isMinimal = false) {
  const input = new GuidedInput(context, onRead, isMinimal);
  let mayGoOn = true;
  const guided: ContextFactory = (args) => {
    mayGoOn = false;
    try {
      return factory(args);
    } catch (error) {
      mayGoOn = input.refuse(error);
      return undefined;
    }
  };
  let made: unknown;
  for (let calls = 0; mayGoOn && calls < MAX_CALLS; calls++) made = contextFor(guided, input.like(context));
  return made as object | undefined;
}
