import { unlessThrown } from '../errors.ts';
import { isPromise } from '../realms.ts';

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

/** Undefined if the function throws. */
export function contextFor(factory: ContextFactory, input: unknown): unknown {
  const any = createPlaceholder();
  const context = unlessThrown(() => factory({ input, self: any, spawn: any }));
  return isPromise(context) ? void context.catch(() => {}) : context;
}

/** A placeholder whose own fields are those that a Standard Schema looks for, so that a spread copies them. */
export function placeholderOfSchema(schema: unknown): object | undefined {
  const any = Object(createPlaceholder());
  const fields: Record<string, unknown> = {};
  const note = (_: object, key: string | symbol): undefined => {
    if (typeof key === 'string' && !(key in fields)) fields[key] = any;
  };
  const empty = new Proxy({}, { get: note, has: (_, key) => !!note(_, key) });
  const result = unlessThrown(() => Object(schema)['~standard']?.validate(empty));
  if (isPromise(result)) result.catch(() => {});
  return Object.keys(fields).length > 0 ? new Proxy({ ...fields }, { get: (_, key) => any[key] }) : undefined;
}
