import { assert, recogniseAcrossCopies } from '@synod/statechart/internal';

const BITS = 5;
const WIDTH = 1 << BITS;
const MASK = WIDTH - 1;
/**
 * From this shift on, 32-bit operators overflow, so arithmetic is used. A long-lived log that drops its prefix can
 * reach such indices.
 */
const FAR = 30;

type Node = readonly unknown[];

/**
 * An immutable list for durable state such as a log. Appending, truncating, dropping the beginning and reading an item
 * cost O(log₃₂ n), and versions share their common structure. `Sequence.shared` finds where two versions diverge
 * without reading the shared part, so the runtime can write only the suffix that a step changed.
 *
 * Indices start at 0. They do not shift when the beginning is dropped: the items that are kept are those from `start`
 * to `length`.
 *
 * The structure is Bagwell's bit-partitioned trie, as in Clojure's vectors.
 */
export class Sequence<T> implements Iterable<T> {
  static {
    recogniseAcrossCopies(Sequence, 'Sequence');
  }

  static readonly #empty = new Sequence<never>([], 0, 0, 0);
  /** The index of the first item that is kept; `length` when none is. */
  readonly start: number;
  /** One past the last index. */
  readonly length: number;
  /** The root of the trie. Slots before `start` are empty. */
  readonly #root: Node;
  /** Depth of the trie, in bits of the index: 0 means the root is a leaf. */
  readonly #shift: number;

  private constructor(root: Node, shift: number, start: number, length: number) {
    this.#root = root;
    this.#shift = shift;
    this.start = start;
    this.length = length;
  }

  static empty<T>(): Sequence<T> {
    return Sequence.#empty;
  }

  /** Returns an empty sequence whose first item will have the index `start`. */
  static startingAt<T>(start: number): Sequence<T> {
    assertIndex('startingAt', start);
    if (start === 0) return Sequence.empty();
    let shift = 0;
    while (start > span(shift + BITS)) shift += BITS;
    return new Sequence<T>([], shift, start, start);
  }

  /** Returns a sequence of `items`, the first of which has the index `start`. */
  static from<T>(items: Iterable<T>, start = 0): Sequence<T> {
    return Sequence.startingAt<T>(start).append(items);
  }

  /** Returns the item at `index`, or undefined when there is none. */
  at(index: number): T | undefined {
    if (index < this.start || index >= this.length) return undefined;
    let node = this.#root;
    for (let shift = this.#shift; shift > 0; shift -= BITS) node = node[slotOf(index, shift)] as Node;
    return node[index & MASK] as T;
  }

  /** Returns a sequence with `items` appended. */
  append(items: Iterable<T>): Sequence<T> {
    const owned = new Set<Node>();
    let root = this.#root;
    let shift = this.#shift;
    let length = this.length;
    let room = span(shift + BITS);
    for (const item of items) {
      if (length === room) {
        root = [root];
        owned.add(root);
        shift += BITS;
        room = span(shift + BITS);
      }
      root = put(root, shift, length++, item, owned);
    }
    return length === this.length ? this : new Sequence<T>(root, shift, this.start, length);
  }

  /**
   * Returns a sequence without the items from `length` on. If `length` is below `start`, the result is empty and starts
   * at `length`.
   */
  take(length: number): Sequence<T> {
    assertIndex('take', length);
    if (length >= this.length) return this;
    if (length <= this.start) return Sequence.startingAt(length);
    let root = cut(this.#root, this.#shift, length - 1);
    let shift = this.#shift;
    while (shift > 0 && root.length === 1) {
      root = root[0] as Node;
      shift -= BITS;
    }
    return new Sequence<T>(root, shift, this.start, length);
  }

  /**
   * Returns a sequence without the items before `start`, which frees them. If `start` is beyond `length`, the result is
   * empty and starts at `start`.
   */
  drop(start: number): Sequence<T> {
    assertIndex('drop', start);
    if (start <= this.start) return this;
    if (start >= this.length) return Sequence.startingAt(start);
    return new Sequence<T>(clear(this.#root, this.#shift, start), this.#shift, start, this.length);
  }

  /** Returns the items from `start` to `end` (exclusive) as an array, without those that were dropped. */
  slice(start: number, end = this.length): T[] {
    const items: T[] = [];
    const last = Math.min(end, this.length);
    for (let index = Math.max(this.start, start); index < last; index = nextLeaf(index)) {
      let leaf = this.#root;
      for (let shift = this.#shift; shift > 0; shift -= BITS) leaf = leaf[slotOf(index, shift)] as Node;
      const first = index & MASK;
      const stop = Math.min(WIDTH, first + last - index);
      for (let slot = first; slot < stop; slot++) items.push(leaf[slot] as T);
    }
    return items;
  }

  *[Symbol.iterator](): Iterator<T> {
    for (let index = this.start; index < this.length; index = nextLeaf(index))
      yield* this.slice(index, nextLeaf(index));
  }

  toJSON(): T[] {
    return this.slice(this.start);
  }

  /**
   * Returns the number of leading items that `a` and `b` have in common. Items are compared by identity; those that
   * either has dropped count as common. Costs O(log n + size of the difference) when one was derived from the other.
   */
  static shared<T>(a: Sequence<T>, b: Sequence<T>): number {
    const end = Math.min(a.length, b.length);
    let index = Math.max(a.start, b.start);
    if (a === b || index >= end) return end;
    if (!(#root in a && #root in b)) return sharedAcrossCopies(a, b, index, end);
    let one: Node = a.#root;
    let other: Node = b.#root;
    const top = Math.min(a.#shift, b.#shift);
    for (let s = a.#shift; s > top; s -= BITS) one = one[0] as Node;
    for (let s = b.#shift; s > top; s -= BITS) other = other[0] as Node;
    // Each round descends to a leaf, skipping shared subtrees. Repeat, because after a drop, different nodes can hold
    // equal items.
    while (index < end) {
      let left = one;
      let right = other;
      for (let shift = top; ; shift -= BITS) {
        const first = slotOf(index, shift);
        const stop = Math.min(left.length, right.length);
        let slot = first;
        while (slot < stop && left[slot] === right[slot]) slot++;
        if (slot > first) index = (Math.floor(index / span(shift)) + slot - first) * span(shift);
        if (slot === stop || index >= end) break;
        if (shift === 0) return index;
        left = left[slot] as Node;
        right = right[slot] as Node;
      }
    }
    return end;
  }
}

function assertIndex(call: string, index: number): void {
  // Build the message only on failure: hosts call this on every write.
  if (!(Number.isSafeInteger(index) && index >= 0)) assert(false, `${call}(${index}) needs a non-negative integer`);
}

/** How many indices lie below one slot of a node. */
const span = (shift: number): number => (shift <= FAR ? 1 << shift : 2 ** shift);

const slotOf = (index: number, shift: number): number =>
  shift < FAR ? (index >>> shift) & MASK : Math.floor(index / 2 ** shift) & MASK;

const nextLeaf = (index: number): number => index - (index & MASK) + WIDTH;

/**
 * Returns `node` with `item` as its last item, at `index`.
 * Nodes in `owned` were created by this append, so they may be mutated.
 */
function put(node: Node, shift: number, index: number, item: unknown, owned: Set<Node>): Node {
  const own = owned.has(node) ? (node as unknown[]) : [...node];
  owned.add(own);
  const slot = slotOf(index, shift);
  own[slot] = shift === 0 ? item : put((own[slot] as Node | undefined) ?? [], shift - BITS, index, item, owned);
  return own;
}

/** Returns `node` truncated after the item at `last`. */
function cut(node: Node, shift: number, last: number): Node {
  const slot = slotOf(last, shift);
  const kept = node.slice(0, slot + 1);
  if (shift > 0) kept[slot] = cut(kept[slot] as Node, shift - BITS, last);
  return kept;
}

/** Returns `node` without the items before `first`. */
function clear(node: Node, shift: number, first: number): Node {
  const slot = slotOf(first, shift);
  const rest = shift === 0 ? node[slot] : clear(node[slot] as Node, shift - BITS, first);
  if (slot === 0 && rest === node[0]) return node;
  const kept = [...node].fill(undefined, 0, slot);
  kept[slot] = rest;
  return kept;
}

/** Only the bundled copy of Synod that has made a sequence can read its trie. */
function sharedAcrossCopies<T>(a: Sequence<T>, b: Sequence<T>, start: number, end: number): number {
  if (a.constructor === b.constructor && a.constructor !== Sequence)
    return (a.constructor as unknown as typeof Sequence).shared(a, b);
  let index = start;
  while (index < end && a.at(index) === b.at(index)) index++;
  return index;
}
