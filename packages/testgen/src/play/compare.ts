import type { ActorPath, Expectation } from '../steps/test-case.ts';
import { matches } from '../values/equality.ts';
import type { Fields } from '../values/filled.ts';
import { maskIgnoredValues } from '../values/instance.ts';

/** A field whose observed value differs from the expected one. */
export interface FieldMismatch {
  readonly field: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

/** The parts of an observation that list what has happened since the last one. */
export const EFFECTS = ['actions', 'emitted', 'told'] as const;

/** A field is compared if the system shows it. By default, that means that its value is defined. */
type Comparison = readonly [field: string, expected: unknown, actual: unknown, isShown?: boolean];

/**
 * Compares observations with the accumulated expectations of a test. Each expectation lists only changes; everything
 * else must stay the same. Fields that the implementation does not report are not checked.
 */
export class ExpectationChecker {
  /** The expected context; undefined until an expectation mentions it. */
  #context: Fields | undefined;
  #actors: readonly ActorPath[] = [];
  /** Number of values that have been compared. */
  compared = 0;

  /** Adds the context fields that earlier steps have set. */
  withKnownContext(expected: Expectation): Expectation {
    return this.#context ? { ...expected, context: { ...this.#context, ...expected.context } } : expected;
  }

  /** Returns the mismatches of one step, most important first. */
  judge(expected: Expectation, observed: Expectation): readonly FieldMismatch[] {
    if (expected.context) this.#context = { ...this.#context, ...expected.context };
    if (expected.actors) this.#actors = expected.actors.map(({ path }) => path);
    const { state, status, output, actors } = observed;
    const known = this.#context;
    const context = Object.entries((known && observed.context) ?? {});
    const all: readonly Comparison[] = [
      ['state', sorted(expected.state), expected.state === undefined ? undefined : sorted(state)],
      ['tags', expected.tags, expected.tags && observed.tags && [...observed.tags].sort()],
      ['status', expected.status ?? 'active', status],
      ['output', expected.output, output, 'output' in observed],
      ...context.map(([key, value]): Comparison => [`context.${key}`, known?.[key], value, true]),
      // An omitted list is expected to be empty.
      ...EFFECTS.map((field): Comparison => [field, expected[field] ?? [], observed[field]]),
      ['order', expected.order, expected.order && observed.order],
      ['actors', this.#actors.toSorted(), actors?.map(({ path }) => path).sort()],
      ['children', expected.children, expected.children && observed.children],
    ];
    this.compared += all.filter(([, , actual]) => actual !== undefined).length;
    const found = all.flatMap(([field, wanted, actual, isShown = actual !== undefined]) =>
      isShown ? differs(field, wanted, actual) : [],
    );
    if (!actors || found.some(({ field }) => field === 'actors')) return found;
    const inputOf = (path: ActorPath) => actors.find((each) => each.path === path)?.input;
    const born = (expected.actors ?? []).filter((actor) => 'input' in actor);
    return [...found, ...born.flatMap(({ path, input }) => differs(`actors ${path} input`, input, inputOf(path)))];
  }
}

function differs(field: string, expected: unknown, actual: unknown): FieldMismatch[] {
  return matches(expected, actual) ? [] : [{ field, expected, actual: maskIgnoredValues(expected, actual) }];
}

/** Sorts keys recursively, so that the order of regions does not affect the comparison of state values. */
function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, part]) => [key, sorted(part)]),
  );
}
