import type { AnyNode } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { bindPattern } from './bind.ts';
import { closureOf, internalsOf } from './closure.ts';
import { astChildren, type Callable, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';
import { tryReadProperty, type VariableBindings } from './term.ts';

/** An expression such as `limits.retries`, whose variable is declared outside its function. */
interface OuterName {
  readonly path: readonly string[];
  /** `update` reads and writes, as in `id = next++`. */
  readonly use: 'read' | 'call' | 'write' | 'update';
  readonly node: AnyNode;
}

/** An `OuterName` with its value. */
export interface Capture extends OuterName {
  readonly value: unknown;
  /** The object that has the value as a field. Undefined for a variable. */
  readonly owner: unknown;
  readonly isGlobal: boolean;
}

/** Limits on the helpers of one function. Those beyond them are mostly library code. */
const MAX_DEPTH = 3;
const MAX_HELPERS = 20;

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

function useOf(child: AnyNode, node: AnyNode, use: OuterName['use'], isStatement: boolean): OuterName['use'] {
  if (node.type === 'CallExpression') return child === node.callee ? 'call' : 'read';
  if (node.type === 'MemberExpression') return child === node.object && use !== 'call' ? use : 'read';
  const isTarget =
    node.type === 'UpdateExpression' ||
    (node.type === 'UnaryExpression' && node.operator === 'delete') ||
    (node.type === 'AssignmentExpression' && child === node.left);
  return isTarget ? (isStatement ? 'write' : 'update') : 'read';
}

function outerNamesIn(node: AnyNode, outer: VariableBindings, use: OuterName['use'], parent?: AnyNode): OuterName[] {
  const path = pathOf(node);
  if (path) return outer.has(path[0] as string) ? [] : [{ path, use, node }];
  const locals = new Map(outer);
  for (const pattern of patternsDeclaredIn(node)) bindPattern(pattern, undefined, locals);
  const { computed, object, value } = Object(node);
  const children: readonly AnyNode[] = computed === false ? [object ?? value].filter(Boolean) : astChildren(node);
  const isStatement = parent?.type === 'ExpressionStatement';
  return children.flatMap((child) => outerNamesIn(child, locals, useOf(child, node, use, isStatement), node));
}

const outerNamesOf = memoizeWeak((fn: Callable): readonly OuterName[] => {
  const syntax = parseFunction(fn);
  return syntax ? outerNamesIn(syntax, new Map(), 'read') : [];
});

/** Returns the outer variables that a function uses, without those that its own variables shadow. */
export const variablesOf = (fn: Callable): ReadonlyMap<string, unknown> =>
  closureOf(fn, [...new Set(outerNamesOf(internFunction(fn)).map(({ path }) => path[0] as string))]);
export const firstVariablesOf = memoizeWeak(variablesOf);

function capturesOf(fn: Callable, variables: ReadonlyMap<string, unknown>, self?: unknown): readonly Capture[] {
  return outerNamesOf(internFunction(fn)).map((each) => {
    const [name = '', ...keys] = each.path;
    const isGlobal = name !== 'this' && !variables.has(name);
    // Some getters of globals load a module or print a warning.
    const first = isGlobal ? Object.getOwnPropertyDescriptor(globalThis, name)?.value : variables.get(name);
    const values = [name === 'this' ? self : first];
    for (const key of keys) values.push(tryReadProperty(values.at(-1), key));
    return { ...each, value: values.at(-1), owner: values.at(-2), isGlobal };
  });
}

/** Whether a function is a mock of Vitest or Jest. */
export const isMock = (fn: Callable): boolean => Object.hasOwn(fn, 'getMockImplementation');

/** Maps a function and its helpers to what they take from outside. A variable has the value of the first call. */
export const capturesWithHelpers = memoizeWeak((root: Callable): ReadonlyMap<Callable, readonly Capture[]> => {
  const found = new Map<Callable, readonly Capture[]>();
  const queue: [fn: Callable, self: unknown, depth: number][] = [[root, undefined, 0]];
  for (const [fn, self, depth] of queue) {
    if (found.has(fn) || found.size > MAX_HELPERS || depth > MAX_DEPTH) continue;
    if (isMock(fn) || !parseFunction(internFunction(fn))) continue;
    const captures = capturesOf(fn, firstVariablesOf(fn), self);
    found.set(fn, captures);
    for (const { value, owner, isGlobal } of captures)
      if (typeof value === 'function' && !isGlobal) queue.push([value as Callable, owner, depth + 1]);
  }
  return found;
});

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

/** Returns what a function has captured or bound, or the private fields of an instance. Undefined if it has no readable ones. */
export function hiddenPartsOf(value: object): readonly unknown[] | undefined {
  if (typeof value !== 'function')
    return hasNativePrivateFields(Object(value.constructor)) ? internalsOf(value) : undefined;
  const fn = value as Callable;
  if (isMock(fn)) return undefined;
  if (isBound(fn)) return internalsOf(fn);
  return capturesOf(fn, variablesOf(fn)).flatMap(({ use, value, owner, isGlobal }) => {
    if (isGlobal) return [];
    const usesOwner = use === 'call' && typeof value === 'function' && /\bthis\b|\[native code\]/.test(String(value));
    return [value, usesOwner ? owner : undefined];
  });
}
