import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { isPlainObject } from '../realms.ts';
import { copyData } from './copy-data.ts';
import { fieldPathsOf, hasFieldAt } from './initial-fields.ts';
import { type ContextFactory, contextFor } from './placeholder.ts';
import { inputsLike, MAX_STAND_INS, madeWithStandIns } from './stand-ins.ts';

// Calls a function as `context` with an actor's own context as its input.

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

interface OwnFields {
  /** The result of the function. */
  readonly made: object;
  /** Its top-level fields, and the nested ones that it has even if the input lacks them. */
  readonly names: readonly string[];
  readonly reads: readonly string[];
}

const latestNested = new WeakMap<ContextFactory, readonly string[]>();

/** The nested fields of `made` that the function has for a minimal input too. Its many calls are seldom repeated. */
function nestedFieldsIn(made: object, factory: ContextFactory, context: object): readonly string[] {
  if (!Object.values(made).some(isPlainObject)) return [];
  const isMade = (path: string) => !(path in made) && hasFieldAt(made, path);
  let nested = latestNested.get(factory);
  if (!nested?.every(isMade)) {
    nested = fieldPathsOf(madeWithStandIns(factory, context, () => {}, true)).filter(isMade);
    latestNested.set(factory, nested);
  }
  return nested;
}

/** The fields that a function makes of a context, and those that it reads. Undefined if it always throws. */
export function fieldsForOwnInput(machine: AnyStateMachine, context: object): OwnFields | undefined {
  const factory = machine.config.context as ContextFactory;
  const reads = new Set<string>();
  const onRead = (key: string) => reads.add(key);
  const call = (input: object) => contextFor(factory, input) as object | undefined;
  const countLacking = (made: object) => Object.keys(made).filter((name) => !(name in context)).length;
  // The function may choose its fields by a listed value, so the result that fits the context best counts.
  let best: { readonly made: object; readonly known: object } | undefined;
  for (const listed of listedValuesFor(machine, context)) {
    const known = { ...context, ...listed };
    const made = inputsLike(known, onRead).values().map(call).find(Boolean) ?? madeWithStandIns(factory, known, onRead);
    if (made && (!best || countLacking(made) < countLacking(best.made))) best = { made, known };
    if (best && countLacking(best.made) === 0) break;
  }
  if (best) {
    const { made, known } = best;
    return { made, names: [...Object.keys(made), ...nestedFieldsIn(made, factory, known)], reads: [...reads] };
  }
  // `structuredClone` refuses a proxy. A spread of this input would show the fields that steps have added.
  const made = call({ ...copyData(context), [SPREAD_MARK]: true });
  return made && !(SPREAD_MARK in Object(made))
    ? { made, names: Object.keys(made), reads: Object.keys(context) }
    : undefined;
}
