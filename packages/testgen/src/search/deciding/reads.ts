import type { AnyNode } from 'acorn';
import { astChildren, type FunctionNode, isFunctionNode, parseFunction } from '../../code/source.ts';
import { recordReads } from '../../payloads/infer/record.ts';
import { memoizeWeak } from '../../values/memoize.ts';

/** A set of context fields, or `all` if the analysis cannot narrow them down. */
export type ContextFieldSet = ReadonlySet<string> | 'all';

type Callable = (...args: never[]) => unknown;

export const unionOfFields = (a: ContextFieldSet, b: ContextFieldSet): ContextFieldSet =>
  a === 'all' || b === 'all' ? 'all' : new Set([...a, ...b]);

const NONE: ContextFieldSet = new Set();

/** Returns the context fields that a function of `{ context, event, … }` reads. */
export const fieldsReadBy = memoizeWeak((fn: Callable): ContextFieldSet => {
  const node = parseFunction(fn);
  return node ? new ReadAnalysis(node).of(node.body) : 'all';
});

/** Maps each assigned context field to the fields that it is computed from; undefined if the analysis failed. */
export type AssignedFields = ReadonlyMap<string, ContextFieldSet> | undefined;

/** Finds the fields that a function assigns by analysing its source code. */
export const fieldsAssignedBy = memoizeWeak((fn: Callable): AssignedFields => {
  const node = parseFunction(fn);
  if (!node) return undefined;
  const reading = new ReadAnalysis(node);
  const { before, result } = resultOf(node);
  if (result?.type !== 'ObjectExpression') return undefined;
  const shared = before.reduce<ContextFieldSet>((fields, each) => unionOfFields(fields, reading.of(each)), NONE);
  const found = new Map<string, ContextFieldSet>();
  for (const property of result.properties) {
    // `...context` leaves the fields unchanged.
    if (property.type === 'SpreadElement' && reading.isContext(property.argument)) continue;
    const key = property.type === 'Property' && !property.computed ? keyOf(property.key) : undefined;
    if (property.type !== 'Property' || key === undefined) return undefined;
    found.set(key, unionOfFields(shared, reading.of(property.value)));
  }
  return found;
});

/** Finds the fields that a function assigns by running it on a proxy. This handles `assign(({ context }) => changed(context))`. */
export const probeAssignedFields = memoizeWeak((fn: Callable): AssignedFields => {
  let result: unknown;
  recordReads((args) => {
    result = fn(args as never, args as never);
  });
  if (typeof result !== 'object' || result === null) return undefined;
  return new Map(Object.keys(result).map((key) => [key, 'all']));
});

/** Splits a function body into the returned expression and the statements before it. There is no `result` if it can return early. */
function resultOf({ body }: FunctionNode): { readonly before: readonly AnyNode[]; readonly result?: AnyNode } {
  if (body.type !== 'BlockStatement') return { before: [], result: body };
  const last = body.body.at(-1);
  const before = body.body.slice(0, -1);
  return last?.type === 'ReturnStatement' && last.argument && !before.some(returns)
    ? { before, result: last.argument }
    : { before };
}

const returns = (node: AnyNode): boolean =>
  node.type === 'ReturnStatement' || (!isFunctionNode(node) && astChildren(node).some(returns));

const keyOf = (node: AnyNode): string | undefined =>
  node.type === 'Identifier' ? node.name : node.type === 'Literal' ? String(node.value) : undefined;

/** Finds the context fields that a function reads. Any name that might refer to the context is assumed to do so. */
class ReadAnalysis {
  /** Local names for the context, for objects that contain it, and for its fields. */
  readonly #contexts = new Set<string>();
  readonly #holders = new Set<string>();
  readonly #named = new Map<string, string>();
  #fields = new Set<string>();
  #isLost = false;

  constructor({ params: [first] }: FunctionNode) {
    if (first?.type === 'Identifier') this.#holders.add(first.name);
    else if (first) this.#declare(first);
  }

  of(node: AnyNode): ContextFieldSet {
    this.#fields = new Set();
    this.#isLost = false;
    this.#visit(node);
    return this.#isLost ? 'all' : this.#fields;
  }

  isContext(node: AnyNode): boolean {
    if (node.type === 'Identifier') return this.#contexts.has(node.name);
    if (node.type === 'ChainExpression') return this.isContext(node.expression);
    return node.type === 'MemberExpression' && !node.computed && keyOf(node.property) === 'context';
  }

  /** Registers the names in a pattern that destructures the arguments: `{ context }`, `{ context: { items } }`. */
  #declare(pattern: AnyNode): void {
    if (pattern.type === 'AssignmentPattern') return this.#declare(pattern.left);
    if (pattern.type !== 'ObjectPattern') return;
    for (const property of pattern.properties) {
      if (property.type === 'RestElement') for (const name of namesIn(property)) this.#holders.add(name);
      else if (keyOf(property.key) === 'context') this.#name(property.value);
    }
  }

  /** Registers the names in a pattern that binds the context itself. */
  #name(pattern: AnyNode): void {
    if (pattern.type === 'AssignmentPattern') return this.#name(pattern.left);
    if (pattern.type !== 'ObjectPattern') {
      for (const name of namesIn(pattern)) this.#contexts.add(name);
      return;
    }
    for (const property of pattern.properties) {
      const key = property.type === 'Property' && !property.computed ? keyOf(property.key) : undefined;
      for (const name of namesIn(property)) {
        if (key === undefined) this.#contexts.add(name);
        else this.#named.set(name, key);
      }
    }
  }

  #visit(node: AnyNode): void {
    switch (node.type) {
      case 'Identifier': {
        const field = this.#named.get(node.name);
        if (field !== undefined) this.#fields.add(field);
        if (this.#contexts.has(node.name) || this.#holders.has(node.name)) this.#isLost = true;
        return;
      }
      case 'MemberExpression':
        return this.#member(node);
      case 'Property':
        if (node.computed) this.#visit(node.key);
        return this.#visit(node.value);
      case 'VariableDeclarator':
        if (!node.init) return;
        if (this.isContext(node.init)) return this.#name(node.id);
        if (node.init.type === 'Identifier' && this.#holders.has(node.init.name)) return this.#declare(node.id);
        return this.#visit(node.init);
      default:
        // A nested function can receive the context too: `enqueue.assign(({ context }) => …)`.
        if (isFunctionNode(node)) for (const pattern of node.params) this.#declare(pattern);
        for (const child of isFunctionNode(node) ? [node.body] : astChildren(node)) this.#visit(child);
    }
  }

  #member(node: Extract<AnyNode, { type: 'MemberExpression' }>): void {
    const { object, property, computed } = node;
    const key = computed && property.type !== 'Literal' ? undefined : keyOf(property);
    // The whole context escapes, directly or through an actor's snapshot.
    if (this.isContext(node) || key === 'getSnapshot') this.#isLost = true;
    if (this.isContext(object)) {
      if (key === undefined) this.#isLost = true;
      else this.#fields.add(key);
    } else if (object.type !== 'Identifier' || !this.#holders.has(object.name)) this.#visit(object);
    if (computed) this.#visit(property);
  }
}

/** The names that a pattern declares. */
function namesIn(pattern: AnyNode): readonly string[] {
  if (pattern.type === 'Identifier') return [pattern.name];
  if (pattern.type === 'Property') return namesIn(pattern.value);
  return pattern.type === 'AssignmentPattern' ? namesIn(pattern.left) : astChildren(pattern).flatMap(namesIn);
}
