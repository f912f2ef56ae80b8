import { unlessThrown } from '@synod/statechart/internal';
import type { AnyNode, BinaryExpression } from 'acorn';
import { closureOf } from '../code/closure.ts';
import { astChildren, type Callable, type FunctionNode, nodesIn, parseFunction } from '../code/source.ts';

/** An expression that a copy of its function reports. The test of a `case` reports whether it matches. */
export interface Site {
  readonly node: AnyNode;
  /** The parts whose values are reported. The expression itself is then not evaluated. */
  readonly parts?: readonly AnyNode[];
}

/** Receives the value of a site, and both sides of a comparison. Returns the value to use. */
export type Report = { report(...values: unknown[]): unknown }['report'];

export const isComparison = (node: AnyNode): node is BinaryExpression =>
  node.type === 'BinaryExpression' && /^([!=]==?|[<>]=?)$/.test(node.operator);

export function variablesOf(node: AnyNode): readonly string[] {
  if (node.type === 'MemberExpression' && !node.computed) return variablesOf(node.object);
  if (node.type === 'Property' && !node.computed) return variablesOf(node.value);
  return node.type === 'Identifier' ? [node.name] : astChildren(node).flatMap(variablesOf);
}

/**
 * Compiles a function's source with reports at the sites that `select` lists. Returns undefined if that is impossible.
 * `create` makes a copy, which calls `enter` with a site's index before it evaluates the site. The copy can throw for
 * lack of a variable, such as the `this` of an arrow function.
 */
export function rewriteConditions<S extends Site>(
  fn: Callable,
  select: (syntax: FunctionNode, textOf: (node: AnyNode) => string) => readonly S[],
) {
  const syntax = parseFunction(fn);
  if (!syntax) return undefined;
  // Positions refer to the text that `parseFunction` has parsed.
  const isMethod = syntax.start > 1;
  const text = (isMethod ? '({' : '(') + Function.prototype.toString.call(fn);
  const sites = select(syntax, ({ start, end }) => text.slice(start, end).replaceAll(/\s+/g, ' '));
  const code = (isMethod ? 'function ' : '') + printWithReports(text, syntax, sites);
  const closure = closureOf(fn, [...new Set(variablesOf(syntax))]);
  const bind = unlessThrown(
    () => new Function('$enter', ...closure.keys(), `'use strict'; let $switched; return ${code}`),
  );
  if (!bind) return undefined;
  const create = (enter: (at: number) => Report, values = [...closure.values()]): Callable => bind(enter, ...values);
  return { syntax, sites, closure, create };
}

function printWithReports(text: string, syntax: FunctionNode, sites: readonly Site[]): string {
  const indexes = new Map(sites.map(({ node }, at) => [node, at]));
  const switches = nodesIn(syntax).flatMap((node) =>
    node.type === 'SwitchStatement' && node.cases.some(({ test }) => test && indexes.has(test)) ? node : [],
  );
  const printInside = (node: AnyNode): string => {
    let code = '';
    let at = node.start;
    // The key of a shorthand property overlaps its value.
    for (const child of node.type === 'Property' && node.shorthand ? [node.value] : astChildren(node)) {
      code += text.slice(at, child.start) + print(child);
      at = child.end;
    }
    return code + text.slice(at, node.end);
  };
  const printValues = (node: AnyNode, parts: Site['parts']): string => {
    const list = (nodes: readonly AnyNode[]) => nodes.map((each) => `(${print(each)})`).join();
    if (parts) return list(parts);
    const match = switches.some(({ cases }) => cases.some(({ test }) => test === node)) ? '$switched === ' : '';
    if (!isComparison(node)) return `${match}(${printInside(node)})`;
    return `...((a, b) => [${match}(a ${node.operator} b), a, b])(${list([node.left, node.right])})`;
  };
  const print = (node: AnyNode): string => {
    const at = indexes.get(node);
    const code = at === undefined ? printInside(node) : ` $enter(${at})(${printValues(node, sites[at]?.parts)})`;
    return switches.some(({ discriminant }) => discriminant === node) ? `($switched = (${code}), true)` : code;
  };
  return print(syntax);
}
