import type { Callable } from '../code/source.ts';
import { Created } from '../interpreter/created.ts';
import { FunctionEffects, NEW_INSTANCE } from '../interpreter/effects.ts';
import { EACH, type Key } from '../interpreter/place.ts';
import {
  Cell,
  Container,
  either,
  FORMS,
  type Form,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  type Value,
  valueOfForm,
  without,
} from '../interpreter/value.ts';
import { entryOf } from '../values/memoize.ts';
import { Reference } from './reference.ts';

/** Where something happens within a function and its helpers. */
export interface Position {
  /** The function or helper that has the code. */
  readonly fn: Callable;
  /** The call in the function itself that leads there, such as `service.remove`. */
  readonly title: string;
  /** Whether the function ignores the result of that call. */
  readonly isDiscarded: boolean;
  /** Whether the code is in a closure that the function only creates. */
  readonly isDeferred: boolean;
  /** Whether the code is part of XState. */
  readonly isInXState?: boolean;
}

export interface RecordedCall extends Position {
  /** A `method` has the name of one of JavaScript or XState, and was taken for it. `foreign` code was not followed. */
  readonly kind: 'method' | 'send' | 'foreign';
  readonly callee: Reference | undefined;
  /** The references within the arguments. */
  readonly passed: readonly Reference[];
  /** The arguments that are references themselves, by position. */
  readonly given: readonly (Reference | undefined)[];
}

/** `computes` stands for a call of a built-in function that has no model, `dropsAction` for `assign(…);`. */
type Trait = 'logs' | 'throws' | 'computes' | 'isAsync' | 'awaits' | 'entersMethod' | 'dropsAction';

/** The result of a function that creates a built-in action, such as `assign`. */
export const NEW_ACTION: Value = valueOfForm({ kind: 'data' });

/** The result of a built-in function without a model, such as a Map. It may hold its contents at any depth. */
export class Collection extends Container {
  readonly kind = 'data';
  readonly contents = new Cell();

  own(): Value {
    return either(valueOfForm(this), this.contents.value, FORMS.absent);
  }
}

/** Returns the forms of a value, and of the parts of the objects that the function has created. */
export function formsWithin(value: Value): readonly Form[] {
  const forms = new Set(value.forms);
  for (const form of forms)
    if (form instanceof Created || form instanceof Collection) for (const part of form.own(EACH).forms) forms.add(part);
  return [...forms];
}

export const referencesIn = (value: Value): readonly Reference[] =>
  formsWithin(value).filter((form) => form instanceof Reference);

/** Records what a function does with the values that it has not created. */
export class Usage extends FunctionEffects {
  /** The parts of its arguments, the outer variables and the globals that it evaluates. */
  readonly reads = new Map<Reference, Position>();
  /** The fields and outer variables that it changes in place, each with the functions that do so. */
  readonly changes = new Map<Reference, Set<Callable>>();
  /** The changes whose result it uses, as in `id = next++`. */
  readonly counters = new Set<Reference>();
  /** The values that it stores in outer variables, or leaves to a library. */
  readonly escapes = new Set<Reference>();
  /** The values that it tests for truth. */
  readonly tested = new Set<Reference>();
  /** The values that it computes with, or passes to XState. */
  readonly converted = new Set<Reference>();
  /** The event types for each way to send, such as `raise` or `self.send`. Undefined stands for a computed type. */
  readonly sends = new Map<string, Set<string | undefined>>();
  /** The titles of the calls that lead to a generator of ids. */
  readonly idCalls = new Set<string>();
  readonly traits = new Set<Trait>();
  calls: RecordedCall[] = [];
  /** The values that its own code reads a member of in each call, so that it throws if one is null or undefined. */
  needed: Value[] = [];
  comparisons: (readonly [own: Value, other: Value, isOrdered: boolean])[] = [];
  position: Position;
  mayThrow = false;
  /** Counts the ways in which the executors of promises may reject. */
  rejections = 0;
  readonly fn: Callable;
  /** The changes that a helper may make to its own object instead, with the call that leads there. */
  readonly #doubtful = new Map<Reference, string>();
  readonly #thrown = new Cell();

  constructor(fn: Callable, args: Value) {
    super(args);
    this.fn = fn;
    this.position = { fn, title: fn.name, isDiscarded: false, isDeferred: false };
  }

  at<T>(change: Partial<Position>, work: () => T): T {
    const { position } = this;
    this.position = { ...position, ...change };
    const result = work();
    this.position = position;
    return result;
  }

  override risk(): void {
    this.mayThrow = true;
  }

  /** Records a failure that the code shows, such as a `throw`. A `risk` only cannot be ruled out. */
  fail(): void {
    this.risk();
  }

  override throw(error: Value): void {
    this.traits.add('throws');
    this.#thrown.add(
      mapForms(error, (form) => (FORMS.data.forms.has(form) || form.kind === 'code' ? NOTHING : valueOfForm(form))),
    );
    this.fail();
  }

  override get caught(): Value {
    return either(valueOfForm(NEW_INSTANCE), this.#thrown.value);
  }

  override catching<T>(work: () => T): T {
    const { mayThrow } = this;
    this.mayThrow = false;
    const result = work();
    this.mayThrow = mayThrow;
    return result;
  }

  /** Evaluates the code of a promise. Foreign code in the result stands for a promise that may reject. */
  promising(work: () => Value): Value {
    return this.catching(() => either(work(), this.mayThrow ? FORMS.code : NOTHING));
  }

  override touch({ forms }: Value): void {
    for (const form of forms) if (mayBeMissing(form)) this.risk();
  }

  override compare(a: Value, b: Value, isOrdered = false): Value {
    this.comparisons.push([a, b, isOrdered], [b, a, isOrdered]);
    return FORMS.boolean;
  }

  override compareConverted(a: Value, b: Value, operator: string): Value {
    return this.compare(a, b, /[<>]/.test(operator));
  }

  test({ forms }: Value): Value {
    for (const form of forms) if (form instanceof Reference) this.tested.add(form);
    return FORMS.boolean;
  }

  override convert(...values: readonly Value[]): Value {
    for (const each of referencesIn(either(...values))) this.converted.add(each);
    return NOTHING;
  }

  override read(owner: Value, key: Key): Value {
    this.touch(owner);
    return mapForms(owner, (form) =>
      form instanceof Reference || form instanceof Collection
        ? either(without(form.own(key), 'absent'), key === EACH && isOuter(form) ? FORMS.undefined : NOTHING)
        : super.read(valueOfForm(form), key),
    );
  }

  override write(target: Value, key: Key, value: Value): void {
    this.touch(target);
    this.changed.add(target);
    for (const form of target.forms) {
      if (form instanceof Created) form.assign(key, value);
      else if (form instanceof Collection) form.contents.add(value);
      else if (form instanceof Reference) {
        form.stored.assign(key, value);
        this.noteChange(form.at(key), value, mayBe(target, 'object', 'array'));
      } else if (mayBe(valueOfForm(form), ...OPAQUE, 'function')) this.noteCall('foreign', undefined, [value]);
    }
  }

  noteChange(target: Reference, value: Value, mayBeLocal = false): void {
    const isFirst = !this.changes.has(target);
    if (!mayBeLocal || this.position.fn === this.fn) this.#doubtful.delete(target);
    else if (isFirst) this.#doubtful.set(target, this.position.title);
    entryOf(this.changes, target, () => new Set<Callable>()).add(this.position.fn);
    if (target.origin !== 'argument')
      for (const each of referencesIn(value)) if (each !== target) this.escapes.add(each);
  }

  /** Libraries often replace an argument with its copy. If one was only partly followed, the argument escapes. */
  settleDoubts(): void {
    for (const [change, title] of this.#doubtful) {
      if (!change.parent || !this.calls.some((call) => call.kind === 'foreign' && call.title === title)) continue;
      this.changes.delete(change);
      this.escapes.add(change.parent);
    }
  }

  noteRead({ forms }: Value): void {
    if (this.position.isDeferred) return;
    for (const form of forms)
      if (form instanceof Reference && !this.reads.has(form)) this.reads.set(form, this.position);
  }

  noteCall(kind: RecordedCall['kind'], callee: Reference | undefined, args: readonly Value[]): void {
    const given = args.map(({ forms }) => [...forms].find((form) => form instanceof Reference));
    this.calls.push({ ...this.position, kind, callee, given, passed: referencesIn(either(...args)) });
  }
}

export const isOuter = (form: Form): form is Reference => form instanceof Reference && form.origin === 'outer';

/** Globals, and the fields that XState passes, are taken to exist. */
function mayBeMissing(form: Form): boolean {
  if (!(form instanceof Reference)) return form !== NEW_INSTANCE && mayBe(valueOfForm(form), ...NULLISH, ...OPAQUE);
  if (form.origin === 'outer') return form.resolve().length === 0 || form.resolve().some((value) => value == null);
  return form.path.length > (form.origin === 'argument' ? 2 : 1);
}
