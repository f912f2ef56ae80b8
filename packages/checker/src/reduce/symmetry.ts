import { SynodError } from '@synod/protocol';
import { IntList } from '../search/int-list.ts';
import { copyState, type StateSpace, type StateVector } from '../space/state-space.ts';
import { combineHashes, UnorderedHasher } from './hash.ts';
import { type RenamerGroup, StateRenamer } from './renamer.ts';

/**
 * Maximum number of permutations to try for tied nodes. Beyond it, equivalent states may count twice, which is safe.
 */
const MAX_PERMUTATIONS = 720;

/** Finds the renamer of a permutation by following its numbers. */
interface RenamerTrie {
  readonly next: RenamerTrie[];
  renamer?: StateRenamer;
}

/** `kind` distinguishes states from messages. */
type NodeHasher = (kind: number, value: unknown) => number;

/**
 * Merges states that differ only by a permutation of interchangeable nodes. Sorts the nodes by a hash that ignores
 * their names, and breaks ties by the permutation that gives the smallest state vector.
 */
export class SymmetryReduction {
  readonly #space: StateSpace;
  readonly #nodes: readonly string[];
  readonly #sets: ReadonlySet<string>;
  readonly #renamers: RenamerTrie = { next: [] };
  readonly #orderOf = new Map<StateRenamer, readonly number[]>();
  readonly #group: RenamerGroup;
  /** By actor and node: hashes a value of the actor as that node sees it. */
  readonly #hashers: readonly (readonly NodeHasher[])[];
  /** For the current state: the hash of each node, and the nodes sorted by it. */
  readonly #marks: Int32Array;
  readonly #order: number[];
  /** For each known state and inbox: one hash per node. */
  readonly #hashes = new IntList();
  /** By actor and then by state or inbox: the index of its first hash. */
  readonly #ofStates: number[][];
  readonly #ofInboxes: number[][];
  readonly #best: StateVector;
  readonly #other: StateVector;

  constructor(space: StateSpace, nodes: readonly string[], sets: ReadonlySet<string>) {
    const unknown = nodes.find((node) => !space.nodes.includes(node));
    if (unknown !== undefined)
      throw new SynodError(
        'MODEL_INVALID',
        `Unknown node "${unknown}" in "symmetry"; the nodes are ${space.nodes.join(', ')}.`,
      );
    this.#space = space;
    this.#nodes = nodes;
    this.#sets = sets;
    this.#group = {
      origins: space.actors.map(() => []),
      compose: (first, second) =>
        this.#at(Array.from(this.#orderOf.get(second) ?? [], (node) => this.#orderOf.get(first)?.[node] as number)),
    };
    this.#ofStates = space.actors.map(() => []);
    this.#ofInboxes = space.actors.map(() => []);
    this.#hashers = space.actors.map((actor) => nodes.map((self) => this.#hasherOf(actor, self)));
    this.#marks = new Int32Array(nodes.length);
    this.#order = [...nodes.keys()];
    this.#best = new Int32Array(space.width);
    this.#other = new Int32Array(space.width);
  }

  normalise(row: StateVector): void {
    const marks = this.#markNodes(row);
    const order = this.#order;
    let isTied = false;
    // An insertion sort, because `sort` allocates memory and this runs for every step.
    for (let node = 0; node < order.length; node++) {
      const mark = marks[node] as number;
      let at = node;
      for (; at > 0 && (marks[order[at - 1] as number] as number) > mark; at--) order[at] = order[at - 1] as number;
      order[at] = node;
      isTied ||= at > 0 && marks[order[at - 1] as number] === mark;
    }
    this.#at(order).apply(row, this.#best);
    if (isTied) this.#breakTies(row);
    copyState(this.#best, row);
  }

  #breakTies(row: StateVector): void {
    for (const other of this.#orders(this.#order, this.#marks, row)) {
      this.#at(other).apply(row, this.#other);
      if (isLess(this.#other, this.#best)) this.#best.set(this.#other);
    }
  }

  /** Yields the other permutations of nodes with equal hashes, unless swapping those nodes changes nothing. */
  *#orders(order: readonly number[], marks: Int32Array, row: StateVector): Generator<readonly number[]> {
    const groups: number[][] = [];
    for (const node of order) {
      const last = groups.at(-1);
      if (last && marks[last[0] as number] === marks[node]) last.push(node);
      else groups.push([node]);
    }
    const ties = groups.map((group) =>
      group.length > 1 && !this.#areSame(group, row) ? { [Symbol.iterator]: () => permutations(group) } : [group],
    );
    let count = 0;
    for (const choice of product(ties)) {
      if (count++ > 0) yield choice;
      if (count >= MAX_PERMUTATIONS) return;
    }
  }

  /** Whether all permutations of these nodes give the same state. */
  #areSame(group: readonly number[], row: StateVector): boolean {
    for (let at = 1; at < group.length; at++) {
      const order = [...this.#nodes.keys()];
      const a = group[at - 1] as number;
      const b = group[at] as number;
      [order[a], order[b]] = [b, a];
      this.#at(order).apply(row, this.#other);
      if (this.#other.some((value, slot) => value !== row[slot])) return false;
    }
    return true;
  }

  /** Returns the renaming that moves node `order[i]` to position `i`. */
  #at(order: readonly number[]): StateRenamer {
    let trie = this.#renamers;
    for (const node of order) {
      trie.next[node] ??= { next: [] };
      trie = trie.next[node];
    }
    trie.renamer ??= this.#renamerOf(order);
    return trie.renamer;
  }

  #renamerOf(order: readonly number[]): StateRenamer {
    const names = namesAfter(this.#space, this.#nodes, order);
    const renamer = new StateRenamer(
      this.#space,
      { names, shift: 0, ordered: new Set(), sets: this.#sets },
      this.#group,
    );
    this.#orderOf.set(renamer, [...order]);
    return renamer;
  }

  /** Hashes each node without its name: its own states and inboxes, and the references to it in other nodes. */
  #markNodes(row: StateVector): Int32Array {
    const { actors, firstInbox } = this.#space;
    const marks = this.#marks;
    for (let node = 0; node < marks.length; node++) marks[node] = 0;
    for (let index = 0; index < actors.length; index++) {
      const state = row[index] as number;
      const inbox = row[firstInbox + index] as number;
      const ofState = (this.#ofStates[index] as number[])[state] ?? this.#markState(index, state);
      const ofInbox = (this.#ofInboxes[index] as number[])[inbox] ?? this.#markInbox(index, inbox);
      for (let node = 0; node < marks.length; node++)
        marks[node] = ((marks[node] as number) + this.#hashes.at(ofState + node) + this.#hashes.at(ofInbox + node)) | 0;
    }
    return marks;
  }

  #markState(index: number, id: number): number {
    const actor = this.#space.actors[index] as StateSpace['actors'][number];
    const start = this.#mark(index, 1, [actor.content(id)]);
    (this.#ofStates[index] as number[])[id] = start;
    return start;
  }

  #markInbox(index: number, id: number): number {
    const actor = this.#space.actors[index] as StateSpace['actors'][number];
    const all = (this.#space.inboxes[index] as StateSpace['inboxes'][number]).at(id).all;
    const start = this.#mark(
      index,
      2,
      all.map((event) => [actor.event(event).from, actor.event(event).message]),
    );
    (this.#ofInboxes[index] as number[])[id] = start;
    return start;
  }

  #mark(index: number, kind: number, things: readonly unknown[]): number {
    const start = this.#hashes.length;
    for (const hash of this.#hashers[index] as readonly NodeHasher[])
      this.#hashes.push(things.reduce<number>((sum, thing) => (sum + hash(kind, thing)) | 0, 0));
    return start;
  }

  #hasherOf({ node: home, address }: StateSpace['actors'][number], self: string): NodeHasher {
    const hasher = new UnorderedHasher((text) => {
      const at = text.lastIndexOf('@');
      const node = text.slice(at + 1);
      if (!this.#nodes.includes(node)) return text;
      return `${text.slice(0, at + 1)}${node === self ? '*self' : node === home ? '*home' : '*other'}`;
    }, this.#sets);
    const name = address.slice(0, address.lastIndexOf('@'));
    const place = hasher.of(this.#nodes.includes(home) ? `${name}${home === self ? '*self' : '*other'}` : address);
    return (kind, value) => combineHashes(combineHashes(kind, place), hasher.of(value));
  }
}

/** The new name of each node and address, if node `order[i]` moves to position `i`. */
export function namesAfter(space: StateSpace, nodes: readonly string[], order: readonly number[]): Map<string, string> {
  const node = new Map(order.map((from, to) => [nodes[from] as string, nodes[to] as string]));
  const addresses = space.actors.flatMap(({ address, node: home }) => {
    const name = node.get(home);
    return name === undefined ? [] : [[address, `${address.slice(0, address.lastIndexOf('@'))}@${name}`] as const];
  });
  return new Map([...node, ...addresses]);
}

function isLess(a: StateVector, b: StateVector): boolean {
  for (let slot = 0; slot < a.length; slot++) if (a[slot] !== b[slot]) return (a[slot] as number) < (b[slot] as number);
  return false;
}

export function* permutations(items: readonly number[]): Generator<readonly number[], void> {
  if (items.length <= 1) return yield items;
  for (const [index, first] of items.entries())
    for (const rest of permutations(items.toSpliced(index, 1))) yield [first, ...rest];
}

function* product(lists: readonly Iterable<readonly number[]>[]): Generator<readonly number[]> {
  const [first, ...others] = lists;
  if (!first) return yield [];
  for (const head of first) for (const tail of product(others)) yield [...head, ...tail];
}
