import { functionsOf, isPlainObject, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { capturesWithHelpers, unbound } from './captured.ts';

const MAX_DEPTH = 3;
/** The replacements that a step installs have other source texts. */
const ORIGINAL = /^function (random|now)\(\) \{ \[native code\] \}$/;

/** Names the originals of `Math.random` and `Date.now` that a machine's steps can find in a variable or in one of `contexts`. */
export function storedGlobalsOf(root: AnyStateMachine, contexts: readonly unknown[]): ReadonlySet<string> {
  const code = machineAndDescendants(root)
    .flatMap(functionsOf)
    .filter(({ role, action }) => role !== 'action' || action !== undefined)
    .flatMap(({ fn }) => [...capturesWithHelpers(fn)]);
  const words = new Set(code.flatMap(([fn]) => String(fn).match(/[\w$]+/g) ?? []));
  const found = new Set<string>();
  const visit = (value: unknown, depth: number): void => {
    if (typeof value === 'function') {
      const name = ORIGINAL.exec(Function.prototype.toString.call(unbound(value as () => unknown)))?.[1];
      if (name) found.add(name === 'now' ? 'Date.now' : 'Math.random');
    } else if (depth > 0 && value !== Math && isPlainObject(value))
      for (const key of Object.keys(value))
        if (words.has(key)) visit(Object.getOwnPropertyDescriptor(value, key)?.value, depth - 1);
  };
  for (const { value, owner, isGlobal } of code.flatMap(([, captures]) => captures))
    if (!isGlobal && owner !== Math) visit(value, MAX_DEPTH);
  for (const context of new Set(contexts)) visit(context, MAX_DEPTH);
  return found;
}
