import type { GuardRead } from '@synod/protocol/internal/trace';
import { isPlainObject } from '@synod/protocol/internal/values';
import { isDate, isMap, isPlainDate, isSet } from '@synod/statechart/internal';

/** The built-in methods that compare identities, and those that change their object. */
const LOOKUP = /^(includes|indexOf|lastIndexOf|has|get)$/;
const MUTATOR = /^(push|pop|shift|unshift|splice|sort|reverse|fill|copyWithin|add|delete|clear|set\w*)$/;
const BUILT_INS: readonly unknown[] = [Array.prototype, Map.prototype, Set.prototype];

const isBuiltIn = (value: unknown): value is object =>
  isPlainDate(value) || BUILT_INS.includes(value && Object.getPrototypeOf(value));

function shallowCopy(value: object, wrap: (item: unknown) => unknown): object {
  if (Array.isArray(value)) return value.map(wrap);
  if (isMap(value)) return new Map([...value].map(([key, item]) => [wrap(key), wrap(item)]));
  if (isSet(value)) return new Set([...value].map(wrap));
  return isDate(value) ? new Date(value) : { ...value };
}

type Place = Pick<GuardRead, 'path'>;

/** Notes the values that are read through its views. A write to a view goes to a copy. */
class ReadTracker {
  readonly reads = new Map<string, GuardRead>();
  /** The copies of the objects that were written to. */
  readonly #written = new Map<object, object>();
  readonly #views = new Map<unknown, object>();
  readonly #originals = new Map<unknown, object>();
  readonly #places = new Map<object, Place>();

  /**
   * Wraps a value in a proxy, which notes reads only if it has a `place`.
   * Instances of other classes get no view, because their methods may need private fields.
   */
  view(given: unknown, place?: Place): unknown {
    const value = this.#original(given);
    if (!isBuiltIn(value) && !isPlainObject(value)) return value;
    if (place && !this.#places.has(value)) this.#places.set(value, place);
    const current = () => this.#written.get(value) ?? value;
    const view =
      this.#views.get(value) ??
      // A proxy of a frozen object could not return views of its fields, so the target is an empty stand-in.
      new Proxy(Array.isArray(value) ? [] : {}, {
        get: (_, key) => this.#read(value, key),
        has: (_, key) => key in current(),
        ownKeys: () => Reflect.ownKeys(current()),
        getPrototypeOf: () => Object.getPrototypeOf(value),
        getOwnPropertyDescriptor: (target, key) =>
          Reflect.getOwnPropertyDescriptor(target, key) ??
          (Object.hasOwn(current(), key) ? { enumerable: true, configurable: true } : undefined),
        set: (_, key, item) => Reflect.set(this.#copy(value, true), key, item),
        defineProperty: (_, key, field) => Reflect.defineProperty(this.#copy(value, true), key, field),
        deleteProperty: (_, key) => Reflect.deleteProperty(this.#copy(value, true), key),
      });
    this.#views.set(value, view);
    this.#originals.set(view, value);
    return view;
  }

  readonly #original = (value: unknown): unknown => this.#originals.get(value) ?? value;

  #copy(value: object, isWrite: boolean): object {
    const copy = this.#written.get(value) ?? shallowCopy(value, (item) => this.view(item));
    if (isWrite) this.#written.set(value, copy);
    return copy;
  }

  #read(holder: object, key: string | symbol): unknown {
    const current = this.#written.get(holder) ?? holder;
    const value: unknown = Reflect.get(current, key);
    if (typeof value === 'function') {
      if (key === 'constructor' || !isBuiltIn(holder)) return value;
      // A method such as `some` counts as a read of the whole list.
      return (...args: unknown[]) =>
        LOOKUP.test(String(key))
          ? this.view(value.apply(current, args.map(this.#original)))
          : value.apply(this.#copy(holder, MUTATOR.test(String(key))), args);
    }
    const outer = this.#places.get(holder);
    if (typeof key === 'symbol' || !outer) return this.view(value);
    const read = { path: [...outer.path, key], value };
    const name = read.path.join('\n');
    this.reads.delete(outer.path.join('\n'));
    this.reads.delete(name);
    this.reads.set(name, read);
    return this.view(value, read);
  }
}

/** Calls a predicate with a view of `values`, and returns the innermost values that it read. */
export function valuesReadBy<T extends object>(predicate: (values: T) => unknown, values: T): readonly GuardRead[] {
  const tracker = new ReadTracker();
  predicate(tracker.view(values, { path: [] }) as T);
  return [...tracker.reads.values()];
}
