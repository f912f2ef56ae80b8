import { isObject, isPlain } from '@synod/protocol/internal';
import type { AnyNode, CallExpression } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { closureOf } from './closure.ts';
import {
  astChildren,
  type Callable,
  type FunctionNode,
  isFunctionNode,
  parseFunction,
  propertyKeyName,
} from './source.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));

/** Methods that change a list, a map or a set. */
export const CHANGING_METHODS = words(
  'push pop shift unshift splice sort reverse fill copyWithin set add delete clear',
);
/** Methods that call a function for each item. */
const CALLING = words('forEach map flatMap reduce');
/** JavaScript globals that cannot affect the rest of the app. */
const HARMLESS = words(
  'undefined NaN Infinity Math Number String Boolean BigInt Array Object JSON Date Map Set RegExp Error Intl Symbol crypto console parseInt parseFloat isNaN isFinite structuredClone',
);
const METHODS: ReadonlySet<string> = new Set(
  [Array, String, Number, Boolean, Date, Map, Set, RegExp, Object].flatMap(({ prototype }) =>
    Object.getOwnPropertyNames(prototype),
  ),
);
/** Maximum depth of calls to analyse. */
const MAX_DEPTH = 4;

/** Whether a custom action mutates the context and has no other side effect. */
export const onlyMutatesContext = memoizeWeak((fn: Callable): boolean => {
  const node = parseFunction(fn);
  return node !== undefined && changes(node.body, contextOf(node)) && isHarmless(fn, MAX_DEPTH);
});

/** Whether a function may mutate an object: it writes to one, or calls a function that is not built in. */
export const mayMutate = memoizeWeak((fn: Callable): boolean => {
  const syntax = parseFunction(fn);
  return !syntax || hasWrites(syntax.body) || callsOthers(syntax.body);
});

/** Whether code itself writes to some object. */
export const hasWrites = (node: AnyNode): boolean => changes(node, () => true);

function callsOthers(node: AnyNode): boolean {
  if (node.type === 'CallExpression') {
    const {
      callee,
      arguments: [first],
    } = node;
    const owner = callee.type === 'MemberExpression' ? callee.object : callee;
    const method = methodOf(node) ?? '';
    const isOfJavaScript = owner.type === 'Identifier' && HARMLESS.has(owner.name);
    // A callback passed by name, as in `items.map(reset)`, counts as a call of unknown code.
    if (!isOfJavaScript && (!METHODS.has(method) || (first && !isFunctionNode(first) && CALLING.has(method))))
      return true;
    if (/^(assign|set[A-Z]|define)/.test(method)) return true;
  }
  return astChildren(node).some(callsOthers);
}

type IsContext = (node: AnyNode) => boolean;

/** Returns a predicate for the AST nodes that refer to `context` of the action's first parameter, under any name. */
function contextOf({ params: [first] }: FunctionNode): IsContext {
  if (first?.type === 'Identifier')
    return (node) =>
      node.type === 'MemberExpression' &&
      node.object.type === 'Identifier' &&
      node.object.name === first.name &&
      propertyKeyName(node.property) === 'context';
  const own =
    first?.type === 'ObjectPattern'
      ? first.properties.find((each) => each.type === 'Property' && propertyKeyName(each.key) === 'context')
      : undefined;
  const name = own?.type === 'Property' && own.value.type === 'Identifier' ? own.value.name : undefined;
  return (node) => node.type === 'Identifier' && node.name === name;
}

/** Returns the target of an assignment, an update or `delete`, or the method in a call such as `items.push(…)`. */
export const writeTargetOf = (node: AnyNode): AnyNode | undefined =>
  node.type === 'AssignmentExpression'
    ? node.left
    : node.type === 'UpdateExpression' || (node.type === 'UnaryExpression' && node.operator === 'delete')
      ? node.argument
      : node.type === 'CallExpression' && CHANGING_METHODS.has(methodOf(node) ?? '')
        ? node.callee
        : undefined;

function changes(node: AnyNode, isContext: IsContext): boolean {
  const target = writeTargetOf(node);
  if (target?.type === 'MemberExpression' && isWithin(target.object, isContext)) return true;
  return astChildren(node).some((child) => changes(child, isContext));
}

function isWithin(node: AnyNode, isContext: IsContext): boolean {
  if (isContext(node)) return true;
  if (node.type === 'ChainExpression') return isWithin(node.expression, isContext);
  return node.type === 'MemberExpression' && isWithin(node.object, isContext);
}

export const methodOf = ({ callee }: CallExpression): string | undefined =>
  callee.type === 'MemberExpression' && !callee.computed ? propertyKeyName(callee.property) : undefined;

/** Whether a function only computes, without using the network, the DOM, timers or actors. */
function isHarmless(fn: Callable, depth: number): boolean {
  const node = parseFunction(fn);
  if (!node || node.async || node.generator || depth === 0) return false;
  const names = { used: new Set<string>(), declared: new Set<string>() };
  if (!read(node, names)) return false;
  const free = [...names.used].filter((name) => !names.declared.has(name) && !HARMLESS.has(name));
  const around = closureOf(fn, free);
  return free.every((name) => {
    const value = around.get(name);
    if (typeof value === 'function') return value === fn || isHarmless(value as Callable, depth - 1);
    return around.has(name) && (!isObject(value) || isPlain(value));
  });
}

/** Collects used and declared identifiers. Returns false if the code awaits, imports, or calls a method that is not built in. */
function read(node: AnyNode, names: { readonly used: Set<string>; readonly declared: Set<string> }): boolean {
  switch (node.type) {
    case 'Identifier':
      names.used.add(node.name);
      return true;
    case 'ImportExpression':
    case 'AwaitExpression':
      return false;
    case 'MemberExpression':
      return read(node.object, names) && (!node.computed || read(node.property, names));
    case 'Property':
      return (!node.computed || read(node.key, names)) && read(node.value, names);
    case 'CallExpression': {
      const method = methodOf(node);
      const owner = node.callee.type === 'MemberExpression' ? node.callee.object : undefined;
      const isOfJavaScript = owner?.type === 'Identifier' && HARMLESS.has(owner.name);
      if (method !== undefined && !isOfJavaScript && !METHODS.has(method)) return false;
      break;
    }
    case 'VariableDeclarator':
      declare(node.id, names.declared);
      break;
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
    case 'FunctionDeclaration':
      for (const each of [...node.params, ...(node.id ? [node.id] : [])]) declare(each, names.declared);
      break;
    case 'ObjectPattern':
    case 'ArrayPattern':
    case 'AssignmentPattern':
    case 'RestElement':
      declare(node, names.declared);
      break;
    default:
      break;
  }
  return astChildren(node).every((child) => read(child, names));
}

function declare(pattern: AnyNode, declared: Set<string>): void {
  if (pattern.type === 'Identifier') declared.add(pattern.name);
  else if (pattern.type === 'Property') declare(pattern.value, declared);
  else if (pattern.type === 'AssignmentPattern') declare(pattern.left, declared);
  else for (const child of astChildren(pattern)) declare(child, declared);
}
