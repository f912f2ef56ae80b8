import type { AnyNode } from 'acorn';
import { type Callable, type FunctionNode, isCallable, parseFunction, propertyKeyName } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import type { Call } from '../interpreter/effects.ts';
import type { Key } from '../interpreter/place.ts';
import { Closure, type Scope, type Site } from '../interpreter/scope.ts';
import {
  either,
  FORMS,
  type Form,
  NOTHING,
  ownOf,
  untilStableAlone,
  type Value,
  valueOfForm,
} from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { ScopedValue } from '../values/scoped.ts';
import { hasOwnMethod, isPromiseMethod, textsOf } from './call-models.ts';
import { Reference } from './reference.ts';
import { type SendOrder, SendUsage } from './send-usage.ts';
import { formsWithin } from './usage.ts';
import { UsageInterpreter } from './usage-interpreter.ts';

/** The parts of a callback's argument through which it can send. */
const SENDER = /^0($|\.(sendBack|self|system|\*))/;
const SCHEDULER = /^((window|globalThis)\.)?(setTimeout|setImmediate|queueMicrotask|requestAnimationFrame)$/;

/**
 * The event types that a callback and its helpers pass to `sendBack`.
 * Empty unless each use of `sendBack` is understood.
 */
export const sendOrdersOf = memoizeWeak((logic: object): ReadonlyMap<string, SendOrder> => {
  const callback = tryReadProperty(logic, 'config');
  const syntax = isCallable(callback) && parseFunction(callback);
  if (!syntax) return new Map();
  const args = ['0', '1'].map((name) => new Reference('argument', name, () => undefined).value);
  const usage = new SendUsage(callback, NOTHING);
  const interpreter = new SendInterpreter(usage);
  untilStableAlone(() => usage.pass(syntax.async, () => interpreter.run(callback, args, NOTHING)));
  const used = [...usage.escapes, ...usage.calls.flatMap(({ callee, passed }) => [callee ?? [], passed].flat())];
  const isUnderstood =
    interpreter.knowsOrder && !used.some(({ origin, name }) => origin === 'argument' && SENDER.test(name));
  return isUnderstood ? usage.orders : new Map();
});

/** The result of a promise's handlers. It rejects only where they do. */
const HANDLED = valueOfForm({ kind: 'code' });

/** The result of a scheduler. In Node.js, its `refresh` lets it fire again. */
class Timer implements Form {
  readonly kind = 'code';
  isRefreshed = false;
}

/**
 * Tells a `SendUsage` when each function runs: at once, once later, or at any time. Loops, intervals, recursion and
 * listeners can send again, except for `once` and `{ once: true }`. Every event can come again if the code stores
 * `sendBack`, computes an event type, sends from a generator, or uses `self` or `system`.
 */
class SendInterpreter extends UsageInterpreter {
  declare readonly effects: SendUsage;
  knowsOrder = true;
  /** The arguments of a promise's methods. They are evaluated before the handlers earlier in the chain run. */
  readonly #early = new Set<AnyNode>();
  /** The calls whose promise must settle before the code goes on. */
  readonly #awaited = new Set<AnyNode | undefined>([undefined]);
  /** The functions in progress that have called themselves. */
  readonly #recursive = new Set<Form>();
  /** The call that is being evaluated. Undefined if the callee's promise is awaited without one. */
  readonly #call = new ScopedValue<Extract<AnyNode, { type: 'CallExpression' }> | undefined>();

  override run(fn: Callable, args: readonly Value[], receiver: Value): Value {
    const release = (value: Value) => {
      for (const form of formsWithin(value).filter((each) => each instanceof Closure))
        this.callAt(this.site.at(form), []).invoke(valueOfForm(form), [FORMS.code]);
    };
    this.effects.onStore = release;
    const cleanup = super.run(fn, args, receiver, [FORMS.code]);
    release(cleanup);
    return cleanup;
  }

  /** Any other code that gets a function may call it at any time. */
  override callAt(site: Site, args: readonly Value[], receiver?: Value): Call {
    const call = super.callAt(site, args, receiver);
    return { ...call, invoke: (callee, passed) => this.effects.anyTime(() => call.invoke(callee, passed)) };
  }

  protected override evaluate(node: AnyNode, scope: Scope): Value {
    const [value, types] = this.effects.sendsOf(() => this.resultInOrder(node, scope));
    if (types.length > 0 && this.#early.has(node)) this.knowsOrder = false;
    return value;
  }

  private resultInOrder(node: AnyNode, scope: Scope): Value {
    const usage = this.effects;
    if (node.type === 'AwaitExpression') {
      this.#awaited.add(node.argument);
      const [value, types] = usage.sendsOf(() => super.evaluate(node, scope));
      if (types.length === 0) usage.mayReject();
      usage.defer();
      return value;
    }
    if (node.type !== 'CallExpression') return super.evaluate(node, scope);
    const { callee } = node;
    const work = () => this.#call.during(node, () => super.evaluate(node, scope));
    if (callee.type !== 'MemberExpression' || !isPromiseMethod(propertyKeyName(callee.property))) return work();
    this.#awaited.add(callee.object);
    for (const each of node.arguments) this.#early.add(each);
    return this.#awaited.has(node) ? usage.attempt(work) : usage.later(() => usage.attempt(work));
  }

  override apply(callee: Value, call: Call): Value {
    const usage = this.effects;
    const [results, types] = usage.sendsOf(() => usage.oneOf([...callee.forms], (form) => this.applyForm(form, call)));
    // A function that does not send may be a placeholder, so it can throw whatever its code.
    const isGlobal = [...callee.forms].every((form) => form instanceof Reference && form.origin === 'global');
    if (types.length === 0 && !isGlobal) usage.risk();
    return either(...results);
  }

  private applyForm(form: Form, call: Call): Value {
    const usage = this.effects;
    const [first = NOTHING] = call.args;
    const types = form instanceof Reference && form.name === '0.sendBack' ? textsOf(ownOf(first, 'type')) : [];
    if (types.length > 0 && types.every((type) => type !== undefined)) {
      usage.oneOf(types, (type) => usage.send(type, this.#call.current?.arguments[0]));
      return FORMS.undefined;
    }
    if (!(form instanceof Reference && form.origin === 'global' && SCHEDULER.test(form.name)))
      return super.apply(valueOfForm(form), call);
    const timer = call.site.keep('timer', () => new Timer());
    const [, sent] = usage.sendsOf(() => usage.later(() => this.#callLater(first, call, call.args.slice(2))));
    if (timer.isRefreshed) usage.setFree(sent);
    return valueOfForm(timer);
  }

  protected override callMethod(form: Form, key: Key, call: Call): Value {
    const usage = this.effects;
    const [first = NOTHING, second, options = NOTHING] = call.args;
    if (hasOwnMethod(form, key)) return super.callMethod(form, key, call);
    if (form instanceof Timer) form.isRefreshed ||= key === 'refresh';
    const isOnce = key === 'once' || (key === 'addEventListener' && textsOf(ownOf(options, 'once')).join() === 'true');
    if (isOnce && second) return usage.later(() => this.#callLater(second, call));
    if (!isPromiseMethod(key)) return super.callMethod(form, key, call);
    if (!HANDLED.forms.has(form)) usage.mayReject();
    if (key === 'finally') return usage.finalize(() => this.#callLater(first, call));
    const [onValue, onError] = key === 'catch' ? [undefined, first] : [first, second];
    // The second argument of `then` does not get the errors of the first.
    usage.oneOf(onError ? [onError, undefined] : [undefined], (handler) =>
      handler
        ? usage.recover(() => this.#callLater(handler, call, [usage.caught]))
        : onValue && this.#callLater(onValue, call),
    );
    return HANDLED;
  }

  #callLater(callee: Value, { site }: Call, args = [FORMS.code]): Value {
    this.effects.defer();
    this.#call.during(undefined, () => this.apply(callee, this.callAt(site.at('later'), args)));
    return HANDLED;
  }

  protected override callFunction(node: FunctionNode, outer: Scope | Callable, callee: Form, call: Call) {
    const usage = this.effects;
    const work = () => usage.inFunction(() => super.callFunction(node, outer, callee, call));
    if (this.active.has(callee)) {
      this.#recursive.add(callee);
      return work();
    }
    const isLater = node.async && !this.#awaited.has(this.#call.current);
    const [result, types] = usage.sendsOf(() => (isLater ? usage.later(work) : work()));
    if (this.#recursive.delete(callee)) usage.setFree(types);
    if (node.generator && types.length > 0) this.knowsOrder = false;
    return result;
  }
}
