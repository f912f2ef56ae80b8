import { functionsOf } from '@synod/statechart/internal';
import type { AnyNode, CallExpression } from 'acorn';
import type { AnyStateMachine } from 'xstate';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { firstVariablesOf, pathOf } from './captured.ts';
import { type Callable, finalResultOf, isCallable, nodesIn, parseFunction, propertyKeyName } from './source.ts';
import { tryReadProperty } from './term.ts';

/**
 * Returns the number in a field, or the size of its list or text. `items[]` names an item of `items`.
 * NaN means that it is unknown.
 */
export type FieldNumbers = (field: string) => number;

type Term = (fields: FieldNumbers) => number;

/** A place where code compares two numbers: an operator, a `case`, a remainder, `Math.min` or `Math.max`. */
export interface NumberComparison {
  readonly text: string;
  /** The function that has the comparison, or calls the helper that has it. */
  readonly fn: Callable;
  /** Returns -1, 0 or 1 if the left side is smaller, equal or greater, and NaN if a side is unknown. */
  readonly signFor: Term;
  /** Set for a call with a regular expression. It may test a length, but its sign is unknown. */
  readonly isPattern?: boolean;
}

/** A value beyond every number that an app compares with. */
export const FAR = Number.MAX_SAFE_INTEGER;
const MAX_HELPERS = 40;
const MAX_DEPTH = 4;
const COMPARES = /^([!=]==?|[<>]=?|%)$/;
const UNKNOWN: Term = () => Number.NaN;

/** An unknown operand of a sum, such as the amount of an event, counts as 0. */
const sum = (a: number, b: number) => (Number.isNaN(a) ? b : a + (b || 0));
const firstKnown = (...all: number[]) => all.find((each) => !Number.isNaN(each)) ?? Number.NaN;

const OPERATIONS: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': sum,
  '-': (a, b) => sum(a, -b),
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '**': (a, b) => a ** b,
  '??': firstKnown,
  '||': firstKnown,
};

/** Lists the comparisons in a function and its helpers. `params` is its second argument. */
export function comparisonsIn(fn: Callable, params?: unknown): readonly NumberComparison[] {
  const found: Omit<NumberComparison, 'fn'>[] = [];
  new FunctionTerms(fn, { found, helpers: 0 }, 0).read([UNKNOWN, () => numberOf(params)]);
  return found.map(({ signFor, ...rest }) => ({
    ...rest,
    fn,
    signFor: (fields) => signFor((field) => firstKnown(fields(field), numberOf(tryReadProperty(params, field)))),
  }));
}

const comparisonsOfMachine = memoizeWeak((machine: AnyStateMachine) =>
  functionsOf(machine).flatMap(({ fn, params }) => [
    ...comparisonsIn(fn, params),
    ...(isCallable(params) ? comparisonsIn(params) : []),
  ]),
);

/** Lists the comparisons in the code of machines, and in `others`, such as their rules. */
export const comparisonsOfMachines = (
  machines: readonly AnyStateMachine[],
  others: readonly unknown[],
): readonly NumberComparison[] => [
  ...machines.flatMap(comparisonsOfMachine),
  ...others.filter(isCallable).flatMap((fn) => comparisonsIn(fn)),
];

const byField = memoizeWeak((_: readonly NumberComparison[]) => new Map<string, readonly NumberComparison[]>());

/** Returns the comparisons that read a field. */
export const readersOf = (all: readonly NumberComparison[], field: string): readonly NumberComparison[] =>
  entryOf(byField(all), field, () =>
    all.filter(({ signFor }) => {
      const read: string[] = [];
      signFor((each) => read.push(each));
      return read.includes(field);
    }),
  );

/** Whether the result of a comparison can still change if only one field grows. */
export function changesBeyond(
  all: readonly NumberComparison[],
  field: string,
  size: number,
  others: FieldNumbers,
): boolean {
  const at = (value: number) => (read: string) => (read === field ? value : others(read));
  return readersOf(all, field).some(({ signFor }) => Math.abs(signFor(at(size)) - signFor(at(FAR))) > 0);
}

/** A test for truth compares a number with 0. */
function testedIn(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') return [node.test];
  if (node.type === 'LogicalExpression' && node.operator === '&&') return [node.left, node.right];
  return node.type === 'UnaryExpression' && node.operator === '!' ? [node.argument] : [];
}

const numberOf = (value: unknown): number => (typeof value === 'number' ? value : Number.NaN);

const computed =
  (compute: (...operands: number[]) => number, terms: readonly Term[]): Term =>
  (fields) =>
    compute(...terms.map((term) => term(fields)));

interface Reading {
  readonly found: Omit<NumberComparison, 'fn'>[];
  helpers: number;
}

/** Turns the expressions of one call into arithmetic over fields. */
class FunctionTerms {
  readonly #fn: Callable;
  readonly #reading: Reading;
  readonly #depth: number;
  readonly #variables = new Map<string, Term>();
  readonly #terms = new Map<AnyNode, Term>();

  constructor(fn: Callable, reading: Reading, depth: number) {
    this.#fn = fn;
    this.#reading = reading;
    this.#depth = depth;
  }

  /** Records the function's comparisons, and returns its result. */
  read(args: readonly Term[]): Term {
    const syntax = parseFunction(this.#fn);
    if (!syntax) return UNKNOWN;
    // Positions refer to the text that `parseFunction` has parsed.
    const source = `${syntax.start > 1 ? '({' : '('}${this.#fn}`;
    const textOf = ({ start, end }: AnyNode) => source.slice(start, end).replaceAll(/\s+/g, ' ');
    const compare = (sides: readonly AnyNode[], ...shown: AnyNode[]) =>
      this.#reading.found.push({
        text: shown.map(textOf).join(' === '),
        signFor: computed((a, b = 0) => Math.sign(a - b), this.#termsOf(sides)),
      });
    for (const [at, param] of syntax.params.entries()) this.#bind(param, args[at] ?? UNKNOWN);
    for (const node of nodesIn(syntax)) {
      if (node.type === 'VariableDeclarator' && node.init) this.#bind(node.id, this.#termOf(node.init));
      for (const each of node.type === 'ObjectPattern' ? node.properties : [])
        if (each.type === 'Property') this.#bind(each.value, (fields) => fields(propertyKeyName(each.key) ?? ''));
      if (node.type === 'BinaryExpression' && COMPARES.test(node.operator)) compare([node.left, node.right], node);
      for (const tested of testedIn(node)) compare([tested], tested);
      if (node.type === 'SwitchStatement')
        for (const { test } of node.cases) if (test) compare([node.discriminant, test], node.discriminant, test);
      if (node.type !== 'CallExpression') continue;
      this.#termOf(node);
      this.#notePattern(node, textOf);
      const callee = this.#outerValueOf(node.callee);
      if (callee === Math.min || callee === Math.max) compare(node.arguments, node);
    }
    const result = finalResultOf(syntax);
    if (result?.type === 'MemberExpression' && this.#depth === 0) compare([result], result);
    return result ? this.#termOf(result) : UNKNOWN;
  }

  #notePattern(call: CallExpression, textOf: (node: AnyNode) => string): void {
    const operands = [...(call.callee.type === 'MemberExpression' ? [call.callee.object] : []), ...call.arguments];
    if (!operands.some((each) => 'regex' in each || this.#outerValueOf(each) instanceof RegExp)) return;
    const signFor = computed(() => Number.NaN, this.#termsOf(operands));
    this.#reading.found.push({ text: textOf(call), signFor, isPattern: true });
  }

  #bind(pattern: AnyNode, term: Term): void {
    if (pattern.type === 'Identifier') this.#variables.set(pattern.name, term);
    if (pattern.type === 'AssignmentPattern')
      this.#bind(pattern.left, computed(firstKnown, [term, this.#termOf(pattern.right)]));
  }

  #outerValueOf(node: AnyNode): unknown {
    const [name, ...keys] = pathOf(node) ?? [];
    if (name === undefined || this.#variables.has(name)) return undefined;
    return keys.reduce(tryReadProperty, firstVariablesOf(this.#fn).get(name) ?? (name === 'Math' ? Math : undefined));
  }

  #termsOf(nodes: readonly AnyNode[]): readonly Term[] {
    return nodes.map((node) => this.#termOf(node));
  }

  #termOf(node: AnyNode): Term {
    const term = this.#terms.get(node) ?? this.#convert(node);
    this.#terms.set(node, term);
    return term;
  }

  #convert(node: AnyNode): Term {
    const constant = node.type === 'Literal' ? node.value : this.#outerValueOf(node);
    if (typeof constant === 'number') return () => constant;
    if (typeof constant === 'string') return () => constant.length;
    switch (node.type) {
      case 'Identifier':
        return this.#variables.get(node.name) ?? UNKNOWN;
      case 'ChainExpression':
        return this.#termOf(node.expression);
      case 'UpdateExpression':
      case 'SpreadElement':
        return this.#termOf(node.argument);
      case 'ArrayExpression':
        return computed(firstKnown, this.#termsOf(node.elements.filter((each) => each?.type === 'SpreadElement')));
      case 'UnaryExpression':
        return node.operator === '-' ? computed((value) => -value, [this.#termOf(node.argument)]) : UNKNOWN;
      case 'BinaryExpression':
      case 'LogicalExpression': {
        const operation = OPERATIONS[node.operator];
        return operation ? computed(operation, this.#termsOf([node.left, node.right])) : UNKNOWN;
      }
      case 'MemberExpression': {
        const field = node.computed ? `${pathOf(node.object)?.at(-1)}[]` : (propertyKeyName(node.property) ?? '');
        const own: Term = (fields) => fields(field);
        return field === 'length' || field === 'size' ? computed(firstKnown, [own, this.#termOf(node.object)]) : own;
      }
      case 'CallExpression':
        return this.#call(node);
      default:
        return UNKNOWN;
    }
  }

  /** A call that cannot be computed, such as `items.filter(…)`, has the size of its receiver or first argument. */
  #call({ callee, arguments: passed }: CallExpression): Term {
    const args = this.#termsOf(passed);
    const fn = this.#outerValueOf(callee);
    if (isCallable(fn) && tryReadProperty(Math, fn.name) === fn)
      return args.length > 0 ? computed(fn as typeof Math.min, args) : UNKNOWN;
    const isFollowed = isCallable(fn) && this.#depth < MAX_DEPTH && this.#reading.helpers++ < MAX_HELPERS;
    return computed(firstKnown, [
      isFollowed ? new FunctionTerms(fn, this.#reading, this.#depth + 1).read(args) : UNKNOWN,
      callee.type === 'MemberExpression' ? this.#termOf(callee.object) : UNKNOWN,
      args[0] ?? UNKNOWN,
    ]);
  }
}
