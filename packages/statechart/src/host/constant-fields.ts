import { isSame, mapLeaves, without } from './context-parts.ts';
import { fieldAt, fieldPathsOf } from './initial-fields.ts';
import { atTimeZero, type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { withWallClock } from './wall-clock.ts';

// Finds the fields to which a function as `context` always gives the same value, by calling it with trial inputs.

/** So many calls tell a constant from a time, or from the toss of a coin. */
const REPEATS = 32;
/** Over a year, and no whole number of days, hours, minutes or seconds. */
const TIME_STEP_MS = 34_567_890_123;
const MAX_VARIED_READS = 200;
const OTHER_VALUES = [undefined, true, false, 1_000, 'text'];

export const repeated = (call: () => unknown, stepMs = TIME_STEP_MS): unknown[] =>
  Array.from({ length: REPEATS }, (_, at) => withWallClock(() => at * stepMs, call));

interface Trials {
  readonly constants: ReadonlyMap<string, unknown>;
  /** Whether a read of the input has changed nothing, as in `input.plan === 'pro'`. Any field may depend on it. */
  readonly hasHiddenUse: boolean;
}

const agreeOn = (field: string, [first, ...others]: readonly unknown[]): boolean =>
  others.every((other) => isSame(fieldAt(first, field), fieldAt(other, field)));

const withoutPlaceholders = (context: unknown): unknown =>
  mapLeaves(context, (leaf) => (typeof leaf === 'function' ? null : leaf));

function makeTrials(factory: ContextFactory): Trials {
  const call = (onRead?: Parameters<typeof createPlaceholder>[0]) => {
    // A field may also depend on `self` or on a child.
    const any = createPlaceholder(onRead);
    return contextFor(factory, any, any);
  };
  const atStart = (onRead: (value: unknown, read: number) => unknown) => atTimeZero(() => call(onRead));
  let reads = 0;
  const base = atStart((value, read) => {
    reads = read;
    return value;
  });
  const byRead = Array.from({ length: Math.min(reads, MAX_VARIED_READS) }, (_, at) =>
    [...OTHER_VALUES, [createPlaceholder()]].map((other) =>
      atStart((value, read) => (read === at + 1 ? other : value)),
    ),
  );
  const byInput = [...OTHER_VALUES, {}].map((input) => contextFor(factory, input));
  const all = [base, ...byInput, ...repeated(call), ...byRead.flat()].filter(Boolean);
  const fields = fieldPathsOf(base);
  const alike = repeated(call, 0).map(withoutPlaceholders);
  const steady = fields.filter((field) => agreeOn(field, alike));
  const isIdle = (results: readonly unknown[]) => {
    const plain = [base, ...results].map(withoutPlaceholders);
    return plain.every(Boolean) && steady.every((field) => agreeOn(field, plain));
  };
  return {
    constants: new Map(fields.filter((field) => agreeOn(field, all)).map((field) => [field, fieldAt(base, field)])),
    hasHiddenUse: reads > MAX_VARIED_READS || byRead.some(isIdle),
  };
}

const known = new WeakMap<ContextFactory, Trials>();

function trialsOf(factory: ContextFactory): Trials {
  const trials = known.get(factory) ?? makeTrials(factory);
  known.set(factory, trials);
  return trials;
}

/**
 * The values of those `fields` that are the same in all trial calls, and with the `stored` context as the input.
 * After a hidden use, that context must have each field of the input that the function reads.
 */
export function constantsAmong(
  fields: readonly string[],
  factory: ContextFactory,
  stored: unknown,
): Map<string, unknown> {
  const { constants, hasHiddenUse } = trialsOf(factory);
  const candidates = [...constants].filter(([field]) => fields.includes(field));
  if (candidates.length === 0) return new Map();
  let isWhole = true;
  const get = (input: object, key: PropertyKey): unknown => {
    isWhole &&= key in input;
    return Reflect.get(input, key);
  };
  const own = contextFor(factory, new Proxy(Object(without(stored, [])), { get }));
  if (hasHiddenUse && !(own && isWhole)) return new Map();
  return new Map(candidates.filter(([field, value]) => !own || isSame(value, fieldAt(own, field))));
}
