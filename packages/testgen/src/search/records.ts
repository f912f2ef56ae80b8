import { isPlainObject } from '@synod/protocol';

/** Objects within objects are looked into so deep. */
const DEEP = 3;

interface Range {
  low: number;
  high: number;
}

/**
 * How far the numbers of a context have come, by the states in which they did: many a guard waits for a counter, a list or a text to be long
 * enough, or for nothing to be left. (The idea is that of IJON, Aschermann et al. 2020, which gives a fuzzer such values to drive.) What comes
 * after a record has records of its own: ten rounds may be needed, and four moves in each.
 */
export class Records {
  readonly #ranges = new Map<string, Range>();
  /** Of a world, the record that it came after. */
  readonly #eras = new WeakMap<object, number>();
  #last = 0;

  /** Whether a number is higher or lower than it was in these states: ever, or since the last record on the way to `world`. */
  set(world: object, before: object | undefined, states: string, context: unknown): 'ever' | 'since' | undefined {
    const numbers = [...numbersIn(context, '', DEEP)];
    const era = (before && this.#eras.get(before)) ?? 0;
    const isRecord = this.#widen(`${states}\n`, numbers);
    const isOwn = this.#widen(`${era}\n${states}\n`, numbers);
    this.#eras.set(world, isRecord ? ++this.#last : era);
    if (isRecord) this.#widen(`${this.#last}\n${states}\n`, numbers);
    return isRecord ? 'ever' : isOwn ? 'since' : undefined;
  }

  #widen(place: string, numbers: readonly (readonly [string, number])[]): boolean {
    let isWider = false;
    for (const [name, value] of numbers) {
      const range = this.#ranges.get(place + name);
      if (!range) this.#ranges.set(place + name, { low: value, high: value });
      else if (value > range.high) range.high = value;
      else if (value < range.low) range.low = value;
      else continue;
      isWider = true;
    }
    return isWider;
  }
}

/** Numbers as they are, and of texts, lists, sets and maps how much they hold. */
function* numbersIn(value: unknown, name: string, depth: number): Generator<readonly [name: string, value: number]> {
  if (typeof value === 'number') yield [name, value];
  else if (typeof value === 'string') yield [name, value.length];
  else if (Array.isArray(value)) yield [name, filled(value, depth)];
  else if (value instanceof Map || value instanceof Set) yield [name, value.size];
  else if (isPlainObject(value) && depth > 0) {
    const parts = Object.entries(value);
    yield [`${name}.`, parts.length];
    for (const [key, part] of parts) yield* numbersIn(part, `${name}.${key}`, depth - 1);
  }
}

/** How many places of a list are taken, those of lists within it included. */
function filled(list: readonly unknown[], depth: number): number {
  let count = 0;
  for (const item of list) {
    if (Array.isArray(item) && depth > 0) count += filled(item, depth - 1);
    else if (item !== null && item !== undefined && item !== false && item !== 0 && item !== '') count++;
  }
  return count;
}
