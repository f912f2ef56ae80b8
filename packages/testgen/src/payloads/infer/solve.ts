import type { AnyNode, BinaryExpression, CallExpression, Statement, SwitchStatement, UnaryExpression } from 'acorn';
import { withBindings } from '../../code/bind.ts';
import { followCall, type ResolvedCallee } from '../../code/called.ts';
import type { ContextLookup } from '../../code/lens.ts';
import { constantTerm, type FieldTerm, type SymbolicTerm, type VariableBindings } from '../../code/term.ts';
import { errorOfClass } from '../../summary/error-classes.ts';
import { isErrorClass } from '../../summary/used.ts';
import { returns } from '../../values/returns.ts';
import { solveCall, solveHasKey } from './calls.ts';
import {
  boundaryValues,
  compareConstants,
  mirrorOperator,
  nearbyValues,
  SAMPLE_INSTANCES,
  SAMPLE_NUMBERS,
  USE_DEFAULT_VALUE,
} from './candidate.ts';
import {
  andSolutions,
  type ConditionSolutions,
  constrainField,
  orSolutions,
  UNCONSTRAINED,
  UNSATISFIABLE,
} from './constraints.ts';
import { initialiserTerm, operandValues, resolveTerm } from './resolve.ts';

/** Returns the ways to make a condition evaluate to `want`. */
export function solveCondition(node: AnyNode, names: VariableBindings, want: boolean): ConditionSolutions {
  switch (node.type) {
    case 'ChainExpression':
      return solveCondition(node.expression, names, want);
    case 'UnaryExpression':
      return node.operator === '!'
        ? solveCondition(node.argument, names, !want)
        : truth(resolveTerm(node, names), want);
    case 'LogicalExpression': {
      if (node.operator === '??') return solveCondition(node.left, names, want);
      // `a && b` is true if both are true.
      // It is false if `a` is false, or if `a` is true and `b` is false. `a || b` is the dual.
      const and = node.operator === '&&';
      const onward = andSolutions(solveCondition(node.left, names, and), solveCondition(node.right, names, want));
      return want === and ? onward : orSolutions(solveCondition(node.left, names, want), onward);
    }
    case 'ConditionalExpression':
      return orSolutions(
        andSolutions(solveCondition(node.test, names, true), solveCondition(node.consequent, names, want)),
        andSolutions(solveCondition(node.test, names, false), solveCondition(node.alternate, names, want)),
      );
    case 'BinaryExpression':
      return binary(node, names, want);
    case 'CallExpression':
      return (
        solveFollowed(node, names, want) ??
        solveCall(node, names, want, solveCondition) ??
        solvePredicate(node, names, want) ??
        truth(resolveTerm(node, names), want)
      );
    case 'SequenceExpression':
      return solveCondition(node.expressions.at(-1) ?? node, names, want);
    case 'Identifier': {
      const term = names.get(node.name);
      return term?.kind === 'named' ? solveCondition(term.node, term.names, want) : truth(term, want);
    }
    default:
      return truth(resolveTerm(node, names), want);
  }
}

/**
 * Solves a call by analysing the callee.
 * The analysis is incomplete, so finding no solution gives undefined, not "unsatisfiable".
 */
function solveFollowed(node: CallExpression, names: VariableBindings, want: boolean): ConditionSolutions | undefined {
  const solutions = followCall(node, names, resolveTerm, (called) => solveBody(called, want));
  return solutions && solutions.length > 0 ? solutions : undefined;
}

/** Solves a call such as `event.snapshot.matches('open')` with a stub for the method. */
function solvePredicate({ callee }: CallExpression, names: VariableBindings, want: boolean) {
  const method = resolveTerm(callee, names);
  if (method?.kind !== 'field' || !/^(matches$|can$|(is|has|can)(?!Own)[A-Z])/.test(method.path.at(-1) ?? ''))
    return undefined;
  return [[constrainField(method, () => [returns(want)])]];
}

function truth(term: SymbolicTerm, want: boolean): ConditionSolutions {
  if (term?.kind === 'known') return Boolean(term.value) === want ? UNCONSTRAINED : UNSATISFIABLE;
  if (term?.kind === 'shape') return want ? UNCONSTRAINED : UNSATISFIABLE;
  if (term?.kind !== 'field' || isEventType(term)) return UNCONSTRAINED;
  if (term.through.length > 0)
    return [[constrainField(term, () => (want ? [1, 'a', true, USE_DEFAULT_VALUE] : [0, '', false]))]];
  return [[constrainField(term, () => (want ? [USE_DEFAULT_VALUE] : ['', 0, false, undefined, null]))]];
}

/** An event's type is fixed, so it is never solved for. */
export const isEventType = ({ root, path }: FieldTerm): boolean =>
  root === 'event' && path.length === 1 && path[0] === 'type';

function binary(node: BinaryExpression, names: VariableBindings, want: boolean): ConditionSolutions {
  const { operator } = node;
  if (operator === 'instanceof') return instance(resolveTerm(node.left, names), node.right, names, want);
  if (operator === 'in')
    return solveHasKey(resolveTerm(node.right, names), resolveTerm(node.left, names), want) ?? UNCONSTRAINED;
  const [asked, other] = isTypeof(node.left) ? [node.left, node.right] : [node.right, node.left];
  if (isTypeof(asked))
    return typed(resolveTerm(asked.argument, names), resolveTerm(other, names), operator.startsWith('!') !== want);
  const whole = resolveTerm(node, names);
  if (whole?.kind === 'known') return truth(whole, want);
  const found = search(node, names, want);
  return found ?? compare(operator, resolveTerm(node.left, names), resolveTerm(node.right, names), want);
}

const isTypeof = (node: AnyNode): node is UnaryExpression =>
  node.type === 'UnaryExpression' && node.operator === 'typeof';

/** Solves comparisons of search results: `text.match(…) !== null`, `list.indexOf(…) >= 0`. */
function search({ operator, left, right }: BinaryExpression, names: VariableBindings, want: boolean) {
  const named = left.type === 'Identifier' ? names.get(left.name) : undefined;
  const [call, inside] = named?.kind === 'named' ? [named.node, named.names] : [left, names];
  const nothing = resolveTerm(right, names);
  if (call.type !== 'CallExpression' || nothing?.kind !== 'known') return undefined;
  const { value } = nothing;
  const none = value === null || value === undefined || value === -1;
  if (none && /^[!=]==?$/.test(operator))
    return solveCall(call, inside, operator.startsWith('!') === want, solveCondition);
  if ((operator === '>=' && value === 0) || (operator === '>' && value === -1))
    return solveCall(call, inside, want, solveCondition);
  return undefined;
}

function compare(operator: string, left: SymbolicTerm, right: SymbolicTerm, want: boolean): ConditionSolutions {
  const a = left?.kind === 'field' ? left : undefined;
  const b = right?.kind === 'field' ? right : undefined;
  if (a && b && a.root !== 'context' && b.root !== 'context') return between(operator, a, b, want);
  // An event may change either context field, so solve for each.
  if (a && b && a.root === b.root)
    return orSolutions(choose(operator, a, b, want), choose(mirrorOperator(operator), b, a, want));
  const turn = !a || (a.root === 'context' && b !== undefined);
  return turn ? choose(mirrorOperator(operator), b, left, want) : choose(operator, a, right, want);
}

/** Solves a comparison between a field and a fixed operand. */
function choose(seen: string, field: FieldTerm | undefined, other: SymbolicTerm, want: boolean): ConditionSolutions {
  if (!field || isEventType(field)) return UNCONSTRAINED;
  if (boundaryValues(seen, 0, true).length === 0) return truth(field, want);
  const drawn = (look: ContextLookup): readonly unknown[] => {
    const found = operandValues(other, look);
    if (found.length > 0) return found.flatMap((value) => boundaryValues(seen, value, want));
    return other?.kind === 'shape' || /^[=!]/.test(seen) ? [USE_DEFAULT_VALUE] : SAMPLE_NUMBERS;
  };
  return [[constrainField(field, drawn)]];
}

/** Solves a comparison between two fields of one event. */
function between(operator: string, a: FieldTerm, b: FieldTerm, want: boolean): ConditionSolutions {
  const pairs = (ours: unknown, theirs: unknown) => [
    constrainField(a, () => [ours]),
    constrainField(b, () => [theirs]),
  ];
  if (operator.includes('==')) {
    const same = operator.startsWith('!') ? !want : want;
    return same ? [pairs('a', 'a'), pairs(1, 1)] : [pairs('a', 'b'), pairs(1, 2)];
  }
  return [
    [1, 1],
    [1, 2],
    [2, 1],
  ].flatMap(([x = 0, y = 0]) => (compareConstants(operator, x, y) === want ? [pairs(x, y)] : []));
}

function typed(term: SymbolicTerm, name: SymbolicTerm, want: boolean): ConditionSolutions {
  if (term?.kind !== 'field' || name?.kind !== 'known') return UNCONSTRAINED;
  const values = ['a', 1, true, 1n, {}, undefined].filter((value) => (typeof value === name.value) === want);
  return [[constrainField(term, () => values)]];
}

function instance(term: SymbolicTerm, type: AnyNode, names: VariableBindings, want: boolean): ConditionSolutions {
  if (term?.kind !== 'field') return UNCONSTRAINED;
  const known = resolveTerm(type, names);
  const own = known?.kind === 'known' && isErrorClass(known.value) ? known.value.name : undefined;
  if (own !== undefined) return [[constrainField(term, () => [errorOfClass(want ? own : 'Error')])]];
  if (type.type !== 'Identifier') return UNCONSTRAINED;
  const make = SAMPLE_INSTANCES[type.name];
  return [[constrainField(term, () => (want ? (make ? [make()] : []) : ['a', {}]))]];
}

/** Returns the ways to make a function return `want`. */
export const solveBody = ({ syntax: { body }, names }: ResolvedCallee, want: boolean): ConditionSolutions =>
  body.type === 'BlockStatement' ? statements(body.body, names, want) : solveCondition(body, names, want);

function statements(list: readonly Statement[], names: VariableBindings, want: boolean): ConditionSolutions {
  const [first, ...rest] = list;
  if (!first) return want ? UNSATISFIABLE : UNCONSTRAINED;
  switch (first.type) {
    case 'ReturnStatement':
      return first.argument ? solveCondition(first.argument, names, want) : want ? UNSATISFIABLE : UNCONSTRAINED;
    case 'BlockStatement':
      return statements([...first.body, ...rest], names, want);
    case 'TryStatement':
      return statements([...first.block.body, ...rest], names, want);
    case 'ThrowStatement':
      return UNSATISFIABLE;
    case 'IfStatement':
      return orSolutions(
        andSolutions(solveCondition(first.test, names, true), statements([first.consequent, ...rest], names, want)),
        andSolutions(
          solveCondition(first.test, names, false),
          statements(first.alternate ? [first.alternate, ...rest] : rest, names, want),
        ),
      );
    case 'SwitchStatement':
      return cases(first, rest, names, want);
    case 'VariableDeclaration': {
      let inner = names;
      for (const { id, init } of first.declarations)
        inner = withBindings(inner, [id], [init ? initialiserTerm(init, inner) : constantTerm(undefined)]);
      return statements(rest, inner, want);
    }
    default:
      return statements(rest, names, want);
  }
}

function cases({ discriminant, cases }: SwitchStatement, rest: Statement[], names: VariableBindings, want: boolean) {
  const term = resolveTerm(discriminant, names);
  const literals = cases.flatMap(({ test }) => (test ? [resolveTerm(test, names)] : []));
  return cases.reduce<ConditionSolutions>((found, { test }, index) => {
    const following = cases.slice(index).flatMap((each) => each.consequent);
    const body = statements([...following, ...rest], names, want);
    const others = () => literals.flatMap((each) => (each?.kind === 'known' ? nearbyValues(each.value) : []));
    const chosen = test
      ? compare('===', term, resolveTerm(test, names), true)
      : term?.kind === 'field'
        ? [[constrainField(term, others)]]
        : UNCONSTRAINED;
    return orSolutions(found, andSolutions(chosen, body));
  }, UNSATISFIABLE);
}
