// A stand-in cannot list its names for `export *`. It lists one marker instead, which each `export *` passes on.
import { packageStandIn } from '@synod/statechart/internal';

const MARKER = '* from ';

/** `export *` omits the default export, and a module is no promise. */
const NEVER_REEXPORTED = ['default', 'then'];

export function reexportableStandIn(name: string): object {
  const standIn = packageStandIn(name);
  return Object.assign(standIn, { [MARKER + name]: () => standIn });
}

/** Lets a module that re-exports a stand-in take the names that it lacks from there. */
export function withReexportedNames(module: unknown): unknown {
  if (typeof module !== 'object' || module === null) return module;
  const marker = Object.getOwnPropertyNames(module).find((key) => key.startsWith(MARKER));
  if (!marker) return module;
  const standIn = Reflect.get(module, marker)();
  const isOwn = (key: string | symbol) => typeof key === 'symbol' || key in module || NEVER_REEXPORTED.includes(key);
  return new Proxy(module, { get: (_, key) => Reflect.get(isOwn(key) ? module : standIn, key) });
}
