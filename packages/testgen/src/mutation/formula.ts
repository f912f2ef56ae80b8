import type { AnyNode } from 'acorn';
import { firstVariablesOf, pathOf } from '../code/captured.ts';
import { astChildren, type Callable, parseFunction, propertyKeyName } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';

/**
 * What a function computes from its argument.
 * Functions with the same `text` do the same operations, apart from a final `!`.
 */
export interface Formula {
  readonly text: string;
  readonly isNegated: boolean;
}

interface Scope {
  readonly fn: Callable;
  readonly names: Map<string, string>;
  readonly depth: number;
}

const ARGUMENT = '$';
const MAX_DEPTH = 6;

/**
 * Returns the formula of a function.
 * Returns undefined unless the function and its helpers only apply operators to literals and to parts of the argument.
 */
export function formulaOf(fn: unknown): Formula | undefined {
  const reader = new FormulaReader();
  const result = reader.call(fn, [ARGUMENT], 0);
  if (!reader.isExact) return undefined;
  const plain = result.replace(/^!+/, '');
  return { text: JSON.stringify([...reader.operations, plain]), isNegated: (result.length - plain.length) % 2 === 1 };
}

/** Lists operations in their order. Those with an unused result count too, because they can throw. */
class FormulaReader {
  readonly operations: (readonly string[])[] = [];
  isExact = true;

  call(fn: unknown, args: readonly string[], depth: number): string {
    const syntax = typeof fn === 'function' && depth < MAX_DEPTH && parseFunction(fn as Callable);
    if (!syntax || syntax.async || syntax.generator) return this.#unknown();
    const scope: Scope = { fn: fn as Callable, names: new Map(), depth };
    for (const [at, param] of syntax.params.entries()) this.#bind(param, args[at] ?? this.#unknown(), scope);
    if (syntax.body.type !== 'BlockStatement') return this.#read(syntax.body, scope);
    const [first, second] = syntax.body.body;
    return this.#read(first?.type === 'ReturnStatement' && !second ? first.argument : undefined, scope);
  }

  #bind(pattern: AnyNode, value: string, scope: Scope): void {
    if (pattern.type === 'Identifier') scope.names.set(pattern.name, value);
    else if (pattern.type === 'Property' && !pattern.computed)
      this.#bind(pattern.value, this.#field(value, pattern.key), scope);
    else if (pattern.type === 'ObjectPattern' && pattern.properties.length > 0)
      for (const property of pattern.properties) this.#bind(property, value, scope);
    else this.#unknown();
  }

  #read(node: AnyNode | null | undefined, scope: Scope): string {
    const read = (part: AnyNode) => this.#read(part, scope);
    switch (node?.type) {
      case 'Literal':
        return String(node.raw);
      case 'Identifier':
        return scope.names.get(node.name) ?? (node.name === 'undefined' ? node.name : this.#unknown());
      case 'MemberExpression':
        return node.computed ? this.#unknown() : this.#field(read(node.object), node.property);
      case 'UnaryExpression':
        return node.operator === '!' ? `!${read(node.argument)}` : this.#unknown();
      case 'BinaryExpression': {
        // `<` is not the opposite of `>=`: both are false for NaN and undefined.
        const result = this.#add(node.operator.replace('!', '='), read(node.left), read(node.right));
        return node.operator.startsWith('!') ? `!${result}` : result;
      }
      case 'LogicalExpression':
      case 'ConditionalExpression': {
        const branches = astChildren(node).map((part) => this.#add('branch', read(part)));
        return this.#add('operator' in node ? node.operator : '?', ...branches);
      }
      case 'CallExpression':
        return this.call(helperOf(node.callee, scope), node.arguments.map(read), scope.depth + 1);
      default:
        return this.#unknown();
    }
  }

  #field(owner: string, key: AnyNode): string {
    const name = propertyKeyName(key) ?? this.#unknown();
    return owner === ARGUMENT ? `${owner}.${name}` : this.#add('.', owner, name);
  }

  #add(...operation: string[]): string {
    return `#${this.operations.push(operation)}`;
  }

  #unknown(): string {
    this.isExact = false;
    return '';
  }
}

function helperOf(callee: AnyNode, { fn, names }: Scope): unknown {
  const [name = '', ...keys] = pathOf(callee) ?? [];
  return names.has(name) ? undefined : keys.reduce(tryReadProperty, firstVariablesOf(fn).get(name));
}
