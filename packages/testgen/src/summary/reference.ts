import { isObject } from '@synod/protocol/internal/values';
import { parentOf, unlessThrown } from '@synod/statechart/internal';
import type { AnyActorRef } from 'xstate';
import { hiddenPartsOf } from '../code/captured.ts';
import { tryReadProperty } from '../code/term.ts';
import { Created } from '../interpreter/created.ts';
import { EACH, type Key, WHOLE } from '../interpreter/place.ts';
import { Container, either, type Value, valueOfForm } from '../interpreter/value.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';

/** In a longer path, or one that repeats a name as in a linked list, `WHOLE` stands for any number of keys. */
const MAX_PATH = 9;
/** The most paths that are told apart within one field. A recursion over a tree would create millions. */
const MAX_PARTS = 100;

type Step = Key | typeof WHOLE;

/** A value that a function has not created, by its path from an argument, an outer variable or a global. */
export class Reference extends Container {
  /** How many real values all references have returned for calls. It measures work. */
  static reads = 0;
  readonly kind = 'data';
  readonly origin: 'argument' | 'outer' | 'global';
  /** Begins with the name of the variable, or the position of the argument. */
  readonly path: readonly Step[];
  readonly parent: Reference | undefined;
  /** The fields that the function has written into the value. */
  readonly stored = new Created('object');
  readonly value: Value = valueOfForm(this);
  readonly #children = new Map<Step, Reference>();
  /** The field of the context, or of a variable, that this value is part of. */
  readonly #field: Reference;
  #parts = 0;
  #first: readonly unknown[] | undefined;
  #last: { readonly args: readonly unknown[]; readonly values: readonly unknown[] } | undefined;
  readonly #readRoot: (args: readonly unknown[]) => unknown;

  constructor(
    origin: Reference['origin'],
    key: Step,
    readRoot: (args: readonly unknown[]) => unknown,
    parent?: Reference,
  ) {
    super();
    this.origin = origin;
    this.path = [...(parent?.path ?? []), key];
    this.parent = parent;
    this.#readRoot = readRoot;
    this.#field = parent && this.path.length > (origin === 'argument' ? 3 : 2) ? parent.#field : this;
    this.#field.#parts++;
  }

  get key(): Step {
    return this.path.at(-1) as Step;
  }

  get name(): string {
    return this.path.map((key) => (typeof key === 'string' ? key : '*')).join('.');
  }

  at(key: Key): Reference {
    if (this.#field.#parts > MAX_PARTS && this.#field !== this && !this.#children.has(key))
      return this.#field.#child(WHOLE).#child(key);
    if (this.parent?.key === WHOLE) return this.parent.#child(key);
    const isEndless = this.path.length >= MAX_PATH || (key !== EACH && this.path.includes(key, 2));
    return (isEndless ? this.#child(WHOLE) : this).#child(key);
  }

  #child(step: Step): Reference {
    return entryOf(this.#children, step, () => new Reference(this.origin, step, this.#readRoot, this));
  }

  own(key: Key): Value {
    return either(this.at(key).value, this.stored.own(key));
  }

  /** Returns the real values at the path, in a call with these arguments. Without any, it reads them only once. */
  resolve(args?: readonly unknown[]): readonly unknown[] {
    if (args) {
      // Many paths of one function begin alike.
      if (this.#last?.args !== args) this.#last = { args, values: distinct(this.#read(args)) };
      Reference.reads += 1 + this.#last.values.length;
      return this.#last.values;
    }
    this.#first ??= distinct(this.#read());
    return this.#first;
  }

  #read(args?: readonly unknown[]): readonly unknown[] {
    if (!this.parent) return [this.#readRoot(args ?? [])];
    const self = tryReadProperty(args?.[0], 'self');
    return this.parent.resolve(args).flatMap((owner) => partsAt(owner, this.key, self));
  }
}

const distinct = (values: readonly unknown[]) => (values.length > 1 ? [...new Set(values)] : values);

/** Stands for the context of an actor that cannot be read yet. Each of its parts is an unknown function. */
const UNREADABLE = () => {};

const isSystem = (value: object): value is AnyActorRef['system'] =>
  'get' in value && 'inspect' in value && 'getSnapshot' in value;

export const isActorOrSystem = (value: unknown): value is object =>
  isObject(value) && (isActorRef(value) || isSystem(value));

function partsAt(owner: unknown, key: Step, self: unknown): readonly unknown[] {
  if (owner === UNREADABLE) return [owner];
  if (!isObject(owner)) return typeof key === 'string' ? [tryReadProperty(owner, key)] : [];
  if (key === WHOLE) return [...objectsWithin(owner)];
  // A system also stands for the actors that it does not have yet.
  if (isSystem(owner)) return key === 'getSnapshot' || key === 'id' ? [] : [owner, ...familyOf(self)];
  if (key === EACH) return isActorRef(owner) ? [owner] : partsOf(owner);
  if (isActorRef(owner) && key === 'getSnapshot') return [snapshotOf(owner), { children: owner.system }];
  const part = tryReadProperty(owner, key);
  return [isActorRef(owner) && typeof part === 'function' ? owner : part];
}

function snapshotOf(actor: AnyActorRef): { readonly context: unknown; readonly children?: object } {
  const snapshot = unlessThrown(() => actor.getSnapshot());
  return snapshot ? { context: snapshot.context, children: snapshot.children } : { context: UNREADABLE };
}

function familyOf(self: unknown): ReadonlySet<unknown> {
  const family = new Set([self]);
  for (const actor of family)
    if (isObject(actor) && isActorRef(actor))
      for (const relative of [parentOf(actor), ...Object.values(snapshotOf(actor).children ?? {})])
        family.add(relative);
  return family;
}

const privateFieldsOf = memoizeWeak(hiddenPartsOf);

/** Lists the entries and values of a collection, or the fields of another object. No getter is called. */
export function partsOf(value: object): readonly unknown[] {
  if (value instanceof Map) return [...value, ...value.keys(), ...value.values()];
  if (value instanceof Set || Array.isArray(value)) return [...value];
  if (ArrayBuffer.isView(value) || value === globalThis) return [];
  const fields = Object.values(Object.getOwnPropertyDescriptors(value)).map((field) => field.value);
  return [...fields, ...(privateFieldsOf(value) ?? [])];
}

/** Returns a value and all objects within it, except those within actors and opaque objects. */
export function objectsWithin(root: unknown, isOpaque?: (value: object) => boolean): ReadonlySet<object> {
  const found = new Set<object>(isObject(root) ? [root] : []);
  for (const value of found)
    if (!isActorOrSystem(value) && !isOpaque?.(value))
      for (const part of partsOf(value)) if (isObject(part)) found.add(part);
  return found;
}
