import type { AnyNode, SwitchStatement } from 'acorn';
import { astChildren } from '../../code/source.ts';
import type { VariableBindings } from '../../code/term.ts';
import { resolveTerm } from './resolve.ts';

/** Evaluates a condition that depends only on constants, such as the event's type. Otherwise returns undefined. */
function decided(test: AnyNode, names: VariableBindings): boolean | undefined {
  const term = resolveTerm(test, names);
  return term?.kind === 'known' ? Boolean(term.value) : undefined;
}

/** Returns the children of an AST node, without branches that cannot run. */
export function reachableAstChildren(node: AnyNode, names: VariableBindings): readonly AnyNode[] {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') {
    const holds = decided(node.test, names);
    if (holds === undefined) return astChildren(node);
    const branch = holds ? node.consequent : node.alternate;
    return branch ? [branch] : [];
  }
  if (node.type === 'LogicalExpression' && node.operator !== '??') {
    const holds = decided(node.left, names);
    return holds === (node.operator === '||') ? [] : astChildren(node);
  }
  if (node.type === 'SwitchStatement') return casesRun(node, names);
  if (node.type !== 'BlockStatement') return astChildren(node);
  const last = node.body.findIndex((statement) => alwaysExits(statement, names));
  return last < 0 ? node.body : node.body.slice(0, last + 1);
}

function casesRun(node: SwitchStatement, names: VariableBindings): readonly AnyNode[] {
  const value = resolveTerm(node.discriminant, names);
  const tests = node.cases.map(({ test }) => test && resolveTerm(test, names));
  if (value?.kind !== 'known' || !tests.every((test) => !test || test.kind === 'known')) return astChildren(node);
  const found = tests.findIndex((test) => test?.kind === 'known' && test.value === value.value);
  const first = found < 0 ? tests.findIndex((test) => !test) : found;
  if (first < 0) return [];
  const statements = node.cases.slice(first).flatMap(({ consequent }) => consequent);
  const end = statements.findIndex((each) => each.type === 'BreakStatement' || alwaysExits(each, names));
  return end < 0 ? statements : statements.slice(0, end + 1);
}

/** Whether the code after a statement is unreachable. */
export function alwaysExits(node: AnyNode, names: VariableBindings): boolean {
  if (node.type === 'ReturnStatement' || node.type === 'ThrowStatement') return true;
  if (node.type === 'BlockStatement')
    return node.body.some((each) => each.type === 'BreakStatement' || alwaysExits(each, names));
  if (node.type !== 'IfStatement') return false;
  const holds = decided(node.test, names);
  const branches = holds === undefined ? [node.consequent, node.alternate] : [holds ? node.consequent : node.alternate];
  return branches.every((branch) => branch && alwaysExits(branch, names));
}
