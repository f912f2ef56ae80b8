import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { entryOf } from '../values/memoize.ts';

// Names the fields of a context by dotted paths, such as `items.*.price`.

/** Stands for each item of a list or Map, and for each key of a record. */
export const EACH = '*';

export type Fields = Readonly<Record<string, unknown>>;

export const nameOf = (path: string): string => path.slice(path.lastIndexOf('.') + 1);

/** The path of the object that has a field, with a final dot. It is empty at the top level. */
export const ownerOf = (path: string): string => path.slice(0, path.lastIndexOf('.') + 1);

/** The plain objects in some contexts, by the beginning of their fields' paths. */
export class FieldIndex {
  readonly objects = new Map<string, Fields[]>();
  readonly paths = new Set<string>();
  readonly #declared: ReadonlySet<string>;

  /** The `declared` paths tell which objects are records. */
  constructor(contexts: readonly unknown[], declared: ReadonlySet<string> = new Set()) {
    this.#declared = declared;
    for (const context of contexts) this.add(context);
  }

  add(value: unknown, owner = '', ancestors: readonly unknown[] = []): void {
    if (ancestors.includes(value)) return;
    if (Array.isArray(value) || isSet(value) || isMap(value))
      for (const item of value.values()) this.add(item, `${owner}${EACH}.`, [...ancestors, value]);
    else if (isPlainObject(value)) {
      entryOf(this.objects, owner, () => []).push(value as Fields);
      for (const [key, part] of Object.entries(value)) {
        const path = owner + (this.#declared.has(owner + EACH) && !this.#declared.has(owner + key) ? EACH : key);
        this.paths.add(path);
        this.add(part, `${path}.`, [...ancestors, value]);
      }
    }
  }

  /** The value of a field in each object that has a place for it. */
  valuesAt(path: string): unknown[] {
    return (this.objects.get(ownerOf(path)) ?? []).map((each) => each[nameOf(path)]);
  }
}

/** The objects at one place are records if they have more different keys than this, each with few of them. */
const MAX_FIELDS = 32;

/** The paths in the contexts for many inputs. Keys that are data, as in `{ [input.id]: … }`, become `EACH`. */
export function declaredPathsOf(contexts: readonly unknown[], known: readonly string[] = []): ReadonlySet<string> {
  const index = new FieldIndex(contexts, new Set(known));
  for (const [owner, objects] of index.objects) {
    const keys = [...new Set(objects.flatMap(Object.keys))];
    const isRecord = keys.length > MAX_FIELDS && objects.every((each) => 2 * Object.keys(each).length < keys.length);
    if (!isRecord || known.includes(owner + EACH)) continue;
    const fixed = keys.filter((key) => objects.every((each) => key in each));
    return declaredPathsOf(contexts, [...known, ...[EACH, ...fixed].map((key) => owner + key)]);
  }
  return index.paths;
}
