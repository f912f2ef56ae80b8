import type { AnyNode } from 'acorn';
import {
  ANY_FIELD,
  astChildren,
  type FunctionNode,
  isFunctionNode,
  nodesIn,
  propertyKeyName,
} from '../../code/source.ts';
import { hasWrites } from '../../code/writes.ts';

/** What code can read besides the named fields of a context. */
export const EVENT = '#event';
export const INPUT = '#input';

const COMPARISON = /^([!=]==?|[<>]=?|in|instanceof)$/;

/** Resolves the variables of a function of `{ context, event }`. It ignores the order of statements. */
export class FunctionScope {
  /** The variables that name a part of the first argument, with its path. */
  readonly #aliases = new Map<string, readonly string[]>();
  /** The other local variables, each with its expression if nothing else can change it. */
  readonly #computed = new Map<string, AnyNode | undefined>();

  constructor(syntax: FunctionNode) {
    const isPure = !hasWrites(syntax);
    for (const node of nodesIn(syntax)) {
      if (isFunctionNode(node))
        for (const [at, pattern] of node.params.entries())
          this.#bind(pattern, at === 0 && (node === syntax || namesArguments(pattern)) ? [] : undefined);
      if (node.type === 'VariableDeclaration')
        for (const { id, init } of node.declarations)
          if (init && node.kind === 'const') this.#bind(id, this.pathOf(init), isPure ? init : undefined);
          else this.#bind(id, undefined);
    }
  }

  #bind(pattern: AnyNode, path: readonly string[] | undefined, init?: AnyNode): void {
    if (pattern.type === 'Identifier') {
      const known = this.#aliases.get(pattern.name);
      if (path && String(known ?? path) === String(path)) this.#aliases.set(pattern.name, path);
      else this.#computed.set(pattern.name, this.#computed.has(pattern.name) ? undefined : init);
    } else if (pattern.type === 'AssignmentPattern') this.#bind(pattern.left, path);
    else if (pattern.type === 'Property')
      this.#bind(pattern.value, path && [...path, (!pattern.computed && propertyKeyName(pattern.key)) || ANY_FIELD]);
    else for (const part of astChildren(pattern)) this.#bind(part, path);
  }

  /** Returns the path in the first argument that an expression names, such as `['event', 'user', 'id']`. */
  pathOf(node: AnyNode): readonly string[] | undefined {
    if (node.type === 'Identifier') return this.#aliases.get(node.name);
    if (node.type === 'ChainExpression') return this.pathOf(node.expression);
    if (node.type !== 'MemberExpression' || (node.computed && node.property.type !== 'Literal')) return undefined;
    const path = this.pathOf(node.object);
    return path && [...path, propertyKeyName(node.property) ?? ANY_FIELD];
  }

  /** Returns the context fields that code names, with `EVENT` or `INPUT` for a payload. A variable of unknown origin gives `ofLocals`. */
  readsOf(node: AnyNode, ofLocals: readonly string[] = []): readonly string[] {
    const path = this.pathOf(node);
    if (!path && node.type !== 'Identifier') return operandsOf(node).flatMap((each) => this.readsOf(each, ofLocals));
    return [
      ...(path ? readsAt(path) : []),
      ...variablesOf(node).flatMap((name) => this.#readsOfLocal(name, node, ofLocals)),
    ];
  }

  #readsOfLocal(name: string, use: AnyNode, ofLocals: readonly string[]): readonly string[] {
    if (!this.#computed.has(name) || ofLocals.length === 0) return [];
    const init = this.#computed.get(name);
    return init && init.end <= use.start ? [...new Set(this.readsOf(init, ofLocals))] : ofLocals;
  }

  /** Whether an expression uses a variable that holds an earlier read of the context or the event. */
  usesEarlierReads(node: AnyNode): boolean {
    return variablesOf(node).some((name) => this.#computed.has(name) || (this.#aliases.get(name)?.length ?? 0) > 1);
  }

  /** Whether an expression has an operator with fields on both sides. */
  isRelation(node: AnyNode): boolean {
    return nodesIn(node).some(
      (each) => each.type === 'BinaryExpression' && operandsOf(each).every((side) => this.readsOf(side).length > 0),
    );
  }

  /** Whether an expression only copies or compares fields and constants. The values that decide it are then in the code or the context. */
  isSimple(node: AnyNode): boolean {
    const areSimple = (nodes: readonly AnyNode[]) => nodes.every((each) => this.isSimple(each));
    switch (node.type) {
      case 'Identifier':
        return !this.#computed.has(node.name);
      case 'MemberExpression':
        return (!node.computed || node.property.type === 'Literal') && this.isSimple(node.object);
      case 'BinaryExpression':
        return COMPARISON.test(node.operator) && areSimple(operandsOf(node));
      case 'LogicalExpression':
        return (
          areSimple(operandsOf(node)) &&
          operandsOf(node).every((each) => each.type !== 'BinaryExpression' || this.readsOf(each).length === 0)
        );
      case 'CallExpression':
        return ['Boolean', 'isArray'].includes(calleeNameOf(node)) && areSimple(node.arguments);
      default:
        return (
          /^(Literal|Property|SpreadElement|(Chain|Unary|Conditional|Object|Array)Expression)$/.test(node.type) &&
          areSimple(operandsOf(node))
        );
    }
  }
}

/** Returns `f` for `f(…)`, `module.f(…)` and `(0, module.f)(…)`. */
export function calleeNameOf({ callee }: Extract<AnyNode, { type: 'CallExpression' }>): string {
  const node = callee.type === 'SequenceExpression' ? (callee.expressions.at(-1) as AnyNode) : callee;
  return propertyKeyName(node.type === 'MemberExpression' ? node.property : node) ?? '';
}

/** Whether a nested function takes the same argument, as in `enqueue.assign(({ context }) => …)`. */
const namesArguments = (pattern: AnyNode): boolean =>
  pattern.type === 'ObjectPattern' &&
  pattern.properties.some(
    (each) => each.type === 'Property' && /^(context|event)$/.test(propertyKeyName(each.key) ?? ''),
  );

/** Returns the children of a node that are evaluated. */
function operandsOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'MemberExpression' && !node.computed) return [node.object];
  if (node.type === 'Property' && !node.computed) return [node.value];
  return isFunctionNode(node) ? [node.body] : astChildren(node);
}

export const variablesOf = (node: AnyNode): readonly string[] =>
  node.type === 'Identifier' ? [node.name] : operandsOf(node).flatMap(variablesOf);

function readsAt([root, field = ANY_FIELD, ...rest]: readonly string[]): readonly string[] {
  if (root === undefined) return [ANY_FIELD, EVENT, INPUT];
  if (field === 'getSnapshot' || rest.includes('getSnapshot') || root === 'system') return [ANY_FIELD];
  if (root === 'event') return field === 'type' ? [] : field === 'input' ? [EVENT, INPUT] : [EVENT];
  return root === 'context' ? [field] : root === 'input' ? [INPUT] : [];
}

/** Returns the nodes of a function's body, without those of nested functions. */
export const ownNodesOf = (node: AnyNode): readonly AnyNode[] =>
  isFunctionNode(node) ? [] : [node, ...astChildren(node).flatMap(ownNodesOf)];
