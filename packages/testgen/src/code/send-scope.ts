import type { AnyNode } from 'acorn';
import { bindPattern } from './bind.ts';
import { pathOf } from './captured.ts';
import { closureOf } from './closure.ts';
import {
  astChildren,
  type Callable,
  type FunctionNode,
  isFunctionNode,
  nodesIn,
  parseFunction,
  propertyKeyName,
} from './source.ts';
import { tryReadProperty } from './term.ts';

/** Thrown if a callback may send in a way that its code does not show. */
export class UnreadableSends extends Error {}

export interface ScopedFunction {
  readonly kind: 'function';
  readonly node: FunctionNode;
  readonly scope: SendScope;
}

/** A value through which a callback may send. Undefined stands for any other value. */
export type Sender =
  | { readonly kind: 'sendBack' | 'actor' }
  | { readonly kind: 'object'; readonly fields: ReadonlyMap<string | undefined, Sender> }
  | ScopedFunction
  | undefined;

export function scopedFunctionOf(value: unknown): ScopedFunction | undefined {
  const node = typeof value === 'function' && parseFunction(value as Callable);
  return node ? { kind: 'function', node, scope: new SendScope(value as Callable) } : undefined;
}

/** The local variables at one place in a callback or its helper. */
export class SendScope {
  readonly #owner: Callable;
  readonly #names: Map<string, Sender>;

  constructor(owner: Callable, names?: ReadonlyMap<string, Sender>) {
    this.#owner = owner;
    this.#names = new Map(names);
  }

  /** Returns the scope inside a node, with the variables that the node declares. */
  inside(node: AnyNode): SendScope {
    const scope = new SendScope(this.#owner, this.#names);
    if (node.type === 'FunctionExpression' && node.id) scope.bind(node.id, this.senderOf(node));
    for (const child of astChildren(node)) {
      if (child.type === 'FunctionDeclaration' && child.id) scope.bind(child.id, scope.senderOf(child));
      if (child.type !== 'VariableDeclaration') continue;
      for (const { id, init } of child.declarations) {
        if (child.kind === 'var' && scope.senderOf(id)) throw new UnreadableSends();
        scope.bind(id, child.kind === 'const' && init ? scope.senderOf(init) : undefined);
      }
    }
    return scope;
  }

  bind(pattern: AnyNode, sender: Sender): void {
    if (pattern.type === 'Identifier') this.#names.set(pattern.name, sender);
    else if (!sender) {
      const names = new Map();
      bindPattern(pattern, undefined, names);
      for (const name of names.keys()) this.#names.set(name, undefined);
    } else if (pattern.type === 'ObjectPattern' && sender.kind === 'object')
      for (const each of pattern.properties) {
        if (each.type === 'RestElement' || each.computed) throw new UnreadableSends();
        this.bind(each.value, sender.fields.get(propertyKeyName(each.key)));
      }
    else throw new UnreadableSends();
  }

  senderOf(node: AnyNode): Sender {
    if (isFunctionNode(node)) return { kind: 'function', node, scope: this };
    if (node.type === 'Identifier') return this.#names.get(node.name);
    // esbuild wraps named functions in this call.
    if (node.type === 'CallExpression' && Object(node.callee).name === '__name')
      return this.senderOf(node.arguments[0] as AnyNode);
    if (node.type === 'MemberExpression' && !node.computed) {
      const owner = this.senderOf(node.object);
      return owner?.kind === 'object' ? owner.fields.get(propertyKeyName(node.property)) : undefined;
    }
    if (node.type !== 'ObjectExpression') return undefined;
    const fields = new Map<string | undefined, Sender>();
    for (const each of node.properties) {
      if (each.type !== 'Property' || each.computed) return undefined;
      fields.set(propertyKeyName(each.key), this.senderOf(each.value));
    }
    const senders = [...fields.values()].filter((each) => each !== undefined);
    // A method could reach the other fields through `this`.
    const isData = senders.length > 0 && senders.every(({ kind }) => kind !== 'function');
    return isData ? { kind: 'object', fields } : undefined;
  }

  /** Returns the value of a name such as `api.load`, if it is declared outside the function. */
  outerValueOf(node: AnyNode): unknown {
    const [name, ...keys] = pathOf(node) ?? [];
    if (name === undefined || this.#names.has(name)) return undefined;
    return keys.reduce((owner, key) => tryReadProperty(owner, key), closureOf(this.#owner, [name]).get(name));
  }

  /** Whether a node names a global function that calls its argument once. */
  isScheduler(node: AnyNode): boolean {
    const path = pathOf(node) ?? [];
    if (!SCHEDULER.test(path.join('.')) || this.#names.has(path[0] as string) || this.outerValueOf(node)) return false;
    return !isRefreshed(node, parseFunction(this.#owner) as FunctionNode);
  }
}

/** Whether a function stores the timer of a scheduler and uses its `refresh`, which in Node.js lets it fire again. */
function isRefreshed(scheduler: AnyNode, code: FunctionNode): boolean {
  const nodes = nodesIn(code);
  const paths = new Set(nodes.map((each) => pathOf(each)?.join('.')));
  return nodes.some((each) => {
    const target = each.type === 'VariableDeclarator' ? each.id : each.type === 'AssignmentExpression' && each.left;
    const holdsTimer = target && each.start <= scheduler.start && scheduler.end <= each.end;
    return holdsTimer && paths.has(`${pathOf(target)?.join('.')}.refresh`);
  });
}

const SCHEDULER = /^((window|globalThis)\.)?(setTimeout|setImmediate|queueMicrotask|requestAnimationFrame)$/;
