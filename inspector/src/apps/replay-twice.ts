import { isPlainObject } from '@synod/protocol/internal';

/** The second replay's clock is ahead by 400 days, an hour, a minute and a second, so each part of a date differs. */
const CLOCK_OFFSET_MS = 400 * 86_400_000 + 3_661_001;
/** Each reading advances that clock, so durations differ too. */
const CLOCK_STEP_MS = 1_001;
const RANDOM_UUID = /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}/gi;

/**
 * Runs `replay` twice, the second time with another clock, to find the values that vary between runs.
 * Returns the first snapshot, and a matcher for `toEqual`: `recorded(value)` matches `value`, or a value of its type
 * that differed between the replays.
 */
export function replayTwice<T extends object>(replay: () => T): { snapshot: T; recorded(value: unknown): unknown } {
  const first = replay();
  // A machine may change its initial context in place, which both replays share.
  const snapshot = copyOf(first, new Map()) as T;
  const leaves = leavesOf(snapshot);
  let others = new Map<string, unknown>();
  try {
    const second = leavesOf(withLaterClock(replay));
    if (leavesOf(first).size === leaves.size) others = second;
  } catch {
    // The machine takes another path at that time, so any of the values may vary.
  }
  const varying = new Set(
    [...leaves].filter(([path, leaf]) => !Object.is(others.get(path), leaf)).map(([, leaf]) => leaf),
  );
  const recorded = (value: unknown) => ({
    $$typeof: Symbol.for('jest.asymmetricMatcher'),
    asymmetricMatch: (actual: unknown) =>
      Object(actual).constructor === Object(value).constructor &&
      (varying.has(comparable(actual)) || withoutUuids(actual) === withoutUuids(value)),
    toAsymmetricMatcher: () => JSON.stringify(value),
    toString: () => 'recorded',
  });
  return { snapshot, recorded };
}

const comparable = (value: unknown): unknown =>
  value instanceof Date || value instanceof URL ? value.toJSON() : value;

/** A module may draw a UUID once, so that both replays have the same. */
const withoutUuids = (value: unknown): string => String(comparable(value)).replace(RANDOM_UUID, '(uuid)');

function withLaterClock<T>(run: () => T): T {
  const real = Date;
  let time = real.now() + CLOCK_OFFSET_MS;
  const now = () => (time += CLOCK_STEP_MS);
  globalThis.Date = new Proxy(real, {
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
    apply: () => String(new real(now())),
    construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now()], subclass),
  });
  try {
    return run();
  } finally {
    globalThis.Date = real;
  }
}

/** Copies plain objects, arrays, maps and sets. `structuredClone` would refuse functions and actors. */
function copyOf(value: unknown, copies: Map<unknown, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  copies.set(value, value);
  const all = <T>(parts: Iterable<T>) => Array.from(parts, (part) => copyOf(part, copies) as T);
  if (Array.isArray(value)) copies.set(value, all(value));
  else if (value instanceof Map) copies.set(value, new Map(all(value)));
  else if (value instanceof Set) copies.set(value, new Set(all(value)));
  else if (isPlainObject(value)) copies.set(value, Object.fromEntries(all(Object.entries(value))));
  return copies.get(value);
}

/** The values in plain objects and collections, by their position, because keys may vary too. */
function leavesOf(root: object): Map<string, unknown> {
  const [leaves, seen] = [new Map<string, unknown>(), new Set<unknown>()];
  const visit = (value: unknown, path: string): void => {
    const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set;
    if (!isCollection && !(typeof value === 'object' && value !== null && isPlainObject(value)))
      leaves.set(path, comparable(value));
    else if (!seen.has(value)) {
      seen.add(value);
      for (const [at, part] of (isCollection ? [...value] : Object.values(value)).entries())
        visit(part, `${path}.${at}`);
    }
  };
  visit(root, '');
  return leaves;
}
