import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { copyData } from './copy-data.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { withWallClock } from './wall-clock.ts';

// Calls a function as `context` with an actor's own context as its input.

/** So many values of a context are tried for a field of the input that it lacks. */
const MAX_STAND_INS = 32;

const SPREAD_MARK = 'a field that only a spread copies';

/** The first allowed value of each field of the input for which the JSON Schema of `schemas.input` has a list. */
function listedValuesOf({ schemas }: AnyStateMachine): object {
  const { jsonSchema } = Object(Object(Object(schemas).input)['~standard']);
  const properties: object = unlessThrown(() => jsonSchema?.input({ target: 'draft-07' }).properties) ?? {};
  return Object.fromEntries(
    Object.entries(properties).flatMap(([key, field]) => (field?.enum ? [[key, field.enum[0]]] : [])),
  );
}

/**
 * Inputs that have copies of the fields of a context, but none for a spread.
 * Any other field has a listed value. Or else it is a placeholder, undefined, a value of the context, which may have
 * had another name, or a URL.
 */
export function inputsLike(machine: AnyStateMachine, own: object, onRead?: (key: string) => void): object[] {
  const context = { ...listedValuesOf(machine), ...own };
  const values = Object.values(own).slice(0, MAX_STAND_INS);
  return [createPlaceholder(), undefined, ...values, 'https://a.invalid/'].map((other) => {
    const get = (_: object, key: string | symbol): unknown => {
      if (typeof key === 'symbol' || key in {} || key === 'then') return Reflect.get({}, key);
      onRead?.(key);
      return copyData(key in context ? Reflect.get(context, key) : other);
    };
    return new Proxy({}, { get, has: (_, key) => key in context || other !== undefined });
  });
}

/** The top-level fields that a function makes of a context, and those that it reads. Undefined if it always throws. */
export function fieldsForOwnInput(machine: AnyStateMachine, context: object) {
  const factory = machine.config.context as ContextFactory;
  const reads = new Set<string>();
  const call = (input: object) =>
    withWallClock(
      () => 0,
      () => contextFor(factory, input),
    );
  for (const input of inputsLike(machine, context, (key) => reads.add(key))) {
    const made = call(input);
    if (made) return { names: Object.keys(made), reads: [...reads] };
  }
  // `structuredClone` refuses a proxy. A spread of this input would show the fields that steps have added.
  const made = call({ ...copyData(context), [SPREAD_MARK]: true });
  return made && !(SPREAD_MARK in Object(made)) ? { names: Object.keys(made), reads: Object.keys(context) } : undefined;
}
