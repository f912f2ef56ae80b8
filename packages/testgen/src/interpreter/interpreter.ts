// biome-ignore-all lint/style/noExcessiveLinesPerFile: one case for each kind of syntax
import type { AnyNode } from 'acorn';
import { type Callable, type FunctionNode, isFunctionNode, nodesIn, propertyKeyName } from '../code/source.ts';
import { valueOfConstant } from './constant.ts';
import { SPREAD } from './created.ts';
import { type Call, type FunctionEffects, listOf, NEW_INSTANCE } from './effects.ts';
import { type Fact, factsOf, stableNameOf } from './facts.ts';
import { EACH, type Key } from './place.ts';
import { Closure, Scope, type Site } from './scope.ts';
import { hoistedIn } from './syntax.ts';
import {
  Cell,
  deep,
  derived,
  either,
  FORMS,
  type Form,
  isOnly,
  keysOf,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

/** Limits on the depth of calls, and on the calls that are followed from one function of a machine. */
const MAX_DEPTH = 10;
const MAX_CALLS = 200;

export type NodeOf<T extends AnyNode['type']> = Extract<AnyNode, { type: T }>;

/** One call of a function. */
interface Frame {
  readonly node: FunctionNode;
  readonly result: Cell;
  /** What the `return`, `break` and `continue` statements so far depend on. All later statements depend on it too. */
  exits: Value;
}

/**
 * Evaluates a function for all runs at once, to find what its result depends on and why it can throw.
 * It takes both sides of each branch. The caller repeats the evaluation until nothing changes, which covers loops.
 * Each analysis has a subclass that evaluates calls. It asks `calleeOf` what a function is.
 */
export abstract class Interpreter {
  readonly #frames: Frame[] = [];
  #calls = 0;
  readonly effects: FunctionEffects;
  protected facts: readonly Fact[] = [];
  /** The value of the current optional chain if it ends early. */
  #shortCut = NOTHING;

  constructor(effects: FunctionEffects) {
    this.effects = effects;
  }

  /** Calls each function that `callee` can be. */
  abstract apply(callee: Value, call: Call): Value;

  /** Evaluates a call or a `new` expression. */
  protected abstract call(node: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): Value;

  callAt(site: Site, args: readonly Value[], receiver = NOTHING): Call {
    const invoke: Call['invoke'] = (callee, passed) => this.apply(callee, this.callAt(site.at('callback'), passed));
    return { effects: this.effects, site, receiver, args, invoke };
  }

  protected evaluate(node: AnyNode, scope: Scope): Value {
    const value = this.#valueOf(node, scope);
    const isStable = node.type === 'Identifier' || this.effects.changed.value.forms.size === 0;
    const name = this.facts.length > 0 && isStable && stableNameOf(node, scope);
    return name ? without(value, ...this.facts.flatMap((fact) => (fact.name === name ? fact.excluded : []))) : value;
  }

  /** Evaluates code that runs only if a condition has some outcome. */
  protected branch<T>(condition: Value, known: readonly Fact[], work: () => T): T {
    const { facts } = this;
    this.facts = [...facts, ...known];
    const result = this.effects.under(condition, work);
    this.facts = facts;
    return result;
  }

  /** Evaluates the two sides of an `if` or of `?:`. */
  protected bothSides<TSide, T>(
    { test, consequent, alternate }: { test: AnyNode; consequent: TSide; alternate?: TSide },
    condition: Value,
    scope: Scope,
    work: (side: TSide) => T,
  ): readonly T[] {
    return this.effects.oneOf([true, false], (outcome) =>
      this.branch(condition, factsOf(test, outcome, scope), () => work((outcome ? consequent : alternate) as TSide)),
    );
  }

  /** Returns the keys that a member or property can have, and what the choice depends on. */
  protected keysIn(key: AnyNode, isComputed: boolean, scope: Scope): { keys: readonly Key[]; choice: Value } {
    if (!isComputed || key.type === 'Literal') return { keys: [propertyKeyName(key) ?? EACH], choice: NOTHING };
    const value = this.evaluate(key, scope);
    return {
      keys: [...new Set([...value.forms].map(({ text }) => text ?? EACH))],
      choice: this.effects.convert(value),
    };
  }

  protected readField(owner: Value, key: AnyNode, isComputed: boolean, scope: Scope): Value {
    const { keys, choice } = this.keysIn(key, isComputed, scope);
    if (mayBe(owner, 'code')) this.effects.risk(choice);
    return derived(either(...keys.map((each) => this.effects.read(owner, each))), owner, choice);
  }

  #valueOf(node: AnyNode, scope: Scope): Value {
    const evaluate = (part: AnyNode) => this.evaluate(part, scope);
    if (isFunctionNode(node)) return scope.at(node).keep('closure', () => valueOfForm(new Closure(node, scope)));
    switch (node.type) {
      case 'Literal':
        return scope.keep(node, () => valueOfLiteral(node));
      case 'Identifier':
        if (!scope.read(node.name)) this.effects.risk();
        return scope.read(node.name) ?? FORMS.code;
      case 'TemplateLiteral':
        return derived(FORMS.string, this.effects.convert(...node.expressions.map(evaluate)));
      case 'ArrayExpression':
        return this.list(node.elements, scope.at(node), scope);
      case 'ObjectExpression':
        return this.#object(node, scope);
      case 'MemberExpression':
        return this.readField(this.link(evaluate(node.object), node.optional), node.property, node.computed, scope);
      case 'ChainExpression':
        return this.#chain(node.expression, scope);
      case 'CallExpression':
      case 'NewExpression':
        return this.call(node, scope);
      case 'SequenceExpression':
        return node.expressions.map(evaluate).at(-1) as Value;
      case 'UnaryExpression':
        return this.#unary(node, scope);
      case 'BinaryExpression':
      case 'LogicalExpression':
        return this.#binary(node.operator, node, scope);
      case 'ConditionalExpression': {
        const test = evaluate(node.test);
        return derived(either(...this.bothSides(node, test, scope, evaluate)), test);
      }
      case 'UpdateExpression':
        return this.#assign(node.argument, this.#arithmetic(evaluate(node.argument)), scope);
      case 'AssignmentExpression': {
        const operator = node.operator.slice(0, -1);
        return this.#assign(node.left, operator ? this.#binary(operator, node, scope) : evaluate(node.right), scope);
      }
      default:
        return this.unknown(node, scope);
    }
  }

  /** Evaluates syntax that has no model. */
  protected unknown(_node: AnyNode, _scope: Scope): Value {
    this.effects.giveUp();
    return FORMS.code;
  }

  #assign(target: AnyNode, value: Value, scope: Scope): Value {
    this.bind(target, value, scope, true);
    return value;
  }

  #chain(expression: AnyNode, scope: Scope): Value {
    const outer = this.#shortCut;
    this.#shortCut = NOTHING;
    const work = () => either(this.evaluate(expression, scope), this.#shortCut);
    const value = this.effects.maybe(() => this.effects.under(NOTHING, work));
    this.#shortCut = outer;
    return value;
  }

  /** Returns the forms with which a chain goes on. */
  protected link(value: Value, isOptional: boolean): Value {
    if (!isOptional || !mayBe(value, ...NULLISH, ...OPAQUE)) return value;
    this.#shortCut = derived(FORMS.undefined, this.#shortCut, value);
    this.effects.control = derived(this.effects.control, value);
    return without(value, ...NULLISH);
  }

  protected list(elements: readonly (AnyNode | null)[], site: Site, scope: Scope): Value {
    const lengths: Value[] = [];
    const items = elements.map((element) => {
      if (element?.type !== 'SpreadElement') return element ? this.evaluate(element, scope) : FORMS.undefined;
      const spread = this.evaluate(element.argument, scope);
      lengths.push(keysOf(spread));
      return this.effects.iterate(spread);
    });
    if (items.length !== 2 || lengths.length > 0) return listOf(site, either(...items), ...lengths);
    // A pair is usually a key and a value.
    const pair = site.create('array');
    for (const [at, item] of items.entries()) pair.define(at, `${at}`, item);
    return valueOfForm(pair);
  }

  #object(node: NodeOf<'ObjectExpression'>, scope: Scope): Value {
    const object = scope.at(node).create('object');
    for (const [index, property] of node.properties.entries()) {
      const value = this.evaluate(property.type === 'Property' ? property.value : property.argument, scope);
      if (property.type === 'SpreadElement') {
        if (mayBe(value, 'code')) this.effects.touch(value);
        object.define(index, SPREAD, value);
        continue;
      }
      const { keys, choice } = this.keysIn(property.key, property.computed, scope);
      if (!property.computed) {
        object.define(index, keys[0] as Key, value);
        continue;
      }
      const computed = scope.at(property).create('object');
      for (const key of keys) computed.assign(key, derived(value, choice));
      object.layout.add(choice);
      object.define(index, SPREAD, valueOfForm(computed));
    }
    return valueOfForm(object);
  }

  /** An opaque operand may be a BigInt. */
  #arithmetic(...operands: readonly Value[]): Value {
    const isOpaque = operands.every((each) => mayBe(each, ...OPAQUE));
    return derived(either(FORMS.number, isOpaque ? FORMS.data : NOTHING), this.effects.convert(...operands));
  }

  #unary({ operator, argument }: NodeOf<'UnaryExpression'>, scope: Scope): Value {
    const value = this.evaluate(argument, scope);
    if (operator === 'delete') this.bind(argument, FORMS.absent, scope, true);
    if (operator === 'void') return FORMS.undefined;
    if (operator === 'typeof') return derived(FORMS.string, value);
    return operator === '!' || operator === 'delete' ? derived(FORMS.boolean, value) : this.#arithmetic(value);
  }

  #binary(operator: string, node: { readonly left: AnyNode; readonly right: AnyNode }, scope: Scope): Value {
    const left = this.evaluate(node.left, scope);
    if (!['&&', '||', '??'].includes(operator)) return this.#operate(operator, left, this.evaluate(node.right, scope));
    const facts = operator === '??' ? [] : factsOf(node.left, operator === '&&', scope);
    const right = this.effects.maybe(() => this.branch(left, facts, () => this.evaluate(node.right, scope)));
    return either(operator === '&&' ? without(left, 'object', 'array', 'date') : without(left, ...NULLISH), right);
  }

  #operate(operator: string, left: Value, right: Value): Value {
    const { effects } = this;
    if (/^[!=]==$/.test(operator) || (/^[!=]=$/.test(operator) && isOnly(right, ...NULLISH)))
      return effects.compare(left, right);
    if (operator === 'in' || operator === 'instanceof') {
      if (operator === 'in' ? !isOnly(right, 'object', 'array') : !isOnly(right, 'function')) effects.risk(left, right);
      return derived(FORMS.boolean, operator === 'in' ? effects.convert(left) : left, keysOf(right));
    }
    if (/^([<>]=?|[!=]=)$/.test(operator)) return effects.compareConverted(left, right, operator);
    const number = this.#arithmetic(left, right);
    if (operator !== '+' || isOnly(either(left, right), 'number', 'boolean', ...NULLISH)) return number;
    return (isOnly(left, 'string') || isOnly(right, 'string') ? derived : either)(FORMS.string, number);
  }

  /** Returns undefined for a recursive call, or one beyond the limits. */
  protected enter(
    node: FunctionNode,
    outer: Scope | Callable,
    callee: Form,
    { site, args, receiver }: Call,
  ): Value | undefined {
    if (this.#frames.length >= MAX_DEPTH || this.#frames.some((frame) => frame.node === node)) return undefined;
    const scope = site.keep(callee, () =>
      outer instanceof Scope || this.#calls++ < MAX_CALLS ? new Scope(outer) : undefined,
    );
    if (!scope) return undefined;
    const result = scope.keep('result', () => new Cell());
    this.#frames.push({ node, result, exits: NOTHING });
    for (const pattern of [...node.params, ...hoistedIn(node.body)]) scope.declare(pattern);
    const isArrow = node.type === 'ArrowFunctionExpression';
    // An arrow function that is called as a method is usually a field of that instance.
    if (!isArrow || !(outer instanceof Scope))
      scope.define('this').add(receiver.forms.size > 0 ? receiver : FORMS.code);
    if (!isArrow) scope.define('arguments').add(listOf(scope.at('arguments'), either(...args)));
    if (node.id) scope.declare(node.id);
    if (node.id) this.bind(node.id, valueOfForm(callee), scope);
    for (const [at, param] of node.params.entries())
      if (param.type === 'RestElement')
        this.bind(param.argument, listOf(scope.at(param), either(...args.slice(at))), scope);
      else this.bind(param, args[at] ?? FORMS.undefined, scope);
    if (node.body.type !== 'BlockStatement') result.add(this.evaluate(node.body, scope));
    else if (this.#run(node.body, scope)) result.add(FORMS.undefined);
    this.#frames.pop();
    return result.value;
  }

  /** Stores a value in a variable, a field or a pattern. */
  protected bind(target: AnyNode, value: Value, scope: Scope, isAssignment = false): void {
    const { effects } = this;
    const bind = (part: AnyNode, given: Value) => this.bind(part, given, scope, isAssignment);
    switch (target.type) {
      case 'Identifier':
        return this.#store(target.name, value, scope, isAssignment);
      case 'MemberExpression':
        return this.#storeField(target, value, scope);
      case 'AssignmentPattern': {
        const fallback = () => effects.maybe(() => effects.under(value, () => this.evaluate(target.right, scope)));
        return bind(
          target.left,
          either(without(value, 'undefined'), mayBe(value, 'undefined', ...OPAQUE) ? fallback() : NOTHING),
        );
      }
      case 'ArrayPattern': {
        const items = effects.iterate(value);
        for (const [at, element] of target.elements.entries())
          if (element?.type === 'RestElement') bind(element.argument, listOf(scope.at(element), items, keysOf(value)));
          else if (element) bind(element, effects.read(value, `${at}`));
        return;
      }
      case 'ObjectPattern':
        effects.touch(value);
        for (const part of target.properties)
          if (part.type === 'Property') bind(part.value, this.readField(value, part.key, part.computed, scope));
          else bind(part.argument, this.#restOf(target, value, scope));
        return;
      case 'ChainExpression':
        return bind(target.expression, value);
      default:
        this.unknown(target, scope);
    }
  }

  #store(name: string, value: Value, scope: Scope, isAssignment: boolean): void {
    const variable = scope.variable(name);
    if (!variable) return this.effects.risk(deep(value));
    if (isAssignment && !variable.isReassigned) Cell.changes++;
    variable.isReassigned ||= isAssignment;
    variable.add(isAssignment ? derived(value, this.effects.control) : value);
  }

  #storeField({ object, property, computed }: NodeOf<'MemberExpression'>, value: Value, scope: Scope): void {
    const owner = this.evaluate(object, scope);
    const { keys, choice } = this.keysIn(property, computed, scope);
    for (const key of keys) this.effects.write(owner, key, value, choice);
    if (!mayBe(owner, 'array')) return;
    // An index beyond the end leaves holes, and an invalid length throws.
    this.effects.write(owner, EACH, FORMS.undefined, choice);
    if (keys.includes('length')) this.effects.risk(deep(value));
  }

  #restOf(pattern: NodeOf<'ObjectPattern'>, value: Value, scope: Scope): Value {
    const rest = scope.at(pattern).create('object');
    rest.define(0, SPREAD, value);
    for (const part of pattern.properties) {
      if (part.type !== 'Property') continue;
      const { keys, choice } = this.keysIn(part.key, part.computed, scope);
      for (const key of keys) rest.assign(key, derived(FORMS.absent, choice));
      rest.layout.add(choice);
    }
    return valueOfForm(rest);
  }

  /** Evaluates a statement, and returns whether the next one can follow. */
  #run(node: AnyNode | null | undefined, scope: Scope): boolean {
    const frame = this.#frames.at(-1) as Frame;
    return !node || this.effects.under(frame.exits, () => this.#statement(node, scope, frame));
  }

  #statement(node: AnyNode, scope: Scope, frame: Frame): boolean {
    const evaluate = (part: AnyNode | null | undefined) => (part ? this.evaluate(part, scope) : FORMS.undefined);
    switch (node.type) {
      case 'BlockStatement':
        return this.#sequence(node.body, this.#hoist(node.body, scope.inner(node)));
      case 'VariableDeclaration':
        for (const { id, init } of node.declarations) this.bind(id, evaluate(init), scope);
        return true;
      case 'ThrowStatement':
        this.effects.throw(evaluate(node.argument));
        this.effects.leave('throw');
        return false;
      case 'ReturnStatement':
      case 'BreakStatement':
      case 'ContinueStatement':
        if (node.type === 'ReturnStatement') frame.result.add(derived(evaluate(node.argument), this.effects.control));
        frame.exits = derived(frame.exits, this.effects.control);
        this.effects.leave(node.type === 'ReturnStatement' ? 'return' : 'jump');
        return false;
      case 'IfStatement':
        return this.#if(node, scope);
      case 'SwitchStatement':
        return this.#switch(node, evaluate(node.discriminant), scope.inner(node));
      case 'TryStatement':
        return this.effects.attempt(() => this.#try(node, scope));
      case 'ForStatement':
      case 'ForInStatement':
      case 'ForOfStatement':
      case 'WhileStatement':
      case 'DoWhileStatement':
        // The second round depends on the exits of the first.
        for (const _ of [1, 2])
          this.effects.maybe(() => this.branch(frame.exits, [], () => this.#loop(node, scope.inner(node))));
        return true;
      case 'FunctionDeclaration':
      case 'EmptyStatement':
        return true;
      default:
        evaluate(node.type === 'ExpressionStatement' ? node.expression : node);
        return true;
    }
  }

  #hoist(statements: readonly (AnyNode | null | undefined)[], scope: Scope): Scope {
    for (const node of statements) {
      if (node?.type === 'VariableDeclaration' && node.kind !== 'var')
        for (const { id } of node.declarations) scope.declare(id);
      if (node?.type !== 'FunctionDeclaration' || !node.id) continue;
      scope.declare(node.id);
      this.bind(node.id, this.evaluate(node, scope), scope);
    }
    return scope;
  }

  #sequence(statements: readonly AnyNode[], scope: Scope): boolean {
    return this.branch(NOTHING, [], () => statements.every((each) => this.#run(each, scope)));
  }

  #if(node: NodeOf<'IfStatement'>, scope: Scope): boolean {
    const run = (side: AnyNode | null) => this.#run(side, scope);
    const [afterTrue = true, afterFalse = true] = this.bothSides(node, this.evaluate(node.test, scope), scope, run);
    if (afterTrue !== afterFalse) this.facts = [...this.facts, ...factsOf(node.test, afterTrue, scope)];
    return afterTrue || afterFalse;
  }

  #switch(node: NodeOf<'SwitchStatement'>, value: Value, scope: Scope): boolean {
    const { cases } = node;
    for (const { consequent } of cases) this.#hoist(consequent, scope);
    let choice = value;
    for (const test of cases.flatMap((each) => each.test ?? [])) {
      const label = this.effects.under(choice, () => this.evaluate(test, scope));
      choice = derived(choice, this.effects.compare(value, label));
    }
    const runCase = ({ consequent }: NodeOf<'SwitchCase'>) =>
      this.effects.maybe(() => this.#sequence(consequent, scope));
    const goesOn = this.effects.under(choice, () => cases.map(runCase));
    return (
      goesOn.at(-1) || cases.every(({ test }) => test) || nodesIn(node).some(({ type }) => type === 'BreakStatement')
    );
  }

  #try({ block, handler, finalizer }: NodeOf<'TryStatement'>, scope: Scope): boolean {
    const { effects } = this;
    const goesOn = effects.oneOf(handler ? [undefined, handler] : [undefined], (clause) => {
      if (!clause) return handler ? effects.catching(() => this.#run(block, scope)) : this.#run(block, scope);
      const inner = scope.inner(clause);
      if (clause.param) inner.declare(clause.param);
      if (clause.param) this.bind(clause.param, effects.caught, inner);
      return effects.recover(() => effects.under(effects.risks.value, () => this.#run(clause.body, inner)));
    });
    return (!finalizer || effects.finalize(() => this.#run(finalizer, scope))) && goesOn.includes(true);
  }

  #loop(node: NodeOf<`${'For' | 'ForIn' | 'ForOf' | 'While' | 'DoWhile'}Statement`>, scope: Scope): void {
    const { effects } = this;
    if ('right' in node) {
      const { left, right } = node;
      const all = this.evaluate(right, this.#hoist([left], scope));
      const item = node.type === 'ForOfStatement' ? effects.iterate(all) : derived(FORMS.string, keysOf(all));
      effects.control = derived(effects.control, keysOf(all));
      // A list that grows during the loop may never end.
      if ([...all.forms].some((form) => effects.changed.value.forms.has(form))) effects.risk();
      const declared = left.type === 'VariableDeclaration' ? left.declarations[0]?.id : undefined;
      this.bind(declared ?? left, item, scope, !declared);
    } else {
      if ('init' in node) this.#run(node.init, this.#hoist([node.init], scope));
      if (node.test) effects.control = derived(effects.control, this.evaluate(node.test, scope));
      effects.risk();
      if ('update' in node) this.#run(node.update, scope);
    }
    this.#run(node.body, scope);
  }
}

function valueOfLiteral({ regex, value }: NodeOf<'Literal'>): Value {
  if (regex) return valueOfForm(NEW_INSTANCE);
  const kind = typeof value;
  return kind === 'number' || kind === 'boolean' ? valueOfForm({ kind, text: String(value) }) : valueOfConstant(value);
}
