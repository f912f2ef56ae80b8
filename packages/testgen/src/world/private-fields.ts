import { isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { hiddenPartsOf } from '../code/captured.ts';

/** Reading private fields is slow, so only the first instances of each class are watched. */
const MAX_INSTANCES = 3;

const fieldsOf = (instance: object) =>
  hiddenPartsOf(instance)?.flatMap((field) => {
    if (isMap(field) || isSet(field)) return [...field.entries()].flat();
    return isPlain(field) ? Object.entries(field).flat() : [field];
  });

/**
 * Notices steps that change private fields in place.
 * Such a change cannot be undone, so it reaches all states with the instance.
 */
export class PrivateFieldWatch {
  /** The names of the classes whose instances have changed. */
  readonly changed = new Set<string>();
  readonly #fields = new Map<object, readonly unknown[]>();

  /** Compares the watched instances with their first fields, and then watches those in `contexts`. */
  look(contexts: readonly unknown[]): void {
    for (const [instance, first] of this.#fields) {
      const fields = fieldsOf(instance) ?? [];
      if (fields.length !== first.length || fields.some((each, at) => !Object.is(each, first[at])))
        this.changed.add(instance.constructor.name);
    }
    const values = new Set(contexts);
    for (const value of values) {
      if (isPlain(value))
        for (const name of Object.getOwnPropertyNames(value))
          values.add(Object.getOwnPropertyDescriptor(value, name)?.value);
      else if (isMap(value) || isSet(value)) for (const item of value.values()) values.add(item);
      else if (typeof value === 'object' && value !== null) this.#watch(value);
    }
  }

  #watch(instance: object): void {
    const others = [...this.#fields.keys()].filter((each) => each.constructor === instance.constructor);
    const fields = others.length < MAX_INSTANCES && !others.includes(instance) && fieldsOf(instance);
    if (fields) this.#fields.set(instance, fields);
  }
}
