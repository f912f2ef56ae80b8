import type { AnyStateMachine } from 'xstate';
import { isSame, without } from './context-parts.ts';
import { fieldAt, initialContextOf } from './initial-fields.ts';
import { atOtherTimes, type ContextFactory, contextFor, createPlaceholder, variantsOf } from './placeholder.ts';
import { resultOf } from './schema-result.ts';
import type { Fields } from './storable.ts';

// Tells what a function as `context` makes of a field of the input that an older entity was created without.

/** What `schemas.input` makes of those fields of a context that it looks for. Undefined if it refuses them. */
function parsedAsInput(machine: AnyStateMachine, context: unknown): Fields | undefined {
  const { inputKeys, inputSchema } = initialContextOf(machine);
  const input = Object.fromEntries(Object.entries(Object(context)).filter(([key]) => inputKeys.includes(key)));
  const result = resultOf(() => Object(inputSchema)['~standard'].validate(without(input, [])));
  return result?.issues ? undefined : (result?.value as Fields | undefined);
}

const withInputField =
  (factory: ContextFactory, key: string, value: unknown): ContextFactory =>
  (args) => {
    const get = (_: object, each: PropertyKey) => (each === key ? value : Object(Object(args).input)[each]);
    return factory({ ...args, input: new Proxy({ [key]: value }, { get }) });
  };

const onlyValueOf = ([first, ...others]: readonly unknown[]): unknown =>
  others.every((other) => isSame(first, other)) ? first : undefined;

const fallbacks = new WeakMap<ContextFactory, Map<string, unknown>>();

/** The value of a field if the input lacks `key`, as in `input.tip ?? 0`. */
function fallbackOf(factory: ContextFactory, field: string, key: string): unknown {
  const compute = () =>
    onlyValueOf(variantsOf(withInputField(factory, key, undefined)).map((each) => fieldAt(each, field)));
  const known = fallbacks.get(factory) ?? new Map<string, unknown>();
  fallbacks.set(factory, known);
  if (!known.has(field)) known.set(field, compute());
  return known.get(field);
}

/** The constant default of a field that only copies the input's field of its name, which the `stored` context lacks. */
export function inputDefaultOf(machine: AnyStateMachine, field: string, stored: unknown): unknown {
  const factory = machine.config.context as ContextFactory;
  const key = field.slice(field.lastIndexOf('.') + 1);
  const marker = createPlaceholder();
  const copy = fieldAt(contextFor(withInputField(factory, key, marker), createPlaceholder()), field);
  if (copy !== marker || key in Object(stored)) return undefined;
  const ofSchema = () => parsedAsInput(machine, stored)?.[key];
  const hasDefault = initialContextOf(machine).inputKeys.includes(key) && ofSchema() !== undefined;
  return hasDefault ? onlyValueOf(atOtherTimes(ofSchema)) : fallbackOf(factory, field, key);
}

/** Whether new contexts still have a field that the input has lost, because its schema makes it from another. */
export function isMadeBySchema(machine: AnyStateMachine, field: string, stored: unknown): boolean {
  return initialContextOf(machine).inputKeys.some((key) => {
    const input =
      !(key in Object(stored)) && parsedAsInput(machine, { ...Object(stored), [key]: fieldAt(stored, field) });
    return input && fieldAt(contextFor(machine.config.context as ContextFactory, input), field) !== undefined;
  });
}
