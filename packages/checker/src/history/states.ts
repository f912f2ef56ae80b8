import { type SequentialObject, SynodError } from '@synod/protocol';
import { formatCompact } from '@synod/protocol/internal/trace';
import { canonical } from '@synod/protocol/internal/values';
import { describeError } from '@synod/statechart/internal';

/** An upper bound on the number of distinct inputs. A history with more would not fit in memory. */
const MAX_INPUTS = 2 ** 26;
const ENTRY_BYTES = 120;
/** Estimated memory per character of a state's canonical text. It covers both the text and the value. */
const BYTES_PER_CHARACTER = 6;

/** Numbers the states of a sequential object, and memoizes its transitions. */
export class ObjectStates {
  /** An estimate of the memory that is in use. */
  bytes = 0;
  readonly #object: SequentialObject;
  readonly #values: unknown[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #applied = new Map<number, readonly [number, string]>();
  readonly #inputs = new Map<string, number>();
  readonly #keyOf: (value: unknown) => string;

  /** States, and inputs, with the same text from `keyOf` count as one. */
  constructor(object: SequentialObject, keyOf = canonical) {
    this.#keyOf = keyOf;
    this.#object = object;
    this.#number(object.initial);
  }

  /** The number of an input: equal inputs share one. */
  input(input: unknown): number {
    const text = this.#keyOf(input);
    const known = this.#inputs.get(text);
    if (known !== undefined) return known;
    this.#inputs.set(text, this.#inputs.size);
    return this.#inputs.size - 1;
  }

  /**
   * The state after an input, and its output's canonical text. State 0 is the initial one.
   * @throws SynodError `OBJECT_FAILED` when the object throws.
   */
  apply(state: number, input: unknown, number: number): readonly [number, string] {
    const key = state * MAX_INPUTS + number;
    const known = this.#applied.get(key);
    if (known) return known;
    const result = this.#ask(this.#values[state], input);
    if (typeof result?.[Symbol.iterator] !== 'function')
      throw new SynodError(
        'OBJECT_FAILED',
        `The sequential object's "apply" returned no list for the input ${formatCompact(input)}; return [nextState, output].`,
      );
    const [next, output] = result;
    const applied = [this.#number(next), canonical(output)] as const;
    this.#applied.set(key, applied);
    this.bytes += ENTRY_BYTES + applied[1].length;
    return applied;
  }

  #ask(state: unknown, input: unknown): readonly [unknown, unknown] {
    try {
      return this.#object.apply(state, input);
    } catch (cause) {
      throw new SynodError(
        'OBJECT_FAILED',
        `The sequential object threw "${describeError(cause)}" for the input ${formatCompact(input)}; it must accept every input in every state.`,
        { cause },
      );
    }
  }

  #number(state: unknown): number {
    const text = this.#keyOf(state);
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#values.length);
    this.#values.push(state);
    this.bytes += ENTRY_BYTES + BYTES_PER_CHARACTER * text.length;
    return this.#values.length - 1;
  }
}
