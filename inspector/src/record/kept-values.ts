import { type Held, holdWeakly } from '@synod/protocol/internal/observer';
import { estimateBytes } from './value-size.ts';

const MAX_PARTS = 2_000;
const MAX_BYTES = 16_000_000;

/** Copies a text small enough to keep. In V8, a slice keeps its whole source alive; a concatenation ends that. */
export const detachedText = (text: string): string => (estimateBytes(text) > MAX_BYTES ? text : ` ${text}`.slice(1));

/**
 * Keeps the latest parts of an app's values that the page may ask for. It keeps their objects alive up to a number of
 * bytes. Beyond that, a part lasts only as long as the app itself has the object.
 */
export class KeptValues {
  readonly #prefix: string;
  readonly #owners = new Map<string, Held<object>>();
  readonly #loaders = new WeakMap<object, Map<string, () => unknown>>();
  /** The objects that are kept alive and their sizes, oldest first. */
  readonly #held = new Map<object, number>();
  #bytes = 0;
  #count = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Returns the id of a new part. `load` must refer to no value of the app except `owner`. */
  readonly keep = (owner: object, load: () => unknown): string => {
    const id = `${this.#prefix}.${++this.#count}`;
    const loaders = this.#loaders.get(owner);
    this.#owners.set(id, holdWeakly(owner));
    this.#loaders.set(owner, (loaders ?? new Map()).set(id, load));
    // The app may have grown an object that is held.
    if (!loaders || this.#held.has(owner)) this.#hold(owner);
    this.#forget(`${this.#prefix}.${this.#count - MAX_PARTS}`);
    return id;
  };

  /** Returns undefined if the part is no longer kept. */
  load(id: string): unknown {
    const owner = this.#owners.get(id)?.deref();
    return owner && this.#loaders.get(owner)?.get(id)?.();
  }

  #hold(owner: object): void {
    const bytes = estimateBytes(owner);
    this.#release(owner);
    if (bytes > MAX_BYTES) return;
    this.#held.set(owner, bytes);
    this.#bytes += bytes;
    while (this.#bytes > MAX_BYTES) this.#release(this.#held.keys().next().value as object);
  }

  #release(owner: object): void {
    this.#bytes -= this.#held.get(owner) ?? 0;
    this.#held.delete(owner);
  }

  #forget(id: string): void {
    const owner = this.#owners.get(id)?.deref();
    this.#owners.delete(id);
    const loaders = owner && this.#loaders.get(owner);
    if (!owner || !loaders?.delete(id) || loaders.size > 0) return;
    this.#loaders.delete(owner);
    this.#release(owner);
  }
}
