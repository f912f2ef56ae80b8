// Says whether the code of a `fromPromise` may reject, and whether it shows a way to do so.

import { PURE_GLOBALS } from '../code/globals.ts';
import { type Callable, isCallable, isNative, nodesIn, parseFunction } from '../code/source.ts';
import { type Call, NEW_INSTANCE } from '../interpreter/effects.ts';
import type { Fact } from '../interpreter/facts.ts';
import type { Key } from '../interpreter/place.ts';
import { BuiltIn, type Scope } from '../interpreter/scope.ts';
import {
  either,
  FORMS,
  type Form,
  isOnly,
  mapForms,
  NOTHING,
  untilStableAlone,
  type Value,
  valueOfForm,
} from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { hasOwnMethod, isMethodName, isPromiseMethod, mayReject } from './call-models.ts';
import { needsOtherInput } from './input-conditions.ts';
import { Reference } from './reference.ts';
import { isOfActingModule } from './summary.ts';
import { Collection, referencesIn, Usage } from './usage.ts';
import { UsageInterpreter } from './usage-interpreter.ts';

export type SyntaxNode = ReturnType<typeof nodesIn>[number];

/** An instance of one of `REQUEST_CLASSES`. Creating it and calling `REQUEST_METHODS` does not throw. */
const REQUEST_PART: Form = { kind: 'object' };
const REQUEST_CLASSES = /^(AbortController|FormData|URLSearchParams)$/;
const REQUEST_METHODS = /^(abort|append|set|delete|has|toString)$/;

/** Follows the code of a promise. Its `Usage` decides what counts as a way to fail. */
export class PromiseInterpreter extends UsageInterpreter {
  rejects(creator: Callable): boolean {
    let result = NOTHING;
    untilStableAlone(() => {
      result = this.run(creator, [this.effects.args], NOTHING);
    });
    return this.effects.mayThrow || this.isRejecting(result);
  }

  protected isRejecting(result: Value): boolean {
    return mayReject(result);
  }

  override apply(callee: Value, call: Call): Value {
    return mapForms(callee, (form) =>
      isGlobal(form, REQUEST_CLASSES) && isOnly(either(...call.args), 'object', 'string')
        ? valueOfForm(REQUEST_PART)
        : super.apply(valueOfForm(form), call),
    );
  }

  protected override callMethod(form: Form, key: Key, call: Call): Value {
    return form === REQUEST_PART && REQUEST_METHODS.test(String(key))
      ? FORMS.string
      : super.callMethod(form, key, call);
  }
}

const isGlobal = (form: Form, names: RegExp): boolean =>
  form instanceof Reference && form.origin === 'global' && names.test(form.name);

export const argumentOfPromise = (): Value => new Reference('argument', '0', (given) => given[0]).value;

/** False only if the code cannot reject, given that it has an input. */
export const canReject = memoizeWeak((creator: Callable): boolean =>
  new PromiseInterpreter(new Usage(creator, argumentOfPromise())).rejects(creator),
);

/** The globals whose job is to refuse a malformed text. */
const PARSERS = /^(JSON\.parse|BigInt|atob|decodeURI(Component)?)$/;

/** A field of a caught error that a plain `Error` lacks. */
const MISSING_FIELD: Form = { kind: 'undefined' };

/** Ignores the operations that merely cannot be proved safe, such as reading a field of the input. */
class EvidenceUsage extends Usage {
  /** Whether the code has shown a failure, which it may catch and pass on. */
  hasFailed = false;
  /** Whether the errors that the current code raises itself do not count. */
  isExcused = () => false;

  override risk(): void {}

  override throw(error: Value): void {
    if (!this.isExcused()) super.throw(error);
  }

  override fail(): void {
    this.hasFailed = true;
    super.risk();
  }

  override read(owner: Value, key: Key): Value {
    if (owner.forms.has(MISSING_FIELD)) this.fail();
    const isMissing = owner.forms.has(NEW_INSTANCE) && !(key in new Error());
    return either(super.read(owner, key), isMissing ? valueOfForm(MISSING_FIELD) : NOTHING);
  }
}

/** Returns the expressions that `for await` reads from. */
const streamsIn = memoizeWeak((fn: Callable): ReadonlySet<SyntaxNode> => {
  const syntax = parseFunction(internFunction(fn));
  const loops = (syntax ? nodesIn(syntax) : []).filter((node) => node.type === 'ForOfStatement');
  return new Set(loops.filter((loop) => loop.await).map(({ right }) => right));
});

/** Marks code that the input is not known to reach. */
const OTHER_INPUT: Fact = { name: undefined, excluded: [] };

class EvidenceInterpreter extends PromiseInterpreter {
  readonly #usage: EvidenceUsage;
  readonly #args: readonly unknown[];
  /** The arguments with which conditions are decided. */
  readonly #deciding: readonly unknown[] | undefined;

  constructor(creator: Callable, input: unknown, decides = true) {
    const usage = new EvidenceUsage(creator, argumentOfPromise());
    super(usage);
    this.#usage = usage;
    this.#args = [{ input }];
    this.#deciding = decides ? this.#args : undefined;
    usage.isExcused = () => !usage.hasFailed && this.facts.includes(OTHER_INPUT);
  }

  protected override bothSides<TSide, T>(
    node: { test: SyntaxNode; consequent: TSide; alternate?: TSide },
    condition: Value,
    scope: Scope,
    work: (side: TSide) => T,
  ): readonly T[] {
    const factsOf = (outcome: boolean) =>
      needsOtherInput(node.test, outcome, scope, this.#deciding) ? [OTHER_INPUT] : [];
    const results = super.bothSides(node, condition, scope, (side) =>
      this.branch(NOTHING, factsOf(side === node.consequent), () => work(side)),
    );
    // If one side of an `if` leaves, the later statements belong to the other.
    if (results.includes(false as T)) this.facts = [...this.facts, ...factsOf(results[0] !== false)];
    return results;
  }

  /** Code that creates no promise itself must have returned one. */
  protected override isRejecting(result: Value): boolean {
    const { traits } = this.effects;
    return mayReject(traits.has('isAsync') || traits.has('awaits') ? this.#asResult(result) : result);
  }

  /** A part of the input with which a promise resolves is data, unless it really is a promise. */
  #asResult(value: Value): Value {
    const isData = (form: Form) =>
      form instanceof Reference && !form.resolve(this.#args).some((each) => each instanceof Promise);
    return mapForms(value, (form) => (isData(form) ? FORMS.data : valueOfForm(form)));
  }

  override apply(callee: Value, call: Call): Value {
    if (this.#usage.isExcused() && [...callee.forms].every((form) => isGlobal(form, /^Promise\.reject$/)))
      return FORMS.data;
    const fails = (each: Reference) => isGlobal(each, PARSERS) || each.resolve().some(isOfActingModule);
    if (referencesIn(callee).some(fails)) this.effects.fail();
    const resolves = [...callee.forms].every((form) => form instanceof BuiltIn || isGlobal(form, /^Promise\.resolve$/));
    return super.apply(callee, resolves ? { ...call, args: call.args.map((each) => this.#asResult(each)) } : call);
  }

  protected override callMethod(form: Form, key: Key, call: Call): Value {
    if (isPromiseMethod(key) && mayReject(valueOfForm(form))) this.#usage.hasFailed = true;
    return either(super.callMethod(form, key, call), this.#mayBeClient(form, key) ? FORMS.code : NOTHING);
  }

  /** A client's methods, such as `get`, `find` and `send`, have the same names as those of collections and actors. */
  #mayBeClient(form: Form, key: Key): boolean {
    if ((key !== 'send' && !isMethodName(key)) || hasOwnMethod(form, key)) return false;
    if (!(form instanceof Reference)) return form.kind === 'data' && !(form instanceof Collection);
    const isBuiltIn = (owner: unknown) => {
      const method = Object.getPrototypeOf(Object(owner))?.[key];
      return isCallable(method) && isNative(method);
    };
    return !isGlobal(form, PURE_GLOBALS) && !form.resolve(this.#args).every(isBuiltIn);
  }

  protected override evaluate(node: SyntaxNode, scope: Scope): Value {
    if (streamsIn(scope.owner).has(node)) this.effects.fail();
    const { rejections } = this.effects;
    const value = super.evaluate(node, scope);
    if (this.#usage.isExcused()) this.effects.rejections = rejections;
    return value;
  }
}

/**
 * Whether the code throws, rejects, parses, uses files or waits for outside code, and does not catch the error.
 * An error of its own under a condition on the input counts only if this input meets the condition.
 */
export const showsRejection = (creator: Callable, input: unknown): boolean =>
  new EvidenceInterpreter(creator, input).rejects(creator);

/** Whether it shows a rejection whatever its conditions on the input give. */
export const alwaysShowsRejection = (creator: Callable, input: unknown): boolean =>
  new EvidenceInterpreter(creator, input, false).rejects(creator);
