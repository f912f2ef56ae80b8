// Each realm, such as a context of `node:vm`, has its own `Object`, `Map` and `Error`, which `instanceof` tells apart.
// Jest runs Synod in one realm, while Node's modules, `structuredClone` and `fetch` make their values in another.

const ERRORS = [Error, TypeError, RangeError, SyntaxError, ReferenceError, EvalError, URIError, AggregateError];

const BUILT_INS = [Object, Array, Map, Set, Uint8Array, Promise, ...ERRORS];

const counterparts = new WeakMap<object, object>();

let hasMet = false;

/** Whether a function of this file has recognised a value of another realm. Most processes never have one. */
export const hasMetOtherRealm = (): boolean => hasMet;

/** The engine prints a built-in class alike in each realm, in a form that is no valid source of another function. */
const printed = (type: unknown): string => Function.prototype.toString.call(type);

/** This realm's prototype for that of a built-in class of another realm. Any other prototype is returned as it is. */
function counterpartOf(prototype: object): object {
  let counterpart = counterparts.get(prototype);
  if (!counterpart) {
    const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
    const isOwner = typeof type === 'function' && type.prototype === prototype;
    const builtIn = isOwner ? BUILT_INS.find((each) => printed(each) === printed(type)) : undefined;
    counterpart = (builtIn?.prototype as object | undefined) ?? prototype;
    counterparts.set(prototype, counterpart);
    hasMet ||= counterpart !== prototype;
  }
  return counterpart;
}

/** Like `Object.getPrototypeOf`, but for a built-in class of another realm it returns this realm's prototype. */
export function localPrototypeOf(value: object): object | null {
  const prototype: object | null = Object.getPrototypeOf(value);
  const isLocal = prototype === Object.prototype || prototype === null || value instanceof Object;
  return isLocal ? prototype : counterpartOf(prototype);
}

function isForeignInstance(value: unknown, type: { readonly prototype: object }): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Object) return false;
  for (let at = Object.getPrototypeOf(value); at; at = Object.getPrototypeOf(at))
    if (counterpartOf(at) === type.prototype) return true;
  return false;
}

/** Whether a value is an object literal of any realm, or has no prototype, as the result of `Object.groupBy`. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = localPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

// The following functions are `instanceof` for all realms. They read no property of the value, which may be watched.

export const isMap = (value: unknown): value is Map<unknown, unknown> =>
  value instanceof Map || isForeignInstance(value, Map);

export const isSet = (value: unknown): value is Set<unknown> => value instanceof Set || isForeignInstance(value, Set);

export const isBytes = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array || isForeignInstance(value, Uint8Array);

export const isError = (value: unknown): value is Error => value instanceof Error || isForeignInstance(value, Error);

export const isPromise = (value: unknown): value is Promise<unknown> =>
  value instanceof Promise || isForeignInstance(value, Promise);

/** Whether a value is an error of one of the language's own classes. */
export const isBuiltInError = (value: object): boolean =>
  ERRORS.some(({ prototype }) => prototype === localPrototypeOf(value));
