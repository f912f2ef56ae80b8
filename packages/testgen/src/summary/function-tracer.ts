import { isCallerOf } from '../code/caller.ts';
import { isMock } from '../code/captured.ts';
import { type Callable, type FunctionNode, isCallable, isNative, parseFunction } from '../code/source.ts';
import { builtInNameOf } from '../interpreter/built-ins.ts';
import type { Call } from '../interpreter/effects.ts';
import { ID_GENERATORS, Interpreter } from '../interpreter/interpreter.ts';
import { BuiltIn, Closure, type Scope, Site } from '../interpreter/scope.ts';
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
  type Value,
  valueOfForm,
  without,
} from '../interpreter/value.ts';
import { entryOf } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { isActorOrSystem, Reference } from './reference.ts';
import { formsWithin, NEW_ACTION, type Trace } from './trace.ts';
import { callByName, callEach, callForeign, callGlobal, isMethodName, mayReject } from './traced-calls.ts';

/** Limits on the helpers behind one call of the traced function. Those beyond them are mostly library code. */
const MAX_HELPERS = 16;
const MAX_SOURCE_LENGTH = 6_000;
/** After this many expressions, no further helper is followed. */
const MAX_EXPRESSIONS = 10_000;
/** After this many, no function is entered. Closures that call each other can take exponential time. */
const MAX_WITH_CLOSURES = 3 * MAX_EXPRESSIONS;

/** The functions of XState and Synod that only describe an actor or an action. */
const DESCRIBING =
  /^(from(Promise|Callback|(Event)?Observable|Transition)|createMachine|sendTo(Actor|Entity)|sendParent|forwardTo)$/;

/** Matches the source of the functions in `DESCRIBING` that return an action. */
const SENDING = /\breturn sendTo\(|entity\.message|sendToActor: /;

/** The part of `ArgumentTracer` that enters closures and helpers. */
export abstract class FunctionTracer extends Interpreter {
  /** The function and the helpers that were followed. */
  readonly functions = new Set<Callable>();
  declare readonly effects: Trace;
  protected readonly site = new Site();
  readonly #caller = new Reference('argument', 'caller', () => undefined);
  /** The calls in progress, by their function. */
  protected readonly active = new Map<unknown, Site>();
  /** For each closure, whether it has been called. */
  protected readonly closures = new Map<Closure, boolean>();
  protected expressions = 0;

  /** Evaluates a function once, and then the closures that it has not called, with `laterArgs`. */
  run(fn: Callable, args: readonly Value[], receiver: Value, laterArgs = args): Value {
    const trace = this.effects;
    trace.calls = [];
    trace.comparisons = [];
    const call = this.callAt(this.site, args, receiver);
    const result = this.#follow(fn, call) ?? callForeign(trace, call);
    for (const [closure, isCalled] of this.closures) {
      if (isCalled) continue;
      const later = this.callAt(this.site.at(closure), laterArgs);
      trace.catching(() =>
        trace.at({ isDeferred: true }, () => trace.convert(this.apply(valueOfForm(closure), later))),
      );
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
      if (!trace.position.isDeferred) this.closures.set(form, true);
      const result = trace.at({ fn: form.scope.owner }, () => this.callFunction(form.node, form.scope, form, call));
      if (!result) trace.noteCall('foreign', undefined, [...call.args, form.own()]);
      return result ?? FORMS.code;
    });
  }

  #callReference(callee: Reference, call: Call): Value {
    const trace = this.effects;
    const { origin, key, name, parent } = callee;
    if (origin === 'global') return callGlobal(trace, call, callee);
    if (/^0\.(enqueue|spawn)$/.test(name)) return either(FORMS.data, trace.convert(...call.args));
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
    if (builtInNameOf(fn)) return either(this.#builtInAction(call), NEW_ACTION);
    if (isCallerOf(fn)) return this.#caller.value;
    if (ID_GENERATORS.test(fn.name)) return either(FORMS.data, this.effects.convert(...call.args));
    // Without a signal, this promise cannot reject.
    if (fn === process.getBuiltinModule?.('node:timers/promises').setTimeout && call.args.length < 3) {
      this.effects.traits.add('awaits');
      return FORMS.data;
    }
    if (DESCRIBING.test(fn.name)) {
      this.effects.at({ isDeferred: true }, () => callForeign(this.effects, call));
      return either(FORMS.data, SENDING.test(String(fn)) ? NEW_ACTION : NOTHING);
    }
    const helpers = this.site.at('helpers').keep(this.effects.position.title, () => new Set<Callable>());
    if (helpers.size < MAX_HELPERS && Function.prototype.toString.call(fn).length <= MAX_SOURCE_LENGTH) helpers.add(fn);
    return helpers.has(fn) && this.expressions < MAX_EXPRESSIONS ? this.#follow(fn, call) : undefined;
  }

  /** XState calls the functions in such an action with its own arguments. */
  #builtInAction(call: Call): Value {
    const given = either(...call.args);
    const results = callEach(call, formsWithin(either(given, itemsOf(given))), [this.effects.args, FORMS.data]);
    this.effects.convert(given, results);
    return FORMS.data;
  }

  #follow(fn: Callable, call: Call): Value | undefined {
    const syntax = isMock(fn) ? undefined : parseFunction(internFunction(fn));
    if (!syntax) return undefined;
    this.functions.add(fn);
    const itself = this.site.at(fn).keep(fn, () => new Reference('outer', fn.name, () => fn));
    return this.effects.at({ fn }, () => this.callFunction(syntax, fn, itself, call));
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
      if (this.expressions < MAX_WITH_CLOSURES)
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
}
