import type { AnyStateMachine } from 'xstate';
import { isDate } from '../base/dates.ts';
import { isMap, isPlainObject, isSet } from '../base/realms.ts';
import { temporalTypeOf } from '../base/temporal.ts';
import type { ActorRecord } from '../values/record.ts';

// An outline names the fields that a context must have, and the kind of each value. The context
// `{ total: 0, user: null, address: { city: '' } }` has the outline
// `{ total: 'number', user: 'any', address: { city: 'string' } }`.
//
// `synod shape` writes the outline of a machine into its shape. Without a shape, an object as `context` gives the
// outline, and each record lists it, so that a later machine sees what has changed.

/**
 * A kind is `any`, `optional`, `list`, `date`, `map`, `set`, a type of Temporal, such as `Instant`, or a result of
 * `typeof`, such as `number`.
 */
export interface Outline {
  readonly [field: string]: string | Outline;
}

/** The kinds of an earlier machine's fields, by their dotted paths. A record of 0.9.0 has no kinds. */
export type FormerFields = ReadonlyMap<string, string | undefined>;

export function kindOf(value: unknown): string {
  if (typeof value !== 'object') return value === undefined ? 'any' : typeof value;
  if (isPlainObject(value)) return 'object';
  if (Array.isArray(value)) return 'list';
  if (isDate(value)) return 'date';
  if (isMap(value)) return 'map';
  return isSet(value) ? 'set' : (temporalTypeOf(value) ?? 'any');
}

function outlineOf(object: object, ancestors: readonly unknown[]): Outline {
  const fields = Object.entries(object).map(([name, value]) => {
    const isNested = isPlainObject(value) && !ancestors.includes(value);
    return [name, isNested ? outlineOf(value, [...ancestors, value]) : kindOf(value)];
  });
  return Object.fromEntries(fields);
}

/** The dotted paths of an outline, each with its kind. */
export const entriesOf = (outline: Outline, prefix = ''): [path: string, kind: string][] =>
  Object.entries(outline).flatMap(([name, part]): [string, string][] =>
    typeof part === 'string'
      ? [[prefix + name, part]]
      : [[prefix + name, 'object'], ...entriesOf(part, `${prefix}${name}.`)],
  );

/** What an object as `context` declares. */
export interface ObjectDeclaration {
  readonly fields: Outline;
  /** The object itself, whose top-level values are given to a context that lacks them. */
  readonly defaults: Readonly<Record<string, unknown>>;
  /** The outline as a record has it: `['total:number', 'address:object', 'address.city:string']`. */
  readonly listed: readonly string[];
}

const declarations = new WeakMap<object, ObjectDeclaration>();

const NO_CONTEXT = {};

/** Undefined for a function as `context`, which shows nothing until it is called. */
export function declarationOf({ config }: AnyStateMachine): ObjectDeclaration | undefined {
  const defaults = config.context ?? NO_CONTEXT;
  if (typeof defaults === 'function') return undefined;
  let declaration = declarations.get(defaults);
  if (!declaration) {
    const fields = outlineOf(defaults, [defaults]);
    declaration = { fields, defaults, listed: entriesOf(fields).map((entry) => entry.join(':')) };
    declarations.set(defaults, declaration);
  }
  return declaration;
}

/** The key in a record's `outlines` for the child with the logic `src` of the actor with the key `parent`. */
export const logicKeyOf = (parent: string, src: string): string => `${parent}/${src}`;

type Listing = Pick<ActorRecord, 'outlines' | 'initialFields'>;

/** 0.9.0 listed a nested key only if it had this form. */
const LISTED_BY_0_9 = /^[A-Za-z_$][\w$]*$/;

/** The fields of the machine that has stored an actor, if its record lists them. `current` are this machine's. */
export function formerFieldsOf(record: Listing, logicKey: string, current: Outline): FormerFields | undefined {
  const listed = record.outlines?.[logicKey];
  if (listed) return new Map(listed.map((each) => each.split(/:(?=\w+$)/) as [string, string]));
  // 0.9.0 put three dots before a field that came from a spread of the input.
  const names = record.initialFields?.[logicKey]?.map((name) => name.replace(/^\.{3}/, ''));
  if (!names?.length) return undefined;
  return new Map([...names, ...unlistedIn(current, '')].map((path) => [path, undefined]));
}

/** The paths of an outline that 0.9.0 would not have listed. */
const unlistedIn = (outline: Outline, prefix: string): string[] =>
  Object.entries(outline).flatMap(([name, part]) => {
    if (prefix && !LISTED_BY_0_9.test(name)) return entriesOf({ [name]: part }, prefix).map(([path]) => path);
    return typeof part === 'string' ? [] : unlistedIn(part, `${prefix}${name}.`);
  });

/** Whether a record lists exactly the outline of the object that is the `context` of `machine`, in the same order. */
export function hasOwnOutline(record: Listing, logicKey: string, machine: AnyStateMachine): boolean {
  const listed = declarationOf(machine)?.listed;
  const own = record.outlines?.[logicKey];
  return !!own && own.length === listed?.length && own.every((each, at) => each === listed[at]);
}

/** Whether a record lists other fields than the object that is the `context` of `machine`. */
export function listsOtherFields(record: Listing, logicKey: string, machine: AnyStateMachine): boolean {
  const declaration = declarationOf(machine);
  if (!declaration || hasOwnOutline(record, logicKey, machine)) return false;
  const { fields, listed } = declaration;
  const former = formerFieldsOf(record, logicKey, fields);
  const isKept = ([path, kind]: [string, string]) => former?.has(path) && (former.get(path) ?? kind) === kind;
  return !!former && (former.size !== listed.length || !entriesOf(fields).every(isKept));
}
