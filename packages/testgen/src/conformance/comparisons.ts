import {
  assignmentOf,
  enqueueCallbackOf,
  guardOperatorOf,
  isMachine,
  mapGuardConditions,
  rebuildMachine,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import * as xstate from 'xstate';
import { type ConditionListener, instrumentConditions, type SourceCondition } from '../conditions/instrument.ts';
import { chartIndexOf } from '../targets/chart-index.ts';
import { titleOfRef } from '../targets/titles.ts';
import { asRecord } from '../values/as-record.ts';

/** A condition in the guard of one transition, or a comparison in an action. */
export interface GuardComparison extends SourceCondition {
  readonly id: string;
  /** The transition, state or action that contains it. */
  readonly title: string;
}

/** One evaluation of a comparison. */
export interface ComparisonResult {
  readonly comparison: GuardComparison;
  readonly outcome: boolean;
  /** The left operand minus the right one, if they are ordered. */
  readonly distance: number | undefined;
}

/** For each operator, the distances nearest to the boundary at which the comparison is false and true. */
export const BOUNDARY_DISTANCES: Readonly<Record<string, readonly [number, number]>> = {
  '<': [0, -1],
  '<=': [1, 0],
  '>': [0, 1],
  '>=': [-1, 0],
};

/** Returns by how much a distance exceeds the one that is nearest to the boundary on the given side. */
export function offsetFromBoundary(
  { comparison: { operator }, outcome, distance }: ComparisonResult,
  side: boolean,
): number {
  if (distance === undefined) return outcome === side ? 0 : 1;
  const isEqualSide = operator.startsWith('=') === side;
  const nearest = BOUNDARY_DISTANCES[operator]?.[Number(side)] ?? (isEqualSide ? 0 : Math.sign(distance) || -1);
  return outcome === side && Math.abs(distance) <= Math.abs(nearest) ? 0 : distance - nearest;
}

/**
 * The conditions that a copy of a machine reports.
 * - `comparisons`: all conditions in the code of guards, and `<`, `<=`, `>` and `>=` in actions
 * - `operands`: the operands of `&&` and `||`, the other tests and the fallbacks in guards and actions, and the parts
 *   of `and` and `or`
 */
export type ReportedConditions = 'comparisons' | 'operands';

const unchanged: ConditionListener = (outcome) => outcome;

/** Returns a copy of a machine and its child machines whose guards and assignments report their conditions. */
export function withComparisonListeners(
  machine: AnyStateMachine,
  listen: (comparison: GuardComparison) => ConditionListener,
  reported: ReportedConditions = 'comparisons',
): AnyStateMachine {
  const inGuard = reported === 'operands' ? withOperandListeners : withGuardListeners;
  const copies = new Map<AnyStateMachine, AnyStateMachine>();
  let assignments = 0;
  const copyOf = (logic: unknown): unknown => {
    if (!isMachine(logic)) return logic;
    if (copies.has(logic)) return copies.get(logic);
    const prefix = copies.size === 0 ? '' : `${copies.size}:`;
    // A machine that invokes itself keeps the original as its child.
    copies.set(logic, logic);
    const index = chartIndexOf(logic);
    const actors = Object.entries(logic.implementations.actors).map(([name, each]) => [name, copyOf(each)]);
    const inAction = (action: unknown, title: string) =>
      withActionListeners(action, reported, (condition) =>
        listen({ ...condition, id: `assign ${assignments++}`, title, isOptional: true }),
      );
    const actions = Object.entries(logic.implementations.actions).map(([name, each]) => [name, inAction(each, name)]);
    const copy = rebuildMachine(logic, {
      actions: (list, { state, of }) => list.map((each) => inAction(each, `${of} of ${state}`)),
      invoke: (config) => (isMachine(config.src) ? { ...config, src: copyOf(config.src) } : config),
      transition: (config, { ref }) => {
        const title = titleOfRef(index, ref);
        const guard = inGuard(logic, config.guard, (condition, at) =>
          listen({ ...condition, id: `${prefix}${ref}/${at}`, title }),
        );
        return { ...config, guard, actions: [config.actions ?? []].flat().map((each) => inAction(each, title)) };
      },
    }).provide({ actors: Object.fromEntries(actors), actions: Object.fromEntries(actions) });
    copies.set(logic, copy);
    return copy;
  };
  return copyOf(machine) as AnyStateMachine;
}

/** Returns a copy of one guard that reports its conditions, which are numbered from 0. */
export function withGuardListeners(
  machine: AnyStateMachine,
  guard: unknown,
  listen: (condition: SourceCondition, at: number) => ConditionListener,
  branches = false,
): unknown {
  let count = 0;
  return mapGuardConditions(machine, guard, (fn) =>
    instrumentConditions(fn, (each) => listen(each, count++), { branches }),
  );
}

/** Like `withGuardListeners`, for the operands of `&&`, `||`, `and` and `or`. */
const withOperandListeners: typeof withGuardListeners = (machine, whole, listen) => {
  let count = 0;
  const listenTo = (condition: SourceCondition) => (condition.isOperand ? listen(condition, count++) : unchanged);
  const nameOf = (guard: unknown) => (typeof guard === 'string' ? guard : asRecord(guard).type) as string | undefined;
  const copyOf = (guard: unknown, position: readonly number[]): unknown => {
    const code = typeof guard === 'function' ? guard : machine.implementations.guards[nameOf(guard) ?? ''];
    const { guards } = asRecord(code);
    if (!Array.isArray(guards)) return withGuardListeners(machine, guard, listenTo, true);
    const isOperand = guardOperatorOf(code) !== 'not';
    const parts = guards.map((part, at) => {
      const text = nameOf(part) ?? `part ${[...position, at + 1].join('.')}`;
      const listener = listenTo({ text, operator: '', isOptional: false, isOperand });
      return withResultListener(copyOf(part, [...position, at + 1]), listener);
    });
    return Object.assign(() => false, code, { guards: parts });
  };
  return copyOf(whole, []);
};

/** Wraps a guard in `and` and `or`, because only XState can evaluate some guards, such as `stateIn`. */
function withResultListener(guard: unknown, listener: ConditionListener): unknown {
  let outcome = false;
  const note = (result: boolean) => () => {
    outcome = result;
    return true;
  };
  const evaluate = xstate.or([xstate.and([guard as () => boolean, note(true)]), note(false)]);
  return xstate.and([evaluate, () => listener(outcome, undefined)]);
}

/**
 * Returns a copy of an `assign`, `emit` or `enqueueActions` that reports its conditions.
 * Other actions are unchanged.
 */
function withActionListeners(
  action: unknown,
  reported: ReportedConditions,
  listen: (condition: SourceCondition) => ConditionListener,
): unknown {
  if (typeof action !== 'function') return action;
  const { type, event, expressions, messages = expressions } = asRecord(action);
  const [create, code] =
    type === 'xstate.emit'
      ? [xstate.emit, typeof event === 'function' && event]
      : type === 'xstate.enqueueActions'
        ? [xstate.enqueueActions, enqueueCallbackOf(action)]
        : [xstate.assign, assignmentOf(action)];
  if (!code) return action;
  let count = 0;
  const listenIfReported = (condition: SourceCondition): ConditionListener => {
    if (!(reported === 'operands' ? condition.isOperand : BOUNDARY_DISTANCES[condition.operator])) return unchanged;
    count++;
    return listen(condition);
  };
  const options = { branches: reported === 'operands', wraps: messages as readonly unknown[] | undefined };
  const copyOf = (part: unknown) =>
    typeof part === 'function' ? instrumentConditions(part as () => unknown, listenIfReported, options) : part;
  const copy =
    typeof code === 'function'
      ? copyOf(code)
      : Object.fromEntries(Object.entries(code).map(([field, part]) => [field, copyOf(part)]));
  return count === 0 ? action : (create as (code: unknown) => unknown)(copy);
}
