import { valueOfConstant } from '../interpreter/constant.ts';
import { Created } from '../interpreter/created.ts';
import { FunctionEffects } from '../interpreter/effects.ts';
import { BuiltIn, Site } from '../interpreter/scope.ts';
import { FORMS, type Value, valueOfForm } from '../interpreter/value.ts';
import { FlowInterpreter } from './flow-interpreter.ts';

/** The fields of a function's first argument that are the same in each call. */
const TOOLS = {
  self: FORMS.actor,
  system: FORMS.actor,
  enqueue: BuiltIn.named('enqueue'),
  check: BuiltIn.named('check'),
  spawn: BuiltIn.named('spawn'),
};
const TOOL_COUNT = Object.keys(TOOLS).length;

/** The analysis of one function of a machine. It can be repeated when its context or events have gained forms. */
export class FunctionFlow {
  readonly effects: FunctionEffects;
  readonly #fn: Value;
  readonly #params: Value;
  readonly #hasDynamicParams: boolean;
  readonly #args = new Created('object', TOOLS);
  readonly #site = new Site();
  readonly #interpreter: FlowInterpreter;

  /** `params` is a value or a function, as in `{ type, params }`. */
  constructor(fn: unknown, params?: unknown) {
    this.#fn = valueOfConstant(fn);
    this.#params = params === ANY_PARAMS ? FORMS.code : valueOfConstant(params);
    this.#hasDynamicParams = typeof params === 'function';
    this.effects = new FunctionEffects(valueOfForm(this.#args));
    this.#interpreter = new FlowInterpreter(this.effects);
  }

  /**
   * Calls the function as XState does, with `{ context, event, self, … }`.
   * The result for one `field` is wrapped in an object.
   */
  resultFor(fields: Readonly<Record<string, Value>>, field: string | undefined): Value {
    for (const [at, [name, value]] of Object.entries(fields).entries()) this.#args.define(TOOL_COUNT + at, name, value);
    const { args } = this.effects;
    const result = this.call([args, this.#hasDynamicParams ? this.call([args], this.#params) : this.#params]);
    if (field === undefined) return result;
    const update = this.#site.create('object');
    update.define(0, field, result);
    return valueOfForm(update);
  }

  call(args: readonly Value[], fn = this.#fn): Value {
    return this.#interpreter.apply(fn, this.#interpreter.callAt(this.#site, args));
  }
}

/** The params of an enqueued action. What they depend on has been recorded where it was enqueued. */
export const ANY_PARAMS = Symbol('any params');
