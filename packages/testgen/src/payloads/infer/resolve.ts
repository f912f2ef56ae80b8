import type { AnyNode, CallExpression, MemberExpression, TemplateLiteral } from 'acorn';
import { bindPattern } from '../../code/bind.ts';
import { followCall, isCallerCall } from '../../code/called.ts';
import { CALLER_TERM } from '../../code/caller.ts';
import { pathOf } from '../../code/captured.ts';
import {
  applyArithmetic,
  arithmeticLens,
  type ContextLookup,
  DATE_LENS,
  type FieldLens,
  IDENTITY_LENS,
  KEYS_LENS,
  LENGTH_LENS,
  NUMBER_LENS,
  SIZE_LENS,
  STRING_LENS,
  splitLens,
  TIME_LENS,
} from '../../code/lens.ts';
import { astChildren, finalResultOf, isFunctionNode, propertyKeyName } from '../../code/source.ts';
import {
  type ConstantTerm,
  compositeTerm,
  constantTerm,
  evaluateField,
  type FieldTerm,
  memberTerm,
  nestedField,
  type SymbolicTerm,
  type VariableBindings,
  withLens,
} from '../../code/term.ts';
import { compareConstants } from './candidate.ts';

/** Methods whose result is treated as equal to their receiver. */
const SAME_METHODS = new Set(
  'trim trimStart trimEnd toLowerCase toUpperCase normalize toString valueOf replace replaceAll slice substring filter sort toSorted reverse map flat concat padStart padEnd values keys entries toFixed'.split(
    ' ',
  ),
);
const ELEMENT_METHODS = new Set(['find', 'findLast', 'at', 'pop', 'shift', 'get']);
const SAME_FUNCTIONS = new Set(['structuredClone', 'Boolean']);

/** Evaluates an expression symbolically. */
export function resolveTerm(node: AnyNode, names: VariableBindings): SymbolicTerm {
  switch (node.type) {
    case 'Identifier':
      return identifier(node.name, names);
    case 'ThisExpression':
      return names.get('this');
    case 'SequenceExpression':
      return node.expressions.slice(-1).map((last) => resolveTerm(last, names))[0];
    case 'Literal':
      return constantTerm(node.value);
    case 'TemplateLiteral':
      return template(node, names);
    case 'ChainExpression':
      return resolveTerm(node.expression, names);
    case 'AwaitExpression':
      return resolveTerm(node.argument, names);
    case 'AssignmentExpression':
      return resolveTerm(node.right, names);
    case 'MemberExpression':
      return member(node, names);
    case 'UnaryExpression':
      return unary(node.operator, resolveTerm(node.argument, names));
    case 'BinaryExpression':
      return binary(node.operator, resolveTerm(node.left, names), resolveTerm(node.right, names));
    case 'LogicalExpression':
      return node.operator === '&&'
        ? resolveTerm(node.right, names)
        : (resolveTerm(node.left, names) ?? resolveTerm(node.right, names));
    case 'ConditionalExpression': {
      const test = resolveTerm(node.test, names);
      return test?.kind === 'known' ? resolveTerm(test.value ? node.consequent : node.alternate, names) : undefined;
    }
    case 'ArrayExpression':
      return compositeTerm(
        node.elements.map((item, index) => [String(index), item ? resolveTerm(item, names) : undefined]),
        true,
      );
    case 'ObjectExpression':
      return compositeTerm(
        node.properties.flatMap((property) => {
          if (property.type !== 'Property') return [];
          const key = property.computed ? computedKey(property.key, names) : propertyKeyName(property.key);
          return [[key ?? '*', resolveTerm(property.value, names)] as const];
        }),
      );
    case 'CallExpression':
      return isNow(node.callee) ? constantTerm(Date.now()) : call(node, names);
    case 'NewExpression': {
      const name = propertyKeyName(node.callee);
      const first = node.arguments[0];
      if (name === 'Date') return first ? through(resolveTerm(first, names), DATE_LENS) : constantTerm(new Date());
      return first && (name === 'Set' || name === 'Map') ? resolveTerm(first, names) : undefined;
    }
    default:
      return undefined;
  }
}

/** Matches `Date.now`. Inference runs at virtual time 0, so its result is a constant. */
const isNow = (node: AnyNode): boolean => node.type === 'MemberExpression' && pathOf(node)?.join('.') === 'Date.now';

function identifier(name: string, names: VariableBindings): SymbolicTerm {
  const term = names.get(name);
  if (term?.kind === 'named') return resolveTerm(term.node, term.names);
  if (term || names.has(name)) return term;
  if (name === 'undefined') return constantTerm(undefined);
  if (name === 'NaN') return constantTerm(Number.NaN);
  return name === 'Infinity' ? constantTerm(Number.POSITIVE_INFINITY) : undefined;
}

function template({ quasis, expressions }: TemplateLiteral, names: VariableBindings): SymbolicTerm {
  if (expressions.length === 0) return constantTerm(quasis[0]?.value.cooked ?? '');
  const [only] = expressions;
  return expressions.length === 1 && only ? through(resolveTerm(only, names), STRING_LENS) : undefined;
}

/** Returns the elements of an array term if all are constants, otherwise undefined. */
export function constantElements(term: SymbolicTerm): readonly unknown[] | undefined {
  if (term?.kind === 'known') return Array.isArray(term.value) ? term.value : undefined;
  if (term?.kind !== 'shape' || !term.list) return undefined;
  const items = [...term.fields.values()];
  return items.every((item): item is ConstantTerm => item?.kind === 'known')
    ? items.map((item) => item.value)
    : undefined;
}

const through = (term: SymbolicTerm, lens: FieldLens): SymbolicTerm =>
  term?.kind === 'field' ? withLens(term, lens) : term;

function member(node: MemberExpression, names: VariableBindings): SymbolicTerm {
  if (node.property.type === 'PrivateIdentifier') return undefined;
  const object = resolveTerm(node.object, names);
  const key = node.computed ? computedKey(node.property, names) : propertyKeyName(node.property);
  if (object?.kind !== 'field') return key === undefined ? undefined : memberTerm(object, key);
  // At the root, `length` and `size` are ordinary field names, because an event is never a collection.
  if (key === 'length' && (object.path.length > 0 || object.through.length > 0)) return withLens(object, LENGTH_LENS);
  if (key === 'size' && object.root === 'context' && object.path.length > 0) return withLens(object, SIZE_LENS);
  return memberTerm(object, key ?? '*');
}

function computedKey(node: AnyNode, names: VariableBindings): string | undefined {
  const key = resolveTerm(node, names);
  return key?.kind === 'known' ? String(key.value) : undefined;
}

function unary(operator: string, term: SymbolicTerm): SymbolicTerm {
  if (term?.kind === 'known') {
    if (operator === '-' && typeof term.value === 'number') return constantTerm(-term.value);
    if (operator === '-' && typeof term.value === 'bigint') return constantTerm(-term.value);
    return operator === '!' ? constantTerm(!term.value) : operator === 'void' ? constantTerm(undefined) : undefined;
  }
  if (operator === '+') return through(term, NUMBER_LENS);
  const negation = arithmeticLens('-', () => [0], false);
  return operator === '-' ? through(term, negation) : undefined;
}

const ARITHMETIC = new Set(['+', '-', '*', '/', '%', '**']);

function binary(operator: string, left: SymbolicTerm, right: SymbolicTerm): SymbolicTerm {
  if (left?.kind === 'known' && right?.kind === 'known') {
    const a = left.value;
    const b = right.value;
    const holds = compareConstants(operator, a, b);
    if (holds !== undefined) return constantTerm(holds);
    if (typeof a === 'number' && typeof b === 'number' && ARITHMETIC.has(operator))
      return constantTerm(applyArithmetic(operator, a, b));
    return operator === '+' && typeof a === 'string' ? constantTerm(`${a}${String(b)}`) : undefined;
  }
  if (!ARITHMETIC.has(operator)) return undefined;
  const leftField = left?.kind === 'field' ? left : undefined;
  const rightField = right?.kind === 'field' ? right : undefined;
  // Solve for the field that a test can choose. Context fields are fixed.
  const isRight = rightField && (!leftField || (leftField.root === 'context' && rightField.root !== 'context'));
  const [field, other] = isRight ? [rightField, left] : [leftField, right];
  const lens = arithmeticLens(operator, (look) => operandValues(other, look), !isRight);
  return through(field, lens);
}

/** Returns the values of an operand that is a constant or a context field. */
export function operandValues(term: SymbolicTerm, look: ContextLookup): readonly unknown[] {
  if (term?.kind === 'known') return [term.value];
  return term?.kind === 'field' && term.root === 'context' ? evaluateField(term, look) : [];
}

/** Adds the variables declared in a function body to the bindings. */
export function withLocalVariables(body: AnyNode, names: VariableBindings): VariableBindings {
  const inner = new Map(names);
  const visit = (node: AnyNode): void => {
    if (isFunctionNode(node)) return;
    if (node.type === 'VariableDeclarator' && node.init)
      bindPattern(node.id, initialiserTerm(node.init, new Map(inner)), inner);
    for (const child of astChildren(node)) visit(child);
  };
  visit(body);
  return inner;
}

/** Evaluates a variable's initialiser. If that fails, keeps the expression, so that conditions can analyse it later. */
export const initialiserTerm = (node: AnyNode, names: VariableBindings): SymbolicTerm =>
  // A later variable can reuse a name, and must not become part of its own initialiser.
  resolveTerm(node, names) ?? { kind: 'named', node, names: isFunctionNode(node) ? names : new Map(names) };

function call(node: CallExpression, names: VariableBindings): SymbolicTerm {
  if (isCallerCall(node, names)) return CALLER_TERM;
  const returned = followCall(node, names, resolveTerm, (called) => {
    const result = finalResultOf(called.syntax);
    return result ? resolveTerm(result, withLocalVariables(called.syntax.body, called.names)) : undefined;
  });
  return returned ?? builtIn(node, names);
}

/** Evaluates a call of a built-in function on a field. */
function builtIn(node: CallExpression, names: VariableBindings): SymbolicTerm {
  const [first] = node.arguments;
  const argument = first && resolveTerm(first, names);
  if (node.callee.type === 'Identifier') {
    const { name } = node.callee;
    if (name === 'Number' || name === 'parseInt' || name === 'parseFloat') return through(argument, NUMBER_LENS);
    if (name === 'BigInt')
      return through(argument, { forth: (value) => value, back: (value) => [value, String(value)] });
    if (name === 'String') return through(argument, STRING_LENS);
    return SAME_FUNCTIONS.has(name) ? argument : undefined;
  }
  if (node.callee.type !== 'MemberExpression') return undefined;
  const method = propertyKeyName(node.callee.property) ?? '';
  if (node.callee.object.type === 'Identifier' && !names.has(node.callee.object.name))
    return ofGlobal(node.callee.object.name, method, argument);
  const object = resolveTerm(node.callee.object, names);
  if (object?.kind === 'shape') return SAME_METHODS.has(method) ? object : undefined;
  return object?.kind === 'field' ? methodOf(object, method, argument) : undefined;
}

function ofGlobal(owner: string, method: string, argument: SymbolicTerm): SymbolicTerm {
  if (owner === 'Object' && ['keys', 'values', 'entries'].includes(method)) return through(argument, KEYS_LENS);
  if (owner === 'Math') return through(argument, IDENTITY_LENS);
  if (owner === 'Number' && method.startsWith('parse')) return through(argument, NUMBER_LENS);
  return owner === 'Array' && method === 'from' ? argument : undefined;
}

function methodOf(object: FieldTerm, method: string, argument: SymbolicTerm): SymbolicTerm {
  if (method === 'getTime' || (method === 'valueOf' && object.path.at(-1)?.match(/date/i)))
    return withLens(object, TIME_LENS);
  if (method === 'split' && argument?.kind === 'known') return withLens(object, splitLens(String(argument.value)));
  if (ELEMENT_METHODS.has(method)) return nestedField(object, '*');
  return SAME_METHODS.has(method) ? withLens(object, IDENTITY_LENS) : undefined;
}
