import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { entryOf } from '../values/memoize.ts';

/** Maximum nesting depth to scan. */
const MAX_DEPTH = 3;

interface NamedNumber {
  readonly name: string;
  readonly value: number;
}

interface Range {
  low: number;
  high: number;
}

/**
 * Tracks the minimum and maximum of each number in the context, per state value. Many guards wait for a counter or a
 * length to reach a limit, so the search prefers states that reach a new extreme (as in IJON, Aschermann et al.
 * 2020). Each new extreme starts an era, in which extremes are also tracked afresh. This rewards nested progress such
 * as four moves in each of ten rounds.
 */
export class ContextExtremes {
  readonly #ranges = new Map<string, Map<string, Range>>();
  /** The era of each state: the id of the last overall extreme on the path to it. */
  readonly #eras = new WeakMap<object, number>();
  #last = 0;

  /**
   * Returns `ever` if a number reaches a new overall extreme for this state value, or `since` if it is new only
   * within the current era.
   */
  set(world: object, before: object | undefined, states: string, context: unknown): 'ever' | 'since' | undefined {
    const numbers = numbersIn(context, '', MAX_DEPTH, []);
    const era = (before && this.#eras.get(before)) ?? 0;
    const isRecord = this.#widen(`${states}\n`, numbers);
    const isOwn = this.#widen(`${era}\n${states}\n`, numbers);
    this.#eras.set(world, isRecord ? ++this.#last : era);
    if (isRecord) this.#widen(`${this.#last}\n${states}\n`, numbers);
    return isRecord ? 'ever' : isOwn ? 'since' : undefined;
  }

  #widen(place: string, numbers: readonly NamedNumber[]): boolean {
    const ranges = entryOf(this.#ranges, place, () => new Map<string, Range>());
    let isWider = false;
    for (const { name, value } of numbers) {
      const range = ranges.get(name);
      if (!range) ranges.set(name, { low: value, high: value });
      else if (value > range.high) range.high = value;
      else if (value < range.low) range.low = value;
      else continue;
      isWider = true;
    }
    return isWider;
  }
}

/** Adds to `found` the numbers in a value, and the sizes of its strings and collections. */
function numbersIn(value: unknown, name: string, depth: number, found: NamedNumber[]): readonly NamedNumber[] {
  if (typeof value === 'number') found.push({ name, value });
  else if (typeof value === 'string') found.push({ name, value: value.length });
  else if (Array.isArray(value)) found.push({ name, value: filled(value, depth) });
  else if (isMap(value) || isSet(value)) found.push({ name, value: value.size });
  else if (isPlainObject(value) && depth > 0) {
    const keys = Object.keys(value);
    found.push({ name: `${name}.`, value: keys.length });
    for (const key of keys) numbersIn(value[key], `${name}.${key}`, depth - 1, found);
  }
  return found;
}

/** Counts the non-empty elements of an array, including nested arrays. */
function filled(list: readonly unknown[], depth: number): number {
  let count = 0;
  for (const item of list) {
    if (Array.isArray(item) && depth > 0) count += filled(item, depth - 1);
    else if (item !== null && item !== undefined && item !== false && item !== 0 && item !== '') count++;
  }
  return count;
}
