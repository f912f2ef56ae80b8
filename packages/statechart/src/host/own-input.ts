import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { copyData } from './copy-data.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { withWallClock } from './wall-clock.ts';

// Calls a function as `context` with an actor's own context as its input.

/** So many values of a context are tried for a field of the input that it lacks. */
const MAX_STAND_INS = 32;

const SPREAD_MARK = 'a field that only a spread copies';

/** Values for the fields of the input that a context lacks, from each `enum` in the JSON Schema of `schemas.input`. */
function listedValuesFor({ schemas }: AnyStateMachine, context: object): object[] {
  const { jsonSchema } = Object(Object(Object(schemas).input)['~standard']);
  const properties: object = unlessThrown(() => jsonSchema?.input({ target: 'draft-07' }).properties) ?? {};
  const lists = Object.entries(properties).flatMap(([key, field]): [string, unknown[]][] =>
    field?.enum && !(key in context) ? [[key, field.enum.slice(0, MAX_STAND_INS)]] : [],
  );
  const first = Object.fromEntries(lists.map(([key, values]) => [key, values[0]]));
  return [first, ...lists.flatMap(([key, values]) => values.slice(1).map((value) => ({ ...first, [key]: value })))];
}

/**
 * Inputs that have copies of the fields of a context, but none for a spread.
 * Any other field is a placeholder, undefined, a value of the context, which may have had another name, or a URL.
 */
export function inputsLike(context: object, onRead?: (key: string) => void): object[] {
  const values = Object.values(context).slice(0, MAX_STAND_INS);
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
  const countLacking = (names: readonly string[]) => names.filter((name) => !(name in context)).length;
  // The function may choose its fields by a listed value, so the result that fits the context best counts.
  let best: string[] | undefined;
  for (const listed of listedValuesFor(machine, context)) {
    const inputs = inputsLike({ ...context, ...listed }, (key) => reads.add(key));
    const made = inputs.values().map(call).find(Boolean);
    const names = made ? Object.keys(made) : undefined;
    if (names && (!best || countLacking(names) < countLacking(best))) best = names;
    if (best && countLacking(best) === 0) break;
  }
  if (best) return { names: best, reads: [...reads] };
  // `structuredClone` refuses a proxy. A spread of this input would show the fields that steps have added.
  const made = call({ ...copyData(context), [SPREAD_MARK]: true });
  return made && !(SPREAD_MARK in Object(made)) ? { names: Object.keys(made), reads: Object.keys(context) } : undefined;
}
