import type { ActorPath, Expectation } from '../steps/test-case.ts';
import { matches } from '../values/equality.ts';
import { maskIgnoredValues } from '../values/instance.ts';

/** A field whose observed value differs from the expected one. */
export interface FieldMismatch {
  readonly field: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

type Fields = Readonly<Record<string, unknown>>;
type Actors = NonNullable<Expectation['actors']>;

/**
 * Compares observations with the accumulated expectations of a test. Each expectation lists only changes; everything else must stay the
 * same. Fields that the implementation does not report are not checked.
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
    this.compared += this.#count(expected, observed);
    return [
      ...this.#judgeState(expected, observed),
      ...this.#judgeContext(expected, observed),
      ...judgeLists(expected, observed),
      ...this.#judgeActors(expected, observed),
    ];
  }

  #count(
    expected: Expectation,
    { state, status, output, context, actions, emitted, told, actors }: Expectation,
  ): number {
    const fields = this.#context || expected.context ? Object.values(context ?? {}) : [];
    const values = [
      expected.state === undefined ? undefined : state,
      status,
      output,
      actions,
      emitted,
      told,
      actors,
      ...fields,
    ];
    return values.filter((value) => value !== undefined).length;
  }

  #judgeState(expected: Expectation, observed: Expectation): FieldMismatch[] {
    const found: FieldMismatch[] = [];
    if (expected.state !== undefined && observed.state !== undefined)
      found.push(...differs('state', sorted(expected.state), sorted(observed.state)));
    if (observed.status !== undefined) found.push(...differs('status', expected.status ?? 'active', observed.status));
    if ('output' in observed) found.push(...differs('output', expected.output, observed.output));
    return found;
  }

  #judgeContext(expected: Expectation, observed: Expectation): FieldMismatch[] {
    if (expected.context) this.#context = { ...this.#context, ...expected.context };
    const known = this.#context;
    if (!known || !observed.context) return [];
    return Object.entries(observed.context).flatMap(([key, value]) => differs(`context.${key}`, known[key], value));
  }

  #judgeActors({ actors }: Expectation, observed: Expectation): FieldMismatch[] {
    if (actors) this.#actors = actors.map(({ path }) => path);
    if (!observed.actors) return [];
    const running = observed.actors.map(({ path }) => path);
    const found = differs('actors', [...this.#actors].sort(), [...running].sort());
    return found.length > 0 ? found : (actors ?? []).flatMap((actor) => differsInInput(actor, observed.actors ?? []));
  }
}

function differsInInput(actor: Actors[number], observed: Actors): FieldMismatch[] {
  if (!('input' in actor)) return [];
  const same = observed.find(({ path }) => path === actor.path);
  return differs(`actors ${actor.path} input`, actor.input, same?.input);
}

/** Compares the actions and events of a step. An omitted list is expected to be empty. */
function judgeLists(expected: Expectation, observed: Expectation): FieldMismatch[] {
  return (['actions', 'emitted', 'told'] as const).flatMap((field) =>
    observed[field] === undefined ? [] : differs(field, expected[field] ?? [], observed[field]),
  );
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
