import { isObject, isPlain } from '@synod/protocol/internal/values';
import { isMachine } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { instance } from '../values/instance.ts';
import type { ValueInterner } from '../values/interner.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { maskedContexts } from './masked.ts';
import { besideContexts, commonOf, DIFFERENT, type ValuePath } from './twin.ts';
import type { LazySubjectStep } from './world.ts';

/** The place of an instance whose insides differ when a step is repeated. */
export interface OpaqueObject {
  readonly machine: AnyStateMachine;
  readonly path: ValuePath;
  readonly className: string;
}

/**
 * Masks the instances in contexts whose insides differ between two runs of a step, such as those that a library
 * numbers. Two runs cannot show that nothing depends on the insides, so a check must ask that for each of `places`.
 */
export class OpaqueObjects {
  readonly #values: ValueInterner;
  readonly #places = new Map<string, OpaqueObject>();
  /** Two machines can have the same `id`. */
  readonly #idOf = memoizeWeak((_: AnyStateMachine) => this.#places.size);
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
        const className = a.constructor?.name ?? '';
        found.push({ machine, path, className });
        this.#masked.add(this.#values.of(a));
        return instance(className, this.#stableFieldsOf(a, b));
      });
      return { context, masked };
    });
    if (this.#masked.size === 0 || contexts.some(({ masked }) => masked === DIFFERENT)) return false;
    const passedOn = (a: unknown) => (this.#masked.has(this.#values.of(a)) ? a : DIFFERENT);
    if (commonOf(restOf(one), restOf(other), this.#values, passedOn) === DIFFERENT) return false;
    for (const { context, masked } of contexts) if (masked !== context) maskedContexts.set(context as object, masked);
    for (const each of found)
      this.#places.set(JSON.stringify([this.#idOf(each.machine), each.path, each.className]), each);
    return true;
  }

  #stableFieldsOf(a: object, b: object): object {
    const isStable = ([key, value]: [string, unknown]) =>
      typeof value !== 'function' && this.#values.of(value) === this.#values.of(Reflect.get(b, key));
    return Object.fromEntries(Object.entries(a).filter(isStable));
  }
}

const isInstance = (value: unknown): value is object => isObject(value) && !isPlain(value);

const restOf = (step: LazySubjectStep): unknown => [
  besideContexts(step),
  step.world.open.timers.map(({ event }) => event),
];
