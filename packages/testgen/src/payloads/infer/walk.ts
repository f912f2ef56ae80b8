import type { AnyNode, CallExpression, MemberExpression } from 'acorn';
import { bindPattern, withBindings } from '../../code/bind.ts';
import { calledWith, followCall, isCallerCall } from '../../code/called.ts';
import { IDENTITY_LENS, NUMBER_LENS } from '../../code/lens.ts';
import { type Callable, type FunctionNode, isFunctionNode, propertyKeyName } from '../../code/source.ts';
import { elementTerm, type SymbolicTerm, type VariableBindings } from '../../code/term.ts';
import { alwaysExits, reachableAstChildren } from './branches.ts';
import { solveCallback, solveKeyExists } from './calls.ts';
import { recordEventUse } from './event-types.ts';
import { type InferredType, kindOf, SourceFacts } from './facts.ts';
import { actionFlowsOf, dataFlowsOf } from './flow.ts';
import { initialiserTerm, resolveTerm } from './resolve.ts';
import { solveCondition } from './solve.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));
const OF_TEXT = words(
  'trim trimStart trimEnd toLowerCase toUpperCase startsWith endsWith charAt charCodeAt codePointAt padStart padEnd split replace replaceAll match normalize localeCompare repeat',
);
const OF_LIST = words(
  'map filter some every find findLast findIndex forEach reduce flatMap join push sort toSorted reverse flat fill pop shift',
);
const OF_ITEMS = words(
  'map filter some every find findLast findIndex findLastIndex forEach flatMap reduce sort toSorted',
);
const PREDICATES = words(
  'every some test exec match includes has hasOwn hasOwnProperty startsWith endsWith isArray isInteger isSafeInteger isFinite isNaN',
);
const COMPARED = words('=== == !== != < <= > >= in instanceof');
const NUMERIC = words('- * / % **');
const TESTED = words('IfStatement ConditionalExpression WhileStatement DoWhileStatement ForStatement');

/**
 * Analyses a function that is called with `args`.
 * `to` is the context path that receives its result; `[]` is the whole context.
 */
export function analyseFunction(fn: Callable, args: readonly SymbolicTerm[], to?: readonly string[]): SourceFacts {
  const walk = new FactCollector();
  const called = calledWith(fn, args);
  if (!called) return walk.facts;
  const { syntax, names } = called;
  walk.visit(syntax.body, new Map(names));
  walk.facts.flows.push(...(to ? dataFlowsOf(syntax, names, to) : actionFlowsOf(syntax, names)));
  return walk.facts;
}

class FactCollector {
  readonly facts = new SourceFacts();

  visit(node: AnyNode, names: Map<string, SymbolicTerm>): void {
    this.#conditions(node, names);
    switch (node.type) {
      case 'VariableDeclarator':
        if (!node.init) return;
        this.visit(node.init, names);
        return bindPattern(node.id, initialiserTerm(node.init, names), names);
      case 'ForOfStatement':
        return this.#loop(node, names);
      case 'BlockStatement':
        for (const statement of node.body) {
          this.visit(statement, names);
          if (alwaysExits(statement, names)) return;
        }
        return;
      case 'CallExpression':
        return isCallerCall(node, names) ? undefined : this.#call(node, names);
      case 'Identifier':
      case 'MemberExpression':
        return this.#read(node, names);
      case 'Property':
        if (node.computed) this.visit(node.key, names);
        return this.visit(node.value, names);
      default:
        if (isFunctionNode(node)) return this.visit(node.body, withBindings(names, node.params));
        if (node.type === 'BinaryExpression') this.#operands(node, names);
        if (node.type === 'ArrayExpression')
          for (const item of node.elements)
            if (item?.type === 'SpreadElement') this.#kind(resolveTerm(item.argument, names), 'list');
        for (const child of reachableAstChildren(node, names)) this.visit(child, names);
    }
  }

  /** Solves each condition in the code for both outcomes, as for guards. */
  #conditions(node: AnyNode, names: VariableBindings): void {
    if (TESTED.has(node.type) && 'test' in node && node.test) this.#ask(node.test as AnyNode, names);
    else if (node.type === 'LogicalExpression') this.#ask(node.left, names);
    else if (node.type === 'UnaryExpression' && node.operator === '!') this.#ask(node.argument, names);
    else if (node.type === 'BinaryExpression' && COMPARED.has(node.operator)) this.#ask(node, names);
    else if (node.type === 'SwitchStatement')
      for (const { test } of node.cases) {
        if (!test) continue;
        const { start, end } = test;
        const left = node.discriminant;
        this.#ask({ type: 'BinaryExpression', operator: '===', left, right: test, start, end }, names);
      }
  }

  #ask(test: AnyNode, names: VariableBindings): void {
    recordEventUse(this.facts, test, names);
    for (const want of [true, false]) this.facts.addWays(solveCondition(test, names, want));
  }

  /** Finds computed keys, such as `items[event.index]`, anywhere in a chain of member accesses. */
  #chain(node: AnyNode, names: VariableBindings): void {
    if (node.type === 'ChainExpression') return this.#chain(node.expression, names);
    // In `items.find(item => …).stock`, the callback must be analysed as well.
    if (node.type === 'CallExpression') return this.visit(node, new Map(names));
    if (node.type !== 'MemberExpression') return;
    this.#computedKey(node, names);
    this.#chain(node.object, names);
  }

  #computedKey({ computed, object, property }: MemberExpression, names: VariableBindings): void {
    if (!computed) return;
    this.#keyed(resolveTerm(object, names), resolveTerm(property, names));
    this.visit(property, new Map(names));
  }

  #keyed(owner: SymbolicTerm, key: SymbolicTerm): void {
    if (owner?.kind === 'field' && key?.kind === 'field' && owner.root === 'context' && key.root === 'context')
      this.facts.keyings.push({ owner: owner.path, key });
    this.facts.addWays(solveKeyExists(owner, key));
  }

  #read(node: AnyNode, names: VariableBindings): void {
    const term = resolveTerm(node, names);
    if (term?.kind === 'field') {
      this.facts.read(term);
      this.#chain(node, names);
    } else if (node.type === 'MemberExpression') {
      this.visit(node.object, new Map(names));
      this.#computedKey(node, names);
    }
  }

  #operands({ operator, left, right }: Extract<AnyNode, { type: 'BinaryExpression' }>, names: VariableBindings): void {
    const terms = [resolveTerm(left, names), resolveTerm(right, names)];
    for (const [index, term] of terms.entries()) {
      const other = terms[1 - index];
      if (NUMERIC.has(operator)) this.#kind(term, 'number');
      else if (other?.kind === 'known' && (operator === '+' || COMPARED.has(operator))) {
        const kind = kindOf(other.value);
        if (kind && typeof other.value !== 'object') this.#kind(term, kind);
        if (kind === 'string' && /^===?$/.test(operator) && term?.kind === 'field' && term.through.length === 0)
          this.facts.show(term, [other.value]);
      }
    }
  }

  #kind(term: SymbolicTerm, kind: InferredType): void {
    if (term?.kind !== 'field') return;
    if (term.through.every((lens) => lens === IDENTITY_LENS)) this.facts.read(term, kind);
    else if (term.through[0] === NUMBER_LENS) this.facts.read(term, 'digits');
  }

  #call(node: CallExpression, names: Map<string, SymbolicTerm>): void {
    const { callee } = node;
    const method = callee.type === 'MemberExpression' ? (propertyKeyName(callee.property) ?? '') : '';
    const object = callee.type === 'MemberExpression' ? resolveTerm(callee.object, names) : undefined;
    if (OF_TEXT.has(method)) this.#kind(object, 'string');
    if (OF_LIST.has(method)) this.#kind(object, 'list');
    if (method === 'getTime' || method === 'toISOString') this.#kind(object, 'date');
    if (['getSnapshot', 'send', 'subscribe', 'on'].includes(method)) this.#kind(object, 'actor');
    const [first] = node.arguments;
    if ((method === 'get' || method === 'at') && first) this.#keyed(object, resolveTerm(first, names));
    if (method === 'sendTo' && first) this.facts.sentTo(resolveTerm(first, names));
    if (PREDICATES.has(method)) this.#ask(node, names);
    this.visit(callee.type === 'MemberExpression' ? callee.object : callee, names);
    recordEventUse(this.facts, node, names);
    // Analyse the callee as if it were inlined.
    const isRead = followCall(node, names, resolveTerm, (called) => {
      this.visit(called.syntax.body, new Map(called.names));
      return true;
    });
    for (const argument of node.arguments) {
      if (isRead) this.visit(argument, names);
      else if (isFunctionNode(argument)) this.#callback(argument, method, object, names);
      else this.#argument(argument, method, callee, names);
    }
  }

  #argument(argument: AnyNode, method: string, callee: AnyNode, names: Map<string, SymbolicTerm>): void {
    const term = resolveTerm(argument, names);
    if (term?.kind === 'field') {
      if (method === 'test' || method === 'exec') this.#kind(term, 'string');
      const { name } = callee as { readonly name?: string };
      if (name === 'Number' || name === 'parseInt' || name === 'parseFloat') this.facts.read(term, 'digits');
      // The callee could not be analysed, so it may read any part of the field.
      else if (callee.type === 'Identifier') this.facts.escapes = true;
    }
    this.visit(argument, names);
  }

  #callback(callback: FunctionNode, method: string, object: SymbolicTerm, names: VariableBindings): void {
    const item = OF_ITEMS.has(method) ? elementTerm(object) : undefined;
    const inner = withBindings(names, callback.params);
    const pattern = callback.params[method === 'reduce' ? 1 : 0];
    if (pattern && item) bindPattern(pattern, item, inner);
    if (item?.kind === 'field') this.facts.read(item);
    if (/^(find|filter|some|every)/.test(method))
      for (const want of [true, false]) this.facts.addWays(solveCallback(callback, inner, want, solveCondition));
    this.visit(callback.body, inner);
  }

  #loop(node: Extract<AnyNode, { type: 'ForOfStatement' }>, names: Map<string, SymbolicTerm>): void {
    this.visit(node.right, names);
    const list = resolveTerm(node.right, names);
    const [declaration] = node.left.type === 'VariableDeclaration' ? node.left.declarations : [];
    const inner = new Map(names);
    const item = list?.kind === 'field' ? elementTerm(list) : undefined;
    this.#kind(list, 'list');
    if (declaration && item) bindPattern(declaration.id, item, inner);
    this.visit(node.body, inner);
  }
}
