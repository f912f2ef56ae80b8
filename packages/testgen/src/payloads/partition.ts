import { isPlain } from '@synod/protocol/internal/values';
import { isDate, isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { type FieldValues, withFilledFields } from './compose.ts';
import { USE_DEFAULT_VALUE } from './infer/candidate.ts';
import type { FieldConstraint } from './infer/constraints.ts';
import type { PayloadModel } from './infer/model.ts';
import { fieldAt, suitedValues } from './propose.ts';
import { literalsOfSchema } from './schema/standard.ts';
import type { PayloadSlot } from './slot.ts';
import { allowsValue } from './space.ts';
import { literalsOfType } from './types/enumerate.ts';
import { drawValues } from './values.ts';
import { namedPartAt, namedPartsOf } from './vary.ts';

/** A part that accepts this value has no declared type. */
const ANYTHING = Symbol('anything');

/** One class of a field's values, such as `null`, and a payload that has it. */
interface Member {
  readonly path: string;
  readonly value: unknown;
  readonly example: unknown;
}

/** Divides the values of a payload into classes, and gives a value of each. Only fields that code names are divided. */
export class Partition {
  readonly #payload: PayloadSlot;
  readonly #names: ReadonlySet<string>;
  readonly #literals: ReadonlySet<unknown>;
  readonly #members = new Map<string, Member>();
  readonly #byBase = new Map<string, readonly unknown[]>();

  constructor(payload: PayloadSlot, names: ReadonlySet<string>) {
    const { typed, schema, shape, isEvent } = payload;
    this.#payload = payload;
    this.#names = isEvent ? new Set([...names, 'type']) : names;
    this.#literals = new Set(schema ? literalsOfSchema(schema) : typed && literalsOfType(typed.shape));
    const examples = schema ? drawValues({ schema }, 0, undefined, Infinity) : (typed?.members() ?? []);
    for (const example of examples.map(shape).filter(this.#allows))
      for (const { path, value, replace } of namedPartsOf(example, this.#names)) {
        if ((isEvent && (path === '' || path === '.type')) || this.#members.has(this.#classOf(path, value))) continue;
        if (this.#allows(replace(ANYTHING))) continue;
        for (const part of [value, null, undefined, ...emptyOf(value), ...negativeOf(value)]) {
          const key = this.#classOf(path, part);
          const member = { path, value: part, example: replace(part) };
          if (!this.#members.has(key) && this.#allows(member.example)) this.#members.set(key, member);
        }
      }
  }

  /**
   * Returns copies of `base` with each member of a union, each optional field absent, each list empty,
   * and each number negative.
   */
  membersAround(base: unknown): readonly unknown[] {
    return entryOf(this.#byBase, structuralKey(base), () => {
      const parts = namedPartsOf(base, this.#names);
      const covered = new Set(this.#classesIn(base));
      const values = [...this.#members].flatMap(([key, { path, value, example }]) => {
        if (covered.has(key)) return [];
        const copies = parts.filter((each) => each.path === path).map(({ replace }) => replace(value));
        const [chosen] = [...copies.filter(this.#allows), example];
        for (const each of this.#classesIn(chosen)) covered.add(each);
        return [chosen];
      });
      // A field is often required for only one member of another field's union.
      const holes = [...this.#members.values()].filter(({ value }) => value == null);
      return [...values, ...values.map((value) => holes.reduce(this.#withMember, value))];
    });
  }

  readonly #withMember = (whole: unknown, { path, value }: Member): unknown => {
    const part = path === '' ? undefined : namedPartAt(whole, this.#names, path);
    return part && this.#allows(part.replace(value)) ? part.replace(value) : whole;
  };

  /** Puts each set of fields into the first of `bases` that allows them. */
  withFields(sets: readonly FieldValues[], bases: readonly unknown[]): readonly unknown[] {
    const forms = sets.length > 0 ? distinctByValue(bases, (base) => this.#classesIn(base).join()) : [];
    return sets.flatMap((fields) => {
      for (const base of forms) {
        const value = withFilledFields(base, fields);
        if (this.#allows(value)) return [value];
      }
      return [];
    });
  }

  /** Returns a key that is equal for values that differ only in fields that no code names. */
  readonly keyOf = (value: unknown): string => (isPlain(value) ? this.#keyOfObject(value) : structuralKey(value));

  readonly #keyOfObject = memoizeWeak((object: object) =>
    structuralKey(namedPartsOf(object, this.#names).map(({ path, value }) => (isPlain(value) ? path : [path, value]))),
  );

  /** A schema may throw on a value of another type. */
  readonly #allows = (value: unknown): boolean => unlessThrown(() => allowsValue(this.#payload, value)) ?? false;

  #classesIn(whole: unknown): readonly string[] {
    return namedPartsOf(whole, this.#names).map(({ path, value }) => this.#classOf(path, value));
  }

  #classOf(path: string, value: unknown): string {
    const isListed = value === null || typeof value === 'boolean' || this.#literals.has(value);
    const isEmpty = emptyOf(value).some((each) => structuralKey(each) === structuralKey(value));
    const sign = negativeOf(value).length > 0 && Number(value) < 0 ? '-' : '';
    return `${path} ${isListed || isEmpty ? structuralKey(value) : sign + Object.prototype.toString.call(value)}`;
  }
}

const emptyOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? [[]] : isSet(value) ? [new Set()] : isMap(value) ? [new Map()] : [];

const negativeOf = (value: unknown): readonly unknown[] =>
  typeof value === 'number' ? [-1] : typeof value === 'bigint' ? [-1n] : [];

/** Whether the solver has made a value for its size: a number, a time, or a text or list of some length. */
const isMeasure = (value: unknown): boolean =>
  typeof value === 'string'
    ? /^(a*|-?[\d.]+)$/.test(value)
    : typeof value === 'number' || typeof value === 'bigint' || isDate(value) || Array.isArray(value);

/** Picks the value at the boundary, which the solver puts first. For a length, it gives a text and then a list. */
function nearestOf({ path, draw }: FieldConstraint, model: PayloadModel, look: ContextLookup) {
  const values = suitedValues(draw(look), fieldAt(model, path));
  const count = values[0] === USE_DEFAULT_VALUE ? 0 : typeof values[0] === 'string' && Array.isArray(values[1]) ? 2 : 1;
  const nearest = values.slice(0, count).reverse();
  return nearest.map((value) => [encodeFieldPath(path), value] as const);
}

/**
 * Returns both sides of each boundary, each with the other fields that its condition needs.
 * Each field that code uses as a list is also empty once, and each that it uses as a number is negative.
 */
export function boundariesOf(model: PayloadModel, look: ContextLookup): readonly FieldValues[] {
  const found = new Map<string, FieldValues>();
  for (const { path, kinds } of model.fields) {
    const key = encodeFieldPath(path);
    if (kinds.has('list') || kinds.has('number')) found.set(key, new Map([[key, kinds.has('list') ? [] : -1]]));
  }
  for (const solution of model.ways.flat()) {
    const nearest = solution.flatMap((constraint) => nearestOf(constraint, model, look));
    const others = nearest.filter(([, value]) => !isMeasure(value));
    for (const entry of nearest.filter(([, value]) => isMeasure(value))) {
      const key = structuralKey([entry, others]);
      if (!found.has(key)) found.set(key, new Map([...nearest, entry]));
    }
  }
  return distinctByValue([...found.values()]);
}
