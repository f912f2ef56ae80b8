import { assert } from '@synod/protocol';
import { isPlain } from '@synod/protocol/internal/values';
import { isBytes, isDate, isMap, isSet } from '@synod/statechart/internal';

const MAX_DEPTH = 200;

/**
 * Deep-freezes states and checks that a snapshot can store them. A state that is mutated or holds a class instance
 * would make replicas diverge silently. Objects shared with earlier states are visited only once.
 */
export class StateFreezer {
  /** Whether a value has had a Date or bytes, which cannot be frozen. */
  hasLeftUnfrozen = false;
  readonly #frozen = new WeakSet<object>();

  /** Freezes `value`. Throws an `AssertionError` with the path of any part that a snapshot cannot store. */
  freeze<T>(value: T, place: string, depth = 0): T {
    if (typeof value === 'string') assert(value.isWellFormed(), `${place} has half a surrogate pair`);
    else if (typeof value === 'function' || typeof value === 'symbol') refuse(place, `a ${typeof value}`);
    else if (typeof value === 'object' && value !== null && !this.#frozen.has(value)) {
      assert(depth < MAX_DEPTH, `${place.slice(0, 100)} is nested too deeply, or contains itself`);
      this.#parts(value, place, depth + 1);
      this.#frozen.add(value);
    }
    return value;
  }

  #parts(value: object, place: string, depth: number): void {
    if (isBytes(value) || isDate(value)) {
      this.hasLeftUnfrozen = true;
      return;
    }
    if (isMap(value)) {
      for (const [key, item] of value) {
        this.freeze(key, `a key of ${place}`, depth);
        this.freeze(item, `${place}.get(${describeKey(key)})`, depth);
      }
      return seal(value);
    }
    if (isSet(value)) {
      for (const item of value) this.freeze(item, `an item of ${place}`, depth);
      return seal(value);
    }
    if (!isPlain(value)) refuse(place, `an instance of ${value.constructor?.name || 'a class'}`);
    for (const key of Object.keys(value)) {
      assert(key !== '__proto__' && key.isWellFormed(), `${place} has a field ${describeKey(key)}; use a Map`);
      this.freeze(
        (value as Record<string, unknown>)[key],
        Array.isArray(value) ? `${place}[${key}]` : `${place}.${key}`,
        depth,
      );
    }
    Object.freeze(value);
  }
}

function refuse(place: string, what: string): never {
  assert(false, `${place} is ${what}; use plain objects, arrays, Maps and Sets, or give the state machine snapshots`);
}

export const describeKey = (key: unknown): string => (typeof key === 'object' ? '…' : JSON.stringify(String(key)));

function refuseChange(): never {
  throw new TypeError('a state cannot be changed; return a changed copy, for example new Map(state).set(…)');
}

/** `Object.freeze` does not keep Maps and Sets from changing. A library such as Immer may seal them too. */
function seal(value: object): void {
  const changed = { value: refuseChange, writable: true, configurable: true };
  for (const method of ['set', 'add', 'delete', 'clear'])
    if (method in value) Reflect.defineProperty(value, method, changed);
}
