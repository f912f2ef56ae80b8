import { unlessThrown } from '../base/errors.ts';
import { isError } from '../base/realms.ts';
import { emptyLike } from './copy-data.ts';
import { resolveLinks, StorageDecoder } from './decoder.ts';
import { StorageEncoder } from './encoder.ts';
import { ActorLink, type Fields, isActor } from './storable.ts';
import { type Contents, isObject, replaceWithin, WatchedObject } from './watched-object.ts';

/** Receives an object that has been changed in place, and what it held before. */
export type ChangeListener = (watched: WatchedObject, before: Contents) => void;

/**
 * The objects that the contexts of one stored machine consist of. Nothing outside has them: an object that enters is
 * replaced by a copy. It remembers what each one holds, and so finds the changes that are made in place.
 */
export class OwnObjects {
  /** With a WeakMap, the garbage collector would move each replaced object to the old generation. */
  readonly #watched = new Map<object, WatchedObject>();
  /** The copies since `forgetCopies`, by their originals. An object that enters twice gets one copy. */
  #copies: Map<object, WatchedObject> | undefined;
  /** The objects that differ from their stored form, or hold an instance that does. */
  #unfinished: Set<WatchedObject> | undefined;
  #hasNaN = false;
  #searches = 0;
  /** The number of the latest search of `findChanges`, or 0 if the machine may have objects that it has not reached. */
  #fullSearch = 0;

  get copyCount(): number {
    return this.#copies?.size ?? 0;
  }

  /** Whether `takeStoredForm` has anything to replace. */
  get hasUnfinished(): boolean {
    return this.#unfinished !== undefined;
  }

  has(object: object): boolean {
    return this.#watched.has(object);
  }

  /** Whether a new or changed object has held NaN or an invalid date since the last call. */
  takeHasNaN(): boolean {
    const hasNaN = this.#hasNaN;
    this.#hasNaN = false;
    return hasNaN;
  }

  /** Takes a value that nothing else has, such as a decoded one, without copying it. */
  claim(value: unknown): void {
    if (isObject(value) && !this.#watched.has(value)) this.#read(this.#add(new WatchedObject(value)), true);
  }

  /** As `claim`, for objects that may have changed since they held these contents. */
  claimEarlier(objects: Iterable<readonly [object: object, contents: Contents]>): void {
    for (const [object, contents] of objects) this.#add(new WatchedObject(object)).contents = contents;
    for (const watched of this.#watched.values()) {
      const parts = watched.contents.map((item) => isObject(item) && this.#watched.get(item)).filter((part) => !!part);
      if (parts.length > 0) watched.parts = parts;
    }
  }

  /** Takes a new object as it is, and replaces the foreign objects within it by copies. */
  watch(object: object): WatchedObject {
    return this.#watched.get(object) ?? this.#read(this.#add(new WatchedObject(object)));
  }

  /** Returns the value with copies in place of its foreign objects. */
  adopt<T>(value: T): T {
    return isObject(value) && !this.#watched.has(value) ? (this.watch([value]).contents[0] as T) : value;
  }

  /** Reports each object within `roots` that has changed since it was last looked at. */
  findChanges(roots: readonly object[], onChange: ChangeListener): void {
    const pending: (readonly WatchedObject[])[] = [roots.map((root) => this.watch(root))];
    const search = ++this.#searches;
    for (let parts = pending.pop(); parts; parts = pending.pop()) {
      for (let at = 0; at < parts.length; at++) {
        const watched = parts[at] as WatchedObject;
        if (watched.search === search) continue;
        watched.search = search;
        const before = watched.contents;
        if (!watched.holds(before)) onChange(this.#read(watched), before);
        if (watched.parts.length > 0) pending.push(watched.parts);
      }
    }
    this.#fullSearch = search;
  }

  /** Takes a change back. */
  revert(watched: WatchedObject, before: Contents): void {
    watched.write(before);
    this.#read(watched);
  }

  /**
   * Replaces what does not come back unchanged from storage by what does, such as an error of the app's own class by
   * a plain one.
   */
  takeStoredForm(): void {
    const unfinished = this.#unfinished;
    if (!unfinished) return;
    const forms = new Map<object, unknown>();
    const formOf = (item: unknown) => {
      if (!isObject(item) || this.#watched.has(item) || isActor(item)) return item;
      // The step that stores an instance refuses it if it has no stored form.
      if (!forms.has(item)) forms.set(item, unlessThrown(() => this.#restored(item)) ?? item);
      return forms.get(item);
    };
    for (const watched of unfinished) {
      if (watched.isIrregular) watched.makeRegular();
      watched.write(this.#read(watched).contents.map(formOf));
      this.#read(watched);
    }
    this.#unfinished = undefined;
  }

  /** Lets the fields of `holder` refer to the copies of objects, not to their originals. */
  referToCopies(holder: Fields, keys: readonly string[]): void {
    let seen: Map<object, unknown> | undefined;
    const ownOf = (part: object) => (this.has(part) ? part : this.#copies?.get(part)?.object);
    for (const key of keys) {
      const field = holder[key];
      if (!isObject(field) || (isFlat(field) && !this.#copies?.has(field))) continue;
      seen ??= new Map();
      const value = replaceWithin(field, ownOf, seen);
      if (value !== field) Reflect.set(holder, key, value);
    }
  }

  /** Forgets the objects that the latest `findChanges` has not reached. Call it once no step can be undone. */
  forgetUnused(): void {
    const oldest = this.#fullSearch;
    for (const watched of this.#watched.values()) if (watched.search < oldest) this.#watched.delete(watched.object);
  }

  /** Call it after an undo, which brings back objects that the latest search has not reached. */
  keepAll(): void {
    this.#fullSearch = 0;
  }

  forgetCopies(): void {
    this.#copies = undefined;
  }

  #add(watched: WatchedObject): WatchedObject {
    this.#watched.set(watched.object, watched);
    watched.search = this.#fullSearch;
    if (watched.isIrregular) this.#noteUnfinished(watched);
    return watched;
  }

  #noteUnfinished(watched: WatchedObject): void {
    this.#unfinished ??= new Set();
    this.#unfinished.add(watched);
  }

  /** Notes what an object holds now, and does so for each new object within it. */
  #read(first: WatchedObject, isClaimed = false): WatchedObject {
    const pending = [first];
    for (let watched = pending.pop(); watched; watched = pending.pop()) {
      const contents = watched.read();
      let parts: WatchedObject[] | undefined;
      let holdsOriginals = false;
      for (let at = watched.hasParts ? 0 : contents.length; at < contents.length; at++) {
        const item = contents[at];
        this.#hasNaN ||= Number.isNaN(item);
        if (!isObject(item)) continue;
        const part = this.#watched.get(item) ?? this.#copies?.get(item) ?? this.#enter(item, isClaimed, pending);
        if (!part) {
          if (!isActor(item)) this.#noteUnfinished(watched);
          continue;
        }
        parts ??= [];
        parts.push(part);
        holdsOriginals ||= part.object !== item;
        contents[at] = part.object;
      }
      if (holdsOriginals) watched.write(contents);
      watched.contents = holdsOriginals ? watched.read() : contents;
      // The copy has no spare capacity, which would take more memory than a small context itself.
      if (parts || watched.parts.length > 0) watched.parts = parts?.slice() ?? [];
    }
    return first;
  }

  /** Returns undefined for an object that is neither copied nor watched. */
  #enter(item: object, isClaimed: boolean, pending: WatchedObject[]): WatchedObject | undefined {
    const watched = isClaimed ? (isData(item) ? new WatchedObject(item) : undefined) : WatchedObject.copyOf(item);
    if (!watched) return undefined;
    if (!isClaimed) this.#copies = (this.#copies ?? new Map()).set(item, watched);
    pending.push(watched);
    return this.#add(watched);
  }

  /** What a restore makes of an instance. It keeps the actors within it. @throws SynodError `NOT_SERIALISABLE`. */
  #restored(instance: object): unknown {
    const actors: object[] = [];
    const encoder = new StorageEncoder('', (actor) => new ActorLink([String(actors.push(actor) - 1)]));
    const encoded = encoder.value(instance, '');
    const decoded = new StorageDecoder(true).value(encoded, [], encoder.traitsOf(encoded));
    const restored = resolveLinks(decoded, ({ path }) => actors[Number(path[0])]);
    this.claim(restored);
    return restored;
  }
}

function isFlat(object: object): boolean {
  if (object.constructor !== Object) return false;
  for (const key in object) if (isObject((object as Fields)[key])) return false;
  return true;
}

const isData = (item: object): boolean =>
  item.constructor === Object || Array.isArray(item) || isError(item) || emptyLike(item) !== undefined;
