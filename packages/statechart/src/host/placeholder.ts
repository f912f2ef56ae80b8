import { unlessThrown } from '../errors.ts';
import { isPromise } from '../realms.ts';
import { pathsOf, resultOf } from './schema-result.ts';
import { withWallClock } from './wall-clock.ts';

// Calls a function as `context` without a real input.

export type ContextFactory = (args: object) => unknown;

/** Ends a loop that waits for a placeholder to run out. */
const MAX_READS = 10_000;

/**
 * A value that has each field, can be called, is empty as a list, and counts as 1.
 * `onRead` gets the value of each read or call with its number from 1, and may return another.
 */
export function createPlaceholder(onRead = (value: unknown, _read: number) => value): unknown {
  let reads = 0;
  const fixed = new Map<PropertyKey, unknown>([
    ['then', undefined],
    [Symbol.iterator, () => [].values()],
    [Symbol.toPrimitive, () => 1],
  ]);
  const next = (key: unknown): unknown => {
    if (++reads > MAX_READS) throw new Error('the placeholder has no end');
    return onRead(key === 'length' ? 0 : placeholder, reads);
  };
  const placeholder = new Proxy(() => {}, {
    get: (_, key) => (fixed.has(key) ? fixed.get(key) : next(key)),
    apply: next,
  });
  return placeholder;
}

/** `any` stands for `self` and `spawn`. Undefined if the function throws. */
export function contextFor(factory: ContextFactory, input: unknown, any = createPlaceholder()): unknown {
  const context = unlessThrown(() => factory({ input, self: any, spawn: any }));
  return isPromise(context) ? void context.catch(() => {}) : context;
}

/** Gives the trial calls of all processes the same time, because a key of a context may come from the clock. */
export const atTimeZero = <T>(work: () => T): T => withWallClock(() => 0, work);

/** A schema may contain itself. */
const MAX_SCHEMA_DEPTH = 4;

/** The fields that a Standard Schema looks for in the object at `path` of its input. */
function keysOfSchema(schema: unknown, path: readonly string[]): string[] {
  const keys = new Set<string>();
  const note = (_: object, key: string | symbol): undefined => {
    if (typeof key === 'string' && !(key in {})) keys.add(key);
  };
  const empty = new Proxy({}, { get: note, has: (_, key) => !!note(_, key) });
  const input = path.reduceRight((inner: object, key) => ({ [key]: inner }), empty);
  const result = resultOf(() => Object(schema)['~standard']?.validate(input));
  // A schema for a text or a list may read the `length` of what it refuses.
  const isObject = path.length === 0 || (result && !pathsOf(result).some((each) => `${each}` === `${path}`));
  return isObject ? [...keys] : [];
}

/** A placeholder whose own fields are those that a Standard Schema looks for, so that a spread copies them. */
export function placeholderOfSchema(schema: unknown, path: readonly string[] = []): object | undefined {
  const keys = path.length < MAX_SCHEMA_DEPTH ? keysOfSchema(schema, path) : [];
  if (keys.length === 0) return undefined;
  const any = Object(createPlaceholder());
  const fields = Object.fromEntries(keys.map((key) => [key, placeholderOfSchema(schema, [...path, key]) ?? any]));
  return new Proxy(fields, { get: (_, key) => (Object.hasOwn(fields, key) ? fields[key as string] : any[key]) });
}
