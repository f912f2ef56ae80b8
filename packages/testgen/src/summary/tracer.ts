import { isPlainObject } from '@synod/protocol/internal/values';
import type { AnyNode } from 'acorn';
import { firstVariablesOf, pathOf, variablesOf } from '../code/captured.ts';
import { isCallable, isNative, nodesIn } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { valueOfConstant } from '../interpreter/constant.ts';
import { Created } from '../interpreter/created.ts';
import type { Call } from '../interpreter/effects.ts';
import type { NodeOf } from '../interpreter/expressions.ts';
import type { Fact } from '../interpreter/facts.ts';
import { EACH, type Key } from '../interpreter/place.ts';
import { Closure, type Scope } from '../interpreter/scope.ts';
import { discardedIn } from '../interpreter/syntax.ts';
import {
  either,
  FORMS,
  type Form,
  mayBe,
  NOTHING,
  NULLISH,
  type Value,
  valueOfForm,
  without,
} from '../interpreter/value.ts';
import { FunctionTracer } from './function-tracer.ts';
import { Reference } from './reference.ts';
import { Collection, referencesIn } from './trace.ts';
import { callByName, callForeign, callOnPromise, isMethodName, mayReject, noteSend, REJECT } from './traced-calls.ts';

/** Joins the parts of a name, without the variable that a compiler has made for an imported module. */
export const titleOf = (path: readonly string[]): string =>
  path.join('.').replace(/^(_|import_)[\w$]+\.(default\.)?/, '');

/** Interprets a function without knowing its arguments, and records in a `Trace` what it does with them. */
export class ArgumentTracer extends FunctionTracer {
  protected override evaluate(node: AnyNode, scope: Scope): Value {
    this.expressions++;
    const value = this.#valueOf(node, scope);
    if (!discardedIn(scope.owner).has(node)) this.effects.noteRead(value);
    for (const form of value.forms) {
      if (form instanceof Closure && !this.closures.has(form)) this.closures.set(form, false);
      if (REJECT.forms.has(form)) this.effects.rejections++;
    }
    return value;
  }

  #valueOf(node: AnyNode, scope: Scope): Value {
    if (node.type === 'CallExpression' || node.type === 'NewExpression') return this.#call(node, scope);
    if (node.type === 'UpdateExpression' && !discardedIn(scope.owner).has(node))
      for (const each of referencesIn(this.evaluate(node.argument, scope))) this.effects.counters.add(each);
    if (node.type === 'ThisExpression') return scope.variable('this')?.value ?? FORMS.code;
    if (node.type === 'MemberExpression' && node.optional && !node.computed) {
      // Only the object of `a?.b` can throw.
      this.evaluate(node.object, scope);
      return this.effects.catching(() => super.evaluate(node, scope));
    }
    if (node.type === 'AwaitExpression') {
      const promise = this.evaluate(node.argument, scope);
      this.effects.traits.add('awaits');
      if (mayReject(promise)) this.effects.risk();
      return either(without(promise, 'code'), mayBe(promise, 'code') ? FORMS.data : NOTHING);
    }
    if (node.type === 'ObjectExpression' && node.properties.some((each) => 'kind' in each && each.kind !== 'init'))
      return this.unknown(node, scope);
    if (node.type === 'BinaryExpression' && node.operator.startsWith('in'))
      return either(
        FORMS.boolean,
        this.effects.convert(this.evaluate(node.left, scope), this.evaluate(node.right, scope)),
      );
    if (node.type === 'UnaryExpression' && node.operator === '!')
      return this.effects.test(this.evaluate(node.argument, scope));
    if (node.type === 'UnaryExpression' && node.operator === 'typeof')
      return either(FORMS.string, this.effects.convert(this.evaluate(node.argument, scope)));
    return this.#outer(node, scope)?.value ?? super.evaluate(node, scope);
  }

  protected override branch<T>(condition: Value, known: readonly Fact[], work: () => T): T {
    this.effects.test(condition);
    return super.branch(condition, known, work);
  }

  /** A look-up in an outer table compares the key with the names of the table. */
  protected override readField(owner: Value, key: AnyNode, isComputed: boolean, scope: Scope): Value {
    if (!isComputed || key.type === 'Literal') return super.readField(owner, key, isComputed, scope);
    const tables = [...owner.forms].flatMap((form) => (form instanceof Reference ? form.resolve() : [undefined]));
    if (tables.length > 0 && tables.every(isPlainObject)) {
      this.effects.compare(this.evaluate(key, scope), either(...tables.flatMap(Object.keys).map(valueOfConstant)));
      return this.effects.read(owner, EACH);
    }
    this.effects.convert(owner);
    return super.readField(owner, key, isComputed, scope);
  }

  /** Syntax without a model counts as foreign code that gets all the variables in it. */
  protected override unknown(node: AnyNode, scope: Scope): Value {
    const names = nodesIn(node).filter(
      (each) => /^(Identifier|ThisExpression)$/.test(each.type) && this.#outer(each, scope)?.origin !== 'global',
    );
    const args = names.map((each) => this.evaluate(each, scope));
    return callForeign(this.effects, this.callAt(scope.at(node), args));
  }

  #outer(node: AnyNode, scope: Scope): Reference | undefined {
    if (node.type !== 'Identifier' || scope.variable(node.name) || /^(undefined|NaN|Infinity)$/.test(node.name))
      return undefined;
    const [{ name }, { owner }] = [node, scope];
    return this.site.at(owner).keep(name, () => {
      const variables = firstVariablesOf(owner);
      // Some getters of globals load a module or print a warning.
      if (!variables.has(name))
        return new Reference('global', name, () => Object.getOwnPropertyDescriptor(globalThis, name)?.value);
      // A step may have filled an empty variable. Reading it again is slow, so only a call that could send does that.
      return new Reference(
        'outer',
        name,
        ([first]) => variables.get(name) ?? (tryReadProperty(first, 'self') ? variablesOf(owner).get(name) : undefined),
      );
    });
  }

  protected override bind(target: AnyNode, value: Value, scope: Scope, isAssignment = false): void {
    const outer = this.#outer(target, scope);
    if (outer) this.effects.noteChange(outer, value);
    else super.bind(target, value, scope, isAssignment);
  }

  #call(node: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): Value {
    const trace = this.effects;
    const { callee } = node;
    const title = titleOf(
      pathOf(callee) ?? (callee.type === 'MemberExpression' ? pathOf(callee.property) : undefined) ?? [],
    );
    if (title === '__name') return super.evaluate(node, scope);
    const member = node.type === 'CallExpression' && callee.type === 'MemberExpression' ? callee : undefined;
    const target = this.evaluate(member?.object ?? callee, scope);
    const keys = member && this.keysIn(member.property, member.computed, scope).keys;
    const args = this.#arguments(node.arguments, scope);
    const callOn = (form: Form): Value => {
      const call = this.callAt(scope.at(node), args, member && valueOfForm(form));
      if (keys) return either(...keys.map((key) => this.callMethod(form, key, call)));
      const known = form instanceof Reference ? form : undefined;
      const isClass = node.type === 'NewExpression' && known?.origin !== 'global';
      return isClass ? callForeign(trace, call, known) : this.apply(valueOfForm(form), call);
    };
    noteSend(trace, title, this.callAt(scope.at(node).at('event'), args, target));
    const [root] = this.functions;
    const position = scope.owner === root ? { title, isDiscarded: discardedIn(root).has(node) } : {};
    return trace.at(position, () => either(...trace.oneOf([...target.forms], callOn)));
  }

  /** From a spread on, each position may have any of the remaining values. */
  #arguments(nodes: readonly AnyNode[], scope: Scope): readonly Value[] {
    const values = nodes.map((node) =>
      node.type === 'SpreadElement'
        ? this.effects.iterate(this.evaluate(node.argument, scope))
        : this.evaluate(node, scope),
    );
    const spread = nodes.findIndex(({ type }) => type === 'SpreadElement');
    return spread < 0
      ? values
      : [...values.slice(0, spread), ...Array(6).fill(either(FORMS.undefined, ...values.slice(spread)))];
  }

  protected callMethod(form: Form, key: Key, call: Call): Value {
    const trace = this.effects;
    const [first = NOTHING, ...rest] = call.args;
    if (key === 'then' || key === 'catch' || key === 'finally') return callOnPromise(trace, call, key);
    const field = trace.read(call.receiver, key);
    // The items that the function has added to a list are not its methods.
    const method =
      form instanceof Reference && isMethodName(key) && !form.stored.names().includes(key) ? form.at(key).value : field;
    trace.noteRead(method);
    if (key === EACH || mayBe(call.receiver, ...NULLISH)) return this.apply(method, call);
    if (form instanceof Created && form.names().includes(key)) return this.apply(method, call);
    const functions = form instanceof Reference ? form.resolve().filter(isCallable) : [];
    const isFunction = form instanceof Closure || functions.length > 0;
    if (isFunction && key === 'call' && !functions.some(isNative))
      return this.apply(call.receiver, { ...call, receiver: first, args: rest });
    if (isFunction && /^(apply|bind)$/.test(key))
      return callForeign(trace, { ...call, args: [call.receiver, ...call.args] });
    if (form instanceof Reference || (form.kind === 'object' && !(key in Object.prototype)))
      return this.apply(method, call);
    // The object may only stand for its contents, which get the call too.
    if (key === 'send' && form instanceof Collection) return NOTHING;
    return form.kind !== 'code' && isMethodName(key) ? callByName(trace, call, key) : callForeign(trace, call);
  }
}
