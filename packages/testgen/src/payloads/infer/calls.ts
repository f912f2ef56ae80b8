import type { AnyNode, CallExpression } from 'acorn';
import fc from 'fast-check';
import { withBindings } from '../../code/bind.ts';
import type { ContextLookup } from '../../code/lens.ts';
import { type FunctionNode, finalResultOf, isFunctionNode, propertyKeyName } from '../../code/source.ts';
import {
  elementTerm,
  evaluateField,
  type FieldTerm,
  nestedField,
  type SymbolicTerm,
  type VariableBindings,
} from '../../code/term.ts';
import { entryOf } from '../../values/memoize.ts';
import { BoundedMap } from '../cache.ts';
import { collectionKeys } from '../lookup.ts';
import { nearbyValues, USE_DEFAULT_VALUE } from './candidate.ts';
import { type ConditionSolutions, constrainField, orSolutions, UNCONSTRAINED, UNSATISFIABLE } from './constraints.ts';
import { constantElements, operandValues, resolveTerm } from './resolve.ts';

type Solve = (node: AnyNode, names: VariableBindings, want: boolean) => ConditionSolutions;
type Values = (look: ContextLookup) => readonly unknown[];

/** The number of strings to try for a regular expression. */
const TEXTS = 3;
const SEED = 1;

/** Returns the ways to make a call evaluate to `want`, or undefined for an unknown function. */
export function solveCall(
  node: CallExpression,
  names: VariableBindings,
  want: boolean,
  solve: Solve,
): ConditionSolutions | undefined {
  const { callee } = node;
  const [first, second] = node.arguments;
  if (first?.type === 'SpreadElement' || second?.type === 'SpreadElement') return undefined;
  const argument = first && resolveTerm(first, names);
  if (callee.type === 'Identifier') return ofFunction(callee.name, argument, want);
  if (callee.type !== 'MemberExpression') return undefined;
  const method = propertyKeyName(callee.property) ?? '';
  if (callee.object.type === 'Identifier' && !names.has(callee.object.name)) {
    const { name } = callee.object;
    if (name === 'Object' && method === 'hasOwn')
      return solveHasKey(argument, second && resolveTerm(second, names), want);
    return name === 'Array' || name === 'Number' ? ofFunction(`${name}.${method}`, argument, want) : undefined;
  }
  const object = resolveTerm(callee.object, names);
  if ((method === 'every' || method === 'some') && isFunctionNode(first)) {
    const inner = withBindings(names, first.params.slice(0, 1), [elementTerm(object)]);
    const within = solveCallback(first, inner, want, solve);
    // An empty array makes `every` true and `some` false.
    if (want !== (method === 'every') || object?.kind !== 'field') return within;
    return orSolutions(within, [[constrainField(object, () => [[]])]]);
  }
  if ((method === 'test' || method === 'exec') && object?.kind === 'known')
    return matches(argument, object.value, want);
  if (method === 'match' && argument?.kind === 'known') return matches(object, argument.value, want);
  if (method === 'hasOwnProperty') return solveHasKey(object, argument, want);
  return ofMethod(object, method, argument, want);
}

/** For each built-in predicate, arguments that make it true and arguments that make it false. */
const FUNCTIONS: Readonly<Record<string, readonly [readonly unknown[], readonly unknown[]]>> = {
  Boolean: [[USE_DEFAULT_VALUE], ['', 0, false, undefined]],
  isNaN: [[Number.NaN, 'a'], [1]],
  isFinite: [[1], [Number.POSITIVE_INFINITY, Number.NaN]],
  'Array.isArray': [[[]], ['a']],
  'Number.isInteger': [[1], [1.5, 'a']],
  'Number.isSafeInteger': [[1], [1.5, 2 ** 53]],
  'Number.isFinite': [[1], [Number.POSITIVE_INFINITY, 'a']],
  'Number.isNaN': [[Number.NaN], [1]],
};

function ofFunction(name: string, argument: SymbolicTerm, want: boolean): ConditionSolutions | undefined {
  const values = FUNCTIONS[name];
  if (!values || argument?.kind !== 'field') return undefined;
  return [[constrainField(argument, () => values[want ? 0 : 1])]];
}

/** Solves `hasOwn(table, key)` and `key in table`. */
export function solveHasKey(owner: SymbolicTerm, key: SymbolicTerm, want: boolean): ConditionSolutions | undefined {
  if (key?.kind === 'known' && owner?.kind === 'field') {
    const part = nestedField(owner, String(key.value));
    return part && [[constrainField(part, () => [want ? USE_DEFAULT_VALUE : undefined])]];
  }
  return key?.kind === 'field' ? among(key, (look) => contents(owner, look, collectionKeys), want) : undefined;
}

const among = (field: FieldTerm, members: Values, want: boolean): ConditionSolutions => [
  [constrainField(field, want ? members : (look) => ['nothing', ...members(look).slice(0, 1).flatMap(nearbyValues)])],
];

/** Returns the contents of a collection that is a constant or a context field. */
function contents(owner: SymbolicTerm, look: ContextLookup, of: typeof collectionKeys): readonly unknown[] {
  const listed = constantElements(owner);
  if (owner?.kind === 'known' && !listed) return of(owner.value);
  if (listed) return listed.map((item) => (of === collectionKeys && Array.isArray(item) ? item[0] : item));
  if (owner?.kind === 'shape')
    return owner.list
      ? [...owner.fields.values()].flatMap((item) => {
          // For an entry of a map, use its key.
          const key = item?.kind === 'shape' ? item.fields.get('0') : item;
          return key?.kind === 'known' ? [key.value] : [];
        })
      : [...owner.fields.keys()];
  return owner?.kind === 'field' ? evaluateField(owner, look).flatMap(of) : [];
}

/** Constrains `key` so that `owner[key]` exists. */
export function solveKeyExists(owner: SymbolicTerm, key: SymbolicTerm): ConditionSolutions {
  if (key?.kind !== 'field' || key.root === 'context') return UNSATISFIABLE;
  if (owner?.kind === 'known') return [[constrainField(key, () => collectionKeys(owner.value))]];
  if (owner?.kind === 'shape') return [[constrainField(key, () => [...owner.fields.keys()])]];
  if (owner?.kind !== 'field' || owner.root !== 'context') return UNSATISFIABLE;
  return [[constrainField(key, (look) => evaluateField(owner, look).flatMap(collectionKeys))]];
}

const itemsOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : typeof value === 'string' ? [value] : [];

function ofMethod(object: SymbolicTerm, method: string, argument: SymbolicTerm, want: boolean) {
  const ours = object?.kind === 'field' && object.root !== 'context' ? object : undefined;
  const theirs = argument?.kind === 'field' ? argument : undefined;
  if (method === 'includes' || method === 'indexOf' || method === 'has') {
    if (theirs && !ours) {
      if (object?.kind === 'known' && typeof object.value === 'string')
        return among(theirs, () => [object.value], want);
      return among(theirs, (look) => contents(object, look, method === 'has' ? collectionKeys : itemsOf), want);
    }
    if (object?.kind !== 'field') return undefined;
    const holding = (value: unknown): readonly unknown[] =>
      method === 'has'
        ? [new Set([value]), new Map([[value, true]])]
        : [[value], ...(typeof value === 'string' ? [`a${value}a`, value] : [])];
    const others = method === 'has' ? [new Set(), new Map()] : [['b'], 'b', [], ''];
    return [[constrainField(object, (look) => (want ? operandValues(argument, look).flatMap(holding) : others))]];
  }
  if ((method !== 'startsWith' && method !== 'endsWith') || object?.kind !== 'field') return undefined;
  const longer = (value: unknown): string => (method === 'startsWith' ? `${value}a` : `a${value}`);
  const fitting: Values = (look) => operandValues(argument, look).flatMap((value) => [value, longer(value)]);
  return [[constrainField(object, want ? fitting : () => ['', '~'])]];
}

/** Solves a callback's expression body or its final `return`. */
export function solveCallback(callback: FunctionNode, names: VariableBindings, want: boolean, solve: Solve) {
  const result = finalResultOf(callback);
  return result ? solve(result, names, want) : UNCONSTRAINED;
}

function matches(term: SymbolicTerm, pattern: unknown, want: boolean): ConditionSolutions | undefined {
  if (term?.kind !== 'field') return undefined;
  const expression =
    pattern instanceof RegExp ? pattern : typeof pattern === 'string' ? new RegExp(pattern) : undefined;
  if (!expression) return undefined;
  const texts = entryOf(samples, String(expression), () => stringsMatching(expression));
  return [[constrainField(term, () => (want ? texts : ['', '~', 'a', '1', ...texts.map((text) => `${text}~`)]))]];
}

/**
 * Caches the samples of patterns.
 * Sampling a pattern with a Unicode class such as `\p{L}` is slow, and the analysis meets the same pattern many times.
 */
const samples = new BoundedMap<string, readonly string[]>();

/** Returns strings that match a pattern, shortest first, or none if fast-check does not support the pattern. */
export function stringsMatching(pattern: RegExp): readonly string[] {
  const flags = pattern.flags.replace(/[gyi]/g, '');
  try {
    const texts = fc.sample(fc.stringMatching(new RegExp(pattern.source, flags)), { seed: SEED, numRuns: 30 });
    return [...new Set(texts.filter((text) => new RegExp(pattern.source, pattern.flags).test(text)))]
      .sort((a, b) => readability(a) - readability(b) || (a < b ? -1 : 1))
      .slice(0, TEXTS);
  } catch {
    return [];
  }
}

/** Short texts of printable characters come first. */
const readability = (text: string): number => text.length + 1_000 * (text.match(/[^\x20-\x7e]/g)?.length ?? 0);
