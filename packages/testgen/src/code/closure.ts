import type { Session } from 'node:inspector';
import { tryReadProperty } from './term.ts';

/** The global key under which this module exchanges data with V8's inspector. */
const REQUEST_KEY = Symbol.for('synod.closure');

/** The inspector calls this function to hand values over. */
const RECEIVE = `function (...values) { globalThis[Symbol.for('synod.closure')].values = values; }`;
const RECEIVE_SCOPES = `function () { globalThis[Symbol.for('synod.closure')].values = Array.from(this); }`;

interface Scope {
  readonly description: string;
  readonly object: Readonly<Record<string, unknown>>;
}

/**
 * Returns the values of `names` in a function's closure. JavaScript cannot read a closure, so this uses V8's inspector
 * in-process. The result is empty if Node has no inspector.
 */
export function closureOf(fn: (...args: never[]) => unknown, names: readonly string[]): ReadonlyMap<string, unknown> {
  const seen = new Map<string, unknown>();
  if (names.length === 0) return seen;
  const scopes = inspect(fn, ({ internalProperties = [] }) => ({
    objectId: internalProperties.find(({ name }) => name === '[[Scopes]]')?.value?.objectId,
    functionDeclaration: RECEIVE_SCOPES,
  }));
  // The innermost scope comes first, so inner variables shadow outer ones.
  for (const { description, object } of (scopes ?? []) as readonly Scope[])
    for (const name of description === 'Global' ? [] : names)
      if (!seen.has(name) && Object.hasOwn(object, name)) seen.set(name, tryReadProperty(object, name));
  return seen;
}

/** Returns the private fields of an instance, or the target, the `this` and the argument list of a bound function. */
export const internalsOf = (target: object): readonly unknown[] | undefined =>
  inspect(target, ({ internalProperties = [], privateProperties = [] }) => ({
    functionDeclaration: RECEIVE,
    arguments: [
      ...internalProperties.filter(({ name }) => /TargetFunction|Bound/.test(name)),
      ...privateProperties,
    ].map(({ value = {} }) => value),
  }));

/** Gets the properties of `target`, makes the call that `callOf` describes, and returns the values it hands over. */
function inspect(target: object, callOf: (properties: Properties) => object): readonly unknown[] | undefined {
  const request: { readonly target: object; values?: unknown[] } = { target };
  // The inspector evaluates in the main context. Under Jest, this module runs in another.
  const shared = process.getBuiltinModule?.('node:vm').runInThisContext('globalThis') ?? globalThis;
  let session: Session | undefined;
  try {
    session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    shared[REQUEST_KEY] = request;
    const expression = "globalThis[Symbol.for('synod.closure')].target";
    const { objectId } = ask<{ result: Value }>(session, 'Runtime.evaluate', { expression }).result;
    const properties = ask<Properties>(session, 'Runtime.getProperties', { objectId, ownProperties: true });
    ask(session, 'Runtime.callFunctionOn', { objectId, ...callOf(properties) });
    return request.values;
  } catch {
    return undefined;
  } finally {
    delete shared[REQUEST_KEY];
    session?.disconnect();
  }
}

interface Value {
  readonly objectId?: string;
}

type Properties = Partial<
  Record<'internalProperties' | 'privateProperties', readonly { readonly name: string; readonly value?: Value }[]>
>;

/** Sends an inspector request. Within one thread the reply is synchronous. Returns undefined on error. */
function ask<T>(session: Session, method: string, params: object): T {
  let answer: unknown;
  session.post(method, params, (_: Error | null, result?: object) => {
    answer = result;
  });
  return answer as T;
}
