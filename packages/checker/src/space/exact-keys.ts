import { contentsOf, isPlainObject, isReadable, withSymbolFields } from '@synod/protocol/internal/values';
import { isError, localPrototypeOf } from '@synod/statechart/internal';

/** One object, with the objects that it refers to. */
interface ObjectNode {
  id: number;
  readonly parts: ObjectNode[];
  /** For a constant: its number, from 1, among the constants with equal contents. Otherwise 0. */
  constant: number;
  /** The last walk that reached the object, and its position in that walk. */
  walk: number;
  position: number;
}

/** A cached result looks like a constant. Without this limit, a machine that caches could have endless variants. */
const MAX_EQUAL_CONSTANTS = 16;

/**
 * Identifies immutable values by all that code can observe. Their *contents* include the order of keys, Maps and Sets,
 * undefined fields, and the fields of errors. Their *references* tell which parts are one object, or a constant.
 */
export class ExactKeys {
  /** Whether a step has created an object that cannot be read. Each repetition of that step gives a new variant. */
  hasUnreadable = false;
  /** Whether a value contains an error. Errors that are equal by value can have endless variants. */
  hasErrors = false;
  readonly #nodes = new WeakMap<object, ObjectNode>();
  readonly #ofPrimitives = new Map<unknown, number>();
  readonly #ofTexts = new Map<string, number>();
  /** The number of constants, by the id of their contents. */
  readonly #constants = new Map<number, number>();
  #lastId = 0;
  #walk = 0;

  /** Returns the same number for equal contents. */
  idOf(value: unknown): number {
    if (isReference(value)) return this.#nodeOf(value).id;
    // A `Map` does not distinguish −0 from 0.
    return Object.is(value, -0) ? 0 : this.#intern(this.#ofPrimitives, value);
  }

  contents(values: readonly unknown[]): string {
    return values.map((value) => this.idOf(value)).join();
  }

  /**
   * Returns a function that describes the contents and references of values.
   * It is fastest if they resemble its last ones.
   */
  reader(): (values: readonly unknown[]) => string {
    const last: unknown[] = [];
    const nodes: (ObjectNode | undefined)[] = [];
    const codes: number[] = [];
    return (values) => {
      const roots: ObjectNode[] = [];
      for (let at = 0; at < values.length; at++) {
        const value = values[at];
        if (2 * at >= codes.length || !Object.is(value, last[at])) {
          nodes[at] = isReference(value) ? this.#nodeOf(value) : undefined;
          last[at] = value;
          const id = nodes[at]?.id ?? this.idOf(value);
          codes[2 * at] = id >>> 16;
          codes[2 * at + 1] = id & 0xffff;
        }
        const node = nodes[at];
        if (node) roots.push(node);
      }
      if (codes.length > 2 * values.length) codes.length = 2 * values.length;
      return `${this.#references(roots)};${String.fromCharCode.apply(null, codes)}`;
    };
  }

  /** Walks the objects that these refer to, and lists the constants and those that it meets again. */
  #references(queue: ObjectNode[]): string {
    const walk = ++this.#walk;
    const found: number[] = [];
    for (let at = 0; at < queue.length; at++) {
      const node = queue[at] as ObjectNode;
      if (node.constant > 0) found.push(at, -node.constant);
      else if (node.walk === walk) found.push(at, node.position);
      else {
        node.walk = walk;
        node.position = at;
        for (let part = 0; part < node.parts.length; part++) queue.push(node.parts[part] as ObjectNode);
      }
    }
    return found.join();
  }

  /** Whether a value is an object that has not been read yet. */
  isNew(value: unknown): value is object {
    return isReference(value) && !this.#nodes.has(value);
  }

  /** Takes two results of one computation. A new object that is in both was not created by it, so it is a constant. */
  findConstants(once: unknown, again: unknown): void {
    if (!this.isNew(once) || !isReference(again)) return;
    if (once === again) return void this.#nodeOf(once, true);
    // The empty node ends the recursion in a cycle.
    const node = this.#add(once);
    const parts = partsOf(once);
    const others = parts?.some(isReference) ? partsOf(again) : undefined;
    for (let at = 0; others && at < others.length; at++) this.findConstants(parts?.[at], others[at]);
    this.#read(node, parts, false);
  }

  /** Whether a state may contain a message or one of its objects. A message that no walk has reached is in no state. */
  mayBeHeld(message: object): boolean {
    const { walk, parts } = this.#nodeOf(message);
    return walk > 0 || (parts.length > 0 && parts.some(({ constant }) => constant === 0));
  }

  /** Returns a copy of a message if its receiver already holds one of its objects. Constants are not copied. */
  detached<T extends object>(message: T, held: readonly unknown[]): T {
    const root = this.#nodeOf(message);
    const roots: ObjectNode[] = [];
    for (const value of held) {
      const node = isReference(value) && this.#nodes.get(value);
      if (node) roots.push(node);
    }
    this.#references(roots);
    const nodes = new Set([root]);
    for (const node of nodes) {
      if (node.walk === this.#walk) return this.#copy(message, new Map()) as T;
      for (const part of node.parts) if (part.constant === 0) nodes.add(part);
    }
    return message;
  }

  #copy(value: unknown, copies: Map<object, object>): unknown {
    if (!isReference(value) || this.#nodeOf(value).constant > 0) return value;
    const copy = copies.get(value) ?? mapParts(value, (part) => this.#copy(part, copies));
    copies.set(value, copy);
    this.#nodeOf(copy);
    return copy;
  }

  #intern<K>(ids: Map<K, number>, key: K): number {
    const known = ids.get(key);
    if (known !== undefined) return known;
    ids.set(key, ++this.#lastId);
    return this.#lastId;
  }

  #nodeOf(value: object, isConstant = false): ObjectNode {
    return this.#nodes.get(value) ?? this.#read(this.#add(value), partsOf(value), isConstant);
  }

  /** An object that is unreadable or in a cycle equals only itself, because of this first id. */
  #add(value: object): ObjectNode {
    const node = { id: ++this.#lastId, parts: [], constant: 0, walk: 0, position: 0 };
    this.#nodes.set(value, node);
    this.hasErrors ||= isError(value);
    return node;
  }

  #read(node: ObjectNode, parts: readonly unknown[] | undefined, isConstant: boolean): ObjectNode {
    this.hasUnreadable ||= !parts && !isConstant;
    if (!parts) return node;
    const ids: number[] = [];
    for (let at = 0; at < parts.length; at++) {
      const part = parts[at];
      const inner = isReference(part) ? this.#nodeOf(part, isConstant) : undefined;
      if (inner) node.parts.push(inner);
      ids.push(inner ? inner.id : this.idOf(part));
    }
    node.id = this.#intern(this.#ofTexts, ids.join());
    if (isConstant) {
      node.constant = Math.min((this.#constants.get(node.id) ?? 0) + 1, MAX_EQUAL_CONSTANTS);
      this.#constants.set(node.id, node.constant);
    }
    return node;
  }
}

const isReference = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Lists `label`, then the keys and values of a record. */
export const fieldsOf = (record: object, label: unknown = Object): unknown[] => {
  const parts: unknown[] = [label];
  for (const key in record) parts.push(key, (record as Record<string, unknown>)[key]);
  return parts;
};

/** Lists an object's class and what it contains. Returns undefined if it cannot be read. */
function partsOf(value: object): readonly unknown[] | undefined {
  if (Array.isArray(value)) return [Array, ...value];
  if (isPlainObject(value)) return withSymbolFields(value, fieldsOf(value));
  return isReadable(value) ? contentsOf(value) : undefined;
}

/** Copies a list, record, Map or Set. Returns any other object as it is. */
function mapParts(value: object, map: (part: unknown) => unknown): object {
  if (Array.isArray(value)) return value.map(map);
  if (isPlainObject(value)) return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, map(part)]));
  if (localPrototypeOf(value) === Set.prototype) return new Set([...(value as Set<unknown>)].map(map));
  if (localPrototypeOf(value) !== Map.prototype) return value;
  return new Map([...(value as Map<unknown, unknown>)].map(([key, part]) => [map(key), map(part)]));
}
