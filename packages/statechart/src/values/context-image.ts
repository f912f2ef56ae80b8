import { isDate } from '../base/dates.ts';
import { type Fields, isActor } from './storable.ts';
import { type Contents, isObject } from './watched-object.ts';

/** A cycle, which only a migration can make, soon reaches this depth. */
const MAX_DEPTH = 64;

/**
 * The objects of restored contexts, and what each held, in one flat list. It is several times cheaper than
 * `OwnObjects`, which most steps of a short-lived machine never need.
 */
export class ContextImage {
  /** For each object: itself, the length of its contents, and those contents. */
  readonly #list: unknown[] = Array.of();
  /** The objects that the contexts hold directly. */
  readonly #fields = new Set<unknown>();

  /** Undefined if a context has other objects than plain ones, lists, dates and actors. */
  static of(contexts: readonly object[]): ContextImage | undefined {
    const image = new ContextImage();
    return contexts.every((context) => image.#add(context, 0)) ? image : undefined;
  }

  /** Whether each object in the fields of a context was a field of a restored one, and no field is NaN. */
  hasFieldsOf(context: object): boolean {
    for (const key in context) {
      const value = (context as Fields)[key];
      if (isObject(value) ? !this.#fields.has(value) : Number.isNaN(value)) return false;
    }
    return true;
  }

  /** Whether each object still holds what it held. */
  get isUnchanged(): boolean {
    const list = this.#list;
    for (let at = 0; at < list.length;) {
      const object = list[at] as Fields;
      const end = at + 2 + (list[at + 1] as number);
      at += 2;
      if (Array.isArray(object)) {
        for (const item of object) if (!Object.is(list[at++], item)) return false;
      } else if (object.constructor === Object) {
        for (const key in object) if (list[at++] !== key || !Object.is(list[at++], object[key])) return false;
      } else if (!isDate(object) || !Object.is(list[at++], object.getTime())) return false;
      if (at !== end) return false;
    }
    return true;
  }

  *objects(): Generator<[object: object, contents: Contents]> {
    const list = this.#list;
    for (let at = 0; at < list.length;) {
      const end = at + 2 + (list[at + 1] as number);
      yield [list[at] as object, list.slice(at + 2, end)];
      at = end;
    }
  }

  #add(object: object, depth: number): boolean {
    const list = this.#list;
    if (depth === 1) this.#fields.add(object);
    const isPlain = object.constructor === Object;
    if (!isPlain && !Array.isArray(object) && !isDate(object)) return isActor(object);
    const start = list.push(object, 0);
    if (isPlain) for (const key in object) list.push(key, (object as Fields)[key]);
    else if (Array.isArray(object)) for (const item of object) list.push(item);
    else list.push((object as Date).getTime());
    const end = list.length;
    list[start - 1] = end - start;
    for (let at = start; at < end; at++) {
      const item = list[at];
      if (typeof item === 'object' && item !== null && (depth === MAX_DEPTH || !this.#add(item, depth + 1)))
        return false;
    }
    return true;
  }
}
