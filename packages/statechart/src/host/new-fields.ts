import type { AnyStateMachine } from 'xstate';
import { isPlainObject } from '../realms.ts';
import { constantsAmong } from './constant-fields.ts';
import { copyOfInitial } from './copy-data.ts';
import {
  type FormerFields,
  fieldAt,
  hasFieldAt,
  initialContextOf,
  isSpreadName,
  pathOfName,
} from './initial-fields.ts';
import { inputDefaultOf } from './input-fields.ts';
import { initialContextFor } from './own-fields.ts';
import type { ContextFactory } from './placeholder.ts';

// Gives a stored context the initial values of the fields that its machine has gained.

/**
 * The values of the initial fields that a context lacks, and that are not among the `former` ones of the machine that
 * stored it. An object as `context` also gives each of its top-level fields.
 */
export function newFieldsOf(
  machine: AnyStateMachine,
  context: unknown,
  { names: former, reads }: FormerFields,
): Map<string, unknown> {
  const initial = initialContextOf(machine);
  const isFunction = typeof machine.config.context === 'function';
  const isGiven = (name: string) =>
    (former && !former.includes(name) && !(isSpreadName(name) && former.includes(pathOfName(name)))) ||
    (!isFunction && Object.hasOwn(initial.context as object, name));
  const lacking = initial.names.filter((name) => isGiven(name) && hasFieldAt(context, pathOfName(name)) === false);
  if (!isFunction || lacking.length === 0)
    return new Map(lacking.map((name) => [name, fieldAt(initial.context, name)]));
  const values = constantsAmong(lacking, machine.config.context as ContextFactory, context);
  for (const field of lacking.map(pathOfName)) {
    const value = values.has(field) ? undefined : inputDefaultOf(machine, field, context, reads);
    if (value !== undefined) values.set(field, value);
  }
  return values;
}

/** A copy of a context with the `values` of new fields. */
export function withInitialValues(
  machine: AnyStateMachine,
  context: unknown,
  values: ReadonlyMap<string, unknown>,
): unknown {
  const fill = (own: object, initial: object, prefix: string): object => {
    const parts = Object.entries(initial).flatMap(([key, value]) => {
      const part: unknown = Reflect.get(own, key);
      if (values.has(prefix + key)) return [[key, copyOfInitial(values.get(prefix + key))]];
      const hasNew = isPlainObject(part) && [...values.keys()].some((field) => field.startsWith(`${prefix}${key}.`));
      return hasNew ? [[key, fill(part, Object(value), `${prefix}${key}.`)]] : [];
    });
    return { ...own, ...Object.fromEntries(parts) };
  };
  if (values.size === 0) return context;
  const initial = initialContextFor(machine, context);
  return fill(context as object, { ...Object(initial.whole), ...Object(initial.context) }, '');
}
