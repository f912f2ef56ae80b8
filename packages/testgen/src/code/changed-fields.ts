import type { AnyNode, CallExpression } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { capturesWithHelpers } from './captured.ts';
import { ANY_FIELD, astChildren, type Callable, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';
import { methodOf, writeTargetOf } from './writes.ts';

/** A path from an action's first argument. Undefined for a value from elsewhere. */
type Path = readonly string[] | undefined;
type Variables = Map<string, Path>;

/** A field that code writes, or a changing method that it calls. */
interface Write {
  readonly path: readonly string[];
  readonly isCall: boolean;
}

/** Methods that change a date, a form or an `AbortController`. Other classes use these names too. */
const MAYBE_CHANGING = /^(set[A-Z]\w+|append|abort)$/;

const keyOf = (key: AnyNode, isComputed: boolean): string =>
  ((!isComputed || key.type === 'Literal') && propertyKeyName(key)) || ANY_FIELD;
const within = (path: Path, key = ANY_FIELD): Path => path && [...path, key];

function pathOf(node: AnyNode | null | undefined, variables: Variables): Path {
  switch (node?.type) {
    case 'Identifier':
      return variables.get(node.name);
    case 'ChainExpression':
      return pathOf(node.expression, variables);
    case 'LogicalExpression':
      return pathOf(node.left, variables) ?? pathOf(node.right, variables);
    case 'ConditionalExpression':
      return pathOf(node.consequent, variables) ?? pathOf(node.alternate, variables);
    case 'MemberExpression':
      return within(pathOf(node.object, variables), keyOf(node.property, node.computed));
    case 'CallExpression':
      return /^(at|get|find|findLast|filter|values)$/.test(methodOf(node) ?? '')
        ? pathOf(node.callee, variables)
        : undefined;
    default:
      return undefined;
  }
}

function bind(pattern: AnyNode | null | undefined, path: Path, variables: Variables): void {
  if (pattern?.type === 'Identifier') variables.set(pattern.name, path);
  if (pattern?.type === 'AssignmentPattern') bind(pattern.left, path, variables);
  if (pattern?.type === 'ArrayPattern') for (const each of pattern.elements) bind(each, within(path), variables);
  if (pattern?.type !== 'ObjectPattern') return;
  for (const each of pattern.properties)
    if (each.type === 'Property') bind(each.value, within(path, keyOf(each.key, each.computed)), variables);
}

/** Follows the parts of an action's argument through variables, loops, callbacks and helpers. */
class WriteFinder {
  readonly written: Write[] = [];
  readonly #helpers = new Map<AnyNode, AnyNode | undefined>();
  readonly #entered = new Set<AnyNode>();

  constructor(action: Callable) {
    const code = capturesWithHelpers(action);
    for (const { node, value } of [...code.values()].flat())
      if (code.has(value as Callable)) this.#helpers.set(node, parseFunction(internFunction(value as Callable)));
  }

  enter(fn: AnyNode | undefined, args: readonly Path[], outer?: Variables): void {
    if (!isFunctionNode(fn) || this.#entered.has(fn)) return;
    const variables = new Map(outer);
    for (const [at, param] of fn.params.entries()) bind(param, args[at], variables);
    this.#entered.add(fn);
    this.#visit(fn.body, variables);
    this.#entered.delete(fn);
  }

  #visit(node: AnyNode, variables: Variables): void {
    if (isFunctionNode(node)) return this.enter(node, [], variables);
    if (node.type === 'VariableDeclarator' && node.init) bind(node.id, pathOf(node.init, variables), variables);
    if (node.type === 'ForOfStatement')
      bind(Object(node.left).declarations?.[0].id, within(pathOf(node.right, variables)), variables);
    if (node.type === 'CallExpression') this.#call(node, variables);
    const target = writeTargetOf(node);
    if (target?.type !== 'Identifier') this.#add(pathOf(target, variables), node.type === 'CallExpression');
    for (const child of astChildren(node)) this.#visit(child, variables);
  }

  #add(path: Path, isCall: boolean): void {
    if (path) this.written.push({ path, isCall });
  }

  #call(node: CallExpression, variables: Variables): void {
    const args = node.arguments.map((each) => pathOf(each, variables));
    if (methodOf(node) === 'assign' && Object(node.callee).object.name === 'Object') this.#add(within(args[0]), false);
    if (MAYBE_CHANGING.test(methodOf(node) ?? '')) this.#add(pathOf(node.callee, variables), true);
    if (args.some(Boolean)) this.enter(this.#helpers.get(node.callee), args);
    const [item, [callback]] = [pathOf(node.callee, variables), node.arguments];
    if (!item || !callback) return;
    this.enter(callback, [item], variables);
    this.enter(this.#helpers.get(callback), [item]);
  }
}

/** Lists what a function or its helpers may change within its first argument. */
export const writesOf = memoizeWeak((fn: Callable): readonly Write[] => {
  const finder = new WriteFinder(fn);
  // An enqueued action has `context` from the function around it.
  finder.enter(parseFunction(internFunction(fn)), [[]], new Map([['context', ['context']]]));
  return finder.written;
});

/** Returns the context fields that a custom action changes in place, as far as its code alone shows. */
export const fieldsChangedBy = memoizeWeak((action: Callable): readonly string[] => {
  const certain = writesOf(action).filter(({ path, isCall }) => !isCall || !MAYBE_CHANGING.test(`${path.at(-1)}`));
  return [...new Set(certain.flatMap(({ path }) => (path[0] === 'context' ? path.slice(1, 2) : [])))];
});
