import { DATE_PROTOTYPE } from '@synod/statechart/internal';
import { Constant } from './constant.ts';
import { Created } from './created.ts';
import { EACH, EVERYTHING, EventPlace, type Key } from './place.ts';
import { BuiltIn, type Site } from './scope.ts';
import { Shaped } from './shape.ts';
import {
  Cell,
  Container,
  deep,
  dependingOn,
  derived,
  either,
  FORMS,
  type Form,
  isOnly,
  itemsOf,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  PRIMITIVE,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

/** A Set, Map or other instance that the function itself has created. Changing it changes no context. */
export const NEW_INSTANCE: Form = { kind: 'data' };

const PROTOTYPES: Readonly<Record<string, object>> = {
  array: Array.prototype,
  set: Set.prototype,
  string: String.prototype,
  number: Number.prototype,
  boolean: Boolean.prototype,
  date: DATE_PROTOTYPE,
  invalidDate: DATE_PROTOTYPE,
  object: Object.prototype,
};

export const isInherited = ({ kind }: Form, name: string): boolean => name in (PROTOTYPES[kind] ?? {});

/** A call, as the models of built-in functions see it. */
export interface Call {
  readonly effects: FunctionEffects;
  readonly site: Site;
  readonly receiver: Value;
  readonly args: readonly Value[];
  /** Calls a function value. */
  invoke(callee: Value, args: readonly Value[]): Value;
}

/** A way to leave code early. `break` and `continue` are jumps. */
export type Exit = 'return' | 'throw' | 'jump';

/** What one function of a machine can do besides returning a value, and the basic operations that record it. */
export class FunctionEffects {
  /** What its sent events and enqueued actions depend on. */
  readonly deciding = new Cell();
  /** What decides whether it throws or loops, and what it passes to code that the analysis cannot follow. */
  readonly risks = new Cell();
  /** The objects that it assigns to the context through `enqueue`. */
  readonly updates = new Cell();
  /** The objects that it changes in place. */
  readonly changed = new Cell();
  /** The actions and guards from elsewhere that it enqueues or checks, and whether it may name a delay. */
  readonly uses = { actions: new Set<unknown>(), guards: new Set<unknown>(), delays: false };
  /** The first argument that XState passes to the machine's functions. */
  readonly args: Value;
  /** The clock and the random numbers, if unseen code can have read them. */
  ambient = NOTHING;
  /** What decides whether the current expression is evaluated. */
  control = NOTHING;
  mutatesContext = false;

  constructor(args: Value) {
    this.args = args;
  }

  under<T>(condition: Value, work: () => T): T {
    const { control } = this;
    this.control = derived(control, condition);
    const result = work();
    this.control = control;
    return result;
  }

  risk(...values: readonly Value[]): void {
    this.risks.add(derived(this.control, ...values));
  }

  throw(error: Value): void {
    this.risk(deep(error));
  }

  /** The errors that a `catch` clause can get. */
  get caught(): Value {
    return FORMS.code;
  }

  /** Evaluates code whose errors are caught. */
  catching<T>(work: () => T): T {
    return work();
  }

  // The next six methods show the paths through the code. They matter only to an analysis of order.

  /** Evaluates code for each of several choices, of which a run takes one. */
  oneOf<T, R>(choices: readonly T[], work: (choice: T) => R): R[] {
    return choices.map(work);
  }

  /** Evaluates code that a run may skip, or leave with a jump. */
  maybe<T>(work: () => T): T {
    return work();
  }

  leave(_exit: Exit): void {}

  /** Evaluates a `try` statement, whose handler and finalizer concern only the code within it. */
  attempt<T>(work: () => T): T {
    return work();
  }

  /** Evaluates code that runs only after an error. */
  recover<T>(work: () => T): T {
    return work();
  }

  /** Evaluates code that follows each way out of a `try` block. */
  finalize<T>(work: () => T): T {
    return work();
  }

  decide(...values: readonly Value[]): void {
    this.deciding.add(derived(this.control, deep(...values)));
  }

  giveUp(): void {
    this.decide(dependingOn(EVERYTHING));
  }

  /** Records the use of an object, which can throw or run a getter. */
  touch(value: Value): void {
    if (mayBe(value, ...NULLISH, ...OPAQUE)) this.risk(value, mayBe(value, 'code') ? this.ambient : NOTHING);
  }

  read(owner: Value, key: Key): Value {
    this.touch(owner);
    return mapForms(without(owner, ...NULLISH), (form) => {
      const field = fieldOf(form, key);
      // A cache in a closure has other contents than when it was analysed.
      const isCache = form instanceof Constant && this.changed.value.forms.has(form) && !isOnly(field, 'function');
      return isCache ? either(field, FORMS.code) : field;
    });
  }

  /** Returns the items that a loop or a spread gets. */
  iterate(value: Value): Value {
    if (!isOnly(value, 'array', 'set', 'string')) this.risk(value);
    this.touch(value);
    return itemsOf(value);
  }

  /** Returns what a comparison with `===` depends on. */
  compare(a: Value, b: Value): Value {
    return derived(FORMS.boolean, isOnly(a, ...PRIMITIVE) || isOnly(b, ...PRIMITIVE) ? either(a, b) : deep(a, b));
  }

  /** Returns what a comparison with `==`, `<` or the like depends on. */
  compareConverted(a: Value, b: Value, _operator: string): Value {
    return derived(FORMS.boolean, this.convert(a, b));
  }

  /** Converts values to primitives, and returns what the result depends on. */
  convert(...values: readonly Value[]): Value {
    const all = deep(...values);
    if (mayBe(all, 'code', 'function')) this.risk(all, this.ambient);
    else if (mayBe(all, ...OPAQUE)) this.risk(all);
    return derived(NOTHING, all);
  }

  /** Changes objects in place. `how` is what else the change depends on. */
  write(target: Value, key: Key, value: Value, how = NOTHING): void {
    const cause = derived(this.control, target, how);
    this.changed.add(target);
    for (const form of target.forms) {
      if (form instanceof Created) {
        form.assign(key, derived(value, cause));
        form.layout.add(cause);
        continue;
      }
      const old = deep(derived(valueOfForm(form), target));
      this.touch(derived(valueOfForm(form), target));
      this.risk(old, deep(value), cause);
      if (form.kind === 'function') this.giveUp();
      if (form instanceof Shaped) form.shape.add(FORMS.code);
      if (form instanceof Shaped && form.kind === 'object') form.shape.addFields([], () => FORMS.code);
      const isShared = form !== NEW_INSTANCE && !PRIMITIVE.includes(form.kind as 'null');
      this.mutatesContext ||=
        isShared && [...old.sources].some(({ parent, root }) => parent && !(root instanceof EventPlace));
      this.release(value);
    }
  }

  /** Records that an opaque value refers to these objects, so that any change through it can reach them. */
  release(value: Value): void {
    const all = deep(value);
    for (const form of all.forms)
      if (form instanceof Created) form.assign(EACH, derived(mayBe(all, 'code') ? FORMS.code : FORMS.data, all));
  }
}

function fieldOf(form: Form, key: Key): Value {
  const { kind } = form;
  if (form instanceof BuiltIn && key !== EACH && !form.name.includes('.'))
    return /^[A-Z][A-Z_\d]*$/.test(key) ? FORMS.number : BuiltIn.named(`${form.name}.${key}`);
  if (kind === 'actor') return key === 'id' || key === 'sessionId' ? FORMS.string : FORMS.actor;
  if (kind === 'data') return FORMS.data;
  if (kind === 'code' || kind === 'function') return FORMS.code;
  if (key === 'length' && kind === 'string') return FORMS.number;
  if ((key === 'length' && kind === 'array') || (key === 'size' && kind === 'set'))
    return derived(FORMS.number, (form as Container).keys());
  const missing = key !== EACH && isInherited(form, key) ? FORMS.code : FORMS.undefined;
  const isIndex = key === EACH || /^\d+$/.test(key);
  if (!(form instanceof Container)) return either(missing, kind === 'string' && isIndex ? FORMS.string : NOTHING);
  if (kind === 'array' && !isIndex && !(form instanceof Created)) return missing;
  const field = derived(form.own(key), key === EACH || kind === 'array' ? form.keys() : NOTHING);
  return mayBe(field, 'absent') ? either(without(field, 'absent'), missing) : field;
}

/** Creates a list whose length and order depend on `layout`. */
export function listOf(site: Site, items: Value, ...layout: readonly Value[]): Value {
  const list = site.create('array');
  list.assign(EACH, derived(items, ...layout));
  list.layout.add(derived(NOTHING, ...layout));
  return valueOfForm(list);
}

/** Models a call of code that the analysis cannot follow. It may throw, call its arguments and change them. */
export function callUnseen(call: Call): Value {
  const { effects, receiver, args } = call;
  const all = handOver(call, FORMS.code);
  effects.risk(effects.ambient);
  const canEnqueue = [...all.forms].some((form) => form instanceof BuiltIn && /^(enqueue|check)/.test(form.name));
  if (canEnqueue || mayBe(all, 'actor')) effects.giveUp();
  for (const each of [receiver, ...args])
    effects.write(without(deep(each), ...PRIMITIVE, 'function'), EACH, FORMS.code, all);
  return derived(FORMS.code, all, effects.ambient);
}

/** Models a function of JavaScript that has no model of its own, and does not change its arguments. */
export function callNative(call: Call, result = FORMS.data): Value {
  const { effects, receiver, args } = call;
  const given = deep(receiver, ...args.map((each) => without(each, 'function')));
  const all = handOver(call, FORMS.data);
  if (mayBe(given, 'code', 'actor', 'function') || mayBe(all, 'code', 'actor')) return callUnseen(call);
  if (!isOnly(result, ...PRIMITIVE)) effects.release(all);
  return derived(result, all);
}

/** Calls the functions among the arguments, and makes everything that the callee gets a risk. */
function handOver({ effects, receiver, args, invoke }: Call, passed: Value): Value {
  const callbacks = either(...args).forms;
  const given = deep(receiver, ...args.map((each) => without(each, 'function')));
  const functions = [...callbacks, ...given.forms].filter(({ kind }) => kind === 'function');
  const argument = derived(passed, given);
  const resultOf = (form: Form) => {
    if (form instanceof Container) return invoke(valueOfForm(form), Array(6).fill(argument));
    return form instanceof BuiltIn ? valueOfForm(form) : FORMS.code;
  };
  const results = effects.under(given, () => functions.map(resultOf));
  const all = deep(given, ...results);
  effects.risk(all, mayBe(all, 'function') ? effects.ambient : NOTHING);
  return all;
}
