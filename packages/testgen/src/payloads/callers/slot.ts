import type { MachineEvaluator } from '@synod/statechart/internal';
import { withCaller } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { CALLERS_FIELD } from '../../code/caller.ts';
import type { EventEvaluators } from '../choose.ts';
import type { FieldConstraint } from '../infer/constraints.ts';
import type { PayloadModel } from '../infer/model.ts';
import { contextLookup } from '../lookup.ts';

/** Lets a model take values from callers, as for `event.amount <= callerOf(event).limit`. */
export function modelWithCallers(model: PayloadModel, callers: readonly unknown[]): PayloadModel {
  if (callers.length === 0) return model;
  const inCallers = (path: readonly string[]) => [
    ...new Set(callers.flatMap((by) => contextLookup(by)(path.slice(2)))),
  ];
  const extend = (constraint: FieldConstraint): FieldConstraint => ({
    ...constraint,
    draw: (look) => constraint.draw((path) => (path[0] === CALLERS_FIELD ? inCallers(path) : look(path))),
  });
  return { ...model, ways: model.ways.map((solutions) => solutions.map((solution) => solution.map(extend))) };
}

/** Evaluates each guard once for each caller, so that a payload is kept if it decides for one of them. */
export function evaluatorsWithCallers(evaluators: EventEvaluators, callers: readonly unknown[]): EventEvaluators {
  if (callers.length === 0) return evaluators;
  const calledBy = (evaluate: MachineEvaluator, by: unknown): MachineEvaluator =>
    Object.assign(
      (context: unknown, event: unknown) => evaluate(context, withCaller(event as EventObject, by)),
      evaluate,
    );
  const forAll = (guards: readonly MachineEvaluator[]) =>
    callers.flatMap((by) => guards.map((each) => calledBy(each, by)));
  return {
    guards: forAll(evaluators.guards),
    assigns: evaluators.assigns.map((each) => calledBy(each, callers[0])),
    later: forAll(evaluators.later),
  };
}
