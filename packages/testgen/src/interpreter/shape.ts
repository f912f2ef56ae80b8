import { entryOf } from '../values/memoize.ts';
import { EACH, KEYS, type Key, type Place, WHOLE } from './place.ts';
import {
  Cell,
  Container,
  deep,
  dependingOn,
  either,
  FORMS,
  type Form,
  isOnly,
  mayBe,
  NOTHING,
  PRIMITIVE,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

/** Deeper objects are opaque. */
const MAX_DEPTH = 6;

/** Stands for the name of any field that is not listed. */
export const OTHER_NAME = '\0';

/** The forms that the values at one position of a context or an event can have. A shape only grows. */
export class Shape {
  /** The fields, including `OTHER_NAME`. Empty unless the value can be an object. */
  readonly fields = new Map<string, Shape>();
  /** Undefined unless the value can be a list. */
  items: Shape | undefined;
  readonly #depth: number;
  readonly #leaves = new Cell();
  readonly #views = new Map<Place | undefined, Readonly<Record<'object' | 'array', Value>>>();

  constructor(depth = 0) {
    this.#depth = depth;
  }

  add({ forms }: Value): void {
    for (const form of forms) this.#addForm(form);
  }

  #addForm(form: Form): void {
    const { kind } = form;
    if (form instanceof Shaped && form.shape === this) return;
    if (kind !== 'object' && kind !== 'array' && kind !== 'set' && kind !== 'function')
      return this.#leaves.add(FORMS[kind]);
    if (!(form instanceof Container) || kind === 'function' || kind === 'set' || this.#depth >= MAX_DEPTH) {
      const parts = deep(valueOfForm(form));
      this.#leaves.add(mayBe(parts, 'function', 'code') ? FORMS.code : FORMS.data);
      if (mayBe(parts, 'actor')) this.#leaves.add(FORMS.actor);
    } else if (kind === 'array') {
      this.items ??= this.#child();
      this.items.add(without(form.own(EACH), 'absent'));
    } else this.addFields(form.names(), (name) => form.own(name));
  }

  addFields(names: readonly string[], fieldOf: (name: string) => Value): void {
    const others = entryOf(this.fields, OTHER_NAME, () => this.#child());
    for (const name of names)
      if (!this.fields.has(name)) entryOf(this.fields, name, () => this.#child()).add(others.at());
    for (const [name, field] of [...this.fields]) field.add(fieldOf(name));
  }

  #child(): Shape {
    Cell.changes++;
    return new Shape(this.#depth + 1);
  }

  /** Returns the value that code reads at a place with this shape. */
  at(place?: Place): Value {
    const { object, array } = entryOf(this.#views, place, () => ({
      object: valueOfForm(new Shaped('object', this, place)),
      array: valueOfForm(new Shaped('array', this, place)),
    }));
    const leaves = this.#leaves.value;
    const source = place?.parent && dependingOn(isOnly(leaves, ...PRIMITIVE) ? place : place.at(WHOLE));
    return either(leaves, this.fields.size > 0 ? object : NOTHING, this.items ? array : NOTHING, source ?? NOTHING);
  }
}

/** An object or list in a context or an event. */
export class Shaped extends Container {
  readonly kind: 'object' | 'array';
  readonly shape: Shape;
  readonly place: Place | undefined;

  constructor(kind: Shaped['kind'], shape: Shape, place: Place | undefined) {
    super();
    this.kind = kind;
    this.shape = shape;
    this.place = place;
  }

  own(key: Key): Value {
    const { fields, items } = this.shape;
    if (this.kind === 'object' && key !== EACH)
      return ((fields.get(key) ?? fields.get(OTHER_NAME)) as Shape).at(this.place?.at(key));
    const parts = this.kind === 'array' ? [items as Shape] : [...fields.values()];
    return either(FORMS.absent, this.keys(), ...parts.map((part) => part.at(this.place?.at(EACH))));
  }

  override names(): readonly string[] {
    return this.kind === 'object' ? [...this.shape.fields.keys()] : [];
  }

  override keys(): Value {
    return this.place ? dependingOn(this.place.at(KEYS)) : NOTHING;
  }

  override whole(): Value | undefined {
    return this.place && dependingOn(this.place.at(WHOLE));
  }
}
