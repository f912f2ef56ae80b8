import type { RandomStream } from '@synod/protocol/internal/values';
import type { Migration } from '@synod/runtime';

export const PERIOD_MS = 60_000;

/** A delay is a number, the end of the period less `Date.now()`, or a `deadline`. */
export const FORMS = ['fixed', 'remaining', 'deadline'] as const;
export const CHANGES = [
  'renamed state',
  'split state',
  'changed delay',
  'added field',
  'renamed field',
  'erased field',
] as const;
export const MISTAKES = ['forgotten field', 'dropped field', 'partial context'] as const;
export type Form = (typeof FORMS)[number];
export type Change = (typeof CHANGES)[number];
export type Mistake = (typeof MISTAKES)[number];

const SPELLINGS = ['customer_id', 'customerId', 'customerID', 'customer', 'client'];

/** The names and delays of one version of the machine. */
export interface Shape {
  /** The name of the state that waits for the end of a period. */
  readonly state: string;
  /** Whether a second state waits for the last half of the period. */
  readonly isSplit: boolean;
  readonly form: Form;
  /** Distinguishes the keys of the delays. */
  readonly key: number;
  /** The name of the field that holds the customer. */
  readonly customer: string;
  /** The names of the fields that hold the length of a period. The delays read the last one. */
  readonly lengths: readonly string[];
  /** Whether the context has the field `card`. Once it is erased, no version gets it back. */
  readonly hasCard: boolean;
  /** The name of the receipt's field that holds the number of paid periods. */
  readonly receipt: string;
  /** The kind of action that throws in `onDone`. */
  readonly bug?: 'assignment' | 'custom action' | undefined;
}

export interface Release {
  readonly shape: Shape;
  /** The migration from the version before. */
  readonly migration: Migration;
  /** The `defaults` of its recorded shape. */
  readonly defaults?: Fields;
  /** Replaces a wrong `migration` in all later versions. */
  readonly correction?: Migration;
}

type Fields = Record<string, unknown>;

/** The states that wait in turn for the end of a period. The timer of each ends `before` that many periods earlier. */
export function waitsOf({ state, isSplit, form, key }: Shape) {
  const names = isSplit ? [state, `${state}Noticed`] : [state];
  // Each fixed delay has two seconds to spare for the errors of two clocks.
  const fixedMs = PERIOD_MS / names.length + 2_000 + 2 * key;
  return names.map((name, at) => {
    const before = (names.length - 1 - at) / 2;
    return { name, before, key: form === 'fixed' ? fixedMs + at : `${before > 0 ? 'notice' : 'renewal'}${key}` };
  });
}

const without = (old: Fields, names: readonly string[]) =>
  Object.fromEntries(Object.entries(old).filter(([name]) => !names.includes(name)));

/** Correct ways to rename a field. */
const RENAMES: readonly ((old: Fields, from: string, to: string) => Fields)[] = [
  (old, from, to) => ({ ...without(old, [from]), [to]: old[from] }),
  (old, from, to) => ({ ...old, [to]: old[to] ?? old[from], [from]: undefined }),
];
const RESULTS: readonly ((fields: Fields) => Fields)[] = [(fields) => fields, structuredClone, Object.freeze];

/** The versions of an app's machine, which a developer writes at random. */
export class Releases {
  /** Version 1 comes first. */
  readonly all: Release[];
  readonly #random: RandomStream;
  readonly #forms: readonly Form[];
  readonly #hasShapes: boolean;

  constructor(random: RandomStream, forms: readonly Form[], hasShapes: boolean) {
    this.#hasShapes = hasShapes;
    this.#random = random;
    this.#forms = forms;
    const names = { state: 'active', key: 1, customer: 'customer_id', lengths: ['length1'], receipt: 'paid' };
    this.all = [{ shape: { ...names, isSplit: false, hasCard: true, form: forms[0] as Form }, migration: {} }];
  }

  shapeOf(version = this.all.length): Shape {
    return (this.all[version - 1] as Release).shape;
  }

  /** The option `migrate` of a version. */
  migrationsOf(version: number): Record<number, Migration> {
    const entries = this.all
      .slice(1, version)
      .map(({ migration, correction = migration }, at) => [at + 1, at + 2 < version ? correction : migration]);
    return Object.fromEntries(entries);
  }

  /** Adds a version with a correct migration, and returns its number. */
  add(wanted: Shape): number {
    const old = this.shapeOf();
    const shape = { ...wanted, hasCard: wanted.hasCard && old.hasCard };
    const added = Object.fromEntries(
      shape.lengths.filter((name) => !old.lengths.includes(name)).map((name) => [name, PERIOD_MS]),
    );
    const isConstant = this.#hasShapes && this.#random.chance(0.5);
    const defaults = isConstant ? added : {};
    const migration = { ...this.#moveTimers(old, shape), ...this.#moveFields(old, shape, isConstant ? {} : added) };
    if (old.receipt === shape.receipt) return this.all.push({ shape, migration, defaults });
    const output = (receipt: Fields) => ({ isLast: receipt.isLast, [shape.receipt]: receipt[old.receipt] });
    const actors = { charge: { ...migration.actors?.charge, output } };
    return this.all.push({ shape, migration: { ...migration, actors }, defaults });
  }

  /** Returns the shape of the last version after `changes`. */
  changed(changes: readonly Change[]): Shape {
    const random = this.#random;
    const old = this.shapeOf();
    const next = this.all.length + 1;
    const edits: Record<Change, Partial<Shape>> = {
      'renamed state': { state: `active${next}` },
      'split state': { isSplit: !old.isSplit },
      'changed delay': { form: random.pick(this.#forms), key: next },
      'added field': { lengths: [...old.lengths, `length${next}`] },
      'renamed field': { customer: random.pick(SPELLINGS.filter((each) => each !== old.customer)) },
      'erased field': { hasCard: false },
    };
    return Object.assign({ ...old }, ...changes.map((change) => edits[change]));
  }

  /** Adds a version that adds a field with a wrong migration, and then its repair. Returns both numbers. */
  addMistake(mistake: Mistake): [wrong: number, repaired: number] {
    const shape = this.changed(['added field']);
    const added = { [shape.lengths.at(-1) as string]: PERIOD_MS };
    const wrong: Record<Mistake, Migration> = {
      'forgotten field': {},
      'dropped field': { context: (old) => ({ ...without(old, [shape.customer]), ...added }) },
      'partial context': { context: () => added },
    };
    const actors = { charge: { input: (old: Fields) => old } };
    const from = this.all.length;
    const migration = { ...wrong[mistake], actors };
    // A shape refuses each result of the wrong migration, so the app can correct that entry.
    const correction: Migration = { context: (old) => ({ ...old, ...added }), actors };
    const repair: Migration = { recover: (old, dropped) => ({ ...added, ...dropped[from], ...old }), actors };
    if (this.#hasShapes) this.all.push({ shape, migration, correction }, { shape, migration: {} });
    else this.all.push({ shape, migration }, { shape, migration: repair });
    return [from + 1, from + 2];
  }

  #moveTimers(old: Shape, shape: Shape): Migration {
    const waits = waitsOf(shape);
    const states = {} as Record<string, string>;
    const delays = {} as Fields;
    // A cancelled timer starts again, because its state has gained a delay.
    const isCancelled = this.#random.chance(0.2);
    // A stored deadline keeps its time under a new name, so it must be cancelled if that name means another time.
    const mayBeDeadline = this.all.some((each) => each.shape.form === 'deadline');
    for (const [at, { name, key, before }] of waitsOf(old).entries()) {
      const next = waits[Math.min(at, waits.length - 1)] as (typeof waits)[number];
      if (next.name !== name) states[name] = next.name;
      const mustCancel = mayBeDeadline && next.before !== before;
      if (next.key !== key) delays[key] = isCancelled || mustCancel ? null : next.key;
    }
    return { states, delays: delays as NonNullable<Migration['delays']> };
  }

  #moveFields(old: Shape, shape: Shape, added: Fields): Migration {
    const erased = old.hasCard && !shape.hasCard ? ['card'] : [];
    const removed = [...old.lengths.filter((name) => !shape.lengths.includes(name)), ...erased];
    const rename = this.#random.pick(RENAMES);
    const finish = this.#random.pick(RESULTS);
    const isRenamed = old.customer !== shape.customer;
    if (Object.keys(added).length + removed.length === 0 && !isRenamed) return {};
    const context = (fields: Fields) =>
      finish({
        ...without(isRenamed ? rename(fields, old.customer, shape.customer) : fields, removed),
        ...added,
      });
    // The input of a charge is the whole context. It needs no conversion for a new field.
    if (!isRenamed && removed.length === 0) return { context };
    const drops = this.#random.chance(0.5) ? erased : [...removed, ...(isRenamed ? [old.customer] : [])];
    return { context, drops, actors: { charge: { input: context } } };
  }
}
