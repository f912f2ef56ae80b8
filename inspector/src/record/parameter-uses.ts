import type { AnyNode } from 'acorn';
import { parseFunction } from '../model/code/syntax.ts';

/** Stands for a computed key in a path. */
const ANY_KEY = Symbol('any key');

type Path = readonly (string | typeof ANY_KEY)[];

/**
 * The paths to the values that a function needs as they are, because it compares them, changes them, calls their
 * methods or passes them on. Of every other object, it only reads fields, so it cannot tell a proxy from the object.
 */
export type Escapes = readonly Path[];

/** Whether the value itself is needed. */
export const escapesWhole = (escapes: Escapes): boolean => escapes.some((path) => path.length === 0);

/** Returns the paths within a field. */
export const escapesOfField = (escapes: Escapes, key: string): Escapes =>
  escapes.filter(([first]) => first === key || first === ANY_KEY).map((path) => path.slice(1));

/** Analyses a function's first two parameters. Any use that is not known to be a plain read counts as an escape. */
export function parameterEscapes(code: string): readonly [Escapes, Escapes] {
  const parsed = /\b(arguments|eval)\b/.test(code) ? undefined : parseFunction(code)?.node;
  if (!parsed || parsed.params[0]?.type === 'RestElement') return [[[]], [[]]];
  const of = (parameter?: AnyNode) => (parameter ? new EscapeFinder(parsed, parameter).escapes : []);
  return [of(parsed.params[0]), of(parsed.params[1])];
}

const keyOf = (key: AnyNode, computed: boolean): Path[number] =>
  key.type === 'Identifier' && !computed ? key.name : ANY_KEY;

/** Follows a parameter through fields and variables. Variables with one name count as one, which only adds escapes. */
class EscapeFinder {
  readonly escapes: Path[] = [];
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #bound = new Set<AnyNode>();

  constructor(root: AnyNode, parameter: AnyNode) {
    this.#index(root);
    this.#bind(parameter, []);
  }

  #index(parent: AnyNode): void {
    for (const [field, value] of Object.entries(parent)) {
      const isName = (field === 'key' || field === 'property') && !Object(parent).computed;
      for (const child of isName ? [] : [value].flat()) {
        if (typeof child?.type !== 'string') continue;
        this.#parents.set(child, parent);
        this.#index(child);
      }
    }
  }

  #bind(pattern: AnyNode, path: Path): void {
    if (pattern.type === 'AssignmentPattern') this.#bind(pattern.left, path);
    else if (pattern.type === 'Identifier') this.#variable(pattern, path);
    else if (pattern.type !== 'ObjectPattern') this.escapes.push(path);
    else
      for (const field of pattern.properties) {
        if (field.type === 'Property') this.#bind(field.value, [...path, keyOf(field.key, field.computed)]);
        else this.escapes.push(path);
      }
  }

  #variable(declared: AnyNode & { name: string }, path: Path): void {
    // Variables may be declared in terms of each other.
    if (this.#bound.has(declared)) return void this.escapes.push(path);
    this.#bound.add(declared);
    for (const node of this.#parents.keys())
      if (node !== declared && node.type === 'Identifier' && node.name === declared.name) this.#use(node, path);
  }

  #use(node: AnyNode, path: Path): void {
    const parent = this.#parents.get(node) as AnyNode;
    if (parent.type === 'ChainExpression') this.#use(parent, path);
    else if (parent.type === 'VariableDeclarator' && parent.init === node && !this.#isDisposed(parent))
      this.#bind(parent.id, path);
    else if (parent.type === 'MemberExpression' && parent.object === node && this.#isRead(parent))
      this.#use(parent, [...path, keyOf(parent.property, parent.computed)]);
    else if (!testsPresence(parent, node)) this.escapes.push(path);
  }

  #isDisposed(declarator: AnyNode): boolean {
    return Object(this.#parents.get(declarator)).kind.endsWith('using');
  }

  /** Whether a member is public, and is neither called, assigned nor deleted. */
  #isRead(member: AnyNode): boolean {
    if (member.type === 'MemberExpression' && member.property.type === 'PrivateIdentifier') return false;
    const parent = this.#parents.get(member) as AnyNode;
    switch (parent.type) {
      case 'ChainExpression':
      case 'Property':
        return this.#isRead(parent);
      case 'CallExpression':
        return parent.callee !== member;
      case 'UnaryExpression':
        return parent.operator !== 'delete';
      case 'AssignmentExpression':
      case 'ForInStatement':
      case 'ForOfStatement':
        return parent.left !== member;
      default:
        return !/Pattern|RestElement|UpdateExpression|TaggedTemplate/.test(parent.type);
    }
  }
}

/** Whether `parent` only tests that `node` is truthy or null, which has the same result for every object. */
function testsPresence(parent: AnyNode, node: AnyNode): boolean {
  switch (parent.type) {
    case 'UnaryExpression':
      return parent.operator === '!';
    case 'LogicalExpression':
      return parent.operator === '&&' && parent.left === node;
    case 'IfStatement':
    case 'ConditionalExpression':
      return parent.test === node;
    case 'BinaryExpression':
      return /^[!=]=/.test(parent.operator) && parent.right.type === 'Literal' && parent.right.raw === 'null';
    default:
      return false;
  }
}
