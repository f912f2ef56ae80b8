import {
  contentsOf,
  isIterator,
  isObject,
  isPlainObject,
  isReadable,
  withSymbolFields,
} from '@synod/protocol/internal/values';
import { callerOf } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { ValueInterner } from './interner.ts';
import { memoizeWeak } from './memoize.ts';
import { isActorRef } from './refs.ts';

/** One object, with the objects that it refers to. */
interface ObjectNode {
  id: number;
  isComplete: boolean;
  readonly actor: object | undefined;
  readonly parts: ObjectNode[];
  /** Set if the machine's code compares values with this object. */
  constant: number | undefined;
  /** Its position in the last walk that reached it. */
  position: number;
}

/** Reads what a function has captured, or the private fields of an instance. */
type HiddenParts = (value: object) => readonly unknown[] | undefined;

/**
 * Identifies values by what code can observe. Unlike equality by value, this includes the order of keys, Maps and Sets,
 * undefined fields, and all fields of errors and instances. Objects are assumed to be immutable.
 */
export class ValueKeys {
  readonly #values: ValueInterner;
  readonly #nodes = new WeakMap<object, ObjectNode>();
  readonly #hiddenPartsOf: HiddenParts;
  readonly #usualPartsOf: HiddenParts;
  /** The first function with each source text. */
  readonly #firstFunctions = new Map<number, object>();
  readonly #functions = new WeakMap<object, number>();
  #lastUniqueId = 0;
  #cycles = 0;
  #highestId = 0;
  /** The last value of `ofShortLived`, which need not be in `#nodes`. */
  #recent: { readonly value: object; readonly node: ObjectNode } | undefined;

  /** `constants` and their parts differ from their copies. */
  constructor(values: ValueInterner, constants: readonly object[] = [], hiddenPartsOf: HiddenParts = () => undefined) {
    this.#hiddenPartsOf = hiddenPartsOf;
    this.#usualPartsOf = memoizeWeak(hiddenPartsOf);
    this.#values = values;
    const nodes = new Set(constants.map((each) => this.#nodeOf(each)));
    for (const node of nodes) {
      node.constant = --this.#lastUniqueId;
      for (const part of node.parts) nodes.add(part);
    }
  }

  /**
   * Returns the id of a value's contents.
   * @throws SynodError `STATE_CYCLIC` as `ValueInterner.of`.
   */
  of(value: unknown): number {
    if (!isObject(value)) return this.#idOf(value);
    const cycles = this.#cycles;
    const { id } = this.#nodeOf(value);
    // Only cycles that a comparison by value never enters are allowed, such as those within errors.
    if (this.#cycles > cycles) this.#values.of(value);
    return id;
  }

  /**
   * Like `of`, but does not cache a copy of an earlier value.
   * Most new contexts are such copies, and a `WeakMap` is slow to fill.
   */
  ofShortLived(value: unknown): number {
    if (this.#recent && this.#recent.value === value) return this.#recent.node.id;
    if (!isPlainObject(value) || this.#nodes.has(value)) return this.of(value);
    const cycles = this.#cycles;
    const node = this.#createNode(value);
    this.#recent = { value, node };
    this.#complete(value, node);
    if (node.id < 0 || node.id > this.#highestId) this.#nodes.set(value, node);
    this.#highestId = Math.max(this.#highestId, node.id);
    if (this.#cycles > cycles) this.#values.of(value);
    return node.id;
  }

  /** Describes which references within some values lead to the same object, to a constant, or to an actor. */
  referencesIn(values: readonly unknown[], actorKeyOf?: (ref: object) => string): string {
    const queue: ObjectNode[] = [];
    for (const value of values)
      if (isObject(value)) queue.push(this.#recent?.value === value ? this.#recent.node : this.#nodeOf(value));
    let text = '';
    for (let at = 0; at < queue.length; at++) {
      const node = queue[at] as ObjectNode;
      if (node.constant !== undefined) text += `${at}=${node.constant},`;
      else if (node.position < at && queue[node.position] === node) text += `${at}=${node.position},`;
      else {
        node.position = at;
        if (node.actor && actorKeyOf) text += `@${actorKeyOf(node.actor)},`;
        for (const part of node.parts) queue.push(part);
      }
    }
    return text && `&${this.#values.ofText(text)}`;
  }

  #idOf(value: unknown): number {
    if (typeof value === 'function') return this.#functions.get(value) ?? this.#readFunction(value);
    return isObject(value) ? this.#nodeOf(value).id : this.#values.of(value);
  }

  /** Identifies a function by how it differs from the first with its source. So modules that both use are not read. */
  #readFunction(fn: object): number {
    const source = this.#values.of(fn);
    const first = this.#firstFunctions.get(source) ?? fn;
    this.#firstFunctions.set(source, first);
    this.#functions.set(fn, source);
    if (first === fn) return source;
    const usual = this.#usualPartsOf(first) ?? [];
    const differences = (this.#hiddenPartsOf(fn) ?? []).flatMap((part, at) =>
      Object.is(part, usual[at]) || this.#idOf(part) === this.#idOf(usual[at]) ? [] : `${at}=${this.#idOf(part)}`,
    );
    const id = differences.length > 0 ? this.#values.ofText(`function${source},${differences}`) : source;
    this.#functions.set(fn, id);
    return id;
  }

  #nodeOf(value: object): ObjectNode {
    if (this.#recent?.value === value) this.#nodes.set(value, this.#recent.node);
    const known = this.#nodes.get(value);
    if (known && !known.isComplete) this.#cycles++;
    if (known) return known;
    const node = this.#createNode(value);
    this.#nodes.set(value, node);
    return this.#complete(value, node);
  }

  #createNode(value: object): ObjectNode {
    const actor = isActorRef(value) ? value : undefined;
    // An object that is unreadable or in a cycle equals only itself, because of this first id.
    const id = --this.#lastUniqueId;
    return { id, isComplete: false, actor, parts: [], constant: undefined, position: 0 };
  }

  #complete(value: object, node: ObjectNode): ObjectNode {
    try {
      node.id = this.#read(value, node);
    } catch {
      // A getter or `toJSON` threw, so the object is unreadable. The machine itself may never call it.
    }
    node.isComplete = true;
    return node;
  }

  #read(value: object, node: ObjectNode): number {
    if (node.actor) return this.#values.of(value);
    if (Array.isArray(value)) return this.#listId('list', value, node);
    const by = Object.hasOwn(value, 'type') ? callerOf(value as EventObject) : undefined;
    if (by !== undefined) return this.#listId('called', [{ ...value }, by], node);
    if (isPlainObject(value))
      return this.#listId(this.#values.shapeOf(value).id, withSymbolFields(value, Object.values(value)), node);
    const hidden = this.#hiddenPartsOf(value);
    if (hidden && !isIterator(value)) return this.#listId('instance', [...hidden, ...contentsOf(value)], node);
    return isReadable(value) ? this.#listId('instance', contentsOf(value), node) : node.id;
  }

  /** Returns the id of an object's contents, and adds the objects among them to its parts. */
  #listId(kind: string | number, contents: readonly unknown[], { parts }: ObjectNode): number {
    const ids = [typeof kind === 'string' ? this.#values.ofText(kind) : kind];
    for (const item of contents) {
      const part = isObject(item) ? this.#nodeOf(item) : undefined;
      if (part) parts.push(part);
      ids.push(part ? part.id : this.#idOf(item));
    }
    return this.#values.ofList(ids);
  }
}
