import type { AnyStateMachine } from 'xstate';
import { constantsAmong, repeated } from './constant-fields.ts';
import { isSame, without } from './context-parts.ts';
import { copyData } from './copy-data.ts';
import { type FormerFields, fieldAt, fieldPathsOf, hasFieldAt, initialContextOf } from './initial-fields.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { pathsOf, resultOf } from './schema-result.ts';
import { flatInputOf, inputsLike } from './stand-ins.ts';
import type { Fields } from './storable.ts';

// Compares a stored context with the input of a changed machine: its new defaults, and its required fields.

/** The output of `schemas.input` for a stored context as the input. Undefined if the schema refuses that. */
function parsedAsInput(machine: AnyStateMachine, context: unknown): Fields | undefined {
  const { inputKeys, inputSchema } = initialContextOf(machine);
  const input = Object.fromEntries(Object.entries(Object(context)).filter(([key]) => inputKeys.includes(key)));
  const result = resultOf(() => Object(inputSchema)['~standard']?.validate(without(input, [])));
  return result?.issues ? undefined : (result?.value as Fields | undefined);
}

const withInputField =
  (factory: ContextFactory, key: string, value: unknown): ContextFactory =>
  (args) => {
    const get = (_: object, each: PropertyKey) => (each === key ? value : Object(Object(args).input)[each]);
    return factory({ ...args, input: new Proxy({ [key]: value }, { get }) });
  };

/** Whether a field of the context is the input's field `key`, unchanged. */
function isCopy(factory: ContextFactory, field: string, key: string): boolean {
  const marker = createPlaceholder();
  return fieldAt(contextFor(withInputField(factory, key, marker), createPlaceholder()), field) === marker;
}

const known = new WeakMap<ContextFactory, Map<string, ContextFactory>>();

/** The same function for each call, so that its trials are made once. */
function withoutInputField(factory: ContextFactory, key: string): ContextFactory {
  const byKey = known.get(factory) ?? new Map<string, ContextFactory>();
  const lacking = byKey.get(key) ?? withInputField(factory, key, undefined);
  known.set(factory, byKey.set(key, lacking));
  return lacking;
}

/**
 * The constant default of a field that only copies the input's field of its name.
 * That field must be new too: the `stored` context lacks it, and it is not among the `formerReads`.
 */
export function inputDefaultOf(
  machine: AnyStateMachine,
  field: string,
  stored: unknown,
  formerReads: readonly string[],
): unknown {
  const factory = machine.config.context as ContextFactory;
  const [outer = '', ...inner] = field.split('.');
  const key = inner.at(-1) ?? outer;
  const isOwnCopy = !(key in Object(stored)) && !formerReads.includes(key) && isCopy(factory, field, key);
  if (!isOwnCopy && !(inner.length > 0 && isCopy(factory, outer, outer))) return undefined;
  const ofSchema = () => fieldAt(parsedAsInput(machine, stored), isOwnCopy ? key : field);
  const value = ofSchema();
  if (value !== undefined) return repeated(ofSchema).every((other) => isSame(value, other)) ? value : undefined;
  return isOwnCopy ? constantsAmong([field], withoutInputField(factory, key), stored).get(field) : undefined;
}

/**
 * Whether new contexts still have a field that a placeholder no longer shows. The `stored` values may choose another
 * branch. Without a schema, a spread may copy what the former function read. A schema may make it from another field.
 */
export function isStillMade(machine: AnyStateMachine, field: string, stored: unknown, former: FormerFields): boolean {
  const { inputKeys, context } = initialContextOf(machine);
  const factory = machine.config.context as ContextFactory;
  if (typeof factory !== 'function') return false;
  if (fieldPathsOf(contextFor(factory, flatInputOf(Object(stored)))).includes(field)) return true;
  const isTakenOver = (input: unknown) =>
    hasFieldAt(contextFor(withInputField(factory, field, copyData(fieldAt(stored, field))), input), field);
  const mayBeInput = former.reads.includes(field) && (inputKeys.length === 0 || inputKeys.includes(field));
  if (mayBeInput && (context ? isCopy(factory, field, field) : inputsLike(Object(stored)).some(isTakenOver)))
    return true;
  return inputKeys.some((key) => {
    const input =
      !(key in Object(stored)) && parsedAsInput(machine, { ...Object(stored), [key]: fieldAt(stored, field) });
    return input && fieldAt(contextFor(factory, input), field) !== undefined;
  });
}

/** Whether `schemas.input` refuses the lack of a field in a context. */
export function isRequiredInput(machine: AnyStateMachine, field: string, context: object): boolean {
  const validate = () => Object(initialContextOf(machine).inputSchema)['~standard'].validate(without(context, []));
  return pathsOf(resultOf(validate)).some((path) => path.map(String).join('.') === field);
}
