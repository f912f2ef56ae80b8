import { entryOf } from '../values/memoize.ts';

/** Every item of a list, or every field of an object. */
export const EACH = Symbol('each');
/** The length of a list, or the names and order of an object's fields. */
export const KEYS = Symbol('keys');
/** A value with all of its parts, and their identities. */
export const WHOLE = Symbol('whole');

export type Key = string | typeof EACH;
export type PlaceKey = Key | typeof KEYS | typeof WHOLE;

/**
 * Something that a value can depend on: a path in a context, or one of the constants below.
 * A path stands for the primitive at its end. Of an object, it stands only for the fact that there is one.
 */
export class Place {
  readonly parent: Place | undefined;
  readonly root: Place;
  readonly path: readonly PlaceKey[];
  readonly children = new Map<PlaceKey, Place>();

  constructor(parent?: Place, path: readonly PlaceKey[] = []) {
    this.parent = parent;
    this.root = parent?.root ?? this;
    this.path = path;
  }

  at(key: PlaceKey): Place {
    return entryOf(this.children, key, () => new Place(this, [...this.path, key]));
  }
}

/** The root of the paths in the events of one type. */
export class EventPlace extends Place {}

export const CLOCK = new Place();
export const RANDOM = new Place();
/** The inputs of actors that are not machines. */
export const INPUTS = new Place();
/** Every other place. Code that the analysis cannot follow depends on it. */
export const EVERYTHING = new Place();
