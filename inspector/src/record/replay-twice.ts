import { isPlainObject } from '@synod/protocol/internal/values';
import { isDate, isError, isMap, isSet, isTemporal } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { looksGenerated, RANDOM_UUID } from '../model/app/generated-values.ts';
import { withClock } from './clock.ts';

/** The second replay's clock is ahead by 400 days, an hour, a minute and a second, so each part of a date differs. */
const CLOCK_OFFSET_MS = 400 * 86_400_000 + 3_661_001;
/** Each reading advances that clock, so durations differ too. */
const CLOCK_STEP_MS = 1_001;
const RELATIVE_TOLERANCE = 1e-13;
/** A date or a time of day. Its parts and its format depend on the time zone and the language. */
const TIME = /\b\d{1,4}([./-])\d\d?\1\d{1,4}(T[\d:.]+Z?|\b)|\d+(:\d+)+(\s[AP]M)?|GMT[+-]\d+( \(.*?\))?/gi;

/**
 * Runs `replay` twice, the second time with another clock, to find the values that vary between runs.
 * Returns the first snapshot, and a matcher for `toEqual`: `recorded(value)` matches `value`, or a value of its type
 * that differed between the replays. In such a text, the words that both replays share must still match,
 * except for dates and UUIDs. A fraction may differ by one part in 10¹³. A generated key is matched by its position.
 * `machines` are the arguments of the two replays, from two loads of the module.
 * Without them, a random UUID matches any other.
 */
export function replayTwice<T extends object>(
  replay: (machine: AnyStateMachine) => T,
  machines: readonly AnyStateMachine[] = [],
): { snapshot: T; recorded(value: unknown): unknown } {
  const first = replay(machines[0] as AnyStateMachine);
  // A machine may change its initial context in place, which both replays share.
  const snapshot = copyOf(first, new Map()) as T;
  const leaves = leavesOf(snapshot);
  let others = new Map<string, unknown>();
  try {
    const second = leavesOf(withLaterClock(() => replay(machines[1] as AnyStateMachine)));
    if (leavesOf(first).size === leaves.size) others = second;
  } catch {
    // The machine takes another path at that time, so any of the values may vary.
  }
  const varying = new Map(
    [...leaves]
      .map(([path, leaf]) => [leaf, others.get(path)] as const)
      .filter(([leaf, other]) => !Object.is(leaf, other)),
  );
  const matches = (actual: unknown, value: unknown): boolean => {
    const leaf = comparable(actual);
    if (Object.is(leaf, comparable(value)) || isClose(actual, value)) return true;
    if (!varying.has(leaf)) return machines.length === 0 && withoutUuids(actual) === withoutUuids(value);
    if (ArrayBuffer.isView(value)) return value.byteLength === Object(actual).byteLength;
    const other = varying.get(leaf);
    return typeof other !== 'string' || hasSharedWords(String(comparable(value)), String(leaf), other);
  };
  const recorded = (value: unknown) => ({
    $$typeof: Symbol.for('jest.asymmetricMatcher'),
    asymmetricMatch: (actual: unknown) =>
      Object(actual).constructor === Object(value).constructor && matches(actual, value),
    toAsymmetricMatcher: () => JSON.stringify(comparable(value)),
    toString: () => 'recorded',
  });
  return { snapshot, recorded };
}

/** Engines differ in the last digits of functions such as `Math.sin` and `Math.pow`. */
const isClose = (actual: unknown, value: unknown): boolean =>
  typeof value === 'number' &&
  !Number.isSafeInteger(value) &&
  Math.abs(Number(actual) / value - 1) < RELATIVE_TOLERANCE;

const comparable = (value: unknown): unknown =>
  isDate(value) || value instanceof URL
    ? value.toJSON()
    : ArrayBuffer.isView(value) || isTemporal(value)
      ? String(value)
      : value;

/** The words of a text, grouped by the spaces between them. */
const wordsOf = (text: string): readonly string[][] =>
  withoutUuids(text)
    .replace(TIME, '(time)')
    .split(/\s+/)
    .map((group) => group.match(/\d+\.\w+|[\p{L}\p{N}]+/gu) ?? []);

/** Whether `recorded` has the words that two replays have in the same place, counted from either end. */
function hasSharedWords(recorded: string, first: string, second: string): boolean {
  const groups = [recorded, first, second].map(wordsOf);
  const [count, firstCount, secondCount] = groups.map(({ length }) => length);
  if (firstCount === secondCount && count !== firstCount) return false;
  const [expected = [], words = [], others = []] = groups.map((each) => each.flat());
  // A random id may split into any number of words, so only the order of the shared ones is certain.
  let next = 0;
  return words
    .filter((word, at) => (word === others[at] || word === others.at(at - words.length)) && !looksGenerated(word))
    .every((word) => {
      next = expected.indexOf(word, next) + 1;
      return next > 0;
    });
}

/** A module may draw a UUID once, so that both replays have the same. */
const withoutUuids = (value: unknown): string => String(comparable(value)).replace(RANDOM_UUID, '(uuid)');

function withLaterClock<T>(run: () => T): T {
  let time = Date.now() + CLOCK_OFFSET_MS;
  return withClock(() => (time += CLOCK_STEP_MS), run);
}

/** Copies plain objects, arrays, maps and sets. `structuredClone` would refuse functions and actors. */
function copyOf(value: unknown, copies: Map<unknown, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  copies.set(value, value);
  const all = <T>(parts: Iterable<T>) => Array.from(parts, (part) => copyOf(part, copies) as T);
  if (Array.isArray(value)) copies.set(value, all(value));
  else if (isMap(value)) copies.set(value, new Map(all(value)));
  else if (isSet(value)) copies.set(value, new Set(all(value)));
  else if (isPlainObject(value)) copies.set(value, Object.fromEntries(all(Object.entries(value))));
  return copies.get(value);
}

function partsOf(value: unknown): Iterable<unknown> | undefined {
  if (isPlainObject(value)) return Object.values(value);
  if (isError(value)) return [value.cause, ...Object.values(value)];
  const isCollection =
    Array.isArray(value) ||
    isMap(value) ||
    isSet(value) ||
    [URLSearchParams, FormData, Headers].some((each) => value instanceof each);
  return isCollection ? (value as Iterable<unknown>) : undefined;
}

/** The values in plain objects, errors and collections, by their position, because keys may vary too. */
function leavesOf(root: object): Map<string, unknown> {
  const leaves = new Map<string, unknown>();
  const seen = new Set<unknown>();
  const visit = (value: unknown, path: string): void => {
    const parts = partsOf(value);
    if (!parts) leaves.set(path, comparable(value));
    else if (!seen.has(value)) {
      seen.add(value);
      for (const [at, part] of [...parts].entries()) visit(part, `${path}.${at}`);
    }
  };
  visit(root, '');
  return leaves;
}
