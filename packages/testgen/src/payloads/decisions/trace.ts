import { isObject } from '@synod/protocol/internal/values';
import {
  type Decision,
  type DecisionCall,
  mapGuardConditions,
  unlessThrown,
  VirtualEnvironment,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import { ANY_FIELD } from '../../code/source.ts';
import { type Condition, type ConditionTap, type DecisionCode, tapConditions } from '../../conditions/tap.ts';
import { writtenCallbacks } from '../../in-place/as-assign.ts';
import { ContextCheckpoint } from '../../in-place/checkpoint.ts';
import { mayMutate } from '../../summary/summary.ts';
import { membersUsedByFunction } from '../../summary/used.ts';
import { asRecord } from '../../values/as-record.ts';
import { memoizeWeak } from '../../values/memoize.ts';

/** One evaluation of a condition, with the fields of the context and of the event that it may depend on. */
export interface TracedCondition {
  readonly condition: Condition;
  readonly outcome: boolean;
  /** The difference between the numbers that it compares, or 0. A test for truth compares with 0. */
  readonly distance: number;
  readonly fields: readonly string[];
  readonly payload: readonly string[];
}

/** The conditions of one call, in order. `outcome` is that of a guard that did not throw. */
export interface DecisionTrace {
  readonly call: DecisionCall;
  readonly conditions: readonly TracedCondition[];
  readonly outcome: boolean | undefined;
}

/** Evaluates a decision again, without effects on the machine. `now` is the virtual time. */
export const traceDecision = (call: DecisionCall, now = 0): DecisionTrace => tracerOf(call.decision)(call, now);

const readsSnapshots = memoizeWeak((fn: DecisionCode) => membersUsedByFunction(fn).has('getSnapshot'));

const ignore = () => {};
const NO_ENQUEUE = new Proxy(ignore, { get: () => ignore });

const tracerOf = memoizeWeak((decision: Decision) => {
  let conditions: TracedCondition[] = [];
  const fields: string[] = [];
  const payload: string[] = [];
  const contextHandler = recorderOf(fields);
  const eventHandler = recorderOf(payload, 'type');
  const copy = tappedCopyOf(decision, (condition) => {
    const [field, part] = condition.usesEarlierReads ? [0, 0] : [fields.length, payload.length];
    return (value, left = value, right = 0) => {
      const distance = typeof left === 'number' && typeof right === 'number' ? Math.abs(left - right) : 0;
      if (!condition.isSimple && readsSnapshots(condition.fn)) fields.push(ANY_FIELD);
      const outcome = Boolean(value);
      conditions.push({ condition, outcome, distance, fields: fields.slice(field), payload: payload.slice(part) });
      return value;
    };
  });
  return (call: DecisionCall, now: number): DecisionTrace => {
    const { context, event } = call.args;
    const args = {
      ...call.args,
      context: isObject(context) ? new Proxy(context, contextHandler) : context,
      event: new Proxy(event, eventHandler),
    };
    conditions = [];
    fields.length = 0;
    payload.length = 0;
    // An action's parameters were computed before the call, from unknown fields.
    if (call.params !== undefined) for (const reads of [fields, payload]) reads.push(ANY_FIELD);
    const outcome = unlessThrown(() =>
      withVirtualEnvironment(new VirtualEnvironment({ now }, 0), () => copy(call, args)),
    );
    return { call, conditions, outcome };
  };
});

/** A guard as a function. Those that XState builds, such as `and()`, are evaluated through their `check`. */
interface GuardFunction {
  (args: object): unknown;
  readonly check?: (snapshot: unknown, args: object, guard: GuardFunction) => unknown;
}

function tappedCopyOf({ machine, guard, collect }: Decision, tap: ConditionTap) {
  if (!collect) {
    const copy = mapGuardConditions(machine, guard, (fn) => tapConditions(fn, true, tap) as typeof fn) as GuardFunction;
    return ({ snapshot }: DecisionCall, args: object) =>
      Boolean(copy.check ? copy.check(snapshot, args, copy) : copy(args));
  }
  const written = (writtenCallbacks.get(collect) ?? collect) as DecisionCode;
  const copy = tapConditions(written, false, tap);
  return (call: DecisionCall, args: object) => {
    const check = (each: unknown) => {
      const mapped: unknown = asRecord(mapGuardConditions(machine, each, (fn) => (_, params) => fn(args, params)));
      if (typeof mapped === 'function' && !(mapped as GuardFunction).check) return mapped(args);
      return (call.args as typeof call.args & { check(guard: unknown): boolean }).check(mapped);
    };
    const checkpoint = mayMutate(written) ? new ContextCheckpoint(call.args.context as object) : undefined;
    try {
      return void copy({ ...args, check, enqueue: NO_ENQUEUE } as never, call.params);
    } finally {
      checkpoint?.undo({});
    }
  };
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
