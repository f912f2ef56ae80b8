import type { AnyNode } from 'acorn';
import { isCallerOf } from '../code/caller.ts';
import { firstVariablesOf, isMock, pathOf, variablesOf } from '../code/captured.ts';
import { type Callable, type FunctionNode, isCallable, isNative, nodesIn, parseFunction } from '../code/source.ts';
import { internFunction } from '../values/refs.ts';
import { builtInNameOf } from './built-ins.ts';
import { Created } from './created.ts';
import type { Call } from './effects.ts';
import type { NodeOf } from './expressions.ts';
import { ID_GENERATORS, Interpreter } from './interpreter.ts';
import { EACH, type Key } from './place.ts';
import { isActorOrSystem, Reference } from './reference.ts';
import { BuiltIn, Closure, type Scope, Site } from './scope.ts';
import { discardedIn } from './syntax.ts';
import { Collection, formsWithin, referencesIn, type Trace } from './trace.ts';
import {
  callByName,
  callEach,
  callForeign,
  callGlobal,
  callOnPromise,
  isMethodName,
  mayReject,
  REJECT,
} from './traced-calls.ts';
import {
  Cell,
  either,
  entryOf,
  FORMS,
  type Form,
  itemsOf,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  type Value,
  valueOfForm,
  without,
} from './value.ts';

/** Limits on the helpers behind one call of the traced function. Those beyond them are mostly library code. */
const MAX_HELPERS = 16;
const MAX_SOURCE_LENGTH = 6_000;
/** After this many expressions, no further helper is followed. */
const MAX_EXPRESSIONS = 20_000;

/** The functions of XState and Synod that only describe an actor or an action. */
const DESCRIBING =
  /^(from(Promise|Callback|(Event)?Observable|Transition)|createMachine|sendTo(Actor|Entity)|sendParent|forwardTo)$/;

/** Joins the parts of a name, without the variable that a compiler has made for an imported module. */
export const titleOf = (path: readonly string[]): string =>
  path.join('.').replace(/^(_|import_)[\w$]+\.(default\.)?/, '');

/** Interprets a function without knowing its arguments, and records in a `Trace` what it does with them. */
export class Tracer extends Interpreter {
  /** The function and the helpers that were followed. */
  readonly functions = new Set<Callable>();
  declare readonly effects: Trace;
  readonly #site = new Site();
  /** The calls in progress, by their function. */
  readonly #active = new Map<unknown, Site>();
  /** For each closure, whether it has been called. */
  readonly #closures = new Map<Closure, boolean>();
  #expressions = 0;

  /** Evaluates a function once, and then the closures that it has not called. */
  run(fn: Callable, args: readonly Value[]): Value {
    const trace = this.effects;
    trace.calls = [];
    trace.comparisons = [];
    const call = this.callAt(this.#site, args);
    const result = this.#follow(fn, call) ?? callForeign(trace, call);
    for (const [closure, isCalled] of this.#closures) {
      if (isCalled) continue;
      const later = this.callAt(this.#site.at(closure), args);
      trace.catching(() => trace.at({ isDeferred: true }, () => this.apply(valueOfForm(closure), later)));
    }
    return result;
  }

  override apply(callee: Value, call: Call): Value {
    const trace = this.effects;
    if (mayBe(callee, ...NULLISH)) trace.risk();
    return mapForms(without(callee, ...NULLISH), (form) => {
      if (form instanceof Reference) return this.#callReference(form, call);
      if (form instanceof BuiltIn) {
        if (call.args.some(mayReject)) this.effects.rejections++;
        trace.noteCall('foreign', undefined, call.args);
        return FORMS.undefined;
      }
      if (!(form instanceof Closure)) return callForeign(trace, call);
      if (!trace.position.isDeferred) this.#closures.set(form, true);
      const result = trace.at({ fn: form.scope.owner }, () => this.#enter(form.node, form.scope, form, call));
      if (!result) trace.noteCall('foreign', undefined, [...call.args, form.own()]);
      return result ?? FORMS.code;
    });
  }

  #callReference(callee: Reference, call: Call): Value {
    const trace = this.effects;
    const { origin, key, name, parent } = callee;
    if (origin === 'global') return callGlobal(trace, call, callee);
    if (/^0\.(enqueue|spawn)$/.test(name)) return FORMS.data;
    if (/^0\.(enqueue\.|check$)/.test(name)) return this.#builtInAction(call);
    const functions = origin === 'outer' ? callee.resolve().filter(isCallable) : [];
    const isOfActor = origin === 'outer' && parent?.resolve().some(isActorOrSystem);
    if (call.receiver.forms.size > 0 && (isOfActor || functions.every(isNative))) {
      if (key === 'send' || isMethodName(key)) trace.noteCall(key === 'send' ? key : 'method', callee, call.args);
      if (key === 'send') trace.risk();
      if (key === 'send') return FORMS.undefined;
      if (isMethodName(key)) return callByName(trace, call, key);
    }
    if (functions.length === 0) return callForeign(trace, call, callee);
    if (call.receiver.forms.size > 0 && typeof key === 'string' && !isMethodName(key)) trace.traits.add('entersMethod');
    return either(...functions.map((fn) => this.#callHelper(fn, call) ?? callForeign(trace, call, callee)));
  }

  #callHelper(fn: Callable, call: Call): Value | undefined {
    if (builtInNameOf(fn)) return this.#builtInAction(call);
    if (isCallerOf(fn) || ID_GENERATORS.test(fn.name)) return FORMS.data;
    if (DESCRIBING.test(fn.name)) {
      this.effects.at({ isDeferred: true }, () => callForeign(this.effects, call));
      return FORMS.data;
    }
    const helpers = this.#site.at('helpers').keep(this.effects.position.title, () => new Set<Callable>());
    if (helpers.size < MAX_HELPERS && Function.prototype.toString.call(fn).length <= MAX_SOURCE_LENGTH) helpers.add(fn);
    return helpers.has(fn) && this.#expressions < MAX_EXPRESSIONS ? this.#follow(fn, call) : undefined;
  }

  /** XState calls the functions in such an action with its own arguments. */
  #builtInAction(call: Call): Value {
    const given = either(...call.args);
    callEach(call, formsWithin(either(given, itemsOf(given))), [this.effects.args, FORMS.data]);
    return FORMS.data;
  }

  #follow(fn: Callable, call: Call): Value | undefined {
    const syntax = isMock(fn) ? undefined : parseFunction(internFunction(fn));
    if (!syntax) return undefined;
    this.functions.add(fn);
    const itself = this.#site.at(fn).keep(fn, () => new Reference('outer', fn.name, () => fn));
    return this.effects.at({ fn }, () => this.#enter(syntax, fn, itself, call));
  }

  /** A recursive call adds its arguments to those of the call in progress, and shares its result. */
  #enter(node: FunctionNode, outer: Scope | Callable, callee: Form, call: Call): Value | undefined {
    const site = this.#active.get(callee) ?? call.site.at(node);
    const cells = site.keep('arguments', () => new Map<number, Cell>());
    const result = site.keep('result', () => new Cell());
    for (const [at, value] of [call.receiver, ...call.args].entries()) entryOf(cells, at, () => new Cell()).add(value);
    if (this.#active.has(callee)) return result.value;
    const [receiver, ...args] = [...cells.values()].map(({ value }) => value);
    let returned: Value | undefined;
    const work = () => {
      returned = this.enter(node, outer, callee, this.callAt(site, args, receiver));
      return returned ?? NOTHING;
    };
    if (node.async) this.effects.traits.add('isAsync');
    this.#active.set(callee, site);
    result.add(node.async ? this.effects.promising(work) : work());
    this.#active.delete(callee);
    if (!returned) this.effects.risk();
    return returned && result.value;
  }

  protected override evaluate(node: AnyNode, scope: Scope): Value {
    this.#expressions++;
    const value = this.#valueOf(node, scope);
    if (!discardedIn(scope.owner).has(node)) this.effects.noteRead(value);
    for (const form of value.forms) {
      if (form instanceof Closure && !this.#closures.has(form)) this.#closures.set(form, false);
      if (REJECT.forms.has(form)) this.effects.rejections++;
    }
    return value;
  }

  #valueOf(node: AnyNode, scope: Scope): Value {
    if (node.type === 'CallExpression' || node.type === 'NewExpression') return this.#call(node, scope);
    if (node.type === 'UpdateExpression' && !discardedIn(scope.owner).has(node))
      for (const each of referencesIn(this.evaluate(node.argument, scope))) this.effects.counters.add(each);
    if (node.type === 'ThisExpression') return scope.variable('this')?.value ?? FORMS.code;
    if (node.type === 'AwaitExpression') {
      const promise = this.evaluate(node.argument, scope);
      this.effects.traits.add('awaits');
      if (mayReject(promise)) this.effects.risk();
      return either(without(promise, 'code'), mayBe(promise, 'code') ? FORMS.data : NOTHING);
    }
    if (node.type === 'ObjectExpression' && node.properties.some((each) => 'kind' in each && each.kind !== 'init'))
      return this.unknown(node, scope);
    if (node.type === 'BinaryExpression' && node.operator === 'instanceof') {
      for (const side of [node.left, node.right]) this.evaluate(side, scope);
      return FORMS.boolean;
    }
    return this.#outer(node, scope)?.value ?? super.evaluate(node, scope);
  }

  /** Syntax without a model counts as foreign code that gets all the variables in it. */
  protected override unknown(node: AnyNode, scope: Scope): Value {
    const names = nodesIn(node).filter(
      (each) => /^(Identifier|ThisExpression)$/.test(each.type) && this.#outer(each, scope)?.origin !== 'global',
    );
    return callForeign(
      this.effects,
      this.callAt(
        scope.at(node),
        names.map((each) => this.evaluate(each, scope)),
      ),
    );
  }

  #outer(node: AnyNode, scope: Scope): Reference | undefined {
    if (node.type !== 'Identifier' || scope.variable(node.name) || /^(undefined|NaN|Infinity)$/.test(node.name))
      return undefined;
    const [{ name }, { owner }] = [node, scope];
    return this.#site.at(owner).keep(name, () => {
      const variables = firstVariablesOf(owner);
      // Some getters of globals load a module or print a warning.
      if (!variables.has(name))
        return new Reference('global', name, () => Object.getOwnPropertyDescriptor(globalThis, name)?.value);
      // A step may have filled an empty variable. Reading it again is slow, so only a real call does that.
      return new Reference(
        'outer',
        name,
        (args) => variables.get(name) ?? (args.length > 0 ? variablesOf(owner).get(name) : undefined),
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
      if (keys) return either(...keys.map((key) => this.#callMethod(form, key, call)));
      const known = form instanceof Reference ? form : undefined;
      const isClass = node.type === 'NewExpression' && known?.origin !== 'global';
      return isClass ? callForeign(trace, call, known) : this.apply(valueOfForm(form), call);
    };
    const [root] = this.functions;
    const position = scope.owner === root ? { title, isDiscarded: discardedIn(root).has(node) } : {};
    return trace.at(position, () => mapForms(target, callOn));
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

  #callMethod(form: Form, key: Key, call: Call): Value {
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
    const isFunction = form instanceof Closure || (form instanceof Reference && form.resolve().some(isCallable));
    if (
      isFunction &&
      key === 'call' &&
      !(form instanceof Reference && form.resolve().filter(isCallable).some(isNative))
    )
      return this.apply(call.receiver, { ...call, receiver: first, args: rest });
    if (isFunction && /^(apply|bind)$/.test(key))
      return callForeign(trace, { ...call, args: [call.receiver, ...call.args] });
    if (form instanceof Reference) return this.apply(method, call);
    if (form.kind === 'object' && !(key in Object.prototype)) return this.apply(method, call);
    // The object may only stand for its contents, which get the call too.
    if (key === 'send' && form instanceof Collection) return NOTHING;
    return form.kind !== 'code' && isMethodName(key) ? callByName(trace, call, key) : callForeign(trace, call);
  }
}
