import type { AnyNode } from 'acorn';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { withBindings } from './bind.ts';
import { closureOf, internalsOf } from './closure.ts';
import { astChildren, type Callable, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';
import { tryReadProperty, type VariableBindings } from './term.ts';

/** An expression such as `limits.retries`, whose variable is declared outside its function. */
interface OuterName {
  readonly path: readonly string[];
  readonly isCalled: boolean;
}

/** Returns the parts of a name such as `limits.retries`. */
export function pathOf(node: AnyNode): readonly string[] | undefined {
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'ThisExpression') return ['this'];
  // Compilers emit calls of imported functions as `(0, module.check)(…)`.
  if (node.type === 'SequenceExpression' && node.expressions.length === 2 && node.expressions[0]?.type === 'Literal')
    return pathOf(node.expressions[1] as AnyNode);
  if (node.type !== 'MemberExpression' || (node.computed && node.property.type !== 'Literal')) return undefined;
  const owner = pathOf(node.object);
  return owner && [...owner, propertyKeyName(node.property) ?? ''];
}

function patternsDeclaredIn(node: AnyNode): readonly AnyNode[] {
  if (isFunctionNode(node)) return node.params;
  if (node.type === 'CatchClause') return node.param ? [node.param] : [];
  return astChildren(node).flatMap((child) => {
    if (child.type === 'VariableDeclaration') return child.declarations.map(({ id }) => id);
    return child.type === 'FunctionDeclaration' && child.id ? [child.id] : [];
  });
}

function outerNamesIn(node: AnyNode, outer: VariableBindings, isCalled = false): OuterName[] {
  const path = pathOf(node);
  if (path) return outer.has(path[0] as string) ? [] : [{ path, isCalled }];
  const locals = withBindings(outer, patternsDeclaredIn(node));
  const { computed, object, value } = asRecord(node);
  const children = computed === false ? ([object ?? value].filter(Boolean) as AnyNode[]) : astChildren(node);
  return children.flatMap((child) =>
    outerNamesIn(child, locals, node.type === 'CallExpression' && child === node.callee),
  );
}

export const outerNamesOf = memoizeWeak((fn: Callable): readonly OuterName[] => {
  const syntax = parseFunction(fn);
  return syntax ? outerNamesIn(syntax, new Map()) : [];
});

/** Returns the outer variables that a function uses, without those that its own variables shadow. */
export const variablesOf = (fn: Callable): ReadonlyMap<string, unknown> =>
  closureOf(fn, [...new Set(outerNamesOf(internFunction(fn)).map(({ path }) => path[0] as string))]);
export const firstVariablesOf = memoizeWeak(variablesOf);

/** Looks up an expression such as `check` or `module.check` in a function's closure. */
export function outerValueOf(node: AnyNode | undefined, fn: Callable): unknown {
  if (node?.type === 'SequenceExpression') return outerValueOf(node.expressions.at(-1), fn);
  if (node?.type === 'MemberExpression')
    return tryReadProperty(outerValueOf(node.object, fn), propertyKeyName(node.property) ?? '');
  return node?.type === 'Identifier' ? firstVariablesOf(fn).get(node.name) : undefined;
}

/** A variable that has been empty this often is read only in one of this many further calls. */
const EMPTY_READS = 200;

/** Returns a function that reads an outer variable which was empty at first. Each read costs as much as many steps. */
export function readerOfEmpty(fn: Callable, name: string): () => unknown {
  let misses = 0;
  return () => {
    const value = misses < EMPTY_READS || misses % EMPTY_READS === 0 ? variablesOf(fn).get(name) : undefined;
    misses = value === undefined || value === null ? misses + 1 : -Infinity;
    return value;
  };
}

/** Whether a function is a mock of Vitest or Jest. */
export const isMock = (fn: Callable): fn is Callable & { getMockImplementation(): Callable | undefined } =>
  Object.hasOwn(fn, 'getMockImplementation');

const isBound = (fn: Callable): boolean => String(fn.name).startsWith('bound ');

/** Returns the function on which `bind` was called with only a `this`, or else the function itself. */
export function unbound(fn: Callable): Callable {
  const [target, , args] = (isBound(fn) && internalsOf(fn)) || [];
  return Array.isArray(args) && args.length === 0 ? unbound(target as Callable) : fn;
}

const hasNativePrivateFields: (type: object) => boolean = memoizeWeak(
  (type) =>
    typeof type === 'function' &&
    // Built-in classes such as `URL` show their state, and keep caches in private fields.
    tryReadProperty(globalThis, type.name) !== type &&
    (String(type).includes('this.#') || hasNativePrivateFields(Object.getPrototypeOf(type))),
);

/**
 * Returns what a function has captured or bound, or the private fields of an instance.
 * Undefined if it has no readable ones.
 */
export function hiddenPartsOf(value: object): readonly unknown[] | undefined {
  if (typeof value !== 'function')
    return hasNativePrivateFields(asRecord(value.constructor)) ? internalsOf(value) : undefined;
  const fn = value as Callable;
  if (isMock(fn)) return undefined;
  if (isBound(fn)) return internalsOf(fn);
  const variables = variablesOf(fn);
  return outerNamesOf(internFunction(fn)).flatMap(({ path: [name = '', ...keys], isCalled }) => {
    if (!variables.has(name)) return [];
    const value = keys.reduce(tryReadProperty, variables.get(name));
    const owner = keys.length > 0 ? keys.slice(0, -1).reduce(tryReadProperty, variables.get(name)) : undefined;
    const usesOwner = isCalled && typeof value === 'function' && /\bthis\b|\[native code\]/.test(String(value));
    return [value, usesOwner ? owner : undefined];
  });
}
