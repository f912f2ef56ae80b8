import { Sequence } from './sequence.ts';

interface Agreement<T> {
  readonly a: Sequence<T>;
  readonly b: Sequence<T>;
  /** The length of the prefix that is known to be equal. Items that either sequence has dropped count as equal. */
  readonly length: number;
}

/** Encodes a pair of replica indices as one number. No cluster has this many members. */
const MAX_REPLICAS = 1_024;

/**
 * Compares replicas' sequences, for properties that do so after every step. It caches how far two sequences are equal,
 * so a comparison costs only the items added since the last one, not the whole log.
 * The cache cannot become stale, because sequences are immutable.
 */
export class SequenceComparer<T> {
  readonly #same: (a: T | undefined, b: T | undefined) => boolean;
  readonly #known = new Map<number, Agreement<T>>();

  constructor(same: (a: T | undefined, b: T | undefined) => boolean) {
    this.#same = same;
  }

  /**
   * Whether the first `length` items of the sequences at indices `one` and `other` are the same. Items that either has
   * dropped cannot be compared, and count as the same.
   */
  agree(sequences: readonly Sequence<T>[], one: number, other: number, length: number): boolean {
    if (length === 0) return true;
    const a = sequences[one] as Sequence<T>;
    const b = sequences[other] as Sequence<T>;
    if (length > a.length || length > b.length) return false;
    const pair = one * MAX_REPLICAS + other;
    const known = this.#known.get(pair);
    if (known && known.a === a && known.b === b && known.length >= length) return true;
    const start = Math.max(a.start, b.start);
    // The cached result is unusable if a crash restored items that the last comparison skipped as dropped.
    const isKnown = known && start >= Math.max(known.a.start, known.b.start);
    const before = isKnown ? Math.min(known.length, Sequence.shared(known.a, a), Sequence.shared(known.b, b)) : 0;
    let agreed = Math.max(start, before);
    while (agreed < length && this.#same(a.at(agreed), b.at(agreed))) agreed++;
    this.#known.set(pair, { a, b, length: agreed });
    return agreed >= length;
  }

  /**
   * Whether every pair of sequences has equal leading items. `upTo` returns how many to compare for a pair of indices.
   */
  everyPair(sequences: readonly Sequence<T>[], upTo: (one: number, other: number) => number): boolean {
    for (let one = 0; one < sequences.length; one++)
      for (let other = one + 1; other < sequences.length; other++)
        if (!this.agree(sequences, one, other, upTo(one, other))) return false;
    return true;
  }
}
