import type { AnyStateMachine } from 'xstate';
import { unlessThrown } from '../errors.ts';
import { isPlainObject, isPromise } from '../realms.ts';
import type { Migration } from './migration.ts';
import type { ActorIdPath, ActorRecord, SnapshotRecord } from './record.ts';
import type { Fields } from './storable.ts';

// A record has the names of the context fields with which its machines begin, so that a restore can see a renaming.

/** Ends a loop that waits for a placeholder to run out. */
const MAX_READS = 10_000;

/** A value that has each field, can be called, is empty as a list, and counts as 1. */
function createPlaceholder(): unknown {
  let reads = 0;
  const fixed = new Map<PropertyKey, unknown>([
    ['then', undefined],
    ['length', 0],
    [Symbol.iterator, () => [].values()],
    [Symbol.toPrimitive, () => 1],
  ]);
  const next = (): unknown => {
    if (++reads > MAX_READS) throw new Error('the placeholder has no end');
    return placeholder;
  };
  const placeholder = new Proxy(() => {}, { get: (_, key) => (fixed.has(key) ? fixed.get(key) : next()), apply: next });
  return placeholder;
}

/** Undefined if the function throws. */
function contextFor(factory: (args: object) => unknown, input: unknown, any: unknown): unknown {
  const context = unlessThrown(() => factory({ input, self: any, spawn: any }));
  return isPromise(context) ? void context.catch(() => {}) : context;
}

/** A nested key of another form, such as a date or a number, is data and no field. */
const FIELD_NAME = /^[A-Za-z_$][\w$]*$/;

/** The names of a context's fields, and the dotted paths of the fields in its plain objects. */
export function fieldPathsOf(context: unknown, ancestors: readonly unknown[] = []): string[] {
  return Object.entries(Object(context)).flatMap(([key, value]) => {
    if (!FIELD_NAME.test(key)) return ancestors.length === 0 ? key : [];
    if (!isPlainObject(value) || ancestors.includes(value)) return key;
    return [key, ...fieldPathsOf(value, [...ancestors, value]).map((path) => `${key}.${path}`)];
  });
}

/** Whether a context has a field. Undefined if it has no plain object in which the field could be. */
export function hasFieldAt(context: unknown, path: string): boolean | undefined {
  if (path in Object(context)) return true;
  const keys = path.split('.');
  const name = keys.pop() as string;
  const owner = keys.reduce((outer, key) => Object(outer)[key], context);
  return keys.length === 0 || isPlainObject(owner) ? name in Object(owner) : undefined;
}

interface InitialContext {
  readonly context: unknown;
  readonly names: readonly string[];
  /** The result of a function for an input without fields, once a restore has needed it. */
  bare?: Fields;
}

const known = new WeakMap<object, InitialContext>();
const NONE: readonly string[] = [];
const NO_CONTEXT: InitialContext = { context: undefined, names: NONE };

/**
 * A function gets a placeholder as its input, and has no fields if it throws on that. A real creation would not do,
 * because its fields may depend on its input: two creations of one machine could then look like a renaming.
 */
export function initialContextOf({ config: { context: given } }: AnyStateMachine): InitialContext {
  if (!given) return NO_CONTEXT;
  let initial = known.get(given);
  if (!initial) {
    const any = createPlaceholder();
    const context = typeof given === 'function' ? contextFor(given, any, any) : given;
    initial = { context, names: fieldPathsOf(context) };
    known.set(given, initial);
  }
  return initial;
}

export const initialFieldNamesOf = (machine: AnyStateMachine): readonly string[] => initialContextOf(machine).names;

/**
 * The fields that a function as context has gained since `before`, with their values for an input without fields.
 * It leaves out those that only pass on a part of the input.
 */
export function gainedFieldsOf(machine: AnyStateMachine, before: readonly string[]): [string, unknown][] {
  const factory = machine.config.context;
  const initial = initialContextOf(machine);
  if (typeof factory !== 'function' || before.length === 0) return [];
  const gained = Object.keys(Object(initial.context)).filter((field) => !before.includes(field));
  if (gained.length > 0) initial.bare ??= Object(contextFor(factory, {}, createPlaceholder()) ?? initial.context);
  return gained
    .map((field): [string, unknown] => [field, initial.bare?.[field]])
    .filter(([, value]) => value !== undefined && typeof value !== 'function');
}

/** The key in `initialFields` for the child with the logic `src` of the actor with the key `parent`. */
export const logicKeyOf = (parent: string, src: string): string => `${parent}/${src}`;

/** The initial fields that a record has for the actor at `path`. Records before 0.9.0 have none. */
export function storedFieldNamesAt(record: ActorRecord, path: ActorIdPath): readonly string[] {
  let snapshot: SnapshotRecord | undefined = record.snapshot;
  let key = '';
  for (const id of path) {
    const child: SnapshotRecord['children'][string] | undefined = snapshot?.children[id];
    key = logicKeyOf(key, child?.src ?? '');
    snapshot = child?.snapshot;
  }
  return record.initialFields?.[key] ?? NONE;
}

/** Whether a record was stored by a machine with other initial fields. */
export function hasOtherFields({ initialFields }: ActorRecord, machine: AnyStateMachine): boolean {
  const names = initialFieldNamesOf(machine);
  const stored = initialFields?.[''] ?? names;
  return stored !== names && (stored.length !== names.length || stored.some((field) => !names.includes(field)));
}

/** A change from the machine that has stored a context to the one that restores it. */
interface FieldChange {
  /** The initial fields of the first machine. A nested one counts only if the stored context `had` it. */
  readonly before: readonly string[];
  had(field: string): boolean;
  /** The initial context of the second machine. */
  readonly initial: unknown;
  readonly migrations: readonly Migration[];
  /** Whether the context has a field after its migrations, and before it gets initial values. */
  has(field: string): boolean | undefined;
}

/**
 * Describes a change that may be a renaming: one initial field has gone, and another has appeared without a value.
 * A field has not gone if `drops` names it, or if a migration has replaced it with a new one.
 */
export function describeRenaming({ before, had, initial, migrations, has }: FieldChange): string | undefined {
  const isDropped = (field: string) => migrations.some(({ drops }) => drops?.includes(field));
  const left = before.filter((field) => hasFieldAt(initial, field) === false && (!field.includes('.') || had(field)));
  if (left.length === 0) return undefined;
  const fresh = fieldPathsOf(initial).filter((field) => !before.includes(field));
  const appeared = fresh.filter((field) => has(field) === false);
  const gone = left.filter((field) => !isDropped(field) && (has(field) || !fresh.some(has)));
  if (gone.length === 0 || appeared.length === 0) return undefined;
  const [old, added] = [gone, appeared].map((fields) => fields.map((field) => JSON.stringify(field)).join(', '));
  return `the context field ${old} has gone, and ${added} has appeared; set ${added} in "context" of a migration, or name ${old} in "drops" if they are unrelated`;
}
