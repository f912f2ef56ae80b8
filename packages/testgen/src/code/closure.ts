import type { Session } from 'node:inspector';

/** The global key under which this module exchanges data with V8's inspector. */
const REQUEST_KEY = Symbol.for('synod.closure');

interface ClosureRequest {
  readonly fn: (...args: never[]) => unknown;
  readonly names: readonly string[];
  readonly seen: Map<string, unknown>;
}

/** The inspector runs this code once per enclosing scope, innermost first, so inner variables shadow outer ones. */
const COPY = `function () {
  const { names, seen } = globalThis[Symbol.for('synod.closure')];
  for (const name of names) if (!seen.has(name) && Object.hasOwn(this.object, name)) seen.set(name, this.object[name]);
}`;

/**
 * Returns the values of `names` in a function's closure. JavaScript cannot read a closure, so this uses V8's inspector in-process. The
 * result is empty if Node has no inspector.
 */
export function closureOf(fn: ClosureRequest['fn'], names: readonly string[]): ReadonlyMap<string, unknown> {
  const seen = new Map<string, unknown>();
  if (names.length === 0) return seen;
  // The inspector evaluates in the main context. Under Jest, this module runs in another.
  const shared = (process.getBuiltinModule?.('node:vm').runInThisContext('globalThis') ?? globalThis) as {
    [REQUEST_KEY]?: ClosureRequest;
  };
  let session: Session | undefined;
  try {
    session = new (process.getBuiltinModule('node:inspector').Session)();
    session.connect();
    shared[REQUEST_KEY] = { fn, names, seen };
    const id = ask<Remote>(session, 'Runtime.evaluate', { expression: "globalThis[Symbol.for('synod.closure')].fn" });
    const { internalProperties = [] } = ask<Properties>(session, 'Runtime.getProperties', idOf(id.result));
    const scopes = internalProperties.find(({ name }) => name === '[[Scopes]]')?.value;
    for (const { value } of ask<Properties>(session, 'Runtime.getProperties', idOf(scopes)).result)
      if (value?.description !== undefined && value.description !== 'Global')
        ask(session, 'Runtime.callFunctionOn', { ...idOf(value), functionDeclaration: COPY });
  } catch {
    // Return the variables found so far.
  } finally {
    delete shared[REQUEST_KEY];
    session?.disconnect();
  }
  return seen;
}

interface Value {
  readonly objectId?: string;
  readonly description?: string;
}

interface Remote {
  readonly result: Value;
}

interface Properties {
  readonly result: readonly { readonly value?: Value }[];
  readonly internalProperties?: readonly { readonly name: string; readonly value?: Value }[];
}

const idOf = (value: Value | undefined): object => ({ objectId: value?.objectId, ownProperties: true });

/** Sends an inspector request. Within one thread the reply is synchronous. Returns undefined on error. */
function ask<T>(session: Session, method: string, params: object): T {
  let answer: unknown;
  session.post(method, params, (_: Error | null, result?: object) => {
    answer = result;
  });
  return answer as T;
}
