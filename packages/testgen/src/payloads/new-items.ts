import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import { changesBeyond, type NumberComparison } from '../code/comparisons.ts';
import { tryReadProperty } from '../code/term.ts';
import { withContextRollback } from '../in-place/as-assign.ts';
import { distinctByValue } from '../values/identity.ts';
import { addOverhead, addWork, OVERHEAD, WORK } from '../world/work.ts';
import { answerOf, updateOf } from './choose.ts';
import { collectionValues } from './lookup.ts';
import type { PayloadSlot } from './slot.ts';
import { allowsValue } from './space.ts';
import { leavesOf, namedPartAt } from './vary.ts';

/** How many samples get new ids, how many of their fields do, and how many levels of a value are read. */
const MOST = { bases: 4, fields: 4, levels: 3 };
/** A collection gets this many items, even if no code compares its size. */
const LEAST_ITEMS = 2;

/** Decides how far collections grow. */
export interface ItemLimits {
  /** Whether a collection in the context may get a new id, without which it would not grow. */
  mayGrow(path: readonly string[], size: number): boolean;
  /** The comparisons with numbers in the machine and its rules. */
  readonly comparisons: readonly NumberComparison[];
}

interface ContextField {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** Makes samples with new ids. Without them, a collection that merges or refuses known ids would stop growing. */
export class NewItems {
  readonly #slot: PayloadSlot;
  readonly #names: ReadonlySet<string>;
  readonly #limits: ItemLimits;
  /** These come from the first contexts, because a guard may later refuse all samples. */
  #bases: readonly unknown[] = [];

  constructor(slot: PayloadSlot, names: ReadonlySet<string>, limits: ItemLimits) {
    this.#slot = slot;
    this.#names = names;
    this.#limits = limits;
  }

  /** Returns the samples that `chosen` lacks. `bases` has one sample for each outcome of the guards. */
  in(context: unknown, bases: readonly unknown[], chosen: readonly unknown[]): readonly unknown[] {
    const { usesContext, contextFields, fields } = this.#slot.model;
    if (!usesContext || fields.length === 0) return [];
    if (this.#bases.length < MOST.bases) this.#bases = distinctByValue([...this.#bases, ...bases]).slice(0, MOST.bases);
    const all = fieldsOf(context, []);
    return all.flatMap((field) => {
      const size = contextFields?.includes(field.path[0] as string) === false ? 0 : sizeOf(field.value);
      if (size === 0) return [];
      const isCompared = this.#isComparedBeyond(size, field, all);
      if (size >= LEAST_ITEMS && !isCompared) return [];
      const samples = withContextRollback(context, () => this.#growing(field, context, chosen, isCompared));
      return samples.length > 0 && this.#limits.mayGrow(field.path, size) ? samples : [];
    });
  }

  #isComparedBeyond(size: number, { path }: ContextField, all: readonly ContextField[]): boolean {
    const numberIn = (name: string) => {
      const { value } = all.find((each) => each.path.at(-1) === name) ?? {};
      return typeof value === 'number' ? value : sizeOf(value) || Number.NaN;
    };
    return changesBeyond(this.#limits.comparisons, path.at(-1) as string, size, numberIn);
  }

  /** Returns a sample that adds an item for each outcome of the guards, unless a chosen one does so. */
  #growing({ path, value }: ContextField, context: unknown, chosen: readonly unknown[], isCompared: boolean) {
    const { evaluators, eventOf } = this.#slot;
    const held = new Set(textsIn(value, MOST.levels));
    addWork(WORK.keptValue * held.size);
    const candidates = this.#bases.flatMap((base) => this.#withNewIds(base, held));
    const sizesAfter = (sample: unknown) =>
      evaluators.assigns.flatMap((assign) => {
        addOverhead(OVERHEAD.evaluation);
        const after = path.reduce<unknown>(tryReadProperty, updateOf(assign, context, eventOf(sample)));
        return after === undefined ? [] : sizeOf(after);
      });
    const grows = (sample: unknown) => sizesAfter(sample).some((size) => size > sizeOf(value));
    const outcomeOf = (sample: unknown) =>
      evaluators.guards.map((guard) => answerOf(guard, context, eventOf(sample))).join();
    // Some assignments only run within a step, such as those that spawn or are enqueued.
    const isUnknown = isCompared && candidates.every((sample) => sizesAfter(sample).length === 0);
    const found = distinctByValue(isUnknown ? candidates : candidates.filter(grows), outcomeOf);
    if (found.length === 0) return [];
    // A run with an empty id is only a warning.
    const filled = chosen.filter((sample) => leavesOf(sample, this.#names).every((leaf) => leaf.value !== ''));
    const covered = new Set(filled.filter(grows).map(outcomeOf));
    return found.filter((sample) => !covered.has(outcomeOf(sample)));
  }

  /** Replaces the fields of a sample that a collection holds: each alone, and then all together. */
  #withNewIds(base: unknown, held: ReadonlySet<string>): readonly unknown[] {
    const allows = (sample: unknown) => unlessThrown(() => allowsValue(this.#slot, sample));
    const singles: unknown[] = [];
    let together = base;
    for (const { path, value, replace } of leavesOf(base, this.#names)) {
      if (singles.length >= MOST.fields || (this.#slot.isEvent && path === '.type')) continue;
      const id = isId(value) && held.has(String(value)) ? newId(value, held) : undefined;
      if (id === undefined || !allows(replace(id))) continue;
      singles.push(replace(id));
      together = namedPartAt(together, this.#names, path)?.replace(id);
    }
    return singles.length !== 1 && allows(together) ? [...singles, together] : singles;
  }
}

const isId = (value: unknown): value is string | number =>
  typeof value === 'string' ? value !== '' : Number.isSafeInteger(value);

/** Counts up, and keeps the format of a text: `id-1` gives `id-2`, and `ada@example.com` gives `ada1@example.com`. */
function newId(id: string | number, held: ReadonlySet<string>): string | number {
  for (let count = 1; ; count++) {
    const next = typeof id === 'number' ? id + count : withNumber(id, String(count));
    if (!held.has(String(next))) return next;
  }
}

const withNumber = (text: string, digits: string): string =>
  /\d/.test(text)
    ? text.replace(/\d+(?=\D*$)/, (old) => old.slice(0, -digits.length) + digits)
    : text.replace(/^\w*/, (word) => word + digits);

const isCollection = (value: unknown): value is object => isPlain(value) || isMap(value) || isSet(value);

const sizeOf = (value: unknown): number => (isCollection(value) ? collectionValues(value).length : 0);

function fieldsOf(owner: unknown, above: readonly string[]): readonly ContextField[] {
  if (!isPlainObject(owner) || above.length >= MOST.levels) return [];
  return Object.entries(owner).flatMap(([key, value]) => {
    const path = [...above, key];
    return [{ path, value }, ...fieldsOf(value, path)];
  });
}

/** Lists the keys and the primitive parts of a value as texts, because a record turns a numeric id into one. */
function textsIn(value: unknown, levels: number): readonly string[] {
  if (!isObject(value)) return isId(value) ? [String(value)] : [];
  if (levels === 0 || !isCollection(value)) return [];
  const keys = isMap(value) ? value.keys() : isPlainObject(value) ? Object.keys(value) : [];
  return [...keys, ...collectionValues(value)].flatMap((part) => textsIn(part, levels - 1));
}
