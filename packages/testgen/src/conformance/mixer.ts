import type { RandomStream } from '@synod/protocol/internal/values';
import type { Stimulus } from '../steps/test-case.ts';
import { entryOf } from '../values/memoize.ts';
import type { GivenValues } from './given.ts';
import type { ModelEdge, ModelGraph, ModelPath } from './graph.ts';
import { partsOfPayload, type ValuePart, withPart } from './parts.ts';

/** Maximum values to remember for a field. */
const MAX_VALUES = 32;

/**
 * Makes new payloads from known ones. The inferred payloads suffice to cover the model's guards, but a system may also
 * fail on a combination of fields, a number between two boundaries, a fifth id, or an id that it has seen before.
 */
export class PayloadMixer {
  readonly #given: GivenValues;
  /** The values of each field in all steps, and in accepted steps. */
  readonly #tried = new Map<string, unknown[]>();
  readonly #accepted = new Map<string, unknown[]>();
  /** The fields in which the model has accepted a given or inferred fraction. */
  readonly #fractional = new Set<string>();
  /** Whether each field of text allows only listed values. */
  readonly #isChoice = new Map<string, boolean>();
  readonly #testsForIntegers: boolean;

  constructor({ comparisons }: ModelGraph, given: GivenValues) {
    this.#given = given;
    this.#testsForIntegers = comparisons.some(({ text }) => /\bis(Safe)?Integer\b|% 1\b/.test(text));
  }

  record({ stimulus, isRefused }: ModelEdge): void {
    for (const pool of isRefused ? [this.#tried] : [this.#tried, this.#accepted])
      for (const { field, value } of partsOfPayload(stimulus)) {
        if (!isRefused && isFraction(value)) this.#fractional.add(field);
        const values = pool.get(field) ?? [];
        if (values.length < MAX_VALUES && !values.includes(value)) pool.set(field, [...values, value]);
      }
  }

  /** Returns the values of a field that the search of the model has tried. */
  triedValues(field: string): readonly unknown[] {
    return this.#tried.get(field) ?? [];
  }

  /** Returns the flags of a step's payload, and its texts that come from a fixed list, such as a kind or a role. */
  choicesOf({ stimulus, from }: ModelEdge): readonly ValuePart[] {
    return partsOfPayload(stimulus).filter(({ field, keys, value }) => {
      if (typeof value !== 'string') return typeof value === 'boolean';
      return entryOf(this.#isChoice, field, () => !this.#given.allows(withPart(stimulus, keys, `${value}x`), from));
    });
  }

  /**
   * Whether a step accepts a fraction that the system may rightly refuse. The type `number` often stands for integers,
   * unless the field has had other fractions, or the model tests for integers where it needs them.
   */
  hasDoubtfulFraction(edges: readonly ModelEdge[]): boolean {
    const isDoubtful = ({ field, value }: ValuePart) => isFraction(value) && !this.#fractional.has(field);
    return (
      !this.#testsForIntegers &&
      edges.some(({ stimulus, isRefused }) => !isRefused && partsOfPayload(stimulus).some(isDoubtful))
    );
  }

  /** Changes parts of a payload for the next step of `path`, as far as the user's cases, schemas and types allow. */
  vary(stimulus: Stimulus, path: ModelPath, random: RandomStream): Stimulus {
    let varied = stimulus;
    for (let left = random.integer(1, 3); left > 0 && partsOfPayload(varied).length > 0; left--) {
      const part = random.pick(partsOfPayload(varied));
      const next = withPart(varied, part.keys, this.#valueFor(part, path, random));
      if (this.#given.allows(next, path.world)) varied = next;
    }
    return varied;
  }

  #valueFor({ field, name, value }: ValuePart, { edges }: ModelPath, random: RandomStream): unknown {
    const known = (random.chance(0.8) ? this.#accepted : this.#tried).get(field) ?? [value];
    const earlier: ValuePart[] = [];
    if (random.chance(0.3) && typeof value !== 'object')
      for (const { stimulus } of edges)
        for (const part of partsOfPayload(stimulus))
          if (part.name === name && typeof part.value === typeof value) earlier.push(part);
    if (earlier.length > 0) return random.pick(earlier).value;
    if (random.chance(0.4)) return random.pick(known);
    if (typeof value === 'string') return similarText(value, random);
    if (Array.isArray(value)) return random.chance(0.5) ? random.shuffle(value) : [...value, ...value.slice(0, 1)];
    const other = random.pick(known);
    if (!Number.isSafeInteger(value) || !Number.isSafeInteger(other)) return other;
    if (random.chance(0.2)) return Number(value) + random.integer(1, 9);
    const low = Math.min(Number(value), Number(other));
    const high = Math.max(Number(value), Number(other));
    // Half of the numbers are drawn on a logarithmic scale, so that a wide range also yields small ones.
    return random.chance(0.5) ? random.integer(low, high) : low + Math.round((high - low + 1) ** random.next()) - 1;
  }
}

const isFraction = (value: unknown): boolean => Number.isFinite(value) && !Number.isInteger(value);

/**
 * Returns another text of the same format.
 * It replaces the last digit, or else the last letter of a word or of a mailbox.
 */
const similarText = (text: string, random: RandomStream): string =>
  /\d$/.test(text)
    ? text.slice(0, -1) + random.integer(1, 9)
    : text.replace(/[a-z](?=@|$)/, random.pick([...'abcdefghijklmnop']));
