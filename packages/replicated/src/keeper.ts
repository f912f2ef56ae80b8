import { assert, isPlain } from '@synod/protocol';

const MAX_DEPTH = 200;

/**
 * Freezes states, and makes sure that a snapshot can hold them. Whoever changed a state in place, or stored a class in it, would have servers with
 * different states, which nobody notices for long. Parts that a state shares with earlier ones are looked at once.
 */
export class Keeper {
  readonly #kept = new WeakSet<object>();

  /** Throws an `AssertionError` with the place of what a snapshot would lose. */
  keep<T>(value: T, place: string, depth = 0): T {
    if (typeof value === 'string') assert(value.isWellFormed(), `${place} has half a surrogate pair`);
    else if (typeof value === 'function' || typeof value === 'symbol') refuse(place, `a ${typeof value}`);
    else if (typeof value === 'object' && value !== null && !this.#kept.has(value)) {
      assert(depth < MAX_DEPTH, `${place.slice(0, 100)} is nested too deeply, or contains itself`);
      this.#parts(value, place, depth + 1);
      this.#kept.add(value);
    }
    return value;
  }

  #parts(value: object, place: string, depth: number): void {
    // Neither can be frozen.
    if (value instanceof Uint8Array || value instanceof Date) return;
    if (value instanceof Map) {
      for (const [key, item] of value) {
        this.keep(key, `a key of ${place}`, depth);
        this.keep(item, `${place}.get(${describeKey(key)})`, depth);
      }
      return seal(value);
    }
    if (value instanceof Set) {
      for (const item of value) this.keep(item, `an item of ${place}`, depth);
      return seal(value);
    }
    if (!isPlain(value)) refuse(place, `an instance of ${value.constructor?.name || 'a class'}`);
    for (const key of Object.keys(value)) {
      assert(key !== '__proto__' && key.isWellFormed(), `${place} has a field ${describeKey(key)}; use a Map`);
      this.keep(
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

const describeKey = (key: unknown): string => (typeof key === 'object' ? '…' : JSON.stringify(String(key)));

function refuseChange(): never {
  throw new TypeError('a state cannot be changed; return a changed copy, for example new Map(state).set(…)');
}

/** `Object.freeze` does not keep Maps and Sets from changing. */
function seal(value: object): void {
  const changed = { value: refuseChange };
  for (const method of ['set', 'add', 'delete', 'clear'])
    if (method in value) Object.defineProperty(value, method, changed);
}
