import { isPlainObject } from '@synod/protocol/internal/values';
import { PARENT } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { calleeOf } from '../code/callee.ts';
import { firstVariablesOf, isMock, pathOf, readerOfEmpty } from '../code/captured.ts';
import { type Callable, type FunctionNode, isCallable, isNative, nodesIn, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { valueOfConstant } from '../interpreter/constant.ts';
import { Created } from '../interpreter/created.ts';
import type { Call } from '../interpreter/effects.ts';
import type { Fact } from '../interpreter/facts.ts';
import { Interpreter, type NodeOf } from '../interpreter/interpreter.ts';
import { EACH, type Key } from '../interpreter/place.ts';
import { BuiltIn, Closure, type Scope, Site } from '../interpreter/scope.ts';
import { certainIn, discardedIn } from '../interpreter/syntax.ts';
import {
  Cell,
  either,
  FORMS,
  type Form,
  itemsOf,
  mapForms,
  mayBe,
  NOTHING,
  NULLISH,
  OPAQUE,
  type Value,
  valueOfForm,
  without,
} from '../interpreter/value.ts';
import { entryOf } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { isStub } from '../values/returns.ts';
import {
  callByName,
  callEach,
  callForeign,
  callGlobal,
  callOnPromise,
  hasOwnMethod,
  isMethodName,
  isPromiseMethod,
  mayReject,
  noteSend,
  REJECT,
  textsOf,
} from './call-models.ts';
import { isActorOrSystem, Reference } from './reference.ts';
import { Collection, formsWithin, isOuter, NEW_ACTION, referencesIn, type Usage } from './usage.ts';

/** Limits on the helpers behind one call of the summarised function. Those beyond them are mostly library code. */
const MAX_HELPERS = 16;
const MAX_SOURCE_LENGTH = 6_000;
/** After this many expressions, no further helper is followed. */
const MAX_EXPRESSIONS = 10_000;
/** After this many, no function is entered. Closures that call each other can take exponential time. */
const MAX_WITH_CLOSURES = 3 * MAX_EXPRESSIONS;

/** Joins the parts of a name, without the variable that a compiler has made for an imported module. */
export const titleOf = (path: readonly string[]): string =>
  path.join('.').replace(/^(_|import_)[\w$]+\.(default\.)?/, '');

/** Interprets a function without knowing its arguments, and records in a `Usage` what it does with them. */
export class UsageInterpreter extends Interpreter {
  /** The function and the helpers that were followed. */
  readonly functions = new Set<Callable>();
  declare readonly effects: Usage;
  protected readonly site = new Site();
  readonly #caller = new Reference('argument', 'caller', () => undefined);
  /** Stands for the arguments that unknown code gives to a closure. */
  readonly #unknown = new Reference('argument', 'unknown', () => undefined);
  /** The values that XState gets. It calls the functions among them with its own arguments. */
  readonly #enqueued = new Set<Form>();
  /** The calls in progress, by their function. */
  protected readonly active = new Map<unknown, Site>();
  /** For each closure, whether it has been called. */
  readonly #closures = new Map<Closure, boolean>();
  #expressions = 0;

  /** Evaluates a function once, and then the closures that it has not called, with `laterArgs`. */
  run(fn: Callable, args: readonly Value[], receiver: Value, laterArgs = args.map(() => this.#unknown.value)): Value {
    const usage = this.effects;
    usage.calls = [];
    usage.needed = [];
    usage.comparisons = [];
    const call = this.callAt(this.site, args, receiver);
    const result = this.#follow(fn, call) ?? callForeign(usage, call);
    for (const [closure, isCalled] of this.#closures) {
      if (isCalled) continue;
      const later = this.callAt(this.site.at(closure), this.#enqueued.has(closure) ? args : laterArgs);
      usage.catching(() =>
        usage.at({ isDeferred: true }, () => usage.convert(this.apply(valueOfForm(closure), later))),
      );
    }
    return result;
  }

  apply(callee: Value, call: Call): Value {
    const usage = this.effects;
    if (mayBe(callee, ...NULLISH)) usage.risk();
    return mapForms(without(callee, ...NULLISH), (form) => {
      if (form instanceof Reference) return this.#callReference(form, call);
      if (form instanceof BuiltIn) {
        if (call.args.some(mayReject)) this.effects.rejections++;
        usage.noteCall('foreign', undefined, call.args);
        return FORMS.undefined;
      }
      if (!(form instanceof Closure)) return callForeign(usage, call);
      if (!usage.position.isDeferred) this.#closures.set(form, true);
      const result = usage.at({ fn: form.scope.owner }, () => this.callFunction(form.node, form.scope, form, call));
      if (!result) usage.noteCall('foreign', undefined, [...call.args, form.own()]);
      return result ?? FORMS.code;
    });
  }

  #callReference(callee: Reference, call: Call): Value {
    const usage = this.effects;
    const { origin, key, name, parent } = callee;
    if (origin === 'global') return callGlobal(usage, call, callee);
    if (/^0\.(enqueue|spawn)$/.test(name)) {
      for (const form of formsWithin(either(...call.args))) this.#enqueued.add(form);
      return either(FORMS.data, usage.convert(...call.args));
    }
    if (/^0\.(enqueue\.|check$)/.test(name)) return this.#builtInAction(String(key), call);
    if (key === 'send' && parent && !hasOwnMethod(parent, key))
      noteSend(usage, name === '0.self.send' ? 'self.send' : key, call);
    const functions = origin === 'outer' ? callee.resolve().filter(isCallable) : [];
    const isOfActor = origin === 'outer' && parent?.resolve().some(isActorOrSystem);
    if (call.receiver.forms.size > 0 && (isOfActor || functions.every(isNative))) {
      if (key === 'send' || isMethodName(key)) usage.noteCall(key === 'send' ? key : 'method', callee, call.args);
      if (key === 'send') usage.risk();
      if (key === 'send') return FORMS.undefined;
      if (isMethodName(key)) return callByName(usage, call, key);
    }
    if (functions.length === 0) return callForeign(usage, call, callee);
    if (call.receiver.forms.size > 0 && typeof key === 'string' && !isMethodName(key)) usage.traits.add('entersMethod');
    return either(...functions.map((fn) => this.#callHelper(fn, call) ?? callForeign(usage, call, callee)));
  }

  #callHelper(fn: Callable, call: Call): Value | undefined {
    const usage = this.effects;
    const callee = calleeOf(fn, call.args.every(isNumber) ? call.args.length : undefined);
    switch (callee.kind) {
      case 'action':
        if (usage.position.isDiscarded && usage.position.fn === usage.fn) usage.traits.add('dropsAction');
        return either(this.#builtInAction(callee.creator, call), NEW_ACTION);
      case 'logic':
        usage.at({ isDeferred: true }, () => callForeign(usage, call));
        return FORMS.data;
      case 'caller':
        return this.#caller.value;
      case 'host':
        return FORMS.data;
      case 'naming':
        return call.args[0];
      case 'id':
        usage.idCalls.add(usage.position.title);
        return FORMS.string;
      case 'sleep':
        usage.traits.add('awaits');
        // Without a signal, this promise cannot reject.
        return call.args.length < 3 ? FORMS.data : undefined;
      case 'assertion':
        return usage.at({ isInXState: true }, () => this.#followWithinLimits(fn, call));
      default:
        return this.#followWithinLimits(fn, call);
    }
  }

  #followWithinLimits(fn: Callable, call: Call): Value | undefined {
    const helpers = this.site.at('helpers').keep(this.effects.position.title, () => new Set<Callable>());
    if (helpers.size < MAX_HELPERS && Function.prototype.toString.call(fn).length <= MAX_SOURCE_LENGTH) helpers.add(fn);
    return helpers.has(fn) && this.#expressions < MAX_EXPRESSIONS ? this.#follow(fn, call) : undefined;
  }

  /** XState calls the functions in such an action with its own arguments. */
  #builtInAction(creator: string, call: Call): Value {
    const given = either(...call.args);
    const results = callEach(call, formsWithin(either(given, itemsOf(given))), [this.effects.args, FORMS.data]);
    this.effects.convert(given, results);
    const isToParent = creator === 'sendTo' && textsOf(call.args[0] ?? NOTHING).join() === PARENT;
    if (/^(raise|send)/.test(creator))
      noteSend(this.effects, isToParent ? 'sendParent' : creator, { ...call, args: [given, results] });
    return FORMS.data;
  }

  #follow(fn: Callable, call: Call): Value | undefined {
    const syntax = isMock(fn) ? undefined : parseFunction(internFunction(fn));
    if (!syntax) return undefined;
    this.functions.add(fn);
    const itself = this.site.at(fn).keep(fn, () => new Reference('outer', fn.name, () => fn));
    return this.effects.at({ fn }, () =>
      isStub(fn) ? this.#callStub(itself, call) : this.callFunction(syntax, fn, itself, call),
    );
  }

  /** A stub stands for unknown code, and reads only its first argument. Its own code takes a second to interpret. */
  #callStub(stub: Reference, call: Call): Value {
    const { value } = stub.at('result');
    callForeign(this.effects, { ...call, args: call.args.slice(0, 1), receiver: NOTHING });
    this.effects.noteRead(value);
    return value;
  }

  /** A recursive call adds its arguments to those of the call in progress, and shares its result. */
  protected callFunction(node: FunctionNode, outer: Scope | Callable, callee: Form, call: Call): Value | undefined {
    const site = this.active.get(callee) ?? call.site.at(node);
    const cells = site.keep('arguments', () => new Map<number, Cell>());
    const result = site.keep('result', () => new Cell());
    for (const [at, value] of [call.receiver, ...call.args].entries()) entryOf(cells, at, () => new Cell()).add(value);
    if (this.active.has(callee)) return result.value;
    const [receiver, ...args] = [...cells.values()].map(({ value }) => value);
    let returned: Value | undefined;
    const work = () => {
      if (this.#expressions < MAX_WITH_CLOSURES)
        returned = this.enter(node, outer, callee, this.callAt(site, args, receiver));
      return returned ?? NOTHING;
    };
    if (node.async) this.effects.traits.add('isAsync');
    this.active.set(callee, site);
    result.add(node.async ? this.effects.promising(work) : work());
    this.active.delete(callee);
    if (!returned) this.effects.risk();
    return returned && result.value;
  }

  protected override evaluate(node: AnyNode, scope: Scope): Value {
    this.#expressions++;
    const value = this.resultOfNode(node, scope);
    if (!discardedIn(scope.owner).has(node)) this.effects.noteRead(value);
    if (certainIn(this.effects.fn).get(node)) this.effects.needed.push(value);
    for (const form of value.forms) {
      if (form instanceof Closure && !this.#closures.has(form)) this.#closures.set(form, false);
      if (REJECT.forms.has(form)) this.effects.rejections++;
    }
    return value;
  }

  private resultOfNode(node: AnyNode, scope: Scope): Value {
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
      if (mayReject(promise)) this.effects.fail();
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
    const { name } = node;
    const { owner } = scope;
    return this.site.at(owner).keep(name, () => {
      const variables = firstVariablesOf(owner);
      // Some getters of globals load a module or print a warning.
      if (!variables.has(name))
        return new Reference('global', name, () => Object.getOwnPropertyDescriptor(globalThis, name)?.value);
      // A step may have filled an empty variable. Reading it again is slow, so only a call that could send does that.
      const readAgain = readerOfEmpty(owner, name);
      return new Reference(
        'outer',
        name,
        ([first]) => variables.get(name) ?? (tryReadProperty(first, 'self') ? readAgain() : undefined),
      );
    });
  }

  protected override bind(target: AnyNode, value: Value, scope: Scope, isAssignment = false): void {
    const outer = this.#outer(target, scope);
    if (target.type === 'ObjectPattern' && certainIn(this.effects.fn).has(target)) this.effects.needed.push(value);
    if (outer) this.effects.noteChange(outer, value);
    else super.bind(target, value, scope, isAssignment);
  }

  protected call(node: NodeOf<'CallExpression' | 'NewExpression'>, scope: Scope): Value {
    const usage = this.effects;
    const { callee } = node;
    const title = titleOf(
      pathOf(callee) ?? (callee.type === 'MemberExpression' ? pathOf(callee.property) : undefined) ?? [],
    );
    const member = node.type === 'CallExpression' && callee.type === 'MemberExpression' ? callee : undefined;
    const target = this.evaluate(member?.object ?? callee, scope);
    const keys = member && this.keysIn(member.property, member.computed, scope).keys;
    const args = this.#arguments(node.arguments, scope);
    const callOn = (form: Form): Value => {
      const call = this.callAt(scope.at(node), args, member && valueOfForm(form));
      if (keys) return either(...keys.map((key) => this.callMethod(form, key, call)));
      const known = form instanceof Reference ? form : undefined;
      const isClass = node.type === 'NewExpression' && known?.origin !== 'global';
      return isClass ? callForeign(usage, call, known) : this.apply(valueOfForm(form), call);
    };
    const [root] = this.functions;
    const position = scope.owner === root ? { title, isDiscarded: discardedIn(root).has(node) } : {};
    return usage.at(position, () => either(...usage.oneOf([...target.forms], callOn)));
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
    const usage = this.effects;
    const [first = NOTHING, ...rest] = call.args;
    if (isPromiseMethod(key) && !hasOwnMethod(form, key) && mayBe(either(...call.args), 'function', ...OPAQUE)) {
      // Only the real receiver shows whether an argument is a promise.
      if (form instanceof Reference && form.origin === 'argument') usage.noteCall('method', form.at(key), call.args);
      return callOnPromise(usage, call, key);
    }
    const field = usage.read(call.receiver, key);
    // The items that the function has added to a list are not its methods.
    const method =
      form instanceof Reference && isMethodName(key) && !form.stored.names().includes(key) ? form.at(key).value : field;
    usage.noteRead(method);
    if (key === EACH || mayBe(call.receiver, ...NULLISH)) return this.apply(method, call);
    if (form instanceof Created && form.names().includes(key)) return this.apply(method, call);
    const functions = form instanceof Reference ? form.resolve().filter(isCallable) : [];
    const isFunction = form instanceof Closure || functions.length > 0;
    if (isFunction && key === 'call' && !functions.some(isNative))
      return this.apply(call.receiver, { ...call, receiver: first, args: rest });
    if (isFunction && /^(apply|bind)$/.test(key))
      return callForeign(usage, { ...call, args: [call.receiver, ...call.args] });
    if (form instanceof Reference || (form.kind === 'object' && !(key in Object.prototype)))
      return this.apply(method, call);
    if (key === 'send') noteSend(usage, key, call);
    // The object may only stand for its contents, which get the call too.
    if (key === 'send' && form instanceof Collection) return NOTHING;
    return form.kind !== 'code' && isMethodName(key) ? callByName(usage, call, key) : callForeign(usage, call);
  }
}

const isNumber = ({ forms }: Value): boolean =>
  [...forms].every((form) =>
    isOuter(form) ? form.resolve().every((each) => typeof each === 'number') : form.kind === 'number',
  );
