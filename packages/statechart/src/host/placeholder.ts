import { unlessThrown } from '../errors.ts';
import { isPromise } from '../realms.ts';
import { resultOf } from './schema-result.ts';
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
  resultOf(() => Object(schema)['~standard']?.validate(empty));
  return Object.keys(fields).length > 0 ? new Proxy({ ...fields }, { get: (_, key) => any[key] }) : undefined;
}

/** So many calls at different times tell a constant from a time, or from the toss of a coin. */
const REPEATS = 32;
/** Over a year, and no whole number of days, hours, minutes or seconds. */
const TIME_STEP_MS = 34_567_890_123;
const MAX_VARIED_READS = 200;

export const atOtherTimes = (call: () => unknown): unknown[] =>
  Array.from({ length: REPEATS }, (_, at) => withWallClock(() => at * TIME_STEP_MS, call));

/** The results of a function at different times, and with other values for each part of the input that it reads. */
export function variantsOf(factory: ContextFactory): unknown[] {
  let reads = 0;
  const counting = createPlaceholder((value, read) => {
    reads = Math.min(read, MAX_VARIED_READS);
    return value;
  });
  const variants = [contextFor(factory, counting), contextFor(factory, {})];
  variants.push(...atOtherTimes(() => contextFor(factory, createPlaceholder())));
  for (let varied = 1; varied <= reads; varied++)
    for (const other of [undefined, true, false, 1_000, 'text', [createPlaceholder()]]) {
      const input = createPlaceholder((value, read) => (read === varied ? other : value));
      variants.push(contextFor(factory, input));
    }
  return variants.filter(Boolean);
}
