// Decides the conditions of a promise's code with the input that the promise has got.
import { unlessThrown } from '@synod/statechart/internal';
import { nodesIn, propertyKeyName } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import type { Scope } from '../interpreter/scope.ts';
import { Reference } from './reference.ts';

type SyntaxNode = ReturnType<typeof nodesIn>[number];

const UNKNOWN = Symbol('unknown');

const COMPARISONS: Readonly<Record<string, (a: never, b: never) => boolean>> = {
  '===': (a, b) => a === b,
  '==': (a, b) => (a ?? null) === (b ?? null),
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
};

/** Returns the part of the arguments that a variable always holds. */
function argumentOf(node: SyntaxNode, scope: Scope): Reference | undefined {
  const [form, ...others] = (node.type === 'Identifier' && scope.read(node.name)?.forms) || [];
  return form instanceof Reference && form.origin === 'argument' && others.length === 0 ? form : undefined;
}

function compute(node: SyntaxNode, scope: Scope, args: readonly unknown[]): unknown {
  const from = (part: SyntaxNode, next: (value: unknown) => unknown) => {
    const value = compute(part, scope, args);
    return value === UNKNOWN ? value : next(value);
  };
  switch (node.type) {
    case 'Literal':
      return node.value;
    case 'Identifier': {
      const values = node.name === 'undefined' ? [undefined] : argumentOf(node, scope)?.resolve(args);
      return values?.length === 1 ? values[0] : UNKNOWN;
    }
    case 'ChainExpression':
      return compute(node.expression, scope, args);
    case 'MemberExpression':
      return node.computed
        ? UNKNOWN
        : from(node.object, (owner) => tryReadProperty(owner, `${propertyKeyName(node.property)}`));
    case 'UnaryExpression':
      return from(node.argument, (value) => ({ '!': !value, typeof: typeof value })[node.operator as '!'] ?? UNKNOWN);
    case 'LogicalExpression':
      return from(node.left, (left) =>
        ({ '&&': left, '||': !left, '??': left == null })[node.operator] ? compute(node.right, scope, args) : left,
      );
    case 'BinaryExpression': {
      const compare = COMPARISONS[node.operator.replace('!', '=')];
      const test = (a: unknown, b: unknown) =>
        unlessThrown(() => compare?.(a as never, b as never) !== node.operator.startsWith('!'));
      return compare ? from(node.left, (a) => from(node.right, (b) => test(a, b) ?? UNKNOWN)) : UNKNOWN;
    }
    default:
      return UNKNOWN;
  }
}

/** Whether a condition reads the input, and is not known to have an outcome with these arguments. */
export function needsOtherInput(test: SyntaxNode, outcome: boolean, scope: Scope, args?: readonly unknown[]): boolean {
  if (!nodesIn(test).some((node) => argumentOf(node, scope))) return false;
  const value = args ? compute(test, scope, args) : UNKNOWN;
  return value === UNKNOWN || Boolean(value) !== outcome;
}
