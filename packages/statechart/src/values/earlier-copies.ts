// Lets an encoder return the copies that an earlier save has made, for the objects that have not changed since.
//
// Take `assign({ items: [...context.items, item] })` with 200 items. The context, the list and `item` are new, and get
// copies. Each other item still holds what it held, so the new record shares its copy with the last one. Whatever
// reads records can then skip that part by its identity.
//
// An object is compared, not trusted, so a change in place or an undo needs no notice here. A copy is current if its
// object holds the same contents, and the copy of each object within it is current and not newer.

import { isActor } from './storable.ts';
import type { ValueTraits } from './traits.ts';
import { isSameList, WatchedObject } from './watched-object.ts';

class CopiedObject extends WatchedObject {
  declare parts: readonly CopiedObject[];
  copy: unknown;
  /** The number of the save that has made `copy`, or 0 if no later save may use it. */
  madeIn = 0;
  /** The number of the latest save that has reached it. */
  metIn = 0;
  isAudited = false;
  /** The copy of an actor is its path. */
  readonly isActor = isActor(this.object);
}

export class EarlierCopies {
  readonly #objects = new Map<object, CopiedObject>();
  /** The parts of the objects that are being copied, those of the innermost last. */
  readonly #parts: CopiedObject[] = [];
  /** The objects that are being copied at this depth and above hold something that `spoil` has reported. */
  #spoiledDepth = -1;
  #save = 0;
  #audits = false;
  #onRepeat: (copy: unknown) => void = () => {};
  /** The first save since which each actor has had its present path. */
  #pathsSince = 0;
  /** The number of values that were remembered since unused objects were last forgotten. */
  #growth = 0;
  #traits: { readonly shared: readonly unknown[]; readonly found: WeakMap<object, ValueTraits> } | undefined;

  /** `onRepeat` receives each earlier copy that the save uses more than once. An audit uses only audited copies. */
  beginSave(audits: boolean, onRepeat: (copy: unknown) => void): void {
    this.#save++;
    this.#audits = audits;
    this.#onRepeat = onRepeat;
  }

  /** Forgets unused objects once they may take as much memory as the others. */
  endSave(): void {
    if (this.#growth < this.#objects.size) return;
    this.#growth = 0;
    for (const { object, metIn } of this.#objects.values()) if (metIn < this.#save) this.#objects.delete(object);
  }

  /** Call it before a save in which an actor may have another path. */
  outdatePaths(): void {
    this.#pathsSince = this.#save + 1;
  }

  /** Returns the current copy of an object, if there is one with at most `levels` levels below it. */
  reuse(object: object, levels: number, isPart: boolean): unknown {
    const copied = this.#objects.get(object);
    if (!copied || !this.#isCurrent(copied, levels)) return undefined;
    this.#meet(copied);
    if (isPart) this.#parts.push(copied);
    return copied.copy;
  }

  /** The copy that an object has in this save already. */
  copyOf(object: object): unknown {
    const copied = this.#objects.get(object);
    return copied?.metIn === this.#save ? copied.copy : undefined;
  }

  /** Call it before an object is copied, and pass its result to `remember`. */
  beginCopy(depth: number): number {
    if (depth === 0) this.#parts.length = 0;
    this.#spoiledDepth = Math.min(this.#spoiledDepth, depth - 1);
    return this.#parts.length;
  }

  /** Reports a value at `depth` that each save must see anew, such as an error or NaN. */
  spoil(depth: number): void {
    this.#spoiledDepth = Math.max(this.#spoiledDepth, depth);
  }

  remember(object: object, copy: unknown, depth: number, firstPart: number): void {
    const copied = this.#objects.get(object) ?? new CopiedObject(object);
    this.#objects.set(object, copied);
    copied.copy = copy;
    copied.metIn = this.#save;
    copied.madeIn = this.#spoiledDepth < depth ? this.#save : 0;
    copied.isAudited = this.#audits;
    if (this.#parts.length > firstPart || copied.parts.length > 0) copied.parts = this.#parts.splice(firstPart);
    if (copied.madeIn && !copied.isActor) copied.contents = copied.read();
    this.#growth += 1 + copied.contents.length;
    this.#parts.push(copied);
  }

  /** The traits that earlier saves have found for the same `shared` copies, in the same order. */
  traitsFor(marks: ReadonlyMap<unknown, number> | undefined): WeakMap<object, ValueTraits> {
    const shared = [...(marks?.keys() ?? [])];
    if (!this.#traits || !isSameList(shared, this.#traits.shared)) this.#traits = { shared, found: new WeakMap() };
    return this.#traits.found;
  }

  #isCurrent(copied: CopiedObject, levels: number): boolean {
    const { madeIn, parts } = copied;
    if (madeIn === 0 || levels < 0 || (this.#audits && !copied.isAudited)) return false;
    if (copied.isActor ? madeIn < this.#pathsSince : !copied.holds(copied.contents)) return false;
    for (const part of parts) if (part.madeIn > madeIn || !this.#isCurrent(part, levels - 1)) return false;
    return true;
  }

  #meet(copied: CopiedObject): void {
    if (copied.metIn !== this.#save) {
      copied.metIn = this.#save;
      for (const part of copied.parts) this.#meet(part);
    } else if (!copied.isActor) this.#onRepeat(copied.copy);
  }
}
