import type { AnyStateMachine } from 'xstate';
import { constantsAmong, repeated } from './constant-fields.ts';
import { isSame, without } from './context-parts.ts';
import { fieldAt, initialContextOf } from './initial-fields.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { resultOf } from './schema-result.ts';
import type { Fields } from './storable.ts';

// Tells what a function as `context` makes of a field of the input that an older entity was created without.

/** What `schemas.input` makes of those fields of a context that it looks for. Undefined if it refuses them. */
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

/** The constant default of a field that only copies the input's field of its name, which the `stored` context lacks. */
export function inputDefaultOf(machine: AnyStateMachine, field: string, stored: unknown): unknown {
  const factory = machine.config.context as ContextFactory;
  const [outer = '', ...inner] = field.split('.');
  const key = inner.at(-1) ?? outer;
  const isOwnCopy = !(key in Object(stored)) && isCopy(factory, field, key);
  if (!isOwnCopy && !(inner.length > 0 && isCopy(factory, outer, outer))) return undefined;
  const ofSchema = () => fieldAt(parsedAsInput(machine, stored), isOwnCopy ? key : field);
  const value = ofSchema();
  if (value !== undefined) return repeated(ofSchema).every((other) => isSame(value, other)) ? value : undefined;
  return isOwnCopy ? constantsAmong([field], withoutInputField(factory, key), stored).get(field) : undefined;
}

/** Whether new contexts still have a field that the input has lost, because its schema makes it from another. */
export function isMadeBySchema(machine: AnyStateMachine, field: string, stored: unknown): boolean {
  return initialContextOf(machine).inputKeys.some((key) => {
    const input =
      !(key in Object(stored)) && parsedAsInput(machine, { ...Object(stored), [key]: fieldAt(stored, field) });
    return input && fieldAt(contextFor(machine.config.context as ContextFactory, input), field) !== undefined;
  });
}
