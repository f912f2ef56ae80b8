import { isObject } from '@synod/protocol/internal';
import { type Decision, type DecisionCall, mapGuardConditions } from '@synod/statechart/internal';
import { ANY_FIELD } from '../../code/source.ts';
import { writtenCallbacks } from '../../in-place/as-assign.ts';
import { ContextCheckpoint } from '../../in-place/checkpoint.ts';
import { mayMutate } from '../../influence/summary.ts';
import { membersUsedByFunction } from '../../influence/used.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { unlessThrown } from '../../values/unless-thrown.ts';
import { atStart } from '../contexts.ts';
import { type Condition, type ConditionTap, type DecisionCode, tapConditions } from './conditions.ts';

/** One evaluation of a condition, with the fields of the context and of the event that it may depend on. */
export interface TracedCondition {
  readonly condition: Condition;
  readonly outcome: boolean;
  readonly fields: readonly string[];
  readonly payload: readonly string[];
}

/** The conditions of one call, in order. `outcome` is that of a guard that did not throw. */
export interface DecisionTrace {
  readonly conditions: readonly TracedCondition[];
  readonly outcome: boolean | undefined;
}

/** Evaluates a decision again, without effects on the machine. */
export const traceDecision = (call: DecisionCall): DecisionTrace => tracerOf(call.decision).trace(call);

const tracerOf = memoizeWeak((decision: Decision) => new Tracer(decision));

const readsSnapshots = memoizeWeak((fn: DecisionCode) => membersUsedByFunction(fn).has('getSnapshot'));

const ignore = () => {};
const NO_ENQUEUE = new Proxy(ignore, { get: () => ignore });

class Tracer {
  readonly #evaluate: (call: DecisionCall, args: object) => boolean | undefined;
  #conditions: TracedCondition[] = [];
  readonly #fields: string[] = [];
  readonly #payload: string[] = [];
  readonly #contextHandler = recorderOf(this.#fields);
  readonly #eventHandler = recorderOf(this.#payload, 'type');

  constructor({ machine, guard, collect }: Decision) {
    if (!collect) {
      const copy = Object(mapGuardConditions(machine, guard, (fn) => tapConditions(fn, true, this.#tap) as typeof fn));
      this.#evaluate = ({ snapshot }, args) => Boolean(copy.check ? copy.check(snapshot, args, copy) : copy(args));
      return;
    }
    const written = (writtenCallbacks.get(collect) ?? collect) as DecisionCode;
    const copy = tapConditions(written, false, this.#tap);
    this.#evaluate = (call, args) => {
      const check = (each: unknown) => {
        const mapped = Object(mapGuardConditions(machine, each, (fn) => (_, params) => fn(args, params)));
        return typeof mapped === 'function' && !mapped.check ? mapped(args) : Object(call.args).check(mapped);
      };
      const checkpoint = mayMutate(written) ? new ContextCheckpoint(call.args.context as object) : undefined;
      try {
        return void copy({ ...args, check, enqueue: NO_ENQUEUE } as never, call.params);
      } finally {
        checkpoint?.undo({});
      }
    };
  }

  readonly #tap: ConditionTap = (condition, evaluate) => {
    const [fields, payload] = condition.usesEarlierReads ? [0, 0] : [this.#fields.length, this.#payload.length];
    const value = evaluate();
    if (!condition.isSimple && readsSnapshots(condition.fn)) this.#fields.push(ANY_FIELD);
    this.#conditions.push({
      condition,
      outcome: Boolean(value),
      fields: this.#fields.slice(fields),
      payload: this.#payload.slice(payload),
    });
    return value;
  };

  trace(call: DecisionCall): DecisionTrace {
    const { context, event } = call.args;
    const args = {
      ...call.args,
      context: isObject(context) ? new Proxy(context, this.#contextHandler) : context,
      event: new Proxy(event, this.#eventHandler),
    };
    this.#conditions = [];
    this.#fields.length = 0;
    this.#payload.length = 0;
    // An action's parameters were computed before the call, from unknown fields.
    if (call.params !== undefined) for (const reads of [this.#fields, this.#payload]) reads.push(ANY_FIELD);
    const outcome = unlessThrown(() => atStart(() => this.#evaluate(call, args)));
    return { conditions: this.#conditions, outcome };
  }
}

function recorderOf(reads: string[], except?: string): ProxyHandler<object> {
  const note = <T>(key: string | symbol, result: T): T => {
    if (typeof key === 'string' && key !== except) reads.push(key);
    return result;
  };
  return {
    get: (target, key) => note(key, Reflect.get(target, key)),
    has: (target, key) => note(key, key in target),
    ownKeys: (target) => note(ANY_FIELD, Reflect.ownKeys(target)),
  };
}
