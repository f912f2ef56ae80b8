import { isPlainObject } from '@synod/protocol/internal/values';
import { isDate, isPlainDate } from '@synod/statechart/internal';
import { tryReadProperty } from '../code/term.ts';
import { asRecord } from '../values/as-record.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';
import { EACH, type Key } from './place.ts';
import { Container, either, FORMS, type Form, type Kind, NOTHING, type Value, valueOfForm } from './value.ts';

/** An object with more parts is not read. */
const MAX_PARTS = 500;

/** A function or an actor's logic from a closure. */
export class ConstantCode implements Form {
  readonly kind: 'function' | 'code';
  readonly value: object;

  constructor(value: object) {
    this.kind = typeof value === 'function' ? 'function' : 'code';
    this.value = value;
  }
}

/** A real object or list, from a closure or an event. */
export class Constant extends Container {
  readonly kind: 'object' | 'array';
  readonly #value: object;
  readonly #fields = new Map<Key, Value>();

  constructor(value: object) {
    super();
    this.kind = Array.isArray(value) ? 'array' : 'object';
    this.#value = value;
  }

  own(key: Key): Value {
    return entryOf(this.#fields, key, () => this.#read(key));
  }

  #read(key: Key): Value {
    const value = this.#value;
    if (key !== EACH) {
      const field = Object.getOwnPropertyDescriptor(value, key);
      // A spread omits a hidden field, such as the `from` of a message.
      return either(
        field ? valueOfConstant(tryReadProperty(value, key)) : NOTHING,
        field?.enumerable ? NOTHING : FORMS.absent,
      );
    }
    const hasHoles = Array.isArray(value) && value.includes(undefined);
    return either(FORMS.absent, ...this.names().map((name) => this.own(name)), hasHoles ? FORMS.undefined : NOTHING);
  }

  override names(): readonly string[] {
    return this.kind === 'array' ? Object.keys(this.#value) : Object.getOwnPropertyNames(this.#value);
  }
}

const isModule = (value: object): boolean =>
  asRecord(value)[Symbol.toStringTag] === 'Module' || Object.hasOwn(value, '__esModule');

const isProxy: (value: object) => boolean =
  globalThis.process?.getBuiltinModule?.('node:util').types.isProxy ?? (() => false);

/** Whether reading or converting an object can call one of its own functions. */
const hasHooks = (value: object): boolean =>
  Reflect.ownKeys(value).some(
    (key) => typeof key === 'symbol' || (key !== 'stack' && Object.getOwnPropertyDescriptor(value, key)?.get),
  );

/** Whether all methods of an instance are those of a global class, such as `Map`, `Error` or `File`. */
function isOfGlobalClass(value: object): boolean {
  const type = Object.getPrototypeOf(value);
  if (type === null || isPlainDate(value) || asRecord(asRecord(globalThis)[type.constructor?.name]).prototype === type)
    return true;
  return Reflect.ownKeys(type).length === 1 && Object.hasOwn(type, 'constructor') && isOfGlobalClass(type);
}

/** Classifies an object whose parts the analysis does not follow. */
function opaqueValueOf(root: object): Value {
  const found = new Set<unknown>([root]);
  let result = FORMS.data;
  for (const value of found) {
    if (typeof value === 'function') result = either(result, FORMS.code);
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue;
    if (isProxy(value) || found.size > MAX_PARTS) return either(result, FORMS.code);
    if (isActorRef(value)) return either(FORMS.code, FORMS.actor);
    if (!isOfGlobalClass(value)) result = either(result, FORMS.code);
    if (value instanceof Map || value instanceof Set) for (const item of value) found.add(item);
    for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(value)))
      if (name !== 'stack') found.add(field.get ?? field.value);
    if (isPlainObject(value) && hasHooks(value)) result = either(result, FORMS.code);
  }
  return result;
}

function describeObject(value: object): Value {
  if (isProxy(value) && !isModule(value)) return FORMS.code;
  if (typeof value === 'function') return valueOfForm(new ConstantCode(value));
  if (isModule(value)) return valueOfForm(new Constant(value));
  if (isActorRef(value)) return FORMS.actor;
  if ('getInitialSnapshot' in value) return valueOfForm(new ConstantCode(value));
  if (isDate(value) && isOfGlobalClass(value) && !Number.isNaN(value.getTime())) return FORMS.date;
  const isPlain = Array.isArray(value) ? isOfGlobalClass(value) : isPlainObject(value) && 'toString' in value;
  const isRead = isPlain && Object.keys(value).length <= MAX_PARTS && !hasHooks(value);
  return isRead ? valueOfForm(new Constant(value)) : opaqueValueOf(value);
}

const valueOfObject = memoizeWeak(describeObject);

/** Describes a real value. Each call gives a string a new form, so callers in a loop must keep the result. */
export function valueOfConstant(value: unknown): Value {
  if (value === null) return FORMS.null;
  if (typeof value === 'object' || typeof value === 'function') return valueOfObject(value);
  if (typeof value === 'string') return valueOfForm({ kind: 'string', text: value });
  return FORMS[typeof value as Kind & 'number'] ?? FORMS.data;
}

/** Returns a text that is equal only for values with equal shapes. It is much cheaper than the shape. */
export function outlineOf(value: unknown, depth = 8): string {
  if (typeof value !== 'object' || value === null) return value === null ? 'null' : typeof value;
  if (depth > 0 && Array.isArray(value)) return `[${Array.from(value, (item) => outlineOf(item, depth - 1))}]`;
  // Each step has its own copy of a date, so a cache would only grow.
  if (isDate(value) && describeObject(value) === FORMS.date) return 'date';
  if (depth === 0 || !isPlainObject(value) || isActorRef(value))
    return [...valueOfObject(value).forms].map(({ kind }) => kind).join('|');
  let text = '{';
  for (const key of Reflect.ownKeys(value))
    text += `${String(key)}:${outlineOf(tryReadProperty(value, key as string), depth - 1)},`;
  return `${text}}`;
}
