import { Sequence } from '@synod/protocol';
import type { AnyNode, Identifier, Property } from 'acorn';
import type { credentialsOf } from '../values/case-values.ts';
import { constantKey } from '../values/constants.ts';
import { withGuards } from '../values/guarded-input.ts';
import { actor, anything, instance } from '../values/instance.ts';
import { returns } from '../values/returns.ts';

const VALUES = new Map<string, unknown>(Object.entries({ undefined, NaN, 'Number.NaN': NaN, Infinity, anything }));
const FUNCTIONS = new Map<string, unknown>([
  ...Object.entries({ actor, instance, returns, withGuards, BigInt }),
  ['Object.assign', Object.assign],
  ['Symbol.for', Symbol.for],
  ['Sequence.from', Sequence.from],
]);
const CLASSES = /^(Date|URL|Map|Set|\w*Error|\w+\d\w*Array)$/;

/**
 * The inverse of `literal`.
 * It reads the values of a generated file without running the file, and throws on any other code.
 */
export class ValueReader {
  /** For the key of each object in the file: the name of its constant, if it has one. */
  readonly names = new Map<string, string | undefined>();
  readonly #constants = new Map<string, { readonly value: unknown; readonly text: string }>();
  readonly #references: Identifier[] = [];
  readonly #declared: ReadonlyMap<string, AnyNode>;
  readonly #source: string;
  readonly #credential: ReturnType<typeof credentialsOf>;

  constructor(source: string, declared: ReadonlyMap<string, AnyNode>, credential: ReturnType<typeof credentialsOf>) {
    this.#credential = credential;
    this.#source = source;
    this.#declared = declared;
  }

  read(node: AnyNode, name?: string): unknown {
    const from = this.#references.length;
    const value = this.#evaluate(node);
    if (typeof value !== 'object' || node.type === 'Identifier') return value;
    let text = '';
    let at = node.start;
    for (const each of name ? this.#references.splice(from) : this.#references.slice(from)) {
      text += this.#source.slice(at, each.start) + this.#constants.get(each.name)?.text;
      at = each.end;
    }
    text += this.#source.slice(at, node.end);
    const key = constantKey(text);
    this.names.set(key, name ?? this.names.get(key));
    if (name) this.#constants.set(name, { value, text });
    return value;
  }

  #textOf({ start, end }: AnyNode): string {
    return this.#source.slice(start, end);
  }

  #evaluate(node: AnyNode): unknown {
    const all = (nodes: readonly (AnyNode | null)[]) => nodes.map((each) => each && this.read(each));
    if (node.type === 'Literal') return node.value;
    if (node.type === 'ArrayExpression') return all(node.elements);
    if (node.type === 'ObjectExpression')
      return Object.fromEntries((node.properties as Property[]).map((each) => this.#entry(each)));
    if (node.type === 'UnaryExpression' && node.operator === '-') return -(this.read(node.argument) as number);
    if (node.type === 'BinaryExpression' && node.operator === '+') return all([node.left, node.right]).join('');
    if (node.type === 'CallExpression') {
      const callee = this.#textOf(node.callee);
      const own = callee.endsWith('.derived') ? this.#credential.derived : this.#credential;
      const called = /\bcredential(\.derived)?$/.test(callee) ? own : FUNCTIONS.get(callee);
      return Reflect.apply(called as () => unknown, undefined, all(node.arguments));
    }
    if (node.type === 'NewExpression' && CLASSES.test(this.#textOf(node.callee)))
      return Reflect.construct(Reflect.get(globalThis, this.#textOf(node.callee)), all(node.arguments));
    return this.#named(node);
  }

  #entry({ key, value }: Property): readonly unknown[] {
    return [key.type === 'Identifier' ? key.name : this.read(key), this.read(value)];
  }

  #named(node: AnyNode): unknown {
    const name = this.#textOf(node);
    if (VALUES.has(name)) return VALUES.get(name);
    const declared = this.#declared.get(name);
    if (!declared) throw new SyntaxError(`${name} is not a value`);
    const value = this.#constants.get(name)?.value ?? this.read(declared, name);
    this.#references.push(node as Identifier);
    return value;
  }
}
