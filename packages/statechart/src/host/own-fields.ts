import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { fingerprintOf } from '../fingerprint.ts';
import { StorageDecoder } from './decoder.ts';
import { hasFieldAt, type InitialContext, initialContextOf } from './initial-fields.ts';
import { fieldsForOwnInput } from './own-input.ts';
import { atTimeZero } from './placeholder.ts';

// Some functions as `context` throw on a placeholder, as `PLANS[input.plan].quota` does. Their initial fields are those
// that they make of an actor's own context. A save and a restore must agree on these, and call the function seldom.

const needsOwnInput = ({ config }: AnyStateMachine, { context }: InitialContext): boolean =>
  !context && typeof config.context === 'function';

/** The result has none of the context's values. */
function tryOwnInput(machine: AnyStateMachine, context: unknown, former: readonly string[] = []): InitialContext {
  const initial = initialContextOf(machine);
  const own = atTimeZero(() => fieldsForOwnInput(machine, Object(context)));
  if (!own) return initial;
  const { made, names, reads } = own;
  const fields = Object.create(null);
  // A nested field has not gone if it has become optional.
  for (const path of [...names, ...former.filter((name) => hasFieldAt(made, name) !== false)]) {
    let owner = fields;
    for (const key of Object.hasOwn(made, path) ? [path] : path.split('.')) owner = owner[key] ??= Object.create(null);
  }
  return { ...initial, names, reads, context: fields, whole: fields };
}

/** The keys of a context may be data, so their combinations have no end. */
const MAX_SHAPES = 256;

const byShape = new WeakMap<InitialContext, Map<string, InitialContext>>();

/**
 * As `initialContextOf`, for an actor's `context` as `decode` returns it. A stored one comes with its `former` names.
 * Contexts with the same keys and names share the result. Empty names say nothing, so these share only a failure.
 */
export function initialContextFor(
  machine: AnyStateMachine,
  context: unknown,
  former?: readonly string[],
  decode = (given: unknown) => given,
): InitialContext {
  const initial = initialContextOf(machine);
  if (!needsOwnInput(machine, initial)) return initial;
  const shapes = byShape.get(initial) ?? new Map<string, InitialContext>();
  const shape = JSON.stringify([
    Object.keys(Object(context)),
    former?.map((name) => [name, hasFieldAt(context, name)]),
  ]);
  let result = shapes.get(shape);
  // A nested value may have chosen the nested fields of another context.
  const isOfOther = (name: string) => name.includes('.') && !hasFieldAt(context, name);
  if (!result || (!former && result.names.some(isOfOther))) {
    result = tryOwnInput(machine, decode(context), former);
    if (shapes.size === MAX_SHAPES) shapes.clear();
    if (former?.length !== 0 || result === initial) byShape.set(initial, shapes.set(shape, result));
  }
  return result;
}

/** The initial fields of a machine for a context in its stored form. Without `former` names, it calls no function. */
export function initialFieldNamesFor(
  machine: AnyStateMachine,
  stored: unknown,
  former: readonly string[] | undefined,
): readonly string[] {
  const decode = (given: unknown) => new StorageDecoder().value(given, []);
  return (former ? initialContextFor(machine, stored, former, decode) : initialContextOf(machine)).names;
}

const ofActors = new WeakMap<object, { initial: InitialContext; reads: readonly string[]; values: string }>();

/**
 * The initial context for a running `actor`. Call it with the first context, or with the `former` names after a
 * restore, and then at each save. A function that has worked is tried again if a field that it reads changes.
 */
export function initialContextOfActor(
  actor: object,
  { machine, context }: Pick<AnyMachineSnapshot, 'machine' | 'context'>,
  former?: readonly string[],
): InitialContext {
  const common = initialContextOf(machine);
  if (!needsOwnInput(machine, common)) return common;
  const valuesAt = (keys: readonly string[]) => keys.map((key) => fingerprintOf(context[key])).join();
  const last = ofActors.get(actor);
  if (last && last.values === valuesAt(last.reads)) return last.initial;
  const initial = last ? tryOwnInput(machine, context) : initialContextFor(machine, context, former);
  const reads = initial === common ? (last?.reads ?? []) : initial.reads;
  ofActors.set(actor, { initial, reads, values: valuesAt(reads) });
  return initial;
}
