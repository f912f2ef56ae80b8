import { isMap, isSet } from '@synod/statechart/internal';
import { type ActorRecord, ERASED, ERROR, SENDER } from '@synod/statechart/internal/host';
import type { HistoryEntry } from '../../history/format.ts';
import { type ErasedFields, ITEM, keyOf, type Path } from './fields.ts';
import { emptied, isLeaf, isLink, isOwnId, textOf } from './leaves.ts';

// An event may carry the value of a field under any name, as `{ type: 'SET', field: 'age', value: 41 }` does. A short
// value cannot be sought everywhere, because others equal it by chance. So it is sought only in the cause of the step
// that has put it into the context. The place where it is found is then erased in each event of that type which has
// the same value there, such as a repetition.

interface Leaf {
  readonly value: unknown;
  readonly text: string;
  readonly path: Path;
  /** The erased field that holds it. */
  readonly field: string | undefined;
}

type Carrier = Leaf & { readonly type: unknown };

const placeOf = (type: unknown, path: Path, text: string): string => keyOf([type, ...path, text]);

const nameAndTextOf = ({ path, text }: Leaf): string => keyOf([path.findLast((key) => key !== ITEM), text]);

/** The forms in which values are compared, because a machine may trim, convert or parse what it stores. */
function formsOf({ text }: Leaf): string[] {
  const time = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  return [text.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '') || text, ...(Number.isNaN(time) ? [] : [String(time)])];
}

/** Erases `words` wherever they stand in a text, but not within a longer word or number. */
function without(words: string, text: string): string {
  const sought = words.trim().replace(/T00:00:00\.000Z$/, '');
  if (sought === '' || !text.toLowerCase().includes(sought.toLowerCase())) return text;
  const edge = '[\\p{LC}\\p{N}]';
  return text.replace(new RegExp(`(?<!${edge})${RegExp.escape(sought)}(?!${edge})`, 'giu'), ERASED);
}

/** The places at which events, inputs and callers have carried the values of the erased fields. */
export class CarriedValues {
  readonly #places = new Map<string, { readonly field: string; readonly erased: unknown }>();
  readonly #fields: ErasedFields;
  readonly #id: string;

  constructor(fields: ErasedFields, id: string) {
    this.#fields = fields;
    this.#id = id;
  }

  /** What replaces a leaf in an event of this type, if it has set a field. */
  at(type: unknown, path: Path, leaf: unknown) {
    return this.#places.size === 0 ? undefined : this.#places.get(placeOf(type, path, textOf(leaf)));
  }

  /** Learns the places of one step. */
  meet({ event, input, by, further = [] }: HistoryEntry, before: ActorRecord | undefined, after: ActorRecord): void {
    const values = this.#newValues(before, after);
    if (values.length === 0) return;
    const causes = [...Object.entries({ event, input, by }), ...further.map((each) => ['event', each.event] as const)];
    const carriers = causes.flatMap(([part, value]) =>
      this.#leavesOf(value, undefined, [part]).map((leaf): Carrier => ({ ...leaf, type: Object(value).type })),
    );
    const byForm = Map.groupBy(
      carriers.flatMap((leaf) => formsOf(leaf).map((form) => ({ form, leaf }))),
      ({ form }) => form,
    );
    // A leaf that the context has under the same name, in a field that stays, belongs to that field.
    let staying: ReadonlySet<string> | undefined;
    const stays = (leaf: Leaf) => {
      staying ??= new Set(this.#contextLeaves(after).flatMap((each) => (each.field ? [] : nameAndTextOf(each))));
      return !leaf.field && staying.has(nameAndTextOf(leaf));
    };
    /** The texts that no leaf equals. The machine may have joined them from several. */
    const joined: Leaf[] = [];
    for (const value of values) {
      const isText = typeof value.value === 'string';
      const equal = formsOf(value).flatMap((form) => byForm.get(form)?.map(({ leaf }) => leaf) ?? []);
      const own = equal.filter((leaf) => !stays(leaf));
      // Unlike a number, a text hardly equals one of the event by chance.
      for (const leaf of own.length === 0 && isText ? equal : own) this.#add(leaf, value, emptied(leaf.value));
      if (equal.length === 0 && isText) joined.push(value);
    }
    const words = values.filter(({ value }) => value !== true).sort((a, b) => b.text.length - a.text.length);
    for (const leaf of carriers) {
      const known = this.at(leaf.type, leaf.path, leaf.value)?.erased;
      if (typeof leaf.value !== 'string' || leaf.field || known === ERASED || stays(leaf)) continue;
      const whole = joined.find(({ text }) => without(leaf.text, text) !== text);
      if (whole) this.#add(leaf, whole, ERASED);
      let text = whole ? ERASED : String(known ?? leaf.text);
      for (const value of words) {
        const rest = text === ERASED ? text : without(value.text, text);
        if (rest !== text) this.#add(leaf, value, rest);
        text = rest;
      }
    }
  }

  #add(leaf: Carrier, { field }: Leaf, erased: unknown): void {
    if (field && !leaf.field) this.#places.set(placeOf(leaf.type, leaf.path, leaf.text), { field, erased });
  }

  /** The values that a step has put into the erased fields. One that has only moved within its field is not new. */
  #newValues(before: ActorRecord | undefined, after: ActorRecord): Leaf[] {
    const idOf = ({ field, text }: Leaf) => keyOf([field, text]);
    const gone = Map.groupBy(this.#contextLeaves(before, after), idOf);
    const added = this.#contextLeaves(after, before).filter((leaf) => leaf.field && !gone.get(idOf(leaf))?.pop());
    return [...new Map(added.map((leaf) => [idOf(leaf), leaf])).values()];
  }

  /** The leaves of the contexts of an actor and its children, except for those that `other` has in the same place. */
  #contextLeaves(actor: ActorRecord | undefined, other?: ActorRecord): Leaf[] {
    type Snapshot = ActorRecord['snapshot'] | undefined;
    const within = (snapshot: Snapshot, rest: Snapshot): Leaf[] => [
      ...this.#leavesOf(snapshot?.context, rest?.context, ['context']),
      ...Object.entries(snapshot?.children ?? {}).flatMap(([id, child]) =>
        within(child.snapshot, rest?.children?.[id]?.snapshot),
      ),
    ];
    return within(actor?.snapshot, other?.snapshot);
  }

  /** The leaves that have something to erase. It skips the parts that a value shares with `other`. */
  #leavesOf(value: unknown, other: unknown, path: Path, outer?: string): Leaf[] {
    if (Object.is(value, other)) return [];
    const field = outer ?? this.#fields.at(path)[0]?.field;
    if (isLeaf(value))
      return Object.is(emptied(value), value) || isOwnId(value, this.#id)
        ? []
        : [{ value, text: textOf(value), path, field }];
    if (isLink(value as object)) return [];
    // The keys of an erased Map go with its values.
    if (Array.isArray(value) || isSet(value) || (isMap(value) && field))
      return (isMap(value) ? [...value].flat() : [...value]).flatMap((item, at) =>
        this.#leavesOf(item, Array.isArray(other) ? other[at] : undefined, [...path, ITEM], field),
      );
    return (isMap(value) ? [...value] : Object.entries(value as object)).flatMap(([key, part]) => {
      if (key === SENDER || (key === 'type' && !field && typeof part === 'string')) return [];
      const rest = isMap(other) ? other.get(key) : typeof key === 'string' ? Object(other)[key] : undefined;
      return this.#leavesOf(part, rest, key === ERROR ? path : [...path, key], field);
    });
  }
}
