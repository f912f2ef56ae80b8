import type { AnyNode } from 'acorn';
import { type Callable, type FunctionNode, nodesIn, parseFunction } from '../code/source.ts';
import { builtInNameOf, callBuiltIn } from './built-ins.ts';
import { ConstantCode } from './constant.ts';
import { SPREAD } from './created.ts';
import { type Call, callUnseen, listOf } from './effects.ts';
import { ExpressionInterpreter, type NodeOf } from './expressions.ts';
import { factsOf } from './facts.ts';
import { CLOCK, EACH, RANDOM } from './place.ts';
import { BuiltIn, Closure, Scope } from './scope.ts';
import { hoistedIn, isSupported, readsSnapshot } from './syntax.ts';
import {
  Cell,
  deep,
  dependingOn,
  derived,
  either,
  FORMS,
  type Form,
  isOnly,
  keysOf,
  mapForms,
  mayBe,
  NOTHING,
  OPAQUE,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

/** Limits on the depth of calls, and on the calls that are followed from one function of a machine. */
const MAX_DEPTH = 10;
const MAX_CALLS = 200;

/** The functions of uuid, nanoid, ulid and cuid2. They work on buffers, which the analysis cannot follow. */
export const ID_GENERATORS = /^(v[147]|nanoid|ulid|createId|randomUUID)$/;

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
 */
export class Interpreter extends ExpressionInterpreter {
  readonly #frames: Frame[] = [];
  #calls = 0;

  apply(callee: Value, call: Call): Value {
    if (!isOnly(callee, 'function')) this.effects.risk(callee);
    return this.effects.under(callee, () => mapForms(callee, (form) => this.#applyForm(form, call)));
  }

  #applyForm(form: Form, call: Call): Value {
    if (form instanceof BuiltIn) return callBuiltIn(form.name, call);
    if (form instanceof Closure) {
      const result = this.enter(form.node, form.scope, form, call);
      if (!result) this.effects.giveUp();
      return result ?? FORMS.code;
    }
    if (!(form instanceof ConstantCode) || form.kind !== 'function')
      return OPAQUE.includes(form.kind as 'data')
        ? callUnseen({ ...call, args: [...call.args, valueOfForm(form)] })
        : NOTHING;
    const fn = form.value as Callable;
    const [name, syntax] = [builtInNameOf(fn), parseFunction(fn)];
    if (name) return callBuiltIn(name, call);
    if (ID_GENERATORS.test(fn.name) && call.args.every((each) => isOnly(each, 'number') && each.sources.size === 0))
      return derived(FORMS.string, dependingOn(CLOCK, RANDOM));
    if (readsSnapshot(fn)) this.effects.giveUp();
    return (syntax && isSupported(syntax) && this.enter(syntax, fn, form, call)) || callUnseen(call);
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
