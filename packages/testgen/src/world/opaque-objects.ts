import { isObject, isPlain } from '@synod/protocol/internal/values';
import { isMachine } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { instance } from '../values/instance.ts';
import type { ValueInterner } from '../values/interner.ts';
import { maskedContexts } from './masked.ts';
import { besideContexts, commonOf, DIFFERENT, type ValuePath } from './twin.ts';
import type { LazySubjectStep } from './world.ts';

/** The place of an instance whose insides differ when a step is repeated. */
export interface OpaqueObject {
  readonly machine: AnyStateMachine;
  readonly path: ValuePath;
  readonly className: string;
  /** The own fields that do not differ. Undefined if code can read the rest without naming a member. */
  readonly stableFields: readonly string[] | undefined;
}

/**
 * Masks the instances in contexts whose insides differ between two runs of a step, such as those that a library
 * numbers. Two runs cannot show that nothing depends on the insides, so a check must ask that for each of `places`.
 */
export class OpaqueObjects {
  readonly #values: ValueInterner;
  readonly #places = new Map<string, OpaqueObject>();
  /** The ids of the masked instances. Actions, inputs and events may pass these on. */
  readonly #masked = new Set<number>();

  constructor(values: ValueInterner) {
    this.#values = values;
  }

  get places(): readonly OpaqueObject[] {
    return [...this.#places.values()];
  }

  /** Returns whether two results of a step differ only in such instances. If so, masks them. */
  mask(one: LazySubjectStep, other: LazySubjectStep): boolean {
    const others = [...other.world.open.actors.values()];
    const found: OpaqueObject[] = [];
    const contexts = [...one.world.open.actors.values()].map(({ ref, snapshot: { context } }, at) => {
      const machine: unknown = ref.logic;
      const masked = commonOf(context, others[at]?.snapshot.context, this.#values, (a, b, path) => {
        if (!isMachine(machine) || !isInstance(a) || !isInstance(b) || a.constructor !== b.constructor)
          return DIFFERENT;
        const stable = this.#stableFieldsOf(a, b);
        const className = a.constructor?.name ?? '';
        found.push({ machine, path, className, stableFields: showsItself(a) ? undefined : Object.keys(stable) });
        this.#masked.add(this.#values.of(a));
        return instance(className, stable);
      });
      return { context, masked };
    });
    if (this.#masked.size === 0 || contexts.some(({ masked }) => masked === DIFFERENT)) return false;
    const passedOn = (a: unknown) => (this.#masked.has(this.#values.of(a)) ? a : DIFFERENT);
    if (commonOf(restOf(one), restOf(other), this.#values, passedOn) === DIFFERENT) return false;
    for (const { context, masked } of contexts) if (masked !== context) maskedContexts.set(context as object, masked);
    for (const each of found)
      this.#places.set(JSON.stringify([each.machine.id, each.path, each.className, each.stableFields]), each);
    return true;
  }

  #stableFieldsOf(a: object, b: object): object {
    const isStable = ([key, value]: [string, unknown]) =>
      typeof value !== 'function' && this.#values.of(value) === this.#values.of(Reflect.get(b, key));
    return Object.fromEntries(Object.entries(a).filter(isStable));
  }
}

const isInstance = (value: unknown): value is object => isObject(value) && !isPlain(value);

/** Whether an operator or a loop gets at the contents of an object, as with a `Date` or a `Map`. */
const showsItself = (value: object): boolean =>
  Symbol.iterator in value ||
  Symbol.toPrimitive in value ||
  value.toString !== Object.prototype.toString ||
  value.valueOf !== Object.prototype.valueOf;

const restOf = (step: LazySubjectStep): unknown => [
  besideContexts(step),
  step.world.open.timers.map(({ event }) => event),
];
