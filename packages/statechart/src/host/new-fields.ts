import type { AnyStateMachine } from 'xstate';
import { isPlainObject } from '../realms.ts';
import { isSame, without } from './context-parts.ts';
import { copyOfInitial } from './initial-context.ts';
import { fieldAt, hasFieldAt, initialContextOf, isSpreadName } from './initial-fields.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import { withWallClock } from './wall-clock.ts';

// Gives a stored context the initial values of the fields that its machine has gained.

/** So many calls at different times tell a constant from a time, or from the toss of a coin. */
const REPEATS = 32;
/** Over a year, and no whole number of days, hours, minutes or seconds. */
const TIME_STEP_MS = 34_567_890_123;
const MAX_VARIED_READS = 200;

/** The results of a function at different times, and with other values for each part of the input that it reads. */
function variantsOf(factory: ContextFactory): unknown[] {
  let reads = 0;
  const counting = createPlaceholder((value, read) => {
    reads = Math.min(read, MAX_VARIED_READS);
    return value;
  });
  const variants = [contextFor(factory, counting), contextFor(factory, {})];
  for (let at = 0; at < REPEATS; at++) {
    const call = () => contextFor(factory, createPlaceholder());
    variants.push(withWallClock(() => at * TIME_STEP_MS, call));
  }
  for (let varied = 1; varied <= reads; varied++)
    for (const other of [undefined, true, false, 1_000, 'text', [createPlaceholder()]]) {
      const input = createPlaceholder((value, read) => (read === varied ? other : value));
      variants.push(contextFor(factory, input));
    }
  return variants.filter(Boolean);
}

const constantsByFactory = new WeakMap<ContextFactory, readonly string[]>();

/** The `fields` to which a context function gives one value, in all trial calls and with `stored` as input. */
function constantsAmong(fields: readonly string[], machine: AnyStateMachine, stored: unknown): string[] {
  const factory = machine.config.context as ContextFactory;
  const { context, names } = initialContextOf(machine);
  const isSameIn = (field: string, other: unknown) => isSame(fieldAt(context, field), fieldAt(other, field));
  let constants = constantsByFactory.get(factory);
  if (!constants) {
    const variants = variantsOf(factory);
    constants = names.filter((field) => variants.every((each) => isSameIn(field, each)));
    constantsByFactory.set(factory, constants);
  }
  const candidates = fields.filter((field) => constants.includes(field));
  // A context often has parts of its input, such as the text that `input.plan === 'pro'` looks for.
  const own = candidates.length > 0 && contextFor(factory, without(stored, []));
  return own ? candidates.filter((field) => isSameIn(field, own)) : candidates;
}

/**
 * The initial fields that a context lacks, and that are not among the `former` ones of the machine that stored it.
 * An object as `context` also gives each of its top-level fields.
 */
export function newFieldsOf(
  machine: AnyStateMachine,
  context: unknown,
  former: readonly string[] | undefined,
): string[] {
  const initial = initialContextOf(machine);
  const isFunction = typeof machine.config.context === 'function';
  const isGiven = (field: string) =>
    (former && !former.includes(field)) || (!isFunction && Object.hasOwn(initial.context as object, field));
  const lacking = initial.names.filter(
    (field) => !isSpreadName(field) && hasFieldAt(context, field) === false && isGiven(field),
  );
  return isFunction && lacking.length > 0 ? constantsAmong(lacking, machine, context) : lacking;
}

/** A copy of a context with the initial values of `fields`. */
export function withInitialValues(machine: AnyStateMachine, context: unknown, fields: readonly string[]): unknown {
  const fill = (own: object, initial: object, prefix: string): object => {
    const parts = Object.entries(initial).flatMap(([key, value]) => {
      const part: unknown = Reflect.get(own, key);
      if (fields.includes(prefix + key)) return [[key, copyOfInitial(value)]];
      const hasNew = isPlainObject(part) && fields.some((field) => field.startsWith(`${prefix}${key}.`));
      return hasNew ? [[key, fill(part, value, `${prefix}${key}.`)]] : [];
    });
    return { ...own, ...Object.fromEntries(parts) };
  };
  return fields.length > 0 ? fill(context as object, initialContextOf(machine).context as object, '') : context;
}
