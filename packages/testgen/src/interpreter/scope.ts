import type { AnyNode } from 'acorn';
import { closureBindings } from '../code/called.ts';
import { astChildren, type Callable, type FunctionNode, nodesIn } from '../code/source.ts';
import { asRecord } from '../values/as-record.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { valueOfConstant } from './constant.ts';
import { Created } from './created.ts';
import { Cell, Container, either, FORMS, type Form, NOTHING, type Value, valueOfForm } from './value.ts';

export class Variable extends Cell {
  static #count = 0;
  readonly id = Variable.#count++;
  isReassigned = false;
}

/** A global, or a function that XState passes in, by a name such as `Math.max` or `enqueue.assign`. */
export class BuiltIn implements Form {
  static readonly #known = new Map<string, Value>();
  readonly kind = 'function';
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  static named(name: string): Value {
    return entryOf(BuiltIn.#known, name, () => valueOfForm(new BuiltIn(name)));
  }
}

const GLOBALS =
  /^(Math|Date|JSON|Object|Array|String|Number|Boolean|Set|Map|RegExp|URL|URLSearchParams|(Type|Range)?Error|console|crypto|performance|parseInt|parseFloat|isNaN|isFinite|structuredClone|(en|de)codeURIComponent)$/;

/** An empty variable may be set on its first use. */
const valueOfCaptured = (value: unknown): Value =>
  value === undefined || value === null ? FORMS.code : valueOfConstant(value);

const capturedBy = memoizeWeak(
  (fn: Callable) =>
    new Map([...closureBindings(fn)].map(([name, term]) => [name, valueOfCaptured(asRecord(term).value)])),
);

/** Keeps the objects and variables of one piece of code, so that evaluating it again creates no new ones. */
export class Site {
  readonly #parts = new Map<unknown, unknown>();

  keep<T>(key: unknown, create: () => T): T {
    return entryOf(this.#parts, key, create) as T;
  }

  at(key: unknown): Site {
    return this.keep(key, () => new Site());
  }

  create(kind: Created['kind']): Created {
    return this.keep(kind, () => new Created(kind));
  }
}

/** The variables of a block. A function has its own scopes for each place from which it is called. */
export class Scope extends Site {
  readonly #outer: Scope | Callable;
  readonly #variables = new Map<string, Variable>();

  constructor(outer: Scope | Callable) {
    super();
    this.#outer = outer;
  }

  inner(node: AnyNode): Scope {
    return this.at(node).keep('scope', () => new Scope(this));
  }

  /** The real function whose code has this block. */
  get owner(): Callable {
    return this.#outer instanceof Scope ? this.#outer.owner : this.#outer;
  }

  define(name: string): Variable {
    return entryOf(this.#variables, name, () => new Variable());
  }

  declare(pattern: AnyNode): void {
    if (pattern.type === 'Identifier') this.define(pattern.name);
    else if (pattern.type === 'Property') this.declare(pattern.value);
    else if (pattern.type === 'AssignmentPattern') this.declare(pattern.left);
    else for (const child of astChildren(pattern)) this.declare(child);
  }

  variable(name: string): Variable | undefined {
    return this.#variables.get(name) ?? (this.#outer instanceof Scope ? this.#outer.variable(name) : undefined);
  }

  /** Returns undefined for a global that the analysis does not know. */
  read(name: string): Value | undefined {
    const own = this.#variables.get(name);
    if (own || this.#outer instanceof Scope) return own?.value ?? (this.#outer as Scope).read(name);
    if (/^(undefined|NaN|Infinity)$/.test(name)) return name === 'undefined' ? FORMS.undefined : FORMS.number;
    return capturedBy(this.#outer).get(name) ?? (GLOBALS.test(name) ? BuiltIn.named(name) : undefined);
  }
}

/** A function that the analysed code creates. Its parts are the variables that it may capture. */
export class Closure extends Container {
  readonly kind = 'function';
  readonly node: FunctionNode;
  readonly scope: Scope;

  constructor(node: FunctionNode, scope: Scope) {
    super();
    this.node = node;
    this.scope = scope;
  }

  own(): Value {
    const names = nodesIn(this.node).flatMap((node) => (node.type === 'Identifier' ? node.name : []));
    return either(FORMS.absent, ...names.map((name) => this.scope.variable(name)?.value ?? NOTHING));
  }
}
