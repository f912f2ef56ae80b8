import { objectsIn } from './copy-data.ts';
import type { InternalActor } from './internals.ts';
import type { Fields } from './storable.ts';
import { addItems } from './traits.ts';
import type { Contents, WatchedObject } from './watched-object.ts';

/** The place of a custom action in its step. The action runs later, once the whole step is stored. */
export class ActionPlace {
  readonly actor: InternalActor;
  readonly context: WatchedObject;
  /** The contents at this place of each object that the rest of the step has changed in place. */
  earlier: Map<WatchedObject, Contents> | undefined;
  /** Whether the step has computed anything after this place. */
  isFollowed = false;
  /** Whether the action's own microstep is still being taken. */
  isInMicrostep: boolean;
  /** The fields that the rest of the step has read or written in place, and the values that it has found there. */
  readonly #usedKeys: string[] = [];
  readonly #usedValues: unknown[] = [];
  /** The contexts of the later `assign` actions, with the fields that each has set. */
  readonly #later: { readonly context: object; readonly keys: readonly string[] }[] = [];

  constructor(actor: InternalActor, context: WatchedObject, isInMicrostep: boolean) {
    this.actor = actor;
    this.context = context;
    this.isInMicrostep = isInMicrostep;
  }

  get laterContexts(): object[] {
    return this.#later.map(({ context }) => context);
  }

  noteUse(key: string, value: unknown): void {
    this.#usedKeys.push(key);
    this.#usedValues.push(value);
  }

  noteAssign(context: object, keys: readonly string[]): void {
    this.#later.push({ context, keys });
  }

  /** The first of the action's changes that the rest of the step would have seen under XState. */
  firstMissed(changes: readonly WatchedObject[]): WatchedObject | undefined {
    if (changes.length === 0) return undefined;
    const used = objectsIn(this.#usedValues);
    return changes.find((watched) => (watched === this.context ? this.#missesFields() : used.has(watched.object)));
  }

  /** Gives the later contexts the fields that the action has replaced, up to an `assign` that sets them. */
  carryOver(): void {
    for (const key of changedKeysOf(this.context))
      for (const { context, keys } of this.#later) {
        if (keys.includes(key)) break;
        Reflect.set(context, key, (this.context.object as Fields)[key]);
      }
  }

  /** The field that holds a changed object, or that differs if that object is the context. */
  fieldOf({ object }: WatchedObject): string {
    const fields = this.context.object as Fields;
    if (object === fields) return changedKeysOf(this.context)[0] ?? '';
    return Object.keys(fields).find((key) => objectsIn(fields[key]).has(object)) ?? '';
  }

  /** The read of a field that does not exist leaves no trace, so a new or deleted field counts as missed. */
  #missesFields(): boolean {
    const before = fieldsBefore(this.context);
    const isMissed = (key: string) =>
      this.#usedKeys.includes(key) || !before.has(key) || !Object.hasOwn(this.context.object, key);
    return !!this.earlier || changedKeysOf(this.context).some(isMissed);
  }
}

const fieldsBefore = ({ contents }: WatchedObject) => addItems(new Map<string, unknown>(), contents);

function changedKeysOf(context: WatchedObject): string[] {
  const fields = context.object as Fields;
  const before = fieldsBefore(context);
  const keys = new Set([...before.keys(), ...Object.keys(fields)]);
  return [...keys].filter((key) => before.has(key) !== key in fields || !Object.is(before.get(key), fields[key]));
}
