import type { AnyStateMachine } from 'xstate';
import { isPlainObject } from '../realms.ts';
import { atTimeZero, type ContextFactory, contextFor, createPlaceholder, placeholderOfSchema } from './placeholder.ts';
import type { ActorIdPath, ActorRecord, SnapshotRecord } from './record.ts';

// A record has the names of the context fields with which its machines begin, so that a restore sees a change.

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

export const fieldAt = (context: unknown, path: string): unknown =>
  (path in Object(context) ? [path] : path.split('.')).reduce((outer, key) => Object(outer)[key], context);

/** Marks the name of a field that only a spread of the input gives. No path begins with it. */
const SPREAD = '...';

export const isSpreadName = (name: string): boolean => name.startsWith(SPREAD);

export const pathOfName = (name: string): string => (isSpreadName(name) ? name.slice(SPREAD.length) : name);

export interface InitialContext {
  readonly context: unknown;
  /** It also has the fields that come from the input with a spread, as far as `inputSchema` shows them. */
  readonly whole: unknown;
  readonly names: readonly string[];
  /** The top-level fields of the input that a function reads by their names. */
  readonly reads: readonly string[];
  readonly inputSchema?: unknown;
  /** The fields that `inputSchema` looks for, if the context is a function. */
  readonly inputKeys: readonly string[];
}

const known = new WeakMap<object, InitialContext>();
const NONE: readonly string[] = [];
const NO_CONTEXT: InitialContext = { context: undefined, whole: undefined, names: NONE, reads: NONE, inputKeys: NONE };

/**
 * A function gets a placeholder as its input, and has no fields if it throws on that. The latest creation would not do,
 * because its fields may depend on its input: two creations of one machine could then look like a renaming.
 */
export function initialContextOf({ config: { context: given }, schemas }: AnyStateMachine): InitialContext {
  if (!given) return NO_CONTEXT;
  const inputSchema: unknown = Object(schemas).input;
  let initial = known.get(given);
  if (!initial || initial.inputSchema !== inputSchema) {
    const isFunction = typeof given === 'function';
    const reads = new Set<string>();
    const get = (any: object, key: string | symbol): unknown => {
      if (typeof key === 'string') reads.add(key);
      return Reflect.get(any, key);
    };
    const contextOf = (input: object) => atTimeZero(() => contextFor(given as ContextFactory, input));
    const context = isFunction ? contextOf(new Proxy(Object(createPlaceholder()), { get })) : given;
    const input = isFunction && placeholderOfSchema(inputSchema);
    const whole = (input && contextOf(input)) || context;
    const own = fieldPathsOf(context);
    const spread = fieldPathsOf(whole).flatMap((path) => (own.includes(path) ? [] : SPREAD + path));
    initial = {
      context,
      whole,
      names: [...own, ...spread],
      reads: [...reads],
      inputSchema,
      inputKeys: Object.keys(input || {}),
    };
    known.set(given, initial);
  }
  return initial;
}

/** The key in `initialFields` for the child with the logic `src` of the actor with the key `parent`. */
export const logicKeyOf = (parent: string, src: string): string => `${parent}/${src}`;

/** The initial fields and the read input fields of the machine that has stored an actor. */
export interface FormerFields {
  /** Its initial fields. Records before 0.9.0 have none. */
  readonly names: readonly string[] | undefined;
  readonly reads: readonly string[];
}

export function formerFieldsAt(record: ActorRecord, path: ActorIdPath): FormerFields {
  let snapshot: SnapshotRecord | undefined = record.snapshot;
  let key = '';
  for (const id of path) {
    const child: SnapshotRecord['children'][string] | undefined = snapshot?.children[id];
    key = logicKeyOf(key, child?.src ?? '');
    snapshot = child?.snapshot;
  }
  return {
    names: record.initialFields?.[key] ?? (Object.keys(snapshot?.context ?? {}).length > 0 ? undefined : NONE),
    reads: record.inputReads?.[key] ?? NONE,
  };
}

/** Whether the initial fields that a record has `stored`, if any, differ from the `names` of a machine. */
export function hasOtherFields(stored: readonly string[] | undefined, names: readonly string[]): boolean {
  if (!stored || stored === names) return false;
  return stored.length !== names.length || stored.some((field, at) => field !== names[at] && !names.includes(field));
}
